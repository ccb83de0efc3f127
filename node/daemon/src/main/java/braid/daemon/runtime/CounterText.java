package braid.daemon.runtime;

import braid.port.Counter;
import braid.port.Port;
import java.util.List;
import java.util.stream.Collectors;

/// Counters as text for the log's last lines.
public final class CounterText {
  private CounterText() {}

  /// All of a port's counters that are not 0.
  public static String text(Port port) {
    return text(port.counters().all());
  }

  /// All that are not 0.
  public static String text(List<Counter> counters) {
    String text =
        counters.stream()
            .filter(counter -> counter.get() != 0)
            .map(Counter::toString)
            .collect(Collectors.joining(" "));
    return text.isEmpty() ? "no traffic" : text;
  }
}
