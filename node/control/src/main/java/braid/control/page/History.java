package braid.control.page;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The rates of the last hour: 720 samples of 5 s for each guest and NIC.
///
/// A series takes 2.9 KB, and there are at most [#SERIES_MAX], so all take at most 3 MB. When there
/// are more things than that, those that came later have no history; a series whose thing is gone
/// makes room first.
///
/// Any thread.
final class History {
  static final int SAMPLES = 720;
  static final int SERIES_MAX = 1024;
  static final int PERIOD_SECONDS = 5;

  /// Kept as half floats of this many bits per second: three digits, from 1 bit/s to 650 Gbit/s.
  private static final float UNIT = 1e7f;

  private static final class Series {
    final short[] out = new short[SAMPLES];
    final short[] in = new short[SAMPLES];
    long seen;
  }

  /// A series, oldest sample first; the last is that of [#samples].
  ///
  /// @param out kbit/s to the network
  /// @param in  kbit/s from the network
  @SuppressWarnings("ArrayRecordComponent")
  record Past(int[] out, int[] in) {}

  private final int seriesMax;
  private final Map<String, Series> series = new LinkedHashMap<>();
  private long samples;
  private int without;

  /// @param seriesMax most guests and NICs that it keeps
  History(int seriesMax) {
    this.seriesMax = seriesMax;
  }

  /// Adds a sample.
  ///
  /// @param rates bits per second, by guest and NIC
  synchronized void add(Map<String, OutIn> rates) {
    samples++;
    without = 0;
    int slot = (int) (samples % SAMPLES);
    series.values().forEach(each -> each.out[slot] = each.in[slot] = 0);
    rates.forEach((key, rate) -> {
      Series each = series.containsKey(key) || room(rates) ? series(key) : null;
      if (each == null) {
        without++;
      } else {
        each.seen = samples;
        each.out[slot] = packed(rate.out());
        each.in[slot] = packed(rate.in());
      }
    });
    series.values().removeIf(each -> each.seen <= samples - SAMPLES);
  }

  private Series series(String key) {
    return series.computeIfAbsent(key, _ -> new Series());
  }

  private boolean room(Map<String, OutIn> rates) {
    if (series.size() < seriesMax) {
      return true;
    }
    Iterator<String> keys = series.keySet().iterator();
    while (keys.hasNext()) {
      if (!rates.containsKey(keys.next())) {
        keys.remove();
        return true;
      }
    }
    return false;
  }

  private static short packed(long rate) {
    return Float.floatToFloat16(Math.min(rate / UNIT, 65_504f));
  }

  /// How many samples there were so far: the number of the last one.
  synchronized long samples() {
    return samples;
  }

  /// How many guests and NICs had no room at the last sample.
  synchronized int without() {
    return without;
  }

  /// The series of a guest or NIC, null when there is none.
  synchronized @Nullable Past of(String key) {
    Series each = series.get(key);
    int many = (int) Math.min(samples, SAMPLES);
    return each == null ? null : new Past(unpacked(each.out, many), unpacked(each.in, many));
  }

  private int[] unpacked(short[] values, int many) {
    int[] rates = new int[many];
    for (int i = 0; i < many; i++) {
      int slot = (int) ((samples - many + 1 + i) % SAMPLES);
      rates[i] = Math.round(Float.float16ToFloat(values[slot]) * (UNIT / 1_000));
    }
    return rates;
  }
}
