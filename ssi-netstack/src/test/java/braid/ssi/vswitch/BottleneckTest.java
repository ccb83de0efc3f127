package braid.ssi.vswitch;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.time.SimClock;
import braid.port.wrap.ThroughPort;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The queues before the fabric: a bond's uplink, and a borrower's port at its lender.
class BottleneckTest {
  private static final long MS = 1_000_000;
  private static final long STATION = 0x0200_0000_0001L;

  private final SimClock clock = new SimClock(1);
  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(1024, 2048), 64), 2048, 0);
  private final Switch hub = new Switch("switch", SwitchConfig.DEFAULT, clock);
  private final Port port = hub.attach("port", SwitchPortConfig.OPEN);
  private final Frame[] batch = new Frame[64];
  private final Map<Integer, Integer> lastOfFlow = new HashMap<>();
  private final List<Integer> flowsTaken = new ArrayList<>();
  private int byteRoom;
  private int sent;
  private final Port fabric =
      new ThroughPort(port) {
        @Override
        public int byteRoom() {
          return byteRoom;
        }
      };

  @BeforeEach
  void connect() {
    hub.carrier(LinkState.UP);
    hub.feed(fabric, false);
    PortHooks.feed(hub, "port", fabric);
    send(port, 0, 1);
    hub.discard();
    sent = 0;
  }

  @AfterEach
  void everyFrameLeavesOrIsCounted() {
    byteRoom = Integer.MAX_VALUE;
    for (int i = 0; i < 16; i++) {
      take(port, batch.length);
      take(hub.uplink(), batch.length);
    }
    assertThat(flowsTaken.size() + dropped() + expired()).isEqualTo(sent);
    assertThat(pool.balanced()).isTrue();
  }

  /// Sends UDP frames with this source port. Each hundred of ports has its own station.
  private void send(Port into, int flow, int count) {
    boolean inward = into.equals(hub.uplink());
    for (int i = 0; i < count; i++) {
      Frame frame = pool.take();
      frame.write(new byte[2000]);
      frame.putMac(inward ? Ethernet.DESTINATION : Ethernet.SOURCE, STATION + flow / 100);
      frame.putMac(inward ? Ethernet.SOURCE : Ethernet.DESTINATION, 0x0200_0000_00feL);
      frame.put32(Ethernet.TYPE, 0x0800_4500);
      frame.put8(23, 17);
      frame.put16(34, flow);
      frame.put32(42, ++sent);
      into.send(new Frame[] {frame}, 1);
    }
  }

  private int take(Port from, int max) {
    int count = from.receive(batch, max);
    for (int i = 0; i < count; i++) {
      int flow = batch[i].u16(34);
      assertThat(batch[i].i32(42)).as("order").isGreaterThan(lastOfFlow.getOrDefault(flow, 0));
      lastOfFlow.put(flow, batch[i].i32(42));
      flowsTaken.add(flow);
      batch[i].release();
    }
    return count;
  }

  /// The fabric takes one frame at a time, and is full in between.
  private void takeCongested(Port from, int frames) {
    for (int i = 0; i < frames; i++) {
      byteRoom = 0;
      assertThat(take(from, batch.length)).isZero();
      assertThat(from.arm()).isFalse();
      byteRoom = 1;
      take(from, batch.length);
    }
  }

  private long dropped() {
    return fabric.counters().shared("tx_drop_queue_delay").get();
  }

  private long expired() {
    return fabric.counters().shared("tx_drop_expired").get();
  }

  @ParameterizedTest
  @CsvSource({"false, true, 11", "true, true, 11", "false, false, 0", "true, false, 0"})
  void aStandingQueueOf15MsIsCutBelow5OnlyOnAFullLink(boolean inward, boolean full, int drops) {
    Port into = inward ? hub.uplink() : port;
    Port from = inward ? port : hub.uplink();
    byteRoom = Integer.MAX_VALUE;
    send(into, 1, 15);
    for (int ms = 0; ms < 2000; ms++) {
      send(into, 1, 1);
      if (full) {
        takeCongested(from, 1);
      } else {
        take(from, 1);
      }
      clock.advance(MS);
    }

    assertThat(dropped()).isEqualTo(drops);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSparseFlowGoesAheadOfItsOwnGuestsBacklog(boolean inward) {
    Port into = inward ? hub.uplink() : port;
    Port from = inward ? port : hub.uplink();
    send(into, 1, 100);
    takeCongested(from, 10);
    send(into, 2, 1);
    takeCongested(from, 1);

    assertThat(flowsTaken).endsWith(2);
  }

  @Test
  void manyFlowsGainNoShare() {
    for (int flow = 0; flow < 100; flow++) {
      send(port, flow, 1);
    }
    send(hub.attach("other", SwitchPortConfig.OPEN), 100, 100);
    takeCongested(hub.uplink(), 100);

    assertThat(flowsTaken).filteredOn(flow -> flow == 100).hasSizeBetween(45, 55);
  }

  @Test
  void manyFlowsToOneGuestOfABorrowerGainNoShare() {
    for (int flow = 0; flow < 100; flow++) {
      send(hub.uplink(), flow, 1);
    }
    send(hub.uplink(), 100, 100);
    takeCongested(port, 100);

    assertThat(flowsTaken).filteredOn(flow -> flow == 100).hasSizeBetween(45, 55);
  }

  /// At 1 Gbit/s, 5 ms of full-sized packets are more than a switch port holds.
  @Test
  void aBurstBeyondThePortsQueueWaitsForTheSessionWithoutLoss() {
    for (int i = 0; i < 15; i++) {
      send(hub.uplink(), 1, batch.length);
      assertThat(take(port, batch.length)).isZero();
    }
    takeCongested(port, sent);

    assertThat(flowsTaken).hasSize(15 * batch.length);
  }

  @Test
  void aStalledSessionReleasesTheNicsBuffersAfter20MsAndLosesItsFramesAfterASecond() {
    send(hub.uplink(), 1, 10);
    take(port, batch.length);
    assertThat(pool.balanced()).isFalse();

    assertThat(port.deadline()).isEqualTo(clock.nanos() + 20 * MS);
    clock.advance(20 * MS);
    take(port, batch.length);
    send(hub.uplink(), 1, 5);
    take(port, batch.length);
    assertThat(pool.balanced()).isTrue();
    assertThat(hub.copiesInUse()).isEqualTo(15);

    assertThat(port.deadline()).isEqualTo(clock.nanos() + 980 * MS);
    clock.advance(980 * MS);
    take(port, batch.length);
    assertThat(expired()).isEqualTo(10);
  }

  @Test
  void theEndOfASessionReleasesItsFrames() {
    send(hub.uplink(), 1, 10);
    take(port, batch.length);
    hub.detach("port");

    assertThat(expired()).isEqualTo(10);
  }

  /// There are more guests than tables of flows.
  @Test
  void flowsKeepTheirOrderWhileCongestionComesAndGoes() {
    Random random = new Random(5);
    for (int round = 0; round < 500; round++) {
      int guests = random.nextInt(1, 60);
      while (port.pending() < 240) {
        send(port, 100 * random.nextInt(guests) + random.nextInt(3), random.nextInt(1, 8));
      }
      if (random.nextBoolean()) {
        takeCongested(hub.uplink(), random.nextInt(240));
      }
      byteRoom = Integer.MAX_VALUE;
      take(hub.uplink(), batch.length);
      clock.advance(random.nextInt(90) * MS);
    }

    assertThat(dropped()).isPositive();
  }
}
