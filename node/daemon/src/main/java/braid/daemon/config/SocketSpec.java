package braid.daemon.config;

import braid.kernel.socket.SocketAccess;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Who may connect to a guest's socket, as configured: the keys that systemd calls SocketUser,
/// SocketGroup and SocketMode.
///
/// @param owner name or number of a user; null: the node's own
/// @param group name or number of a group; null: the first of [#GROUPS] that this machine has
/// @param mode  permission bits
public record SocketSpec(@Nullable String owner, @Nullable String group, int mode) {
  /// The default.
  public static final SocketSpec DEFAULT = new SocketSpec(null, null, 0660);

  static final String OWNER = "socket-owner";
  static final String GROUP = "socket-group";
  static final String MODE = "socket-mode";

  /// The group of the user that libvirt runs QEMU as, on Debian and on other distributions. That
  /// user is also in `kvm`, but so are people who may not have a port on the LAN.
  public static final List<String> GROUPS = List.of("libvirt-qemu", "qemu");

  /// Octal. Without 1 and 3, which no socket needs: this refuses 432, which a YAML writer makes of
  /// the number 0660.
  private static final Pattern OCTAL = Pattern.compile("0?[024567]{3}");

  private static final int WRITE = 0222;

  static SocketSpec read(Field field) {
    String mode = field.text(MODE);
    if (mode != null && !(OCTAL.matcher(mode).matches() && (bits(mode) & WRITE) != 0)) {
      throw field.wrong(
          MODE,
          "'" + MODE + "' of " + field.what() + " is '" + mode + "'",
          "Give three octal digits such as 0660; connecting needs the right to write (6)");
    }
    return new SocketSpec(
        field.text(OWNER), field.text(GROUP), mode == null ? DEFAULT.mode : bits(mode));
  }

  private static int bits(String octal) {
    return Integer.parseInt(octal, 8);
  }

  /// The same with this machine's users and groups.
  ///
  /// @param guest the guest of the socket
  /// @param where its place in the configuration, for the message
  /// @throws ConfigException when this machine has no such user or group
  public SocketAccess resolve(GuestSpec guest, String where) {
    return resolve(guest, where, GROUPS);
  }

  /// The same with other candidates for the default group.
  public SocketAccess resolve(GuestSpec guest, String where, List<String> defaults) {
    UserPrincipalLookupService all = FileSystems.getDefault().getUserPrincipalLookupService();
    UserPrincipal user = null;
    if (owner != null) {
      user =
          find(owner, all::lookupPrincipalByName)
              .orElseThrow(() -> unknown(guest, where, OWNER, owner, "user", "passwd"));
    }
    if (group != null) {
      GroupPrincipal named =
          find(group, all::lookupPrincipalByGroupName)
              .orElseThrow(() -> unknown(guest, where, GROUP, group, "group", "group"));
      return new SocketAccess(user, named, false, mode);
    }
    GroupPrincipal usual =
        defaults.stream()
            .flatMap(name -> find(name, all::lookupPrincipalByGroupName).stream())
            .findFirst()
            .orElse(null);
    return new SocketAccess(user, usual, true, mode);
  }

  private interface Lookup<T> {
    T of(String name) throws IOException;
  }

  private static <T> Optional<T> find(String name, Lookup<T> lookup) {
    try {
      return Optional.of(lookup.of(name));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static ConfigException unknown(
      GuestSpec guest, String where, String key, String name, String what, String database) {
    return new ConfigException(
        where,
        "'%s' of %s is '%s', and this machine has no such %s".formatted(key, guest, name, what),
        "'getent " + database + "' lists those that it has");
  }
}
