package braid.ssi.vswitch;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Cable;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.time.SimClock;
import braid.port.wrap.ThroughPort;
import java.lang.foreign.Arena;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Two guests behind a bond's switch, which shares a slow NIC with a borrower.
class FairQueueTest {
  private static final long MS = 1_000_000;
  private static final long BUSY = 0x0200_0000_0001L;
  private static final long QUIET = 0x0200_0000_0002L;
  private static final long REMOTE = 0x0200_0000_0100L;
  private static final long PROBE = 0x0200_0000_0003L;

  private final SimClock clock = new SimClock(1);
  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(4096, 2048), 64), 2048, 0);
  private final Switch bond = new Switch("bond", SwitchConfig.DEFAULT, clock);
  private final Switch nic = new Switch("nic", SwitchConfig.NIC, clock);
  private final Port busy = bond.attach("busy", SwitchPortConfig.OPEN);
  private final Port quiet = bond.attach("quiet", SwitchPortConfig.OPEN);
  private final Port member = nic.attach("member", SwitchPortConfig.OPEN);
  private final Port borrower = nic.attach("borrower", SwitchPortConfig.OPEN);
  private final Cable cable = new Cable(bond.uplink(), member);
  private final Frame[] batch = new Frame[Cable.BATCH];
  private final Map<Long, Integer> bytes = new HashMap<>();
  private final Map<Long, Integer> last = new HashMap<>();
  private int nicRoom;
  private int number;

  @BeforeEach
  void connect() {
    bond.carrier(LinkState.UP);
    nic.carrier(LinkState.UP);
    nic.feed(
        new ThroughPort(member) {
          @Override
          public int byteRoom() {
            return nicRoom;
          }
        },
        true);
  }

  @AfterEach
  void allFramesAreBack() {
    bond.discard();
    nic.discard();
    assertThat(pool.balanced()).isTrue();
  }

  private void send(Port port, long source, int length, int count) {
    for (int i = 0; i < count; i++) {
      Frame frame = pool.take();
      frame.plainHeader();
      frame.headLength(length);
      frame.putMac(Ethernet.DESTINATION, 0x0200_0000_00feL);
      frame.putMac(Ethernet.SOURCE, source);
      frame.put16(Ethernet.TYPE, 0x88b6);
      frame.put32(14, ++number);
      assertThat(port.room()).isPositive();
      port.send(new Frame[] {frame}, 1);
      cable.pump();
      assertThat(nic.uplink().receive(batch, batch.length)).isZero();
    }
  }

  private void transmit(int frames) {
    nicRoom = 1;
    for (int i = 0; i < frames; i++) {
      assertThat(nic.uplink().receive(batch, batch.length)).isOne();
      take(batch[0]);
    }
    nicRoom = 0;
  }

  private void take(Frame frame) {
    long source = frame.mac(Ethernet.SOURCE);
    assertThat(frame.i32(14))
        .as("order of a station's frames")
        .isGreaterThan(last.getOrDefault(source, 0));
    last.put(source, frame.i32(14));
    bytes.merge(source, frame.length(), Integer::sum);
    frame.release();
  }

  private long late() {
    return member.counters().shared("tx_drop_queue_delay").get();
  }

  @Test
  void aQuietGuestAndAProbeGoAheadOfABacklog() {
    send(busy, BUSY, 1500, 1000);
    transmit(20);
    send(quiet, QUIET, 60, 1);
    send(member, PROBE, 60, 1);

    transmit(2);

    assertThat(bytes).containsEntry(QUIET, 60).containsEntry(PROBE, 60);
  }

  @Test
  void neitherLongFramesNorManyAddressesGainAShare() {
    for (int i = 0; i < 50; i++) {
      send(busy, BUSY + (i << 16), 2000, 10);
      send(borrower, REMOTE + i, 2000, 10);
    }
    send(quiet, QUIET, 200, 2000);

    transmit(100 + 200 + 1000);

    assertThat(bytes.get(QUIET)).isBetween(190_000, 210_000);
    assertThat(500 - borrower.pending()).isBetween(190, 215);
  }

  @Test
  void aStandingQueueIsCutAndABurstIsNot() {
    for (int ms = 0; ms < 1000; ms++) {
      send(busy, BUSY, 1500, 4);
      send(quiet, QUIET, 60, 1);
      transmit(2);
      clock.advance(MS);
      if (ms == 100) {
        assertThat(late()).isZero();
      }
    }

    assertThat(late()).isPositive();
    assertThat(member.pending()).as("about 100 ms of frames").isLessThan(450);
    assertThat(bytes.get(QUIET)).isGreaterThan(990 * 60);
  }

  @Test
  void aBondTakesItsWholeBacklogBackInOrder() {
    for (int i = 0; i < 300; i++) {
      send(busy, BUSY, 100, 1);
      send(borrower, REMOTE, 100, 1);
      send(quiet, QUIET, 100, 1);
    }
    nic.carrier(LinkState.DOWN);

    while (member.pending() > 0) {
      Arrays.stream(batch, 0, member.recall(batch, batch.length)).forEach(this::take);
    }

    assertThat(bytes).isEqualTo(Map.of(BUSY, 30_000, QUIET, 30_000));
  }

  @Test
  void aNicThatHangsKeepsNoBuffers() {
    send(busy, BUSY, 1500, 10);
    assertThat(nic.uplink().arm()).isFalse();

    clock.advance(nic.uplink().deadline() - clock.nanos());

    assertThat(nic.uplink().receive(batch, batch.length)).isZero();
    assertThat(pool.balanced()).isTrue();
  }
}
