package braid.bench;

import braid.vm.measure.Iperf;
import braid.vm.wiring.FrontEndVm;
import braid.vm.wiring.Topology;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// TCP through a front-end that has just started, while its JVM still compiles.
final class StartRates {
  private static final int LIMIT_SECONDS = 20;
  private static final int SAMPLE_SECONDS = 2;

  /// The last rate of each direction before a moment, in Mbit/s; 0 if there was none yet.
  record Rates(String moment, double fromGuest, double toGuest) {}

  /// One run of iperf3.
  ///
  /// @param end seconds from the launch of the engine's process to the end of the run
  record Sample(double end, boolean inward, double megabits) {}

  private StartRates() {}

  /// Connects a guest that still boots, and sends in alternating directions from then on.
  ///
  /// @param out gets each sample
  /// @return the rates 20 s after the engine's launch, and 20 s after `ssi0` first carried frames
  static List<Rates> measure(FrontEndVm frontEnd, PrintStream out) {
    frontEnd.awaitLaunch();
    long launch = System.nanoTime();
    frontEnd.connect(Topology.GUEST);
    double connected = secondsSince(launch);
    out.printf(Locale.ROOT, "%5.1f s after the launch: the gateway answers%n", connected);
    List<Sample> samples = new ArrayList<>();
    while (secondsSince(launch) + SAMPLE_SECONDS < connected + LIMIT_SECONDS) {
      boolean inward = samples.size() % 2 == 1;
      double rate = Iperf.whole(frontEnd.vm(), Topology.GATEWAY, SAMPLE_SECONDS, inward).total();
      samples.add(new Sample(secondsSince(launch), inward, rate));
      out.printf(
          Locale.ROOT,
          "%5.1f s after the launch: %.0f Mbit/s %s the guest%n",
          samples.getLast().end,
          rate,
          inward ? "to" : "from");
    }
    return List.of(
        before(LIMIT_SECONDS + " s after the launch", samples, LIMIT_SECONDS),
        before(LIMIT_SECONDS + " s after the first ping", samples, connected + LIMIT_SECONDS));
  }

  /// @param limit seconds after the launch; a sample that ends later does not count
  static Rates before(String moment, List<Sample> samples, double limit) {
    return new Rates(moment, last(samples, false, limit), last(samples, true, limit));
  }

  private static double last(List<Sample> samples, boolean inward, double limit) {
    return samples.reversed().stream()
        .filter(sample -> sample.inward == inward && sample.end <= limit)
        .mapToDouble(Sample::megabits)
        .findFirst()
        .orElse(0);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
