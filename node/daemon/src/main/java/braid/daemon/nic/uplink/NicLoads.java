package braid.daemon.nic.uplink;

import braid.port.PortCounters;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/// The load of NICs since the last call, as a share of the line rate in the busier direction. Any
/// thread, one at a time.
public final class NicLoads {
  /// Shorter periods give no useful value.
  private static final long LOOK_NANOS = 900_000_000;

  private static final int BITS_PER_MEGABIT_NANO = 1_000;

  private record Seen(long at, long in, long out, int percent) {}

  private final Map<NicUnit, Seen> last = new HashMap<>();

  /// Name to percent, 0 where the line rate is unknown.
  public Map<String, Integer> percent(Collection<NicUnit> nics) {
    last.keySet().retainAll(nics);
    Map<String, Integer> loads = new HashMap<>();
    long now = System.nanoTime();
    for (NicUnit nic : nics) {
      PortCounters counters = nic.ports().counted().counters();
      Seen before = last.get(nic);
      if (before == null || now - before.at >= LOOK_NANOS) {
        long in = counters.rxBytes.get();
        long out = counters.txBytes.get();
        int percent =
            before == null
                ? 0
                : percent(
                    Math.max(in - before.in, out - before.out),
                    now - before.at,
                    nic.link().speedMbps());
        before = new Seen(now, in, out, percent);
        last.put(nic, before);
      }
      loads.put(nic.spec().name(), before.percent);
    }
    return loads;
  }

  /// The share of a line rate in Mbit/s that so many bytes in so many nanoseconds take.
  public static int percent(long bytes, long nanos, int speedMbps) {
    if (speedMbps == 0 || nanos == 0) {
      return 0;
    }
    double megabits = bytes * 8.0 * BITS_PER_MEGABIT_NANO / nanos;
    return Math.clamp(Math.round(megabits * 100 / speedMbps), 0, 100);
  }
}
