package braid.daemon.guest;

import braid.daemon.guest.claim.TransparentGuest;
import java.util.HashMap;
import java.util.Map;

/// The [DeviceGroup] of each per-NIC guest of a node, by the guest's address.
///
/// **Thread**: the worker's.
public final class DeviceGroups {
  private final Map<Long, DeviceGroup> groups = new HashMap<>();

  private final Map<Long, TransparentGuest> transparent = new HashMap<>();

  /// Without any guest.
  public DeviceGroups() {}

  /// What the devices of a transparent guest share besides.
  TransparentGuest transparent(long guestMac) {
    transparent.values().removeIf(TransparentGuest::unused);
    return transparent.computeIfAbsent(guestMac, _ -> new TransparentGuest());
  }

  /// The group of a guest. A group lasts as long as it has a device.
  DeviceGroup of(long guestMac) {
    groups.values().removeIf(group -> group.devices.isEmpty());
    return groups.computeIfAbsent(guestMac, _ -> new DeviceGroup());
  }
}
