package braid.ssi.bond;

import static braid.ssi.bond.PolledMembers.SWEEP_NANOS;
import static braid.ssi.bond.Rig.HOST;
import static braid.ssi.bond.Rig.PEER;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import braid.port.LinkState;
import braid.port.flow.HashPolicy;
import braid.port.pipe.PipePort;
import braid.port.wrap.ThroughPort;
import braid.ssi.BondMode;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What an idle member costs a busy bond, and what must not wait for it.
class PolledMembersTest {
  private static final long TURN_NANOS = SWEEP_NANOS / 50;

  @RegisterExtension final Pools pools = new Pools();
  private final Rig rig = Rig.of(pools, Rig.QUIET, 1);
  private final PipePort pipe = new PipePort("idle", "far", 256);
  private int calls;
  private int flushes;

  PolledMembersTest() {
    pipe.carrier(new LinkState(true, 1000));
    rig.ports.add(pipe);
    rig.bond.add(
        new ThroughPort(pipe) {
          @Override
          public int receive(Frame[] into, int max) {
            calls++;
            return super.receive(into, max);
          }

          @Override
          public int room() {
            calls++;
            return super.room();
          }

          @Override
          public void flush() {
            flushes++;
          }
        },
        new MemberConfig("idle", 0x0200_0000_c001L, 0, 0));
    rig.turn();
  }

  @AfterEach
  void close() {
    rig.close();
  }

  /// Turns in each of which the first member receives and the host sends one frame.
  private void busy(int turns, byte[] sent) {
    for (int i = 0; i < turns; i++) {
      rig.clock.advance(TURN_NANOS);
      rig.receive(0, Packets.numbered(HOST, PEER, i));
      rig.send(sent);
      rig.sent(0);
    }
  }

  /// Ends a few turns after a sweep.
  private void untilItRests(byte[] sent) {
    busy(1000, sent);
    for (calls = 0; calls == 0; ) {
      busy(1, sent);
    }
    busy(2, sent);
    calls = 0;
    flushes = 0;
    busy(1, sent);
    assertThat(calls + flushes).as("it rests").isZero();
  }

  private void untilItRests() {
    untilItRests(Rig.tcp(0, 0x10, 100, 0));
  }

  @Test
  void aBusyBondVisitsAnIdleStandbyOnlyInItsSweeps() {
    untilItRests();

    busy(500, Rig.tcp(0, 0x10, 100, 0));

    assertThat(flushes).isEqualTo(10);
    assertThat(calls).isEqualTo(30);
  }

  @Test
  void aBondWithLittleTrafficVisitsItInEachTurn() {
    flushes = 0;
    for (int i = 0; i < 500; i++) {
      rig.clock.advance(SWEEP_NANOS / 10);
      rig.receive(0, Packets.numbered(HOST, PEER, i));
    }

    assertThat(flushes).isEqualTo(500);
  }

  @Test
  void aFrameAtARestingMemberIsReadInTheNextSweepAndLaterOnesAtOnce() {
    untilItRests();
    Frame[] frame = {pools.frame(Packets.numbered(PEER + 1, PEER, 1))};
    pipe.far().send(frame, 1);

    busy(50, Rig.tcp(0, 0x10, 100, 0));
    assertThat(rig.counted("rx_drop_inactive")).isEqualTo(1);

    rig.receive(1, Packets.numbered(PEER + 1, PEER, 2));
    assertThat(rig.counted("rx_drop_inactive")).isEqualTo(2);
  }

  @Test
  void aFailoverToARestingMemberTakesOneTurn() {
    untilItRests();
    rig.send(Rig.tcp(0, 0x10, 100, 7));

    rig.carrier(0, false);

    assertThat(rig.bond.activeMember()).isEqualTo("idle");
    assertThat(rig.sent(1)).extracting(Rig::number).containsExactly(7);
    assertThat(flushes).isEqualTo(1);
  }

  @Test
  void aFlowThatIsHashedToARestingMemberLeavesAtOnce() {
    rig.bond.reconfigure(
        Rig.QUIET.withMode(BondMode.BALANCE_XOR).withHashPolicy(HashPolicy.LAYER3_4));
    int[] members = IntStream.range(0, 16).map(rig::route).toArray();
    int first = IntStream.range(0, 16).filter(flow -> members[flow] == 0).findAny().orElseThrow();
    int second = IntStream.range(0, 16).filter(flow -> members[flow] == 1).findAny().orElseThrow();
    untilItRests(Rig.tcp(first, 0x10, 100, 0));

    assertThat(rig.route(second)).isEqualTo(1);
    rig.bond.flush();

    assertThat(flushes).isEqualTo(1);
  }

  @Test
  void noMemberRestsOnceTheWorkerIsAboutToSleep() {
    untilItRests();
    pipe.far().send(new Frame[] {pools.frame(Packets.numbered(PEER + 1, PEER, 1))}, 1);

    assertThat(rig.bond.arm()).isTrue();
    assertThat(flushes).isEqualTo(1);
    rig.turn();

    assertThat(rig.bond.arm()).isFalse();
  }

  @Test
  void aMemberThatIsRemovedWhileOthersRestIsNotVisitedAgain() {
    untilItRests();

    rig.bond.remove("m0");
    rig.ports.getFirst().far().send(new Frame[] {pools.frame(Packets.numbered(HOST, PEER, 1))}, 1);

    assertThat(rig.receive(1, Packets.numbered(HOST, PEER, 2)))
        .extracting(Packets::number)
        .containsExactly(2);
  }
}
