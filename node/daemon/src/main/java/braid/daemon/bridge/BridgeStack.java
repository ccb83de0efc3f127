package braid.daemon.bridge;

import braid.daemon.host.HostMark;
import braid.daemon.host.Uplinks;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.kernel.net.BridgePorts;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;

/// A protected bridge and everything that is stacked on it: VLAN devices, macvlans, and the bridges
/// that have one of those as a port, such as the vnets of Proxmox VE's SDN.
///
/// A bridge does not learn the source of a frame that enters by its own device. So the stations of
/// an upper bridge are only in that bridge's FDB. It is immutable once constructed.
final class BridgeStack {
  /// In place of a VLAN: the frame does not get through.
  static final int FILTERED = -1;

  /// Added to the VLAN of a [VlanBridge], whose frames get their tag without passing the protected
  /// bridge.
  static final int ON_UPLINK = 1 << 12;

  /// One bridge of the stack.
  ///
  /// @param vlan maps the VLAN of an entry in its FDB or MDB to that in the protected bridge, or to
  ///             [#FILTERED]
  record Layer(Link bridge, IntUnaryOperator vlan) {}

  /// The address of a device in the stack, and its VLAN in the protected bridge.
  record HostAddress(long mac, int vlan) {}

  private final HostSnapshot host;
  private final Map<Integer, List<Link>> byLower;
  private final Map<Integer, List<InetAddress>> ipAddresses;
  private final Set<Long> ownMacs;
  private final Map<Integer, Integer> vlanByDevice = new HashMap<>();
  private final List<Integer> macvtaps = new ArrayList<>();
  private final Map<Integer, Layer> layers = new HashMap<>();
  private final Set<Integer> ports = new HashSet<>();
  private final List<HostAddress> addresses = new ArrayList<>();

  BridgeStack(BridgeLinks at, HostSnapshot host) {
    this.host = host;
    this.byLower = host.links().stream().collect(Collectors.groupingBy(Link::lower));
    this.ipAddresses =
        host.addresses().stream()
            .collect(
                Collectors.groupingBy(
                    IpAddress::link, Collectors.mapping(IpAddress::address, Collectors.toList())));
    this.ownMacs = Set.copyOf(List.of(at.bridge().mac(), at.uplink().mac()));
    addBridge(at.bridge(), stationPorts(at), vlan -> vlan);
    for (VlanBridge beside : at.vlanBridges()) {
      addBridge(beside.bridge(), stationPorts(beside.links()), _ -> ON_UPLINK | beside.vlan());
    }
  }

  /// The indexes of the ports behind which there are stations to announce.
  Set<Integer> ports() {
    return ports;
  }

  /// The layers by the index of each of their [#ports], and by that of the bridge itself.
  Map<Integer, Layer> layers() {
    return layers;
  }

  /// The VLAN in the protected bridge of a device's untagged frames; [#FILTERED] for a device that
  /// is not in the stack.
  int vlanOf(int device) {
    return vlanByDevice.getOrDefault(device, FILTERED);
  }

  /// The indexes of the macvtaps that are up.
  List<Integer> macvtaps() {
    return macvtaps;
  }

  /// The addresses that the host's devices in the stack use, that of the protected bridge first.
  List<HostAddress> addresses() {
    return addresses;
  }

  /// @param down maps a VLAN of this bridge to that in the protected bridge
  private void addBridge(Link bridge, Set<Integer> stationPorts, IntUnaryOperator down) {
    boolean filters = host.details(bridge).vlanType() != 0;
    // A bridge that does not filter still has a copy of each static entry for its ports' VLANs.
    Layer layer =
        new Layer(bridge, filters ? down : vlan -> vlan == 0 ? down.applyAsInt(0) : FILTERED);
    layers.put(bridge.index(), layer);
    stationPorts.forEach(port -> layers.put(port, layer));
    ports.addAll(stationPorts);
    int pvid = host.pvid(bridge, bridge);
    addDevice(bridge, tag -> down.applyAsInt(tag == 0 ? pvid : tag));
  }

  /// @param down maps the VLAN ID of a frame that is sent on the device, 0 if it has no tag, to its
  ///             VLAN in the protected bridge
  private void addDevice(Link device, IntUnaryOperator down) {
    if (vlanByDevice.putIfAbsent(device.index(), down.applyAsInt(0)) != null) {
      return;
    }
    List<InetAddress> assigned = ipAddresses.getOrDefault(device.index(), List.of());
    if (device.kind().equals("macvtap")) {
      macvtaps.add(device.index());
    } else if (ownMacs.contains(device.mac())
        || AddressEvidence.inUse(device.mac(), device.carrier(), assigned)) {
      addresses.add(new HostAddress(device.mac(), down.applyAsInt(0)));
    }
    for (Link upper : byLower.getOrDefault(device.index(), List.of())) {
      if (upper.kind().equals("vlan")) {
        // Switches learn in the outer VLAN, so any inner tag does not matter.
        int outer = down.applyAsInt(host.details(upper).vlanId());
        addDevice(upper, _ -> outer);
      } else if ((upper.kind().startsWith("macv") || upper.kind().equals("ipvlan")) && upper.up()) {
        addDevice(upper, down);
      }
    }
    host.link(device.master())
        .filter(master -> master.kind().equals("bridge") && !layers.containsKey(master.index()))
        .ifPresent(bridge ->
            addBridge(
                bridge,
                stationPorts(bridge, device),
                vlan -> {
                  int tag = egress(bridge, device, vlan);
                  return tag == FILTERED ? FILTERED : down.applyAsInt(tag);
                }));
  }

  private Set<Integer> stationPorts(BridgeLinks at) {
    // The standby port keeps the settings of an uplink that is gone.
    Link outward = host.link(at.uplink().index()).orElse(at.exit(true));
    return at.stationPorts(host.links()).stream()
        .filter(port -> forwards(port, outward))
        .collect(Collectors.toSet());
  }

  /// An announcement must not show the LAN a station whose own frames cannot get there.
  private boolean forwards(int port, Link outward) {
    return !host.details(outward).isolated()
        || host.link(port).filter(link -> host.details(link).isolated()).isEmpty();
  }

  private Set<Integer> stationPorts(Link bridge, Link lowerPort) {
    return host.links().stream()
        .filter(port -> port.master() == bridge.index() && port.index() != lowerPort.index())
        .filter(port -> !Uplinks.physical(port) && HostMark.of(port).isEmpty())
        .map(Link::index)
        .filter(port -> forwards(port, lowerPort))
        .collect(Collectors.toSet());
  }

  private int egress(Link bridge, Link port, int vlan) {
    return host.details(bridge).vlanType() == 0 ? vlan : egress(host.vlans(port), vlan);
  }

  /// The VLAN ID with which a frame of `vlan` leaves a port that has these VLANs: 0 if it leaves
  /// untagged, or [#FILTERED].
  static int egress(List<BridgePorts.Vlans> ranges, int vlan) {
    for (BridgePorts.Vlans range : ranges) {
      if (range.contains(vlan)) {
        return range.untagged() ? 0 : vlan;
      }
    }
    return FILTERED;
  }
}
