package braid.daemon.bridge;

import braid.daemon.host.snapshot.HostSnapshot;
import braid.kernel.LinuxException;
import braid.kernel.link.VlanDevices;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Connects the [VlanBridge]s of a protected bridge with the node. For each of them, the standby
/// TAP and the lending TAP get a VLAN device that is a port of that bridge. The kernel then sorts
/// the frames of a TAP among the bridges exactly as it sorts those of the uplink.
///
/// The devices go with their TAP, so a node that dies leaves none behind.
///
/// **Thread**: the control thread; [#unprotected] any. Errors are [LinuxException].
final class VlanPorts {
  private List<VlanBridge> bridges = List.of();
  private volatile List<VlanBridges.Unprotected> unprotected = List.of();

  /// How the names of a TAP's VLAN devices begin; the VLAN follows. It leaves room for four digits,
  /// and Proxmox VE's `ifreload` leaves ports in a bridge whose names begin with `tap`.
  static String prefix(String tap) {
    return "tapv%06x.".formatted(tap.hashCode() & 0xff_ffff);
  }

  /// The VLAN bridges of a bridge, with the standby ports that any node has made for them.
  static List<VlanBridge> present(BridgeLinks at, HostSnapshot host) {
    String prefix = prefix(at.exit(true).name());
    return new VlanBridges(at.uplink(), host)
        .bridges().stream()
            .map(one -> one.with(host.link(prefix + one.vlan()).orElse(null)))
            .toList();
  }

  /// Brings the devices in step with the host.
  ///
  /// @param lending  the TAP by which other hosts use the uplink, if there is one
  /// @param bypassed its frames reach the uplink directly, so it needs no devices
  /// @return the bridges that are connected now
  List<VlanBridge> follow(
      Netlink netlink,
      HostSnapshot host,
      BridgeLinks at,
      @Nullable Link lending,
      boolean bypassed) {
    List<Link> all = host.links();
    VlanBridges found = new VlanBridges(at.uplink(), host);
    List<VlanBridge> wanted = found.bridges();
    if (wanted.size() < bridges.size() && netlink.link(at.uplink().name()).isEmpty()) {
      // A NIC that vanishes takes its VLAN devices with it, and their bridges need the standby now.
      Set<Integer> present = all.stream().map(Link::index).collect(Collectors.toSet());
      wanted = bridges.stream().filter(one -> present.contains(one.bridge().index())).toList();
    }
    Link standby = at.exit(true);
    removeSurplus(netlink, all, standby, wanted);
    if (lending != null) {
      removeSurplus(netlink, all, lending, bypassed ? List.of() : wanted);
    }
    List<VlanBridge> connected = new ArrayList<>();
    List<VlanBridges.Unprotected> problems = new ArrayList<>(found.unprotected());
    for (VlanBridge one : wanted) {
      try {
        connected.add(one.with(connect(netlink, all, standby, one)));
        if (lending != null && !bypassed) {
          connect(netlink, all, lending, one);
        }
      } catch (LinuxException e) {
        problems.add(
            new VlanBridges.Unprotected(
                one.uplink().name(),
                "the node could not add its ports to "
                    + one.bridge().name()
                    + ": "
                    + e.getMessage()));
      }
    }
    bridges = List.copyOf(connected);
    unprotected = List.copyOf(problems);
    return bridges;
  }

  /// Sets the standby TAP's devices down before another process takes the TAP over. That sets them up
  /// again when its own lease blocks their VLANs at the uplink.
  void handOver() {
    for (VlanBridge one : bridges) {
      try (Netlink netlink = new Netlink()) {
        netlink.setUp(Objects.requireNonNull(one.standby()).index(), false);
      } catch (LinuxException _) {
        // It is gone.
      }
    }
  }

  /// The interfaces that use the uplink and do not fail over.
  List<VlanBridges.Unprotected> unprotected() {
    return unprotected;
  }

  /// Deletes the devices that were made on a TAP, except those of the bridges `wanted`.
  static void removeSurplus(Netlink netlink, List<Link> all, Link tap, List<VlanBridge> wanted) {
    String prefix = prefix(tap.name());
    Set<String> names = wanted.stream().map(one -> prefix + one.vlan()).collect(Collectors.toSet());
    VlanBridges.devicesOn(tap, all).stream()
        .filter(device -> device.name().startsWith(prefix) && !names.contains(device.name()))
        .forEach(device -> netlink.delete(device.index()));
  }

  private static Link connect(Netlink netlink, List<Link> all, Link tap, VlanBridge to) {
    String name = prefix(tap.name()) + to.vlan();
    Predicate<Link> ours = link -> link.name().equals(name) && link.lower() == tap.index();
    Link device =
        all.stream()
            .filter(ours)
            .findFirst()
            .or(() -> netlink.link(name).filter(ours))
            .orElse(null);
    if (device == null) {
      new VlanDevices(netlink).create(name, tap, to.vlan());
      device = netlink.requireLink(name);
    }
    if (device.master() == to.bridge().index() && device.up() && device.mtu() == tap.mtu()) {
      return device;
    }
    // A bridge takes the smallest MTU of its ports.
    netlink.setMtu(device.index(), tap.mtu());
    netlink.setMaster(device.index(), to.bridge().index());
    netlink.setUp(device.index(), true);
    return netlink.requireLink(name);
  }
}
