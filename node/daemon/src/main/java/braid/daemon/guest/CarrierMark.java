package braid.daemon.guest;

import braid.daemon.config.GuestSpec;
import java.nio.file.Files;
import java.nio.file.Path;

/// Tells whether the machine at a guest's socket keeps its carrier when no uplink is left.
///
/// That depends on the machine and not on the guest: one with a second interface may need the loss
/// of carrier to fail over by itself. libvirt's hook sees the interfaces at each start and incoming
/// migration, and leaves a mark until the machine ends. The mark outlives the node.
///
/// **Thread**: any.
final class CarrierMark {
  private static final Path SOCKETS = Path.of("/run/braid");
  private static final Path DOMAINS = Path.of("/run/braid-libvirt");

  private CarrierMark() {}

  /// Looks at the file system.
  static boolean isSet(GuestSpec guest) {
    Path socket = guest.socket();
    return SOCKETS.equals(socket.getParent())
        && Files.exists(DOMAINS.resolve(".carrier-" + socket.getFileName()));
  }
}
