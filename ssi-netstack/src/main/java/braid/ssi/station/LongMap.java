package braid.ssi.station;

import org.jspecify.annotations.Nullable;

/// A hash map with `long` keys and linear probing. It allocates only when it grows. The hash is
/// seeded, because guests choose the keys.
final class LongMap<V> {
  private static final int FIRST_SLOTS = 8;

  private final long seed;
  private long[] keys = new long[FIRST_SLOTS];
  private @Nullable Object[] values = new Object[FIRST_SLOTS];
  private int size;

  LongMap(long seed) {
    this.seed = mix(seed);
  }

  /// Spreads the bits of `value`; the high half of the result depends on all of them.
  static long mix(long value) {
    long product = value * 0x9e37_79b9_7f4a_7c15L;
    return (product ^ (product >>> 32)) * 0xd6e8_feb8_6659_fd93L;
  }

  @SuppressWarnings("unchecked") // only put() stores values
  @Nullable V get(long key) {
    return size == 0 ? null : (V) values[slot(key)];
  }

  void put(long key, V value) {
    if (2 * (size + 1) > keys.length) {
      grow();
    }
    int at = slot(key);
    size += values[at] == null ? 1 : 0;
    keys[at] = key;
    values[at] = value;
  }

  void remove(long key) {
    int hole = slot(key);
    if (values[hole] == null) {
      return;
    }
    size--;
    // Entries whose probe sequence leads across the hole move into it.
    int mask = keys.length - 1;
    for (int at = (hole + 1) & mask; values[at] != null; at = (at + 1) & mask) {
      if (((at - home(keys[at])) & mask) >= ((at - hole) & mask)) {
        keys[hole] = keys[at];
        values[hole] = values[at];
        hole = at;
      }
    }
    values[hole] = null;
  }

  /// The slot that holds `key`, or the empty one that would.
  private int slot(long key) {
    int at = home(key);
    while (values[at] != null && keys[at] != key) {
      at = (at + 1) & (keys.length - 1);
    }
    return at;
  }

  private int home(long key) {
    return (int) (mix(key ^ seed) >>> 32) & (keys.length - 1);
  }

  private void grow() {
    long[] oldKeys = keys;
    @Nullable Object[] oldValues = values;
    keys = new long[2 * oldKeys.length];
    values = new Object[keys.length];
    for (int i = 0; i < oldKeys.length; i++) {
      if (oldValues[i] != null) {
        int at = slot(oldKeys[i]);
        keys[at] = oldKeys[i];
        values[at] = oldValues[i];
      }
    }
  }
}
