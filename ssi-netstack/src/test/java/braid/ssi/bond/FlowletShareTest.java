package braid.ssi.bond;

import static braid.ssi.bond.Rig.MS;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.ssi.BondMode;
import java.lang.foreign.Arena;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// How greedy TCP flows share three uplinks of 100 Mbit/s in mode flowlet, one near and two far,
/// in a model of TCP under virtual time: slow start, then one frame more each round trip, half at a
/// loss. The flows begin as those of a throughput test do: connections one after the other, a few
/// bytes each, a pause, then all at once.
///
/// The uplinks claim 100 Mbit/s or, like a virtual interface with a shaper behind it, 10 Gbit/s.
class FlowletShareTest {
  private static final int UPLINKS = 3;
  private static final double BYTES_PER_MS = 12_500;
  private static final int FRAME = 1514;
  private static final long TICK = MS / 4;
  private static final int ROUND_TRIP_TICKS = 8;

  @RegisterExtension final Pools pools = new Pools();

  private final Arena arena = Arena.ofConfined();
  private final FramePool frames =
      new FramePool(arena.allocate(FramePool.bytesFor(2048, 1600), 64), 1600, 0);
  private final double[] credit = new double[UPLINKS];
  private final Frame[] batch = new Frame[64];
  private final List<Flow> flows = new ArrayList<>();
  private Rig rig;
  private Random random;

  /// One greedy sender, and what its receiver acknowledges.
  private static final class Flow {
    final int id;
    double window = 10;
    double threshold = Double.MAX_VALUE;
    int next;
    int expected;
    int inFlight;
    long bytes;
    int uplink;
    int lossEnd;
    final Queue<int[]> acknowledgements = new ArrayDeque<>();

    Flow(int id) {
      this.id = id;
    }

    void delivered(int number, int tick) {
      int lost = number - expected;
      assertThat(lost)
          .as("frame %d of flow %d after frame %d", number, id, expected - 1)
          .isNotNegative();
      expected = number + 1;
      acknowledgements.add(new int[] {tick + ROUND_TRIP_TICKS, lost, number});
    }

    void hear(int tick) {
      while (!acknowledgements.isEmpty() && acknowledgements.peek()[0] <= tick) {
        int[] heard = acknowledgements.remove();
        inFlight -= 1 + heard[1];
        if (heard[1] > 0 && heard[2] >= lossEnd) {
          threshold = Math.max(2, window / 2);
          window = threshold;
          lossEnd = next;
        } else {
          window += window < threshold ? 1 : 1 / window;
        }
      }
    }
  }

  @AfterEach
  void close() {
    rig.close();
    assertThat(frames.balanced()).isTrue();
    arena.close();
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, 6);
  }

  private void build(int seed) {
    random = new Random(seed);
    int claimed = seed % 2 == 0 ? 100 : 10_000;
    rig = new Rig(pools, Rig.QUIET.withMode(BondMode.FLOWLET));
    int near = random.nextInt(UPLINKS);
    for (int i = 0; i < UPLINKS; i++) {
      rig.add(new LinkState(true, claimed), i == near ? 0 : 1);
    }
    rig.turn();
  }

  private void send(Flow flow, int flags, int bytes) {
    Frame frame = frames.take();
    assertThat(frame).isNotNull();
    frame.write(Rig.tcp(flow.id, flags, bytes, flow.next++));
    batch[0] = frame;
    rig.bond.send(batch, 1);
  }

  /// A quarter of a millisecond of the uplinks.
  private void drain(int tick) {
    for (int i = 0; i < UPLINKS; i++) {
      credit[i] = Math.min(credit[i] + BYTES_PER_MS / 4, 2 * FRAME);
      while (credit[i] > 0 && rig.ports.get(i).far().receive(batch, 1) == 1) {
        byte[] bytes = batch[0].toBytes();
        batch[0].release();
        credit[i] -= bytes.length;
        if (Rig.flow(bytes) < flows.size()) {
          Flow flow = flows.get(Rig.flow(bytes));
          flow.bytes += bytes.length;
          flow.uplink = i;
          flow.delivered(Rig.number(bytes), tick);
        }
      }
    }
    rig.pass(TICK);
  }

  private int connect(int count) {
    int tick = 0;
    for (int i = 0; i < count; i++) {
      Flow flow = new Flow(i);
      flows.add(flow);
      send(flow, 2, 74);
      for (int wait = random.nextInt(4, 20); wait > 0; wait--) {
        drain(tick++);
      }
      send(flow, 0x10, 66);
      send(flow, 0x18, 103);
      drain(tick++);
    }
    for (int wait = random.nextInt(20, 400); wait > 0; wait--) {
      drain(tick++);
    }
    flows.forEach(flow -> flow.acknowledgements.clear());
    return tick;
  }

  private void run(int from, int ticks) {
    for (int tick = from; tick < from + ticks; tick++) {
      List<Flow> order = new ArrayList<>(flows);
      java.util.Collections.shuffle(order, random);
      for (Flow flow : order) {
        flow.hear(tick);
        for (int burst = 0; flow.inFlight < (int) flow.window && burst < 12; burst++) {
          send(flow, 0x10, FRAME);
          flow.inFlight++;
        }
      }
      if (random.nextInt(40) == 0) {
        // Small things go on beside.
        Flow small = new Flow(1_000 + random.nextInt(500));
        send(small, 2, 74);
        send(small, 0x18, 300);
        send(small, 0x11, 66);
      }
      drain(tick);
    }
  }

  /// Bytes of each flow in three seconds, a second after the start.
  private double[] measure(int count) {
    int tick = connect(count);
    run(tick, 4_000);
    flows.forEach(flow -> flow.bytes = 0);
    run(tick + 4_000, 12_000);
    return flows.stream().mapToDouble(flow -> flow.bytes).toArray();
  }

  private static double share(double[] bytes) {
    return Arrays.stream(bytes).sum() / (3_000 * BYTES_PER_MS);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void fourFlowsFillThreeUplinks(int seed) {
    build(seed);
    assertThat(share(measure(4))).isGreaterThanOrEqualTo(0.85 * UPLINKS);
    assertThat(flowsOfUplinks()).containsExactly(1, 1, 2);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void sixteenFlowsFillThreeUplinksAndNoneHasTwoMoreThanAnother(int seed) {
    build(seed);
    assertThat(share(measure(16))).isGreaterThanOrEqualTo(0.94 * UPLINKS);
    // With equal shares of each uplink Jain's index is 0.993. How equal they are is TCP's doing.
    assertThat(flowsOfUplinks()).containsExactly(5, 5, 6);
  }

  private List<Integer> flowsOfUplinks() {
    return IntStream.range(0, UPLINKS)
        .map(uplink -> (int) flows.stream().filter(flow -> flow.uplink == uplink).count())
        .sorted()
        .boxed()
        .toList();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void oneFlowHasAnUplinkForItself(int seed) {
    build(seed);
    assertThat(share(measure(1))).isGreaterThanOrEqualTo(0.94);
  }
}
