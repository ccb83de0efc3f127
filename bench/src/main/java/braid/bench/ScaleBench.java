package braid.bench;

import braid.bench.Comparison.Entrant;
import braid.bench.Comparison.Match;
import braid.bench.Comparison.Task;
import braid.vm.HugePages;
import braid.vm.JavaProcess;
import braid.vm.Testbed;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// `bench scale`: what idle guests of a `braid node` cost, and what a busy one loses by them.
///
/// The busy one is DPDK's virtio-user with two ports, which send to each other through the node's
/// switch. Beside it, in turn, the same on a second node without any other guest.
final class ScaleBench {
  private static final int[] CROWDS = {1, 8, 64, 256};
  private static final int BUSY = 2;
  private static final int FRAME_BYTES = 64;
  private static final int WARM_MILLIS = 10_000;
  private static final int SETTLE_MILLIS = 500;
  private static final int IDLE_MILLIS = 5_000;
  private static final int SECONDS = 60;

  /// The heap is there as a whole from the start, or its growth would look like a guest's memory.
  private static final String FULL_HEAP = "-Xms96m -XX:+AlwaysPreTouch";

  private static final Pattern ATTACHED = Pattern.compile("attached\n");

  private final TurnOptions options;
  private final PrintStream out;

  ScaleBench(TurnOptions options, PrintStream out) {
    this.options = options;
    this.out = out;
  }

  /// Runs it.
  ///
  /// @return the exit code
  int run() throws IOException {
    return new Comparison("scale", options, out).run(this::start);
  }

  private List<Match> start(Testbed testbed) throws IOException {
    testbed.own(new OwnPriority());
    testbed.own(new HugePages(2 * Testpmd.HUGE_PAGES));
    Crowd crowd = new Crowd(testbed);
    Busy alone = new Busy(testbed, "alone", 0);
    List<Match> all = new ArrayList<>();
    for (int guests : CROWDS) {
      String name = guests == 1 ? "1 idle guest" : guests + " idle guests";
      all.add(
          new Match(
              List.of(new Task("a busy guest beside " + name, "Mpps", "")),
              List.of(
                  Entrant.of("beside them", () -> crowd.of(guests).busy.rate(options.seconds())),
                  Entrant.of("alone", () -> alone.rate(options.seconds())))));
      all.add(
          new Match(
              List.of(
                  new Task("the node's own memory for each of " + name, "MiB", ""),
                  new Task("the idle node's processor time with " + name, "% of a core", "")),
              List.of(new Entrant("braid node", () -> crowd.of(guests).cost()))));
    }
    return all;
  }

  /// A node with a busy guest and room for idle ones.
  private static final class Busy {
    final NodeDevice node;
    final List<Path> sockets;
    private final Side side;

    Busy(Testbed testbed, String name, int idle) throws IOException {
      Path directory = Files.createDirectory(testbed.directory().resolve(name));
      sockets = IntStream.range(0, BUSY + idle).mapToObj(i -> directory.resolve("s" + i)).toList();
      node = new NodeDevice(directory, sockets, Contest.DEVICE_CPU, FULL_HEAP);
      side =
          testbed.own(new Side(node, sockets.subList(0, BUSY), Contest.FRONT_CPU, RingKind.SPLIT));
      side.measure(FRAME_BYTES, WARM_MILLIS, SETTLE_MILLIS);
    }

    /// Mpps that come back to the guest; 0 when something else had its processors.
    double rate(double seconds) {
      Side.Sample sample = side.measure(FRAME_BYTES, SETTLE_MILLIS, (int) (seconds * 1000));
      return sample.valid() ? sample.pps() / 1e6 : 0;
    }
  }

  /// The idle guests, attached as they are needed.
  private static final class Crowd {
    final Busy busy;
    private final PeerProcess guests;
    private final double mebibytesBefore;
    private int attached;

    Crowd(Testbed testbed) throws IOException {
      busy = new Busy(testbed, "crowd", CROWDS[CROWDS.length - 1]);
      Side.sleep(IDLE_MILLIS);
      mebibytesBefore = busy.node.use().ownMebibytes();
      guests =
          testbed.own(
              PeerProcess.start("idle guests", JavaProcess.line(IdleGuests.class, List.of())));
      guests.await(Pattern.compile("ready\n"), SECONDS);
    }

    /// Attaches more until there are `count`.
    Crowd of(int count) {
      for (; attached < count; attached++) {
        guests.say(busy.sockets.get(BUSY + attached).toString());
        guests.await(ATTACHED, SECONDS);
      }
      return this;
    }

    /// Memory for each, and processor time while nobody sends.
    double[] cost() {
      try {
        ProcessUse use = busy.node.use();
        long before = use.processorMillis();
        Side.sleep(IDLE_MILLIS);
        double percent = 100.0 * (use.processorMillis() - before) / IDLE_MILLIS;
        return new double[] {(use.ownMebibytes() - mebibytesBefore) / attached, percent};
      } catch (IOException e) {
        throw new UncheckedIOException("the node is gone", e);
      }
    }
  }
}
