package braid.ssi.bond;

import static braid.ssi.bond.Lab.MS;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import braid.port.LinkState;
import braid.ssi.BondMode;
import braid.ssi.monitor.ArpTarget;
import braid.ssi.monitor.Continuity;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// When a bond goes back to a member that failed.
class BondFailBackTest {
  private static final BondConfig CCM = Lab.STEADY;
  private static final BondConfig CCM_ARP =
      CCM.withMonitors(Continuity.GUEST, ArpTarget.of("10.0.0.1"));
  private static final long DETECT = 35 * MS + 3 * Lab.TURN;

  @RegisterExtension final Pools pools = new Pools();

  private Lab lab = new Lab(pools, CCM, 0, 1);

  @AfterEach
  void drain() {
    lab.close();
  }

  private Lab lab(BondConfig config, int members) {
    lab = new Lab(pools, config, members, 1);
    lab.run(100 * MS);
    assertThat(lab.bond.activeMember()).isEqualTo("m0");
    return lab;
  }

  @Test
  void failBackToThePrimaryWaitsForTheHoldTimeAndIsAnnounced() {
    lab(CCM.withPrimary("m0").withReselect(Reselect.ALWAYS), 2);
    lab.nodes.get(0).kill();
    lab.run(100 * MS);
    assertThat(lab.bond.activeMember()).isEqualTo("m1");
    lab.nodes.get(0).restart();
    lab.run(480 * MS);
    assertThat(lab.bond.activeMember()).isEqualTo("m1");
    lab.peerGot.clear();
    lab.run(60 * MS);
    assertThat(lab.bond.activeMember()).isEqualTo("m0");
    assertThat(lab.lastChange().reason()).isEqualTo(Reason.FAIL_BACK);
    assertThat(lab.peerGot).anyMatch(f -> Packets.type(f) == 0x8035);
  }

  @Test
  void failBackLosesAndDoublesNothingEitherWay() {
    lab(CCM_ARP.withPrimary("m0").withReselect(Reselect.ALWAYS), 2);
    lab.nodes.get(0).kill();
    lab.run(100 * MS);
    lab.nodes.get(0).restart();
    lab.run(20 * MS);
    lab.peerGot.clear();
    int first = lab.hostSent();
    for (int i = 0; i < 700; i++) {
      lab.hostSends();
      lab.peerSends();
      lab.run(MS);
    }
    lab.run(5 * MS);
    assertThat(lab.lastChange().reason()).isEqualTo(Reason.FAIL_BACK);
    assertThat(Lab.numbers(lab.peerGot))
        .isEqualTo(IntStream.range(first, lab.hostSent()).boxed().toList());
    assertThat(Lab.numbers(lab.hostGot)).isEqualTo(BondTest.upTo(lab.peerSent()));
  }

  @Test
  void withPolicyFailureTheBondStaysWhereItIs() {
    lab(CCM.withPrimary("m0").withReselect(Reselect.FAILURE), 2);
    lab.nodes.get(0).kill();
    lab.run(100 * MS);
    lab.nodes.get(0).restart();
    lab.run(2000 * MS);
    assertThat(lab.state(0)).isEqualTo(MemberState.UP);
    assertThat(lab.bond.activeMember()).isEqualTo("m1");
  }

  /// As after a cut of the fabric: TCP delivers what it held, although the bond took it back.
  @ParameterizedTest
  @EnumSource(names = {"ACTIVE_BACKUP", "BALANCE_XOR", "FLOWLET"})
  void oldFramesOfAMemberThatIsBackDoNotCutASilentHostOff(BondMode mode) {
    lab(CCM.withMode(mode).withReselect(Reselect.FAILURE), 2);
    Lab.Node node = lab.nodes.get(0);
    node.kill();
    lab.run(2000 * MS);
    node.restart();
    node.uplink.send(new Frame[] {pools.frame(Packets.numbered(Lab.PEER, Lab.BOND, 0))}, 1);
    lab.run(50 * MS);
    assertThat(lab.state(0)).isEqualTo(MemberState.HOLDING);

    lab.peerSends();
    lab.run(5 * MS);

    assertThat(Lab.numbers(lab.hostGot)).containsExactly(0);
    assertThat(lab.bond.activeMember()).isEqualTo("m1");
  }

  @Test
  void aMemberThatNeverCarriedTrafficComesBackWithoutAnAnnouncement() {
    lab(CCM, 2).run(2000 * MS);
    lab.peerGot.clear();
    lab.nodes.get(1).kill();
    lab.run(100 * MS);
    lab.nodes.get(1).restart();
    lab.run(2000 * MS);
    assertThat(lab.state(1)).isEqualTo(MemberState.UP);
    assertThat(lab.peerGot).noneMatch(f -> Packets.type(f) == 0x8035);
  }

  @Test
  void aFlappingMemberStaysOutLongerEachTime() {
    lab(CCM.withPrimary("m0").withReselect(Reselect.ALWAYS), 2);
    for (int expected = 500; expected <= 4000; expected *= 2) {
      lab.nodes.get(0).device.carrier(LinkState.DOWN);
      lab.run(10 * MS);
      lab.nodes.get(0).device.carrier(LinkState.UP);
      lab.run(15 * MS + (expected - 20) * MS);
      assertThat(lab.bond.activeMember()).as("before %d ms", expected).isEqualTo("m1");
      lab.run(30 * MS);
      assertThat(lab.bond.activeMember()).as("after %d ms", expected).isEqualTo("m0");
    }
  }

  @Test
  void aMemberInHoldDownIsUsedWhenThereIsNoOther() {
    lab(CCM, 2);
    lab.nodes.get(0).kill();
    lab.run(60 * MS);
    lab.nodes.get(0).restart();
    lab.run(50 * MS);
    assertThat(lab.state(0)).isEqualTo(MemberState.HOLDING);
    lab.nodes.get(1).device.carrier(LinkState.DOWN);
    lab.run(MS);
    assertThat(lab.bond.activeMember()).isEqualTo("m0");
  }
}
