package braid.ssi.ip;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The MAC addresses of up to 8,192 stations. An address has its place in one set of eight, where
/// it replaces the entry that was used longest ago.
final class NeighbourCache {
  private static final int SET_BITS = 10;
  private static final int WAYS = 8;

  /// One station. Times are nanoseconds of the worker's clock.
  static final class Entry {
    final Ip address = new Ip();

    /// 0 while it is unknown.
    long mac;

    long confirmedAt;
    long askedAt;

    /// Requests since the last answer.
    int asked;

    private long used;
  }

  private final Entry[] entries = new Entry[WAYS << SET_BITS];
  private final long seed;
  private long uses;

  /// @param seed unknown to the stations, so that they cannot choose a set
  NeighbourCache(long seed) {
    this.seed = seed;
    Arrays.setAll(entries, _ -> new Entry());
  }

  private int setOf(Ip address) {
    long hash = (address.high ^ seed) * 0x9e37_79b9_7f4a_7c15L;
    hash = (hash ^ (hash >>> 32) ^ address.low) * 0xbf58_476d_1ce4_e5b9L;
    hash = (hash ^ (hash >>> 32)) * 0x94d0_49bb_1331_11ebL;
    return (int) (hash >>> (Long.SIZE - SET_BITS)) * WAYS;
  }

  @Nullable Entry find(Ip address) {
    int set = setOf(address);
    for (int i = set; i < set + WAYS; i++) {
      if (entries[i].used != 0 && entries[i].address.is(address)) {
        entries[i].used = ++uses;
        return entries[i];
      }
    }
    return null;
  }

  Entry findOrAdd(Ip address) {
    Entry entry = find(address);
    if (entry == null) {
      int set = setOf(address);
      entry = entries[set];
      for (int i = set + 1; i < set + WAYS; i++) {
        entry = entries[i].used < entry.used ? entries[i] : entry;
      }
      entry.address.set(address);
      entry.mac = 0;
      entry.asked = 0;
      entry.used = ++uses;
    }
    return entry;
  }
}
