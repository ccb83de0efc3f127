package braid.daemon.wiring.pernic;

import java.util.List;
import java.util.Map;

/// What the node has last found out about a per-NIC guest. NICs are named `NODE/NIC`.
///
/// @param guest         its name
/// @param bond          the name of its configured bond
/// @param running       the driver of one of its devices is ready
/// @param failsOver     it is known to follow any member of its bond: its front-end runs, it has
///                      one device only, or it can fall back to the kernel's NIC
/// @param vlans         those that are checked for it
/// @param withoutDevice the NICs for which its running machine has no device
/// @param usedLast      the NICs that lack more of its VLANs than another, with those VLANs
public record PerNicState(
    String guest,
    String bond,
    boolean running,
    boolean failsOver,
    List<Integer> vlans,
    List<String> withoutDevice,
    Map<String, List<Integer>> usedLast) {}
