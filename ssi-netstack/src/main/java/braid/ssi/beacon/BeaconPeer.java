package braid.ssi.beacon;

import java.util.UUID;

/// Another NIC of the cluster, as the directory describes it.
///
/// @param mac     of its interface
/// @param key     its secret; new in each process, so that recorded beacons become worthless
/// @param up      it has carrier
/// @param segment as it reports it, 0 for none
public record BeaconPeer(long mac, UUID key, boolean up, int segment) {}
