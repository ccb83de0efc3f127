package braid.daemon.guest;

import braid.port.Ethernet;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/// The VLANs in which a per-NIC guest has lately sent. The first ones keep their places while they
/// are in use, so a guest that tries all VLANs causes no more checks than one that uses a few.
///
/// **Thread**: the worker's. [#note] does not allocate.
final class RecentVlans {
  /// The most that are kept.
  static final int VLANS_MAX = 16;

  private static final long AGE_NANOS = Duration.ofMinutes(10).toNanos();

  /// A free place has 0.
  private final int[] ids = new int[VLANS_MAX];

  private final long[] sentAt = new long[VLANS_MAX];

  /// Notes a frame. A number that is no VLAN's, such as that of a priority tag, is ignored.
  ///
  /// @param now nanoseconds on the worker's clock
  void note(int id, long now) {
    if (id <= 0 || id >= Ethernet.VLAN_MASK) {
      return;
    }
    int place = -1;
    for (int i = 0; i < VLANS_MAX; i++) {
      if (ids[i] == id) {
        place = i;
        break;
      }
      if (place < 0 && !inUse(i, now)) {
        place = i;
      }
    }
    if (place >= 0) {
      ids[place] = id;
      sentAt[place] = now;
    }
  }

  /// Those of the last ten minutes.
  List<Integer> ids(long now) {
    return IntStream.range(0, VLANS_MAX).filter(i -> inUse(i, now)).mapToObj(i -> ids[i]).toList();
  }

  private boolean inUse(int place, long now) {
    return ids[place] != 0 && now - sentAt[place] < AGE_NANOS;
  }
}
