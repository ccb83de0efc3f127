package braid.sim;

import braid.sim.segment.SegmentRun;
import braid.ssi.bond.Bond;
import braid.ssi.bond.MemberState;
import braid.ssi.bond.MemberStatus;
import braid.ssi.bond.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/// A whole small cluster in virtual time: three nodes with a NIC each, a guest below a bond over
/// all of them, the network between the nodes and the network beyond. The bond, its monitors, the
/// switches and the fabric's protocol are the real classes; sockets, NICs and guests are not.
///
/// **One seed decides everything**: settings, faults, delays, the clocks' drift. A failing seed
/// replays alone.
///
/// **A run.** The cluster starts. Faults come and are repaired, some at the same time. After the
/// last repair the cluster must recover within the limit that follows from its settings
/// ([Plan#convergence]), and for a while no frame may be lost in either direction. Then everything
/// is closed, and every buffer must be back. Rules at each step: [FrameLedger] for frames, and once
/// a millisecond:
/// - as long as some path works, the bond has left a broken one within the time of its monitors
///   ([Plan#detection]), and no frame waits longer than that;
/// - with a path that no fault hits, no frame is dropped;
/// - no member fails because a process got no processor for a while.
public final class Simulation {
  private static final long MS = 1_000_000;
  private static final long START_MAX = 2_000 * MS;
  private static final long QUIET = 60 * MS;
  private static final long SETTLE = 30 * MS;
  private static final long GAP_MAX = 150 * MS;

  /// A [PathRun] takes about as long as the rest, so only every so many seeds have one.
  private static final int PATHS_EVERY = 4;

  /// One seed in so many also runs beacons, which need half a minute of virtual time.
  private static final int SEGMENT_SEEDS = 4;

  private final long seed;
  private final Plan plan;
  private final RandomGenerator random;
  private final World world;
  private final FaultInjector mischief;
  private final List<PathOracle> ways = new ArrayList<>();
  private long worstConvergence;

  /// The result of a run.
  ///
  /// @param seed        of the run
  /// @param faults      how many of each kind
  /// @param frames      that guests sent
  /// @param dropped     of these, when no path was left
  /// @param repeated    of these, that left twice, by two paths
  /// @param failover    longest time from a fault on the path in use to the next frame on another,
  ///                    nanoseconds
  /// @param convergence from the last fault until the cluster had recovered, nanoseconds
  /// @param virtual     how long the run was in its own time, nanoseconds
  /// @param events      steps of the run
  public record Outcome(
      long seed,
      Map<Fault, Integer> faults,
      long frames,
      long dropped,
      long repeated,
      long failover,
      long convergence,
      long virtual,
      long events) {}

