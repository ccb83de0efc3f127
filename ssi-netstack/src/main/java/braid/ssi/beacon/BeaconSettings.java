package braid.ssi.beacon;

import java.util.List;

/// What a [BeaconMonitor] is told of its interface and of the cluster. IPv4 addresses are in
/// network order, 0 for none.
///
/// @param mac     the source of the monitor's beacons
/// @param mtu     of the interface, bytes
/// @param address the host's address at `arpMac`, the sender of ARP requests into its subnet
/// @param prefix  length of that subnet's prefix, bits
/// @param gateway of the host's default route through the interface
/// @param peers   the other NICs that take beacons
/// @param vlans   to be tested
/// @param arpMac  the source of its ARP requests
/// @param busy    the interface carries traffic that does not pass the node
public record BeaconSettings(
    long mac,
    int mtu,
    int address,
    int prefix,
    int gateway,
    List<BeaconPeer> peers,
    List<Integer> vlans,
    long arpMac,
    boolean busy) {
  /// For a NIC with one address, all of whose traffic passes the node.
  public BeaconSettings(
      long mac,
      int mtu,
      int address,
      int prefix,
      int gateway,
      List<BeaconPeer> peers,
      List<Integer> vlans) {
    this(mac, mtu, address, prefix, gateway, peers, vlans, mac, false);
  }

  /// `host` is in the subnet of [#address].
  boolean inSubnet(int host) {
    return address != 0 && Integer.numberOfLeadingZeros(host ^ address) >= prefix;
  }
}
