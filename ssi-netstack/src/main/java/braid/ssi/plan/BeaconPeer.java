package braid.ssi.plan;

import java.util.UUID;

/// A NIC of the cluster, as the monitors of the other NICs need to know it.
///
/// @param mac       the source of its beacons
/// @param key       its secret; new in each process, so that recorded beacons become worthless
/// @param up        it has carrier
/// @param segment   as it reports it, 0 for none
/// @param formerSegment the one that it had before its node restarted, while it has none; otherwise
///     0
/// @param confirmed the LAN answers through it
/// @param gateway   the gateway answers it, or runs on its host
/// @param gatewayAddress the IPv4 address of its default gateway, 0 for none
/// @param gatewayMac that gateway's last known MAC address, 0 for none
/// @param losing    it reports that probes are lost
public record BeaconPeer(
    long mac,
    UUID key,
    boolean up,
    int segment,
    int formerSegment,
    boolean confirmed,
    boolean gateway,
    int gatewayAddress,
    long gatewayMac,
    boolean losing) {}
