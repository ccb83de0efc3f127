package braid.guest.ssi;

import braid.guest.discovery.Candidate;
import braid.guest.discovery.DeviceScan;
import braid.kernel.net.Netlink;
import braid.port.Clock;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Offers a stack each virtio NIC on which a node answers, as the service finds them.
///
/// **Thread**: one at a time.
final class PciScan {
  private final DeviceScan scan;

  /// The addresses of the stack's devices, and of those that the program has removed.
  private final Set<String> handled = new HashSet<>();

  /// @param probed runs on any thread when [#next] may find more
  PciScan(Runnable probed) {
    this.scan = new DeviceScan(DeviceScan.Selection.ALL, Clock.SYSTEM, probed);
  }

  /// The NICs whose nodes answer within two seconds.
  List<DeviceScan.Found> first() {
    try (Netlink netlink = new Netlink()) {
      return scan.first(netlink.links());
    }
  }

  /// The NICs that were plugged in, or have answered, since. It does not wait.
  List<DeviceScan.Found> next() {
    try (Netlink netlink = new Netlink()) {
      return scan.next(netlink.links(), handled);
    }
  }

  /// The function at this address is not offered any more.
  void taken(String address) {
    handled.add(address);
  }

  /// The next function at this address is offered again.
  void unplugged(String address) {
    handled.remove(address);
  }

  /// A NIC cannot be used. It is offered again when its carrier has been lost and is back.
  void refuse(Candidate nic) {
    scan.refuse(nic);
  }

  /// See [DeviceScan#whyNotProbed].
  Optional<String> whyNotProbed() {
    return scan.whyNotProbed();
  }

  /// Waits for the probes, so that none leaves an interface changed.
  void close() {
    scan.awaitProbes();
  }
}
