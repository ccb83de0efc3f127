package braid.bench;

import braid.bench.Comparison.Entrant;
import braid.bench.Comparison.Match;
import braid.bench.Comparison.Task;
import braid.bench.Contest.Rig;
import braid.vm.HugePages;
import braid.vm.Testbed;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleSupplier;

/// `bench scale`: what idle guests of a `braid node` cost, and what a busy one loses by them; then
/// the same for flows and stations ([TableScale]). Each has a usual number, and ten times as many.
///
/// The busy one is DPDK's virtio-user with two ports, which send to each other through the node's
/// switch. Beside it, in turn, the same on a second node without any other guest. Each number of
/// guests has new nodes, because a guest costs something as soon as it is configured.
final class ScaleBench {
  private static final int BUSY = 2;
  private static final FrameLoad LOAD = new FrameLoad(List.of(64), 1, SwitchTraffic.IPV4);
  private static final int WARM_MILLIS = 8_000;
  private static final int SETTLE_MILLIS = 500;
  private static final int IDLE_MILLIS = 5_000;

  /// Processes of idle guests. With a single one, 1,000 guests take 90 s to attach.
  private static final int ATTACHING = 5;

  /// The default heap admits fewer than 500 guests. It is there as a whole from the start, so that
  /// the growth of the process is memory outside the heap.
  private static final String FULL_HEAP = "-Xms256m -Xmx256m -XX:+AlwaysPreTouch";

  private final TurnOptions options;
  private final Comparison comparison;

  ScaleBench(TurnOptions options, PrintStream out) {
    this.options = options;
    this.comparison = new Comparison("scale", options, out);
  }

  /// Runs it.
  ///
  /// @return the exit code
  int run() throws IOException {
    return comparison.run(
        List.of(
            testbed -> guests(testbed, IdleGuests.GUESTS_MAX / 10),
            testbed -> guests(testbed, IdleGuests.GUESTS_MAX),
            testbed -> new TableScale(testbed, options).matches(comparison)));
  }

  private List<Match> guests(Testbed testbed, int count) throws IOException {
    testbed.own(new OwnPriority());
    testbed.own(new HugePages(2 * Testpmd.HUGE_PAGES));
    String name = String.format(Locale.ROOT, "%,d idle guests", count);
    Rig rig = new Rig(testbed, CProgram.generator(testbed.directory()), RingKind.SPLIT, List.of());
    Busy crowd = new Busy(rig, count);
    double attachSeconds =
        IdleGuests.attach(testbed, crowd.sockets.subList(BUSY, BUSY + count), ATTACHING);
    Busy alone = new Busy(rig, 0);
    List<Entrant> sides =
        List.of(
            Entrant.of("with them", () -> crowd.rate(options.seconds())),
            Entrant.of("without", () -> crowd.whileStopped(() -> alone.rate(options.seconds()))));

    Task start = new Task(name + ": start of the node", "s", "");
    comparison.once(start, sides.subList(0, 1), List.of(crowd.startSeconds));
    Task attach = new Task(name + ": attaching, " + ATTACHING + " at a time", "s", "");
    comparison.once(attach, sides.subList(0, 1), List.of(attachSeconds));
    crowd.warm();
    crowd.whileStopped(alone::warm);
    costs(name, count, sides, crowd.node.use(), alone.node.use());
    return List.of(new Match(List.of(new Task(name + ": a busy guest", "Mpps", "")), sides));
  }

  /// Measures processor time while nobody sends, and then the memory for each idle guest.
  private void costs(
      String name, int count, List<Entrant> sides, ProcessUse crowd, ProcessUse alone)
      throws IOException {
    for (int round = 0; round < options.rounds(); round++) {
      long crowdBefore = crowd.processorMillis();
      long aloneBefore = alone.processorMillis();
      Side.sleep(IDLE_MILLIS);
      comparison.once(
          new Task(name + ": the idle node", "% of a core", ""),
          sides,
          List.of(
              100.0 * (crowd.processorMillis() - crowdBefore) / IDLE_MILLIS,
              100.0 * (alone.processorMillis() - aloneBefore) / IDLE_MILLIS));
    }
    comparison.once(
        new Task(name + ": memory outside the heap for each", "KiB", ""),
        sides.subList(0, 1),
        List.of(1024 * (crowd.ownMebibytes() - alone.ownMebibytes()) / count));
    comparison.once(
        new Task(name + ": heap for each", "KiB", ""),
        sides.subList(0, 1),
        List.of((crowd.heapKibibytes() - alone.heapKibibytes()) / count));
  }

  /// A node with a busy guest and room for idle ones.
  private static final class Busy {
    final NodeDevice node;
    final List<Path> sockets;
    final double startSeconds;
    private final Side side;

    Busy(Rig rig, int idle) throws IOException {
      sockets = rig.sockets(BUSY + idle);
      long began = System.nanoTime();
      node = new NodeDevice(sockets, Contest.DEVICE_CPU, FULL_HEAP, 0);
      startSeconds = (System.nanoTime() - began) / 1e9;
      side = rig.withGuests(node, sockets.subList(0, BUSY));
    }

    double warm() {
      return side.warm(LOAD, WARM_MILLIS).pps();
    }

    /// Measures something else while this node takes no processor time from it.
    double whileStopped(DoubleSupplier measurement) {
      node.signal("STOP");
      try {
        return measurement.getAsDouble();
      } finally {
        node.signal("CONT");
      }
    }

    /// Mpps that come back to the guest. A sample counts even if the pollers had to share their
    /// processors, because the node's other threads are part of what idle guests cost.
    double rate(double seconds) {
      return side.measure(LOAD, SETTLE_MILLIS, (int) (seconds * 1000)).pps() / 1e6;
    }
  }
}
