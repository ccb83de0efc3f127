package braid.daemon.host;

import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.daemon.config.SocketSpec;
import braid.kernel.socket.SocketAccess;
import braid.port.text.ShellWord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Whether the users who may connect to a guest's socket can enter its directory. The socket's own
/// rights are not enough, and QEMU reports only "Permission denied".
///
/// @param folder of the socket
/// @param access who may connect
/// @param user   another user than the node's own is expected: without configuration and libvirt,
///               root may run QEMU and enter any directory
public record SocketReach(@Nullable Path folder, SocketAccess access, boolean user) {
  /// For a socket that the node makes.
  public static SocketReach of(Path socket, SocketSpec spec, SocketAccess access) {
    GroupPrincipal group = access.group();
    boolean libvirt = group != null && SocketSpec.GROUPS.contains(group.getName());
    return new SocketReach(
        socket.toAbsolutePath().normalize().getParent(),
        access,
        spec.owner() != null || spec.group() != null || libvirt);
  }

  /// The obstacle, if there is one. Access control lists are not considered.
  public Optional<Condition> closed() {
    for (Path at = user ? folder : null; at != null; at = at.getParent()) {
      try {
        if (!enters(Files.readAttributes(at, PosixFileAttributes.class))) {
          return Optional.of(
              Condition.of(
                  Kind.SOCKET_UNREACHABLE,
                  at.toString(),
                  Level.WARNING,
                  who() + " may connect to guests' sockets in " + folder + " but not enter " + at,
                  "Put the sockets where it can, as in /run/braid, or 'chmod o+x "
                      + ShellWord.of(at)
                      + "'"));
        }
      } catch (IOException | UnsupportedOperationException e) {
        return Optional.empty(); // missing: the node will make it with the right access
      }
    }
    return Optional.empty();
  }

  private String who() {
    return access.owner() == null ? "group " + access.group() : "user " + access.owner();
  }

  private boolean enters(PosixFileAttributes directory) {
    Set<PosixFilePermission> mode = directory.permissions();
    boolean others = mode.contains(PosixFilePermission.OTHERS_EXECUTE);
    boolean group =
        directory.group().equals(access.group())
            ? mode.contains(PosixFilePermission.GROUP_EXECUTE)
            : others && access.group() != null;
    boolean owner =
        directory.owner().equals(access.owner())
            ? mode.contains(PosixFilePermission.OWNER_EXECUTE)
            : others && access.owner() != null;
    return group || owner;
  }
}
