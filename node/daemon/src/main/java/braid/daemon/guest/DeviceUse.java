package braid.daemon.guest;

import java.util.List;

/// How a machine uses one device of a per-NIC guest.
///
/// @param connected its VMM has a session
/// @param hungUp    its session was ended to show that it has no link, and its VMM still runs
/// @param ready     its driver is ready
/// @param frontEnd  Braid's front-end is heard on it
/// @param checks    a continuity check is heard on it, which tells the guest of the link
/// @param vlans     in which the guest has lately sent tagged frames, through any of its devices
public record DeviceUse(
    boolean connected,
    boolean hungUp,
    boolean ready,
    boolean frontEnd,
    boolean checks,
    List<Integer> vlans) {
  /// No machine has it.
  public static final DeviceUse NONE = new DeviceUse(false, false, false, false, false, List.of());
}
