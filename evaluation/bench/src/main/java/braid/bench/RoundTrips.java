package braid.bench;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;

/// Times of round trips on their way between two processes, as a line.
final class RoundTrips {
  /// Finds that line.
  static final Pattern LINE = Pattern.compile("times (\\d+) (\\d+) (\\d+)\n");

  private RoundTrips() {}

  /// The 50th, 99th and 99.99th percentile.
  static String line(Histogram nanos) {
    return "times %d %d %d"
        .formatted(
            nanos.getValueAtPercentile(50),
            nanos.getValueAtPercentile(99),
            nanos.getValueAtPercentile(99.99));
  }

  /// The same three, µs.
  static double[] micros(Matcher line) {
    return new double[] {
      Long.parseLong(line.group(1)) / 1e3,
      Long.parseLong(line.group(2)) / 1e3,
      Long.parseLong(line.group(3)) / 1e3
    };
  }
}
