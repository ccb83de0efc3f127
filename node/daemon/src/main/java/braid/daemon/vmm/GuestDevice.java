package braid.daemon.vmm;

import braid.control.NodeView;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.MacAddresses;
import java.util.Locale;

/// A guest's device as its virtual machine monitor has to know it.
///
/// @param name       the node's name for the guest
/// @param socket     absolute path of its vhost-user socket
/// @param mac        its address, as `02:00:00:00:00:01`
/// @param mtu        bytes
/// @param queues     pairs of queues
/// @param vmmListens the VMM makes the socket and the node connects; otherwise the other way round
/// @param fixedMemory the machine must have neither a balloon nor virtio-mem
public record GuestDevice(
    String name,
    String socket,
    String mac,
    int mtu,
    int queues,
    boolean vmmListens,
    boolean fixedMemory) {
  /// One whose machine may have a balloon.
  public GuestDevice(
      String name, String socket, String mac, int mtu, int queues, boolean vmmListens) {
    this(name, socket, mac, mtu, queues, vmmListens, false);
  }

  private static final String CLIENT = GuestSpec.Mode.CLIENT.name().toLowerCase(Locale.ROOT);

  /// Whether it was added for a transparent front-end.
  public boolean added() {
    String digits = mac.replace(":", "");
    return digits.matches("\\p{XDigit}{12}")
        && MacAddresses.isAddedDevice(Long.parseLong(digits, 16));
  }

  /// As configured.
  ///
  /// @param node the node's name
  public static GuestDevice of(GuestSpec spec, String node) {
    return new GuestDevice(
        spec.name(),
        spec.socket().toAbsolutePath().toString(),
        MacAddresses.text(spec.deviceMac(node)),
        spec.mtu(),
        spec.queues(),
        spec.mode() == GuestSpec.Mode.CLIENT,
        spec.vhostUser().fixedMemory());
  }

  /// As a running node reports it: with the address that the guest uses now. A node from before
  /// `queues` and `mode` were reported has one pair of queues here, and listens.
  public static GuestDevice of(NodeView.Guest guest) {
    return new GuestDevice(
        guest.name(),
        guest.socket(),
        guest.mac(),
        guest.mtu(),
        Math.max(1, guest.queues()),
        guest.mode().equals(CLIENT),
        guest.fixedMemory());
  }
}
