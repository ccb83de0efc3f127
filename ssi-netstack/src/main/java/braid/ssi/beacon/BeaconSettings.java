package braid.ssi.beacon;

import java.util.List;

/// What a [BeaconMonitor] is told of its interface and of the cluster. IPv4 addresses are in
/// network order, 0 for none.
///
/// @param mac     the interface's own address, the source of everything that the monitor sends
/// @param mtu     of the interface, bytes
/// @param address the host's address at that MAC, the sender of ARP requests into its subnet
/// @param prefix  length of that subnet's prefix, bits
/// @param gateway of the host's default route through the interface
/// @param peers   the other NICs that take beacons
/// @param vlans   to be tested
public record BeaconSettings(
    long mac,
    int mtu,
    int address,
    int prefix,
    int gateway,
    List<BeaconPeer> peers,
    List<Integer> vlans) {
  /// `host` is in the subnet of [#address].
  boolean inSubnet(int host) {
    return address != 0 && Integer.numberOfLeadingZeros(host ^ address) >= prefix;
  }
}
