package braid.guest;

import braid.port.Ethernet;
import java.util.Set;

/// The frames that a virtio-net device should pass to its driver (VIRTIO 1.3, 5.1.6.5.1 to
/// 5.1.6.5.3). Untagged broadcast, and untagged unicast to the device's own address, always pass.
///
/// Filtering is best effort: a device may pass more, and QEMU does not apply a filter to the frames
/// of a vhost-user back-end. It saves work, but it does not isolate anybody.
///
/// @param promiscuous  frames to every address pass; many devices then ignore `vlans` too
/// @param allMulticast frames to every multicast address pass
/// @param addresses    further unicast and multicast addresses that pass, each in the low 48 bits;
///     at most [#ADDRESSES_MAX]
/// @param vlans        the VLANs that pass, 0 to 4095, or an empty set for all. Frames without a
///     tag or with VLAN 0 are not filtered by VLAN
public record RxFilter(
    boolean promiscuous, boolean allMulticast, Set<Long> addresses, Set<Integer> vlans) {
  /// The largest number of addresses in a filter.
  public static final int ADDRESSES_MAX = 512;

  /// Every frame passes. A port starts with this filter.
  public static final RxFilter PROMISCUOUS = new RxFilter(true, true, Set.of(), Set.of());

  /// Copies the sets.
  ///
  /// @throws IllegalArgumentException when there are too many addresses or a value is out of range
  public RxFilter {
    addresses = Set.copyOf(addresses);
    vlans = Set.copyOf(vlans);
    if (addresses.size() > ADDRESSES_MAX) {
      throw new IllegalArgumentException(
          "a filter holds %d addresses, not %d; use promiscuous or all-multicast mode"
              .formatted(ADDRESSES_MAX, addresses.size()));
    }
    for (long address : addresses) {
      if (address >>> 48 != 0) {
        throw new IllegalArgumentException("0x%x is longer than a MAC address".formatted(address));
      }
    }
    for (int vlan : vlans) {
      if (vlan < 0 || vlan > Ethernet.VLAN_MASK) {
        throw new IllegalArgumentException("a VLAN is 0 to 4095, not " + vlan);
      }
    }
  }

  /// The device has to filter by VLAN.
  boolean filtersVlans() {
    return !vlans.isEmpty();
  }
}
