package braid.sim;

import braid.fabric.FabricPath;
import braid.fabric.FabricPort;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// The cluster of [Simulation] with three networks between its nodes, of which two fail one after
/// the other: cut both ways or one way, or with their connections reset. Rules:
/// - each session is on a network that works within [#MOVE_MAX] of a fault;
/// - no frame of a guest is dropped, and each leaves a NIC ([FrameLedger]);
/// - after the repair every path is connected again, and at the end every buffer is back.
final class PathRun {
  private static final long MS = 1_000_000;
  private static final int NETWORKS = 3;

  /// An idle session has to send a ping before it can miss the answer.
  private static final long MOVE_MAX = 100 * MS;

  /// A dead standby is given up, and dialled again at the relaxed pace.
  private static final long RECONNECT_MAX = 3_000 * MS;

  private static final long SETTLE = 30 * MS;

  private final RandomGenerator random;
  private final World world;
  private final GuestWiring wiring;
  private final String home = Plan.node(0);
  private final List<Runnable> repairs = new ArrayList<>();

  /// Indexes of the networks that are cut.
  private final List<Integer> cut = new ArrayList<>();

  private PathRun(RandomGenerator random) {
    this.random = random;
    this.world = new World(Plan.of(random), random, NETWORKS);
    GuestWiring first = world.process(0).tenant();
    if (first == null) {
      throw new IllegalStateException("the first node has no guest");
    }
    this.wiring = first;
  }

  /// One run.
  ///
  /// @throws Violation naming the broken rule and the events before it
  static void run(RandomGenerator random) {
    PathRun run = new PathRun(random);
    try {
      run.run();
    } catch (Violation e) {
      throw new Violation(
          "paths: %s%n%s%n%s".formatted(e.getMessage(), run.world.plan(), run.world.story()));
    }
  }

  private void run() {
    world.guests().forEach(guest -> guest.account().lossAllowed(true));
    await("all paths at the start", RECONNECT_MAX, this::whole);
    world.process(0).host().submit(() -> wiring.setActive(Plan.nic(1)));
    pass(SETTLE);
    FrameLedger ledger = wiring.guest().account();
    ledger.lossAllowed(false);
    int first = ledger.accepted();

    List<Integer> order = new ArrayList<>(List.of(0, 1, 2));
    Collections.shuffle(order, random);
    for (int network : order.subList(1, NETWORKS)) {
      fail(network);
      await("sessions on a network that works", MOVE_MAX, this::moved);
      pass(random.nextLong(2 * SETTLE));
    }
    repairs.forEach(Runnable::run);
    world.tell("all is mended");
    await("all paths after the repair", RECONNECT_MAX, this::whole);

    int last = ledger.accepted();
    pass(2 * SETTLE);
    ledger.assertLeft(first, last);
    ledger.lossAllowed(true);
    world.close();
  }

  private void fail(int index) {
    Network network = world.networks().get(index);
    Fault fault = List.of(Fault.CUT, Fault.HALF_CUT, Fault.RESET).get(random.nextInt(3));
    boolean outwards = random.nextBoolean();
    world.tell(fault + " of network " + index);
    for (int node = 1; node < Plan.NODES; node++) {
      String other = Plan.node(node);
      if (fault == Fault.RESET) {
        network.reset(home, other);
        continue;
      }
      if (fault == Fault.CUT || outwards) {
        cut(network, home, other);
      }
      if (fault == Fault.CUT || !outwards) {
        cut(network, other, home);
      }
    }
    if (fault != Fault.RESET) {
      cut.add(index);
    }
    pass(MS); // until the workers have seen a reset
  }

  private void cut(Network network, String from, String to) {
    network.cut(from, to);
    repairs.add(() -> network.mend(from, to));
  }

  private boolean moved() {
    return wiring.remotes().stream().allMatch(this::onWorkingNetwork);
  }

  private boolean onWorkingNetwork(FabricPort session) {
    return session.paths().stream()
        .filter(path -> path.use() == FabricPath.Use.ACTIVE)
        .anyMatch(path -> !cut.contains(World.networkOf(path.path().address())));
  }

  private boolean whole() {
    return wiring.whole()
        && wiring.remotes().stream()
            .flatMap(session -> session.paths().stream())
            .allMatch(FabricPath.Status::works);
  }

  private void pass(long nanos) {
    world.time().runUntil(world.time().now() + nanos);
  }

  private void await(String what, long most, BooleanSupplier reached) {
    for (long waited = 0; !reached.getAsBoolean(); waited += MS) {
      if (waited > most) {
        throw new Violation("expected %s within %d ms".formatted(what, most / MS));
      }
      pass(MS);
    }
  }
}
