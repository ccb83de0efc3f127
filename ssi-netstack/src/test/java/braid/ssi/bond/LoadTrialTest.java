package braid.ssi.bond;

import static braid.ssi.bond.Lab.MS;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.PortCounters;
import braid.port.pipe.PipePort;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.LoadTrial;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Another node's NIC joins a bond that carries 8 frames a millisecond; the hold time is 500 ms.
class LoadTrialTest {
  @RegisterExtension final Pools pools = new Pools();

  private Lab lab;
  private Lab.Node far;

  @BeforeEach
  void join() {
    lab = new Lab(pools, Lab.STEADY.withMonitors(Continuity.GUEST), 1, 1);
    lab.run(50 * MS);
    lab.add(1);
    far = lab.nodes.getLast();
  }

  @AfterEach
  void neitherTheHostNorTheLanSawAnythingOfIt() {
    lab.run(50 * MS);
    assertThat(lab.hostGot).noneMatch(frame -> Packets.type(frame) == Ethernet.TYPE_CFM);
    assertThat(lab.peerGot).noneMatch(frame -> Packets.type(frame) == Ethernet.TYPE_CFM);
    assertThat(Lab.numbers(lab.peerGot))
        .isEqualTo(IntStream.range(0, lab.hostSent()).boxed().toList());
    assertThat(lab.counted("control_rx_wrong")).isZero();
    lab.close();
  }

  private void traffic(int millis) {
    for (int i = 0; i < millis; i++) {
      lab.hostSendsUpTo(8);
      lab.run(MS);
    }
  }

  @Test
  void aNodeThatKeepsUpIsUsedAfterItsHoldTimeAndThenLeftAlone() {
    traffic(520);
    assertThat(lab.state(1)).isEqualTo(MemberState.UP);
    long messages = lab.counted("loopback_tx");
    assertThat(messages).as("the traffic of four periods").isBetween(3100L, 3250L);
    traffic(200);
    assertThat(lab.counted("loopback_tx")).isEqualTo(messages);
  }

  @Test
  void aSlowOneIsUsedOnceItKeepsUp() {
    far.pace = 1;
    traffic(2000);
    assertThat(lab.state(1)).isEqualTo(MemberState.HOLDING);
    assertThat(far.member.pending()).as("its queue stays short").isLessThan(16);
    far.pace = 64;
    traffic(210);
    assertThat(lab.state(1)).isEqualTo(MemberState.UP);
  }

  @Test
  void oneThatStaysSlowIsNotWaitedForForEver() {
    far.pace = 1;
    traffic(5520);
    assertThat(lab.state(1)).isEqualTo(MemberState.UP);
  }

  @Test
  void oneOnTrialTakesOverAtOnceWhenItIsNeeded() {
    far.pace = 1;
    traffic(1000);
    lab.nodes.getFirst().device.carrier(LinkState.DOWN);
    lab.run(MS);
    assertThat(lab.bond.activeMember()).isEqualTo("m1");
    long messages = lab.counted("loopback_tx");
    traffic(5);
    assertThat(lab.counted("loopback_tx")).isEqualTo(messages);
  }

  @Test
  void messagesThatADeadOneHoldsGoNowhereElse() {
    traffic(300);
    far.kill();
    traffic(100);
    assertThat(lab.state(1)).isEqualTo(MemberState.PROBING);
    assertThat(lab.counted("tx_resent")).isZero();
  }

  @Test
  void trafficToTheHostCountsTooAndIsDividedAmongThoseOnTrial() {
    lab.add(1);
    for (int i = 0; i < 520; i++) {
      lab.peerSends();
      lab.peerSends();
      lab.run(MS);
    }
    assertThat(lab.counted("loopback_tx")).isBetween(750L, 810L);
  }

  @Test
  void withoutTrafficNothingIsSent() {
    lab.run(520 * MS);
    assertThat(lab.state(1)).isEqualTo(MemberState.UP);
    assertThat(lab.counted("loopback_tx")).isZero();
  }

  @Test
  void aFarEndThatReturnsNoneGetsOneMessageAPeriodAndIsNotJudged() {
    PipePort port = new PipePort("near", "far", 64);
    PortCounters bond = new PortCounters();
    LoadTrial trial = new LoadTrial(port, Lab.BOND, Continuity.GUEST, bond, bond.counter("sent"));
    for (long now = 0; now < 500 * MS; now += MS) {
      bond.txFrames.add(8);
      bond.txBytes.add(8 * 1514);
      trial.run(1, now);
      assertThat(trial.lags()).isFalse();
    }
    Frame[] got = new Frame[64];
    assertThat(port.far().receive(got, 64)).isEqualTo(4);
    assertThat(got[0].toBytes()).hasSize(1514);
    assertThat(got[0].u16(23)).as("the Data TLV ends before the last byte").isEqualTo(1488);
    Frame.release(got, 0, 4);
  }
}
