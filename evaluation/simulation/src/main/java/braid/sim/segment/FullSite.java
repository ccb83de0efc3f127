package braid.sim.segment;

import static braid.sim.segment.Overload.FRAME_BYTES;

import braid.sim.segment.Overload.Direction;
import braid.sim.segment.Overload.Onset;
import braid.sim.segment.Overload.Sender;
import braid.sim.segment.SiteFault.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/// A [Site] whose ports are full by turns. Its only fault hits a full port at the end.
record FullSite(Site site, List<Overload> loads) {
  private static final List<Kind> FAULTS =
      List.of(Kind.SILENT, Kind.SILENT, Kind.RECEIVES_NOTHING, Kind.SENDS_NOTHING);

  /// The last overload outlasts the time for a recovery from the fault.
  static final int RECOVERY_MILLIS = (int) (SiteOracle.SLOW_RECOVERY_NANOS / SegmentWorld.MS) + 250;

  /// Makes one from a seed. In each turn one port is full, or all are.
  static FullSite generate(long seed, int turns) {
    Site site = SiteGenerator.site(seed);
    RandomGenerator random = new SplittableRandom(~seed);
    int hosts = site.hosts().size();
    List<Overload> loads = new ArrayList<>();
    int at = random.nextInt(1_000);
    for (int turn = 0; turn < turns; turn++) {
      int millis = random.nextInt(1_500, 5_000);
      int first = random.nextInt(hosts);
      int count = random.nextInt(4) == 0 ? hosts : 1;
      for (int i = 0; i < count; i++) {
        loads.add(overload(random, (first + i) % hosts, at, millis));
      }
      at += millis + random.nextInt(1_000, 3_000);
    }
    int host = random.nextInt(hosts);
    int lead = random.nextInt(2_500, 4_000);
    loads.add(overload(random, host, at, lead + RECOVERY_MILLIS));
    var fault = new SiteFault(anyOf(random, FAULTS), host, 0, at + lead);
    return new FullSite(site.with(List.of(fault)), List.copyOf(loads));
  }

  private static Overload overload(RandomGenerator random, int host, int at, int millis) {
    int megabits = (int) logUniform(random, 2, 10_001);
    int queueMillis = (int) logUniform(random, 5, 301);
    boolean bySize = random.nextBoolean();
    Sender sender = random.nextBoolean() ? Sender.TCP : Sender.UDP;
    // Only TCP has frames above the MTU, and a queue holds at least one.
    int largest = Math.clamp(125L * megabits * queueMillis, FRAME_BYTES, 65_535);
    boolean large = sender == Sender.TCP && random.nextInt(4) == 0;
    return new Overload(
        host,
        anyOf(random, List.of(Direction.values())),
        sender,
        anyOf(random, List.of(Onset.values())),
        megabits,
        queueMillis,
        logUniform(random, 1.05, bySize ? 50 : 4),
        bySize,
        large ? random.nextInt(FRAME_BYTES, largest + 1) : FRAME_BYTES,
        random.nextInt(3) == 0,
        at,
        millis);
  }

  private static <T> T anyOf(RandomGenerator random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static double logUniform(RandomGenerator random, double least, double limit) {
    return least * Math.pow(limit / least, random.nextDouble());
  }

  SiteFault fault() {
    return site.faults().getFirst();
  }

  @Override
  public String toString() {
    return site + loads.stream().map(load -> "\n  " + load).collect(Collectors.joining());
  }
}
