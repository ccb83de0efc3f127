package braid.tck;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.driver.Ends;
import braid.tck.driver.NetDriver;
import braid.tck.driver.Setup;
import braid.tck.driver.TrafficEndpoint;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// For any session, a takeover or a reload at any point is invisible: a random session sees the
/// same with them as without. They happen while its frames are under way.
@Tag("real")
@Tag("long")
class TakeoverPropertyTest {
  private static final int STEPS = 40;
  private static final int TAKEOVERS = 3;
  private static final int RELOADS = 200;
  private static final int BURST_MAX = 30;
  private static final int VLANS = 4;
  private static final long STRANGER = 0x0200_0000_7777L;
  private static final long GROUP = 0x0100_5e01_0203L;
  private static final long[] OPTIONAL = {
    Bits.PACKED, Bits.EVENT_IDX, Bits.IN_ORDER, Bits.MRG_RXBUF, Bits.INDIRECT
  };

  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({"1, 1", "2, 2", "3, 3", "4, 3"})
  void takeoversAndReloadsAreInvisible(long seed, int workers) {
    List<String> undisturbed = session(seed, workers, false);
    assertThat(undisturbed).hasSizeGreaterThan(STEPS);
    assertThat(session(seed, workers, true)).containsExactlyElementsOf(undisturbed);
  }

  @Test
  void reloadsBesideSteadyTrafficLoseNoFrame() {
    Random random = new Random(1);
    try (KitNode node = new KitNode(dir, 1, KitNode.NEAR, KitNode.FAR);
        Ends ends = Ends.join(node.subject(), Setup.SPLIT)) {
      CompletableFuture<Void> reloads =
          CompletableFuture.runAsync(() -> {
            for (int i = 0; i < RELOADS; i++) {
              node.reload(KitNode.NEAR, far(random));
            }
          });
      do {
        byte[] frame = ends.outward(100);
        ends.near().send(Packet.of(frame));
        assertThat(ends.leaves().frame()).isEqualTo(frame);
        ends.near().sent();
      } while (!reloads.isDone());
      reloads.join();
    }
  }

  /// @return all that the two guests saw
  private List<String> session(long seed, int workers, boolean disturbed) {
    Random random = new Random(seed);
    Random accidents = new Random(~seed);
    List<Integer> takeovers = accidents.ints(0, STEPS).distinct().limit(TAKEOVERS).boxed().toList();
    Setup setup =
        Setup.SPLIT
            .must(Bits.CTRL_VQ | Bits.CTRL_RX | Bits.CTRL_VLAN | Bits.MAC | Bits.CTRL_MAC_ADDR)
            .protocol(Bits.P_CONFIG);
    for (long feature : OPTIONAL) {
      setup = random.nextBoolean() ? setup.must(feature) : setup;
    }
    List<String> seen = new ArrayList<>();
    try (KitNode node = new KitNode(dir, workers, near(accidents), far(accidents));
        Ends ends = Ends.join(node.subject(), setup, Setup.SPLIT.must(Bits.MAC))) {
      for (int step = 0; step < STEPS; step++) {
        seen.add("command: " + command(ends.near(), random));
        byte[] lastOut = burst(ends.near(), ends.far(), ends, random);
        byte[] lastIn = burst(ends.far(), ends.near(), ends, random);
        if (disturbed && takeovers.contains(step)) {
          node.takeOver();
        } else if (disturbed) {
          node.reload(near(accidents), far(accidents));
        }
        collect(ends::leaves, lastOut, seen);
        collect(() -> ends.arrives().packet(), lastIn, seen);
        ends.near().sent();
        ends.far().sent();
        seen.add("spoofed frames that arrived: " + spoofed(ends));
      }
    }
    return seen;
  }

  /// The guest that learns its address, with some rate.
  private static String near(Random random) {
    return "queues: 2, rate: " + (1 + random.nextInt(4));
  }

  /// The other guest, with some rate and a further address that it does not use.
  private static String far(Random random) {
    return "%s, rate: %d, allow: ['02:00:00:00:02:0%d']"
        .formatted(KitNode.FAR, 1 + random.nextInt(4), random.nextInt(10));
  }

  /// Changes a receive mode or a VLAN filter.
  private static int command(NetDriver driver, Random random) {
    return random.nextBoolean()
        ? driver.control(0, random.nextInt(2), new byte[] {(byte) random.nextInt(2)})
        : driver.control(2, random.nextInt(2), new byte[] {(byte) (1 + random.nextInt(VLANS)), 0});
  }

  /// Sends frames that filters may keep out.
  ///
  /// @return the last one, which always arrives
  private static byte[] burst(TrafficEndpoint from, TrafficEndpoint to, Ends ends, Random random) {
    for (int i = random.nextInt(BURST_MAX); i > 0; i--) {
      long destination = random.nextBoolean() ? to.mac() : GROUP;
      int bytes = 64 + random.nextInt(1400);
      int vlan = random.nextInt(VLANS + 1);
      from.send(
          Packet.of(
              vlan == 0
                  ? TestFrames.plain(destination, from.mac(), bytes, ends.seed())
                  : TestFrames.tagged(destination, from.mac(), bytes, ends.seed(), vlan)));
    }
    byte[] last = TestFrames.plain(to.mac(), from.mac(), 100, ends.seed());
    from.send(Packet.of(last));
    return last;
  }

  private static void collect(Supplier<Packet> next, byte[] last, List<String> seen) {
    byte[] frame = next.get().frame();
    while (!Arrays.equals(frame, last)) {
      seen.add(frame.length + " bytes, " + Arrays.toString(Arrays.copyOf(frame, 14)));
      frame = next.get().frame();
    }
  }

  /// The guest without `mac` is still held to the address that it used first.
  private static int spoofed(Ends ends) {
    TrafficEndpoint far = ends.far();
    ends.near().send(Packet.of(TestFrames.plain(far.mac(), STRANGER, 100, ends.seed())));
    ends.near().send(Packet.of(ends.outward(100)));
    int count = 0;
    long source = 0;
    while (source != ends.near().mac()) {
      source = ends.near().await("a frame of the near end", far::receive).packet().source();
      count += source == STRANGER ? 1 : 0;
    }
    ends.near().sent();
    return count;
  }
}
