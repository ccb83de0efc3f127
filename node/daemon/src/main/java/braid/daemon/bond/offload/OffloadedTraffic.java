package braid.daemon.bond.offload;

import braid.daemon.bond.BondUnit;
import braid.daemon.bond.offload.Route.Branch;
import braid.daemon.bond.offload.Route.Hop;
import braid.daemon.nic.uplink.NicUnit;
import braid.kernel.filter.Redirect.Counts;
import braid.port.Port;
import braid.port.PortCounters;

/// What the kernel has forwarded for a guest since the last look.
///
/// @param out from the guest to the LAN
/// @param in  from the LAN to the guest
record OffloadedTraffic(Counts out, Counts in) {
  /// Adds it to the counters of every port that these frames would have passed, and tells the
  /// monitors that the member is busy; on the worker.
  void report(Route route, Branch branch) {
    PortCounters guest = route.guest().capturePort().counters();
    add(guest, out, in);
    guest.shared("rx_offloaded").add(frames(out));
    guest.shared("tx_offloaded").add(frames(in));
    for (Hop hop : branch.hops()) {
      for (Port port : hop.hub().ports()) {
        if (port.name().equals(hop.port())) {
          add(port.counters(), in, out);
        }
      }
      add(hop.hub().uplink().counters(), out, in);
    }
    add(branch.uplink().capturePort().counters(), in, out);
    BondUnit bond = route.bond();
    if (bond != null) {
      add(bond.bond().counters(), in, out);
      bond.bond().carriedElsewhere();
    }
    NicUnit nic = branch.uplink().nic();
    if (nic != null) {
      nic.usage().carriedOffloaded();
    }
  }

  boolean any() {
    return out.frames() != 0 || in.frames() != 0;
  }

  private static void add(PortCounters counters, Counts received, Counts sent) {
    counters.rxFrames.add(frames(received));
    counters.rxBytes.add(received.bytes());
    counters.txFrames.add(frames(sent));
    counters.txBytes.add(sent.bytes());
  }

  private static long frames(Counts counts) {
    return Integer.toUnsignedLong(counts.frames());
  }
}
