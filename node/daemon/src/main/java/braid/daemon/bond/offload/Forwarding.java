package braid.daemon.bond.offload;

import braid.daemon.bond.BondUnit;
import braid.daemon.bond.offload.Route.Branch;
import braid.daemon.bond.offload.Route.Hop;
import braid.daemon.nic.uplink.NicUnit;
import braid.kernel.bpf.StationPrograms.Station;
import braid.port.Ethernet;
import braid.port.Port;
import braid.port.wrap.CapturePort;
import braid.ssi.station.StationTable;
import braid.ssi.vswitch.Switch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// How the node forwards the frames of one guest at one moment, which is what the kernel is to do.
///
/// @param branch     the one in use; null if there is an obstacle
/// @param obstacle   why the frames have to pass the node; empty if they need not
/// @param stations   the guest's own. A station that ages out of a switch leaves this set, so its
///     next frame passes the node, which learns it again
/// @param local      the addresses that are reached without the LAN
/// @param othersSent frames that the other users of the switches have sent so far
/// @param queued     frames wait in the last switch for the uplink
record Forwarding(
    @Nullable Branch branch,
    String obstacle,
    Set<Station> stations,
    Set<Long> local,
    long othersSent,
    boolean queued) {

  /// The most local addresses, which keeps a filter below the kernel's 4096 instructions.
  static final int LOCAL_MAX = 2048;

  static Forwarding refused(String why) {
    return new Forwarding(null, why, Set.of(), Set.of(), 0, false);
  }

  /// A guest that has not sent yet keeps a place for its first station.
  StationShares.Demand demand() {
    return branch == null
        ? new StationShares.Demand(0, 0)
        : new StationShares.Demand(branch.uplink().link().index(), Math.max(1, stations.size()));
  }

  /// Reads it; on the worker.
  ///
  /// @param tables          gives the stations of a switch
  /// @param stationsChanged is to run, on the worker, when a switch on the way learns or forgets
  /// @param captureStarts   is to run, on any thread, when a capture on the way starts
  static Forwarding read(
      Route route,
      Function<Switch, List<StationTable.Entry>> tables,
      Runnable stationsChanged,
      Runnable captureStarts) {
    BondUnit bond = route.bond();
    String active = bond == null ? Route.ONLY : bond.bond().activeMember();
    Branch branch = route.branches().get(active);
    if (!route.guest().refusal().isEmpty() || !route.tap().carrier()) {
      return refused("it has no link");
    }
    if (branch == null) {
      return refused(
          (bond == null ? "its NIC" : "the active member, " + active + ",")
              + " is not a kernel interface of this host");
    }
    List<CapturePort> points = new ArrayList<>(List.of(route.guest().capturePort()));
    points.add(branch.uplink().capturePort());
    if (bond != null) {
      points.add(bond.capturePort());
    }
    points.forEach(point -> point.onAttach(captureStarts));
    branch.hops().forEach(hop -> hop.hub().stations().onChange(stationsChanged));
    String obstacle = obstacle(branch, points);
    return obstacle.isEmpty() ? read(branch, route.vlan(), tables) : refused(obstacle);
  }

  private static String obstacle(Branch branch, List<CapturePort> points) {
    NicUnit nic = branch.uplink().nic();
    if (points.stream().anyMatch(point -> point.attached() > 0)) {
      return "a capture runs";
    }
    if (nic != null && (!nic.link().up() || nic.borrowing())) {
      return "its NIC is not in use";
    }
    if (nic != null && nic.ports().bypass().active()) {
      return "its NIC is connected around the bridge";
    }
    boolean many = branch.hops().stream().anyMatch(hop -> hop.hub().stations().size() > LOCAL_MAX);
    return many ? tooMany() : branch.obstacle();
  }

  private static String tooMany() {
    return "more than " + LOCAL_MAX + " stations use its NIC";
  }

  private static Forwarding read(
      Branch branch, int vlan, Function<Switch, List<StationTable.Entry>> tables) {
    Set<Long> local = new HashSet<>(branch.uplink().host());
    Set<Station> own = null;
    long othersSent = 0;
    for (Hop hop : branch.hops()) {
      Set<Station> here = new HashSet<>();
      for (StationTable.Entry entry : tables.apply(hop.hub())) {
        local.add(entry.mac());
        if (entry.port() instanceof Port port
            && port.name().equals(hop.port())
            && (vlan == 0 ? entry.segment() < Ethernet.VLAN_MASK : entry.segment() == vlan)
            && !branch.uplink().host().contains(entry.mac())
            && (own == null || own.contains(new Station(entry.mac(), entry.segment())))) {
          here.add(new Station(entry.mac(), entry.segment()));
        }
      }
      own = here;
      for (Port port : hop.hub().ports()) {
        othersSent += port.name().equals(hop.port()) ? 0 : port.counters().txFrames.get();
      }
    }
    boolean queued =
        branch.hops().stream()
            .flatMap(hop -> hop.hub().ports().stream())
            .anyMatch(port -> port.pending() > 0);
    return local.size() > LOCAL_MAX
        ? refused(tooMany())
        : new Forwarding(branch, "", own == null ? Set.of() : own, local, othersSent, queued);
  }
}
