package braid.daemon.nic.bypass;

import braid.kernel.bpf.StationPrograms.Station;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// A bounded table of stations, with the time of each one's last frame and the number of its
/// multicast frames that are still to come back. Times are nanoseconds.
///
/// **Thread**: the worker. Only the methods that return lists allocate.
final class SeenStations {
  private static final int VLAN_BITS = 12;

  private final long[] keys;
  private final long[] seenAt;
  private final long[] multicastAt;
  private final int[] echoes;
  private int count;

  SeenStations(int capacity) {
    keys = new long[capacity];
    seenAt = new long[capacity];
    multicastAt = new long[capacity];
    echoes = new int[capacity];
  }

  static long key(long mac, int vlan) {
    return mac << VLAN_BITS | vlan;
  }

  /// The station's index, valid until the table changes; negative when it is unknown.
  int find(long key) {
    return Arrays.binarySearch(keys, 0, count, key);
  }

  /// Whether a station has this address, in any VLAN.
  boolean hasAddress(long mac) {
    int at = find(key(mac, 0));
    return at >= 0 || (-at - 1 < count && keys[-at - 1] >>> VLAN_BITS == mac);
  }

  /// Adds a station that is unknown.
  ///
  /// @return its index; negative when the table is full
  int add(long key, long now) {
    if (count == keys.length) {
      return -1;
    }
    int at = -find(key) - 1;
    move(at, at + 1, count++ - at);
    keys[at] = key;
    seenAt[at] = now;
    echoes[at] = 0;
    return at;
  }

  void remove(int at) {
    move(at + 1, at, --count - at);
  }

  private void move(int from, int to, int length) {
    System.arraycopy(keys, from, keys, to, length);
    System.arraycopy(seenAt, from, seenAt, to, length);
    System.arraycopy(multicastAt, from, multicastAt, to, length);
    System.arraycopy(echoes, from, echoes, to, length);
  }

  void seen(int at, long now) {
    seenAt[at] = now;
  }

  void expectEchoes(int at, int more, long now) {
    echoes[at] += more;
    multicastAt[at] = now;
  }

  /// Counts one echo.
  ///
  /// @return false when none was expected
  boolean takeEcho(int at) {
    if (echoes[at] <= 0) {
      return false;
    }
    echoes[at]--;
    return true;
  }

  /// Stops expecting the echoes of frames that were sent before that time.
  void forgetEchoes(long before) {
    for (int i = 0; i < count; i++) {
      if (multicastAt[i] - before < 0) {
        echoes[i] = 0;
      }
    }
  }

  /// Removes the stations that were last seen before that time.
  void removeIdle(long before) {
    for (int i = count - 1; i >= 0; i--) {
      if (seenAt[i] - before < 0) {
        remove(i);
      }
    }
  }

  void clear() {
    count = 0;
  }

  int size() {
    return count;
  }

  List<Station> all() {
    return IntStream.range(0, count).mapToObj(this::station).toList();
  }

  /// The `most` stations that were seen last, as far as they were seen since that time.
  List<Station> recent(long since, int most) {
    return IntStream.range(0, count)
        .filter(i -> seenAt[i] - since >= 0)
        .boxed()
        .sorted(Comparator.comparingLong(i -> since - seenAt[i]))
        .limit(most)
        .map(this::station)
        .toList();
  }

  private Station station(int at) {
    return new Station(keys[at] >>> VLAN_BITS, (int) keys[at] & ((1 << VLAN_BITS) - 1));
  }
}
