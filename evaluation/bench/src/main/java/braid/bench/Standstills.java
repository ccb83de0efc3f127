package braid.bench;

import braid.vm.Child;
import braid.vm.Testbed;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Times in which a processor ran no program at all: the machine's host had it, or the kernel did
/// not give it up. A real-time thread on each (cyclictest) wakes every millisecond, and these are
/// the times by which it was late.
///
/// The threads are no neutral witnesses: at each wake-up the scheduler chooses again.
record Standstills(List<Standstill> all) {
  /// Nobody watched.
  static final Standstills NONE = new Standstills(List.of());

  private static final List<String> COMMAND =
      List.of(
          "cyclictest",
          "--quiet",
          "--smp",
          "--priority=90",
          "--interval=1000",
          "--distance=0",
          "--clock=1",
          "--default-system",
          "--spike=1000",
          "--spike-nodes=45000"); // a Console keeps them all

  /// Processor, lateness and the time of waking; µs.
  private static final Pattern SPIKE = Pattern.compile("T: *(\\d+) Spike: *(\\d+): TS: *(\\d+)");

  /// One of them; times are ms since 1970.
  record Standstill(int processor, double from, double to) {}

  /// Begins to watch; [#seenBy] ends it.
  static Child watch(Testbed testbed) {
    return testbed.start("cyclictest", null, COMMAND);
  }

  /// Ends a [#watch].
  static Standstills seenBy(Child watch) {
    watch.signal("INT");
    if (watch.awaitExit(Duration.ofMinutes(1)) != 0) {
      throw new IllegalStateException("cyclictest failed, see " + watch.log());
    }
    return parse(watch.console().lines());
  }

  /// Of what cyclictest printed.
  static Standstills parse(List<String> lines) {
    return new Standstills(
        lines.stream().map(SPIKE::matcher).filter(Matcher::find).map(Standstills::one).toList());
  }

  private static Standstill one(Matcher spike) {
    long woke = Long.parseLong(spike.group(3));
    long due = woke - Long.parseLong(spike.group(2));
    return new Standstill(Integer.parseInt(spike.group(1)), due / 1000.0, woke / 1000.0);
  }

  /// How long a processor stood still between two times, ms; of the one with most.
  double within(double from, double to) {
    Map<Integer, Double> sums = new HashMap<>();
    for (Standstill each : all) {
      double millis = Math.min(to, each.to) - Math.max(from, each.from);
      if (millis > 0) {
        sums.merge(each.processor, millis, Double::sum);
      }
    }
    return sums.values().stream().max(Double::compare).orElse(0.0);
  }
}
