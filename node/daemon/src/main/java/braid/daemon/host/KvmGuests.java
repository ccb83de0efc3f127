package braid.daemon.host;

import braid.daemon.config.GuestSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.SocketSpec;
import braid.kernel.socket.SocketAccess;
import braid.port.file.FileReplacement;
import braid.port.text.Failures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The guests whose sockets stay in the group `kvm`. Up to release 3429368a that was the default on
/// a host without the group `libvirt-qemu`, and their VMMs may depend on it.
///
/// Their names are in a file beside the saved changes, one on each line. It is made once, for
/// saved changes that lack this release's mark, so deleting it closes all sockets. A
/// guest leaves the file when it is removed or gets a `socket-group`, and none is ever added.
///
/// **Thread**: the control thread, or the starting one before.
public final class KvmGuests {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");
  private static final String KVM = "kvm";
  private static final List<String> FORMER_GROUPS = List.of(SocketSpec.GROUPS.getFirst(), KVM);

  private final Set<String> names = new TreeSet<>();

  /// Reads the file, or makes it at the first start after an earlier release.
  ///
  /// @param config with the saved guests
  /// @param marked the saved changes say that the file was made, or is not needed
  public void open(NodeConfig config, boolean marked) {
    try {
      names.addAll(Files.readAllLines(file(config)));
    } catch (NoSuchFileException _) {
      if (!marked
          && (Files.exists(config.stateFile())
              || withDefaultGroup(config).anyMatch(guest -> isKvm(guest.socket())))) {
        withDefaultGroup(config).filter(KvmGuests::wasKvm).forEach(it -> names.add(it.name()));
        write(config);
      }
    } catch (IOException e) {
      LOG.warn("cannot read {}: {}", file(config), Failures.words(e));
    }
  }

  private static boolean wasKvm(GuestSpec guest) {
    SocketAccess former = SocketSpec.DEFAULT.resolve(guest, guest.toString(), FORMER_GROUPS);
    return String.valueOf(former.group()).equals(KVM);
  }

  /// The socket of a node that is being replaced, or that was killed.
  private static boolean isKvm(Path socket) {
    try {
      return Files.readAttributes(socket, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
          .group()
          .getName()
          .equals(KVM);
    } catch (IOException _) {
      return false;
    }
  }

  private static Stream<GuestSpec> withDefaultGroup(NodeConfig config) {
    return config.guests().stream().filter(it -> it.listens() && it.access().group() == null);
  }

  /// Whether the file exists, so that the saved changes are to get the mark.
  public boolean listed(NodeConfig config) {
    return Files.exists(file(config));
  }

  /// Forgets the guests that `config` lacks or gives a group.
  public void retain(NodeConfig config) {
    if (names.retainAll(
        withDefaultGroup(config).map(GuestSpec::name).collect(Collectors.toSet()))) {
      write(config);
    }
  }

  private void write(NodeConfig config) {
    Path file = file(config);
    String text = names.stream().map(name -> name + "\n").collect(Collectors.joining());
    try {
      Files.createDirectories(Objects.requireNonNull(file.getParent()));
      new FileReplacement(file).replace(text.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      LOG.warn("cannot write {}: {}", file, Failures.words(e));
    }
  }

  private static Path file(NodeConfig config) {
    return Path.of(config.stateFile() + ".kvm");
  }

  /// Who may connect to a guest's socket, or to that of a further device of it.
  ///
  /// @throws braid.daemon.config.ConfigException when this machine has no such user or group
  public SocketAccess access(GuestSpec device) {
    boolean kept = names.contains(device.name().replaceFirst(":.*", ""));
    if (kept && device.access().group() == null) {
      LOG.info("{}: the group kvm may connect, until the guest has a 'socket-group'", device);
    }
    return device
        .access()
        .resolve(device, device.toString(), kept ? List.of(KVM) : SocketSpec.GROUPS);
  }
}
