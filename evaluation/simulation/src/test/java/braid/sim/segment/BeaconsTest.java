package braid.sim.segment;

import static braid.sim.segment.SegmentWorld.MS;
import static braid.sim.segment.SegmentWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.sim.segment.SwitchedLans.Jack;
import braid.ssi.bond.LanRank;
import braid.ssi.plan.BondFacts;
import braid.ssi.plan.MemberPlan;
import braid.ssi.plan.Reach;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Beacons, rankings and bonds in virtual time, one wiring and fault each.
class BeaconsTest {
  private static final int LAN = 0;
  private static final int OTHER = 1;
  private static final int GATEWAY = 0x0a00_0001;

  private final SegmentWorld world = new SegmentWorld(new SplittableRandom(1));
  private final BeaconNode a = world.node();
  private final BeaconNic a0 = a.nic(LAN);

  private BeaconNic remote(int lan) {
    return world.node().nic(lan);
  }

  /// The default gateway of all NICs that are on the LAN so far.
  private Jack gateway() {
    world.nics.stream().filter(nic -> nic.jack.lan == LAN).forEach(nic -> nic.gateway = GATEWAY);
    return world.lans.host(LAN, GATEWAY);
  }

  private MemberPlan verdict(BeaconNic nic) {
    return Objects.requireNonNull(a.plan().members().get(nic.name));
  }

  private void staysOn(BeaconNic nic, long nanos) {
    int changes = a.changes;
    assertThat(a.active()).isSameAs(nic);
    world.run(nanos);
    assertThat(a.changes).as("changes of the active member").isEqualTo(changes);
  }

  private void movesTo(BeaconNic nic, long within) {
    world.run(within);
    assertThat(a.active().name).isEqualTo(nic.name);
  }

  private static long counted(BeaconNic nic, String counter) {
    return nic.filter.counters().shared(counter).get();
  }

  @Test
  void seedsKeepTheRules() {
    for (int seed = 0; seed < Integer.getInteger("seeds", 100); seed++) {
      SegmentRun.run(new SplittableRandom(seed));
    }
  }

  @Test
  void aNicOnAnotherLanIsUsedLastEvenAfterTheOthersFlapped() {
    BeaconNic wrong = remote(OTHER);
    BeaconNic right = remote(LAN);
    gateway();
    world.run(2 * SECOND);
    a0.jack.carrier = false;
    movesTo(right, 10 * MS);
    right.jack.carrier = false;
    movesTo(wrong, 2 * SECOND);
    right.jack.carrier = true;
    movesTo(right, SECOND);
    staysOn(right, 100 * SECOND);
    assertThat(wrong.node.active()).as("it may be an isolated port").isSameAs(wrong);
  }

  @Test
  void aPatternLeavesOutAnotherSegmentUnlessTheNetworkIsNamed() {
    BeaconNic b0 = remote(LAN);
    BeaconNic a1 = a.nic(OTHER);
    BeaconNic b1 = b0.node.nic(OTHER);
    world.run(7 * SECOND);
    assertThat(a.plan().members()).containsOnlyKeys("a0", "b0");

    List.of(a0, a1, b1).forEach(nic -> nic.network = "office");
    b0.network = "storage";
    world.run(SECOND);
    assertThat(a.plan().members()).containsOnlyKeys("a0", "a1", "b1");
  }

  @Test
  void nodesThatRestartWhileOurNicIsDownAreNotTakenForAnotherLan() {
    remote(OTHER).node.nic(OTHER);
    BeaconNic c0 = remote(LAN);
    c0.node.nic(LAN);
    gateway();
    world.run(2 * SECOND);
    a0.jack.carrier = false;
    world.run(SECOND);
    c0.node.restart();
    world.run(20 * SECOND);
    assertThat(a.active().node).isSameAs(c0.node);
  }

  @Test
  void aNodeThatStartsWithADeadOrSilentNicFindsTheLanByItsGateway() {
    remote(OTHER).node.nic(OTHER);
    BeaconNic right = remote(LAN);
    gateway();
    a0.jack.silent(true);
    movesTo(right, 2 * SECOND);

    a0.jack.carrier = false;
    a0.gateway = 0;
    a.restart();
    movesTo(right, 10 * MS);
    staysOn(right, 10 * SECOND);
  }

  @Test
  void aNicThatFallsSilentBeforeItHasHeardAnotherIsLeft() {
    BeaconNic b0 = remote(LAN);
    gateway();
    b0.jack.silent(true);
    world.run(2 * SECOND);
    a0.jack.silent(true);
    b0.jack.silent(false);
    movesTo(b0, 6 * SECOND);
    staysOn(b0, 100 * SECOND);
    a0.jack.silent(false);
    movesTo(a0, 3 * SECOND);
  }

  @Test
  void aPortThatSpanningTreeBlocksIsNotUsedUntilItForwards() {
    BeaconNic b0 = remote(LAN);
    world.run(2 * SECOND);
    a0.jack.carrier = false;
    a0.jack.silent(true);
    movesTo(b0, 600 * SECOND);
    a0.jack.carrier = true;
    staysOn(b0, 50 * SECOND);
    a0.jack.silent(false);
    movesTo(a0, 2 * SECOND);
  }

