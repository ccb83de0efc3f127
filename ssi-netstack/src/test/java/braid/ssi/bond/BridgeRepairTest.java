package braid.ssi.bond;

import static braid.ssi.bond.Rig.HOST;
import static braid.ssi.bond.Rig.PEER;
import static braid.ssi.bond.Rig.QUIET;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.ssi.BondMode;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What a bond does when the LAN floods a host's own frame back to it.
class BridgeRepairTest {
  private static final byte[] ECHO = Packets.numbered(Ethernet.BROADCAST, HOST, 1);

  @RegisterExtension final Pools pools = new Pools(384);

  private Rig rig;

  @AfterEach
  void close() {
    rig.close();
  }

  /// Two members that have just sent, as far as the mode uses them.
  private void busy(BondConfig config) {
    rig = Rig.of(pools, config, 2);
    for (int flow = 0; flow < 32; flow++) {
      rig.send(Rig.tcp(flow, 0x10, 200, flow));
    }
    rig.sent(0);
    rig.sent(1);
  }

  private void busy() {
    busy(QUIET.withMode(BondMode.BALANCE_RR));
  }

  private List<byte[]> answersTo(byte[] frame) {
    rig.receive(1, frame);
    assertThat(rig.sent(0)).isEmpty();
    return rig.sent(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"BALANCE_RR", "BALANCE_XOR", "BROADCAST", "FLOWLET"})
  void theNearestBridgeOfThatMemberSeesTheHostAgain(BondMode mode) {
    busy(QUIET.withMode(mode));
    List<byte[]> answers = answersTo(ECHO);
    assertThat(answers).hasSize(1);
    assertThat(Packets.mac(answers.getFirst(), 0)).isEqualTo(0x0180_c200_000eL);
    assertThat(Packets.mac(answers.getFirst(), 6)).isEqualTo(HOST);
    assertThat(rig.counted("bridge_repairs")).isOne();
    assertThat(rig.counted("rx_drop_own")).isOne();
  }

  @ParameterizedTest
  @EnumSource(names = {"ACTIVE_BACKUP", "BALANCE_TLB", "BALANCE_ALB"})
  void aMacThatSendsThroughOneMemberCrossesNothing(BondMode mode) {
    busy(QUIET.withMode(mode));
    rig.receive(1, ECHO);
    assertThat(rig.counted("bridge_repairs")).isZero();
  }

  @Test
  void itIsInTheVlanOfTheFlood() {
    busy();
    byte[] tagged =
        Packets.done(
            Packets.ethernet(Ethernet.BROADCAST, HOST, Ethernet.TYPE_VLAN)
                .putShort((short) 0x6007)
                .putShort((short) Packets.TEST_TYPE));
    assertThat(Packets.int32(answersTo(tagged).getFirst(), 12)).isEqualTo(0x8100_0007);
  }

  @Test
  void aMemberThatHasLongBeenQuietStaysSo() {
    busy();
    rig.pass(BridgeRepair.UNDER_WAY_NANOS + 1);
    assertThat(answersTo(ECHO)).isEmpty();
  }

  @Test
  void aDrainedMemberDoesNotCallTheHostsFramesBack() {
    busy();
    assertThat(rig.bond.drain("m1")).isTrue();
    assertThat(answersTo(ECHO)).isEmpty();
  }

  @Test
  void aHubThatFloodsTheRepairGetsNoAnswer() {
    busy();
    assertThat(answersTo(answersTo(ECHO).getFirst())).isEmpty();
  }

  @Test
  void othersFramesGetNoAnswer() {
    busy();
    assertThat(answersTo(Packets.numbered(Ethernet.BROADCAST, PEER, 1))).isEmpty();
  }

  @Test
  void aStormLeavesFramesAndRoomToTheRestOfTheBond() {
    busy();
    for (int i = 0; i < 2 * pools.control.size(); i++) {
      rig.receive(1, ECHO);
    }
    assertThat(rig.counted("bridge_repairs")).isPositive();
    assertThat(pools.control.available()).isGreaterThanOrEqualTo(BridgeRepair.FOR_ANNOUNCEMENTS);
    assertThat(rig.ports.get(1).room()).isPositive();
  }
}
