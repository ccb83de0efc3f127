package braid.vm.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.PortCounters;
import java.lang.foreign.Arena;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/// The switch of the wiring without privileges, in virtual time.
class LanSwitchTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final String A = "02000000000a";
  private static final String B = "02000000000b";
  private static final String ARP = "0806" + "000108000604";
  private static final String PROBE =
      "ffffffffffff" + A + ARP + "0001" + A + "00000000" + "000000000000" + "0a4d00fe";

  private long now;
  private final LanSwitch lan = new LanSwitch(() -> now, Arena.ofAuto());
  private final Nic a = new Nic();
  private final Nic b = new Nic();
  private final Nic c = new Nic();

  private final class Nic implements Port {
    private final FramePool pool =
        new FramePool(Arena.global().allocate(FramePool.bytesFor(64, 4096), 64), 4096, 0);
    private final Queue<String> waiting = new ArrayDeque<>();
    private final List<String> got = new ArrayList<>();
    private final LanSwitch.Link link = lan.add(this);

    void transmit(String frame) {
      waiting.add(frame);
      lan.pump();
    }

    @Override
    public int receive(Frame[] into, int max) {
      if (waiting.isEmpty()) {
        return 0;
      }
      into[0] = pool.take();
      into[0].write(HEX.parseHex(waiting.remove()));
      return 1;
    }

    @Override
    public void send(Frame[] frames, int count) {
      for (int i = 0; i < count; i++) {
        got.add(HEX.formatHex(frames[i].toBytes()));
        frames[i].release();
      }
    }

    @Override
    public String name() {
      return "nic";
    }

    @Override
    public int room() {
      return 1;
    }

    @Override
    public void flush() {}

    @Override
    public LinkState link() {
      return LinkState.UP;
    }

    @Override
    public boolean arm() {
      return false;
    }

    @Override
    public PortCounters counters() {
      throw new UnsupportedOperationException();
    }
  }

  private static String frame(String to, String from, int bytes) {
    return to + from + "0800" + "00".repeat(bytes - 14);
  }

  @Test
  void itFloodsUntilItHasLearnedAndFollowsAMove() {
    a.transmit(frame(B, A, 60));
    b.transmit(frame(A, B, 61));
    c.transmit(frame(A, B, 62));
    a.transmit(frame(B, A, 63));

    assertThat(a.got).containsExactly(frame(A, B, 61), frame(A, B, 62));
    assertThat(b.got).containsExactly(frame(B, A, 60));
    assertThat(c.got).containsExactly(frame(B, A, 60), frame(B, A, 63));
  }

  @Test
  void aLimitedPortCarriesItsRateInEachDirection() {
    a.link.limit(2);
    for (; now < 10_000_000_000L; now += 1_000_000) {
      a.transmit(frame(B, A, 1000));
      b.transmit(frame(A, B, 1000));
    }

    assertThat(a.link.bytesIn()).isBetween(2_500_000L, 2_510_000L);
    assertThat(a.link.bytesOut()).isBetween(2_500_000L, 2_510_000L);
    assertThat(lan.deadline()).isBetween(now, now + 4_000_000);
  }

  @Test
  void aProbeIsAnsweredBesideAFullQueueButNotOnABlockedPort() {
    a.link.limit(1);
    for (int i = 0; i < 100; i++) {
      a.transmit(frame(B, A, 1500));
    }
    a.transmit(PROBE);
    String self = "0200000000fe";
    assertThat(a.got).containsExactly(A + self + ARP + "0002" + self + "0a4d00fe" + A + "00000000");

    a.link.block(true);
    a.transmit(PROBE);
    b.transmit(frame(A, B, 60));
    assertThat(a.got).hasSize(1);
    assertThat(lan.deadline()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void badFramesAndManyAddressesLoseNoBuffers() {
    a.transmit("0102");
    a.transmit(frame(B, A, 3000));
    assertThat(b.got).isEmpty();

    for (int i = 0; i < 5000; i++) {
      a.transmit(frame(B, "06000000%04x".formatted(i), 60));
    }
    assertThat(b.got).hasSize(5000);
  }
}
