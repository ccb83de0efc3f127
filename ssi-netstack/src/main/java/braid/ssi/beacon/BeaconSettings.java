package braid.ssi.beacon;

import braid.ssi.plan.BeaconPeer;
import java.util.List;
import java.util.Set;

/// What a [BeaconMonitor] is told of its interface and of the cluster. IPv4 addresses are in
/// network order, and MAC addresses in the low 48 bits; 0 stands for none.
///
/// @param mac   the source of the monitor's beacons
/// @param mtu   of the interface, in bytes
/// @param vlans to be tested
/// @param load  of the interface, as far as its traffic does not pass the node
public record BeaconSettings(
    long mac, int mtu, Host host, Cluster cluster, List<Integer> vlans, Load load) {
  /// The same with other knowledge of the cluster.
  public BeaconSettings with(Cluster next) {
    return new BeaconSettings(mac, mtu, host, next, vlans, load);
  }

  /// The host on this LAN. The monitor sends its ARP requests as the host would, because some
  /// gateways answer only their own subnet.
  ///
  /// @param mac        of the interface that has the host's address, which may be a bridge
  /// @param prefix     the length of the subnet's prefix, in bits
  /// @param gateway    of the default route through the interface
  /// @param gatewayMac as the kernel knows it
  /// @param contacts   a few hosts of the subnet that it has lately talked to, the latest first
  public record Host(
      long mac, int address, int prefix, int gateway, long gatewayMac, List<Integer> contacts) {
    /// Of an interface without addresses.
    public static final Host NONE = new Host(0, 0, 0, 0, 0, List.of());

    /// Whether `other` is in the host's subnet.
    public boolean inSubnet(int other) {
      return address != 0 && Integer.numberOfLeadingZeros(other ^ address) >= prefix;
    }
  }

  /// The part of the node's plan that concerns a monitor.
  ///
  /// @param peers        the NICs that take beacons; the monitor's own may be among them
  /// @param stations     the MAC addresses that are behind NICs of the cluster
  /// @param holdsGateway the gateway runs behind this NIC
  public record Cluster(List<BeaconPeer> peers, Set<Long> stations, boolean holdsGateway) {
    /// Of a node that knows no other NIC.
    public static final Cluster NONE = new Cluster(List.of(), Set.of(), false);
  }

  /// How much an interface carries.
  public enum Load {
    IDLE,
    BUSY,
    /// It carries at least half of its line rate, so a queue may drop probes.
    SATURATED
  }
}
