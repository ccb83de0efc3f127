package braid.daemon.bridge;

import braid.daemon.host.HostMark;
import braid.daemon.host.Uplinks;
import braid.kernel.LinuxException;
import braid.kernel.net.BridgeLease;
import braid.kernel.net.BridgePorts;
import braid.kernel.net.Link;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The interfaces of a protected bridge, as last seen.
///
/// @param uplink  may be gone
/// @param standby null when the node that held it is gone
/// @param vlanBridges the bridges that fail over with it
record BridgeLinks(Link bridge, Link uplink, @Nullable Link standby, List<VlanBridge> vlanBridges) {
  private static final int NO_INDEX = -1;

  /// Stands for an uplink that is gone, and whose name may be another interface's now.
  static Link absent(String name) {
    return new Link(NO_INDEX, name, 0, 0, 0, 0, "", false);
  }

  BridgeLinks(Link bridge, Link uplink, @Nullable Link standby) {
    this(bridge, uplink, standby, List.of());
  }

  /// The same with other VLAN bridges.
  BridgeLinks with(List<VlanBridge> others) {
    return new BridgeLinks(bridge, uplink, standby, others);
  }

  /// This bridge, then each of its VLAN bridges.
  List<BridgeLinks> all() {
    return Stream.concat(Stream.of(this), vlanBridges.stream().map(VlanBridge::links)).toList();
  }

  /// Whether a port leads to the LAN.
  private boolean outward(int port) {
    return port == uplink.index() || (standby != null && port == standby.index());
  }

  /// The indexes of the ports behind which stations are announced. A NIC that has just joined is
  /// none, although it is not the uplink yet: it has the LAN's stations, and echoes of ours.
  Set<Integer> stationPorts(List<Link> all) {
    return all.stream()
        .filter(link -> link.master() == bridge.index() && !outward(link.index()))
        .filter(link -> !Uplinks.physical(link) && HostMark.of(link).isEmpty())
        .map(Link::index)
        .collect(Collectors.toSet());
  }

  /// Only states such as carriers differ.
  boolean sameInterfaces(BridgeLinks other) {
    List<BridgeLinks> ours = all();
    List<BridgeLinks> theirs = other.all();
    return ours.size() == theirs.size()
        && IntStream.range(0, ours.size()).allMatch(i -> ours.get(i).samePorts(theirs.get(i)));
  }

  private boolean samePorts(BridgeLinks other) {
    return bridge.index() == other.bridge.index()
        && bridge.mac() == other.bridge.mac()
        && uplink.index() == other.uplink.index()
        && uplink.name().equals(other.uplink.name())
        && exit(true).index() == other.exit(true).index();
  }

  /// The ports that the lease switches.
  BridgeLease.Ports leasePorts(long standbyMac) {
    String name = exit(true).name();
    return new BridgeLease.Ports(
        all().stream()
            .map(BridgeLinks::uplink)
            .filter(port -> port.index() != NO_INDEX)
            .map(Link::name)
            .distinct()
            .toList(),
        name,
        VlanPorts.prefix(name),
        standbyMac);
  }

  /// Makes the bridges forget the stations that they have learned at their uplinks.
  void leaveUplink(BridgePorts ports) {
    all().forEach(one -> change(one.uplink, ports::flush));
  }

  /// Makes the bridges forget the stations that they have learned at their standby ports.
  ///
  /// A bridge that has heard a querier there sends multicast only to listeners and router ports,
  /// and it has learned neither at its blocked uplink. So that becomes a router port for a while.
  void returnToUplink(BridgePorts ports) {
    all().forEach(one -> change(one.standby, ports::flush));
    all().forEach(one -> change(one.uplink, ports::expectMulticastRouter));
  }

  /// Does something with a port, unless it is missing or has left its bridge.
  static void change(@Nullable Link port, IntConsumer change) {
    try {
      if (port != null) {
        change.accept(port.index());
      }
    } catch (LinuxException _) {
      // The port has left its bridge, and with it its entries and settings.
    }
  }

  /// The port by which frames leave.
  Link exit(boolean borrowing) {
    return borrowing && standby != null ? standby : uplink;
  }
}
