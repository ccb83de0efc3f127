package braid.ssi.beacon;

import java.util.List;

/// What a [BeaconMonitor] has found.
///
/// @param segment      shared by NICs that exchange beacons, 0 for none
/// @param mtu          the largest payload that interface and switch port carry, bytes
/// @param missingVlans those of the tested VLANs that reach no peer
public record BeaconReport(Reach reach, int segment, int mtu, List<Integer> missingVlans) {}
