package braid.tck.hostile;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Memory of a process over a long run, of samples at regular intervals.
///
/// The first quarter is the warm-up. So it grows if the median of the last quarter is above that of
/// the second one by more than a limit, which is 16 MiB by default.
public final class MemoryTrend {
  /// How much it may grow. Absolute, since what the JIT compiler adds does not depend on the rest.
  static final int GROWTH_KIB = 16 * 1024;

  /// Below six minutes of a sample each 30 s a node is still warming up.
  private static final int SAMPLES_MIN = 12;

  private static final String BARS = "▁▂▃▄▅▆▇█";
  private static final int COLUMNS = 60;

  private final String name;
  private final int growthKib;
  private final List<Long> samples = new ArrayList<>();

  /// No samples yet.
  ///
  /// @param name which memory: "resident"
  public MemoryTrend(String name) {
    this(name, GROWTH_KIB);
  }

  /// No samples yet, and another limit.
  ///
  /// @param growthKib how much the memory may grow
  public MemoryTrend(String name, int growthKib) {
    this.name = name;
    this.growthKib = growthKib;
  }

  /// The next sample, taken after a collection of garbage ([Vitals#settled]).
  public void add(long kib) {
    samples.add(kib);
  }

  /// It grew by too much.
  public boolean grows() {
    return samples.size() >= SAMPLES_MIN && median(3) - median(1) > growthKib;
  }

  /// The medians, and a picture of all samples from the least to the most.
  public String text() {
    if (samples.size() < SAMPLES_MIN) {
      return "too short to judge " + name + " memory";
    }
    long least = Collections.min(samples);
    long most = Collections.max(samples);
    return "%s memory after a collection, medians of four quarters: %d %d %d %d KiB%n%s from %d to %d KiB"
        .formatted(
            name, median(0), median(1), median(2), median(3), picture(least, most), least, most);
  }

  private String picture(long least, long most) {
    StringBuilder bars = new StringBuilder();
    int columns = Math.min(COLUMNS, samples.size());
    for (int i = 0; i < columns; i++) {
      long value = samples.get(i * samples.size() / columns);
      long height = (value - least) * (BARS.length() - 1) / Math.max(1, most - least);
      bars.append(BARS.charAt((int) height));
    }
    return bars.toString();
  }

  private long median(int quarter) {
    int size = samples.size() / 4;
    List<Long> part =
        samples.subList(quarter * size, (quarter + 1) * size).stream().sorted().toList();
    return part.get(part.size() / 2);
  }
}