  @Test
  void aSilentPortIsLeftWithin30MillisecondsUnderTraffic() {
    BeaconNic b0 = remote(LAN);
    gateway();
    world.busy = true;
    world.run(3 * SECOND);
    a0.jack.silent(true);
    movesTo(b0, 30 * MS);
    staysOn(b0, 100 * SECOND);
  }

  /// The wait depends on how long ago the idle port's last probe was answered.
  @ParameterizedTest
  @ValueSource(ints = {0, 50, 100, 150, 200})
  void lightTrafficThatBeginsWithTheFaultWaitsLessThanAnIdlePort(int phaseMillis) {
    BeaconNic b0 = remote(LAN);
    gateway();
    world.run(8 * SECOND + phaseMillis * MS);
    a0.jack.silent(true);
    world.busy = true;
    world.changed();
    movesTo(b0, 175 * MS);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 7, 11, 15, 40})
  void lateArpRepliesDoNotDelayALaterFailover(int millis) {
    BeaconNic b0 = remote(LAN);
    Jack gateway = gateway();
    world.busy = true;
    world.run(3 * SECOND);
    gateway.queueNanos = millis * MS;
    world.run(5 * SECOND);
    gateway.queueNanos = 0;
    world.run(6 * SECOND);
    a0.jack.silent(true);
    // Each of three requests still gets twice the recent response time.
    movesTo(b0, (30 + 6 * millis) * MS);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void probesLostWhileAPortStartsToForwardDoNotDelayALaterFailover(int queueMillis) {
    BeaconNic b0 = remote(LAN);
    gateway();
    world.busy = true;
    world.run(3 * SECOND);
    a0.jack.carrier = false;
    movesTo(b0, 2 * SECOND);
    a0.jack.silent(true);
    a0.jack.carrier = true;
    world.run(20 * MS);
    a0.jack.silent(false);
    a0.jack.queueNanos = queueMillis * MS;
    world.run(300 * MS);
    a0.jack.queueNanos = 0;
    movesTo(a0, 6 * SECOND);
    a0.jack.silent(true);
    movesTo(b0, 50 * MS);
  }

  @Test
  void aHeardHostBreaksTheTieOfTwoNicsAndReceivingDoesNotHelp() {
    BeaconNic a1 = a.nic(LAN);
    Jack one = world.lans.host(LAN, GATEWAY + 1);
    Jack two = world.lans.host(LAN, GATEWAY + 2);
    world.run(SECOND);
    world.lans.arp(one, GATEWAY + 1, a0.jack.mac);
    world.run(3 * SECOND);
    a0.jack.dropsOut = true;
    movesTo(a1, 2 * SECOND);
    world.lans.arp(two, GATEWAY + 2, Ethernet.BROADCAST);
    staysOn(a1, 100 * SECOND);
  }

  @Test
  void aTieThatNothingBreaksMovesNoBond() {
    BeaconNic a1 = a.nic(LAN);
    world.busy = true;
    world.run(2 * SECOND);
    a1.jack.silent(true);
    staysOn(a0, 100 * SECOND);
  }

  @Test
  void aSwitchThatIsCutOffFromTheGatewayIsLeft() {
    BeaconNic b0 = remote(LAN);
    BeaconNic c0 = remote(LAN);
    gateway();
    a0.jack.secondSwitch = true;
    b0.jack.secondSwitch = true;
    world.run(3 * SECOND);
    world.lans.split = true;
    movesTo(c0, 3 * SECOND);
    staysOn(c0, 100 * SECOND);
    world.lans.split = false;
    movesTo(a0, 3 * SECOND);
  }

  @Test
  void whenAllFallSilentTheBondEndsOnItsOwnNic() {
    remote(LAN);
    gateway();
    world.run(2 * SECOND);
    world.nics.forEach(nic -> nic.jack.silent(true));
    movesTo(a0, 5 * SECOND);
  }

  @Test
  void aCableThatIsMovedToAnotherLanDoesNotJoinTheTwo() {
    BeaconNic moved = remote(LAN);
    BeaconNic stays = remote(LAN);
    BeaconNic other = remote(OTHER);
    gateway();
    world.run(2 * SECOND);
    moved.jack.carrier = false;
    world.run(SECOND);
    moved.jack.lan = OTHER;
    moved.jack.carrier = true;
    moved.gateway = 0;
    world.run(10 * SECOND);
    assertThat(moved.report().segment())
        .isEqualTo(other.report().segment())
        .isNotIn(0, a0.report().segment());
    assertThat(a.plan().members()).containsOnlyKeys(a0.name, stays.name);
  }

  @Test
  void isolatedPortsAndOlderNodesAreAllUsedAsBefore() {
    remote(LAN);
    remote(LAN).beacons = false;
    Jack gateway = gateway();
    world.nics.forEach(nic -> nic.jack.isolated = true);
    world.run(2 * SECOND);
    gateway.silent(true);
    staysOn(a0, 20 * SECOND);
    assertThat(a.plan().members().values())
        .hasSize(3)
        .allMatch(verdict -> verdict.standing() == LanRank.NORMAL);
    gateway.silent(false);
    staysOn(a0, 20 * SECOND);
  }

  @ParameterizedTest
  @EnumSource(names = {"CAPABILITIES", "EARLY", "NONE"})
  void aTargetOrAnAggregatedLinkIsNotOverruled(BondFacts.Use use) {
    a.use = use;
    remote(LAN);
    remote(OTHER);
    gateway();
    world.run(2 * SECOND);
    a0.jack.silent(true);
    world.run(10 * SECOND);
    assertThat(a.plan().members().values())
        .allMatch(verdict -> verdict.standing() == LanRank.NORMAL);
  }

  @Test
  void anIdleSilentPortIsLeftBeforeARarelyProbedTargetCanTell() {
    a.use = BondFacts.Use.EARLY;
    BeaconNic other = remote(LAN);
    gateway();
    world.run(5 * SECOND);
    a0.jack.silent(true);
    world.run(SECOND / 2);
    assertThat(a.active()).isEqualTo(other);
  }

  @Test
  void aSwitchPortWithASmallMtuOrWithoutAVlanIsFoundAndUsedLast() {
    BeaconNic small = remote(LAN);
    BeaconNic untagged = remote(LAN);
    BeaconNic good = remote(LAN);
    world.nics.forEach(nic -> nic.mtu = 9000);
    a.guestMtu = 9000;
    world.vlans = List.of(10, 20);
    small.jack.mtu = 1500;
    untagged.jack.blockedVlans.add(20);
    world.run(5 * SECOND);
    assertThat(verdict(small).finding().text()).startsWith("carries an MTU of 1500");
    assertThat(small.report().mtu()).isEqualTo(1500);
    assertThat(verdict(untagged).finding().text()).startsWith("reaches no other NIC in VLAN 20,");
    a0.jack.carrier = false;
    movesTo(good, 10 * MS);

    small.jack.mtu = 9000;
    untagged.jack.blockedVlans.clear();
    world.run(12 * SECOND);
    assertThat(List.of(verdict(small).standing(), verdict(untagged).standing()))
        .containsOnly(LanRank.NORMAL);
  }

  @Test
  void replayedAndAlteredBeaconsAreIgnored() {
    BeaconNic b0 = remote(LAN);
    gateway();
    List<byte[]> recorded = new ArrayList<>();
    b0.sniffer = recorded::add;
    world.run(3 * SECOND);
    b0.sniffer = _ -> {};
    recorded.removeIf(SwitchedLans::isArp);
    a0.jack.silent(true);
    world.run(3 * SECOND);
    long received = counted(a0, "beacon_rx");
    for (byte[] frame : recorded) {
      byte[] later = frame.clone();
      later[Ethernet.HEADER_BYTES + 9]++;
      a0.jack.station.accept(frame);
      a0.jack.station.accept(later);
    }
    staysOn(b0, SECOND);
    assertThat(counted(a0, "beacon_rx")).isEqualTo(received);
    assertThat(counted(a0, "beacon_ignored")).isPositive().isEqualTo(2L * recorded.size());
    assertThat(a0.report().reach()).isEqualTo(Reach.SILENT);
  }

  @Test
  void usersOfANicNeitherSeeNorSendBeacons() {
    BeaconNic b0 = remote(LAN);
    List<byte[]> recorded = new ArrayList<>();
    b0.sniffer = recorded::add;
    world.run(SECOND);
    byte[] flooded = recorded.getFirst().clone();
    flooded[5] ^= 0x40;
    byte[] ordinary = flooded.clone();
    ordinary[Ethernet.HEADER_BYTES] ^= 1;
    a0.jack.station.accept(flooded);
    a0.jack.station.accept(ordinary);
    Frame[] batch = new Frame[2];
    assertThat(a0.filter.receive(batch, 2)).isOne();
    assertThat(batch[0].toBytes()).isEqualTo(ordinary);

    batch[0].write(flooded);
    a0.filter.send(batch, 1);
    assertThat(counted(a0, "tx_drop_beacon")).isOne();
  }

  @Test
  void aLargeClusterAgreesOnItsSegmentsAtABoundedRate() {
    IntStream.range(1, 30).forEach(i -> remote(i % 2));
    gateway();
    world.run(40 * SECOND);
    assertThat(world.nics.stream().map(nic -> nic.report().segment()).distinct()).hasSize(2);
    long before = world.nics.stream().mapToLong(nic -> counted(nic, "beacon_tx")).sum();
    world.run(10 * SECOND);
    long sent = world.nics.stream().mapToLong(nic -> counted(nic, "beacon_tx")).sum() - before;
    assertThat(sent / 10.0 / world.nics.size()).as("frames a second and NIC").isLessThan(12);
  }

  @Test
  void aSingleNicSendsNothing() {
    gateway();
    world.busy = true;
    world.run(10 * SECOND);
    assertThat(counted(a0, "beacon_tx")).isZero();
  }
}