  /// A run that broke a rule.
  public static final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private Failure(String message, Throwable cause) {
      super(message, cause);
    }
  }

  private Simulation(long seed) {
    this.seed = seed;
    this.random = stream(seed, 17);
    this.plan = Plan.of(random);
    this.world = new World(plan, random);
    // A random stream of its own, so that the faults of a seed do not depend on the number of
    // frames.
    this.mischief = new FaultInjector(world, ways, stream(seed, 18));
    world.guests().forEach(guest -> ways.add(new PathOracle(world, guest)));
  }

  /// Skips the first numbers, which are similar for neighbouring seeds.
  private static RandomGenerator stream(long seed, int number) {
    return RandomGeneratorFactory.of("L64X128MixRandom").create(seed * 0x9e37_79b9L + number);
  }

  /// Runs one seed.
  ///
  /// @throws Failure naming seed, settings, the broken rule, and the events before it
  public static Outcome run(long seed) {
    return new Simulation(seed).run();
  }

  private Outcome run() {
    try {
      start();
      faults();
      converge();
      quiet();
      world.close();
      if (seed % PATHS_EVERY == 0) {
        PathRun.run(stream(seed, 41));
      }
      OwnershipRun.run(stream(seed, 40));
      if (seed % SEGMENT_SEEDS == 0) {
        SegmentRun.run(stream(seed, 42));
      }
    } catch (RuntimeException | AssertionError e) {
      throw new Failure(
          "seed %d: %s%n%s%n%s".formatted(seed, e.getMessage(), plan, world.story()), e);
    }
    return outcome();
  }

  private Outcome outcome() {
    long frames = 0;
    long dropped = 0;
    long repeated = 0;
    long failover = 0;
    for (FrameLedger ledger : world.book().accounts()) {
      frames += ledger.accepted();
      dropped += ledger.dropped();
      repeated += ledger.repeated();
      failover = Math.max(failover, ledger.worst());
    }
    return new Outcome(
        seed,
        mischief.counts(),
        frames,
        dropped,
        repeated,
        failover,
        worstConvergence,
        world.time().now(),
        world.time().events());
  }

  private void step() {
    world.time().runUntil(world.time().now() + MS);
    for (PathOracle each : ways) {
      each.look();
      check(each);
    }
  }

  private void pass(long nanos) {
    for (long end = world.time().now() + nanos; world.time().now() < end; ) {
      step();
    }
  }

  private boolean whole() {
    for (PathOracle each : ways) {
      GuestWiring wiring = world.process(each.home()).tenant();
      if (wiring == null || !wiring.whole()) {
        return false;
      }
    }
    return true;
  }

  private void start() {
    world.guests().forEach(guest -> guest.account().lossAllowed(true));
    await("the start", START_MAX);
    pass(SETTLE);
    if (plan.immune() >= 0 && !Boolean.getBoolean("lax")) {
      world.guests().getFirst().account().lossAllowed(false);
    }
  }

  /// Waits until every member of every bond is in use.
  private void await(String after, long most) {
    long began = world.time().now();
    while (!whole()) {
      if (world.time().now() - began > most) {
        throw new Violation("not whole again %d ms after %s".formatted(most / MS, after));
      }
      step();
    }
    worstConvergence = world.time().now() - began;
    ways.forEach(PathOracle::whole);
  }

  private void faults() {
    for (int i = 0; i < plan.faults(); i++) {
      mischief.one();
      pass(random.nextLong(GAP_MAX));
    }
  }

  private void converge() {
    mischief.end();
    while (world.somebodyPaused()) {
      step();
    }
    world.tell("all is mended");
    await("the last fault", plan.convergence());
  }

  /// Without faults no frame may be lost in either direction.
  private void quiet() {
    pass(SETTLE);
    int guests = world.guests().size();
    int[] out = new int[guests];
    int[] in = new int[guests];
    for (int i = 0; i < guests; i++) {
      out[i] = world.guests().get(i).account().accepted();
      in[i] = world.peer().sent(i);
      world.guests().get(i).account().lossAllowed(false);
    }
    pass(QUIET);
    int[] sent = new int[guests];
    int[] peerSent = new int[guests];
    for (int i = 0; i < guests; i++) {
      sent[i] = world.guests().get(i).account().accepted();
      peerSent[i] = world.peer().sent(i);
    }
    pass(SETTLE);
    for (int i = 0; i < guests; i++) {
      Vm guest = world.guests().get(i);
      guest.account().assertLeft(out[i], sent[i]);
      guest.assertGot(in[i], peerSent[i]);
      guest.account().lossAllowed(true);
    }
  }

  private void check(PathOracle each) {
    GuestWiring wiring = world.process(each.home()).tenant();
    if (wiring != null) {
      checkInnocent(each, wiring.bond());
    }
    if (wiring == null || !each.awakeFor(2 * plan.detection()) || !each.some()) {
      return;
    }
    String active = wiring.bond().activeMember();
    for (SimNic nic : world.nicsOf(wiring.guest())) {
      if (nic.name().equals(active) && each.brokenFor(nic, plan.detection())) {
        throw new Violation(
            "%s still uses %s, which is broken for more than %d ms, though another way works"
                .formatted(wiring.bond(), active, plan.detection() / MS));
      }
    }
    long waiting = wiring.guest().account().waiting();
    if (waiting > 2 * plan.detection() + PathOracle.HUNG && each.fastFor(plan.convergence())) {
      throw new Violation(
          "a frame of %s waits for %d ms, though a way works"
              .formatted(wiring.guest().name(), waiting / MS));
    }
  }

  private void checkInnocent(PathOracle each, Bond bond) {
    for (MemberStatus member : bond.members()) {
      Reason why = member.reason();
      boolean silence = why == Reason.CONTINUITY || why == Reason.REMOTE_DEFECT;
      if (member.state() == MemberState.PROBING
          && silence
          && each.innocent(world.nic(Plan.nodeIndex(member.name())))) {
        throw new Violation(
            "%s failed %s (%s), whose path worked all the time"
                .formatted(bond, member.name(), why));
      }
    }
  }
}
