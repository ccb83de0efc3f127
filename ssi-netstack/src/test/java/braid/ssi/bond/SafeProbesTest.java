package braid.ssi.bond;

import static braid.ssi.bond.ProbeLan.MS;
import static braid.ssi.bond.ProbeLan.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import braid.ssi.monitor.ArpTarget;
import braid.ssi.monitor.Monitor;
import braid.ssi.monitor.NsTarget;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Probes harm neither their target nor the switch's port, and still find a dead path.
class SafeProbesTest {
  private static final int GATEWAY = 0x0a00_0001;
  private static final ArpTarget LIMITED = ArpTarget.limited(List.of(GATEWAY), 3);

  @RegisterExtension final Pools pools = new Pools(1024);

  private ProbeLan lan;
  private ProbeLan.Host gateway;

  private void lan(boolean limiter) {
    lan = new ProbeLan(pools, limiter);
    gateway = lan.host(GATEWAY);
  }

  private void start(Monitor target, int bonds) {
    for (int i = 0; i < bonds; i++) {
      lan.bond(target);
    }
    lan.run(2 * SECOND);
    lan.changes.clear();
  }

  @AfterEach
  void close() {
    lan.close();
  }

  private void assertMembers(MemberState first, MemberState second) {
    for (Bond bond : lan.bonds) {
      assertThat(bond.members()).extracting(MemberStatus::state).containsExactly(first, second);
    }
  }

  private void assertActive(String member) {
    assertThat(lan.bonds).extracting(Bond::activeMember).containsOnly(member);
  }

  @ParameterizedTest
  @CsvSource({
    "false, 1, 0, 0", "false, 1, 1, 0", "false, 1, 20, 0", "false, 1, 20, 9", "false, 1, 100, 0",
    "true, 1, 20, 0", "true, 3, 20, 9", "true, 20, 0, 0", "true, 20, 20, 0", "true, 20, 100, 9"
  })
  void aPortHasAtMostTenProbesInAnySecondWhateverHappens(
      boolean limiter, int bonds, int gapMillis, int delayMillis) {
    lan(limiter);
    gateway.delay = delayMillis * MS;
    start(LIMITED, bonds);
    long gap = gapMillis * MS;
    lan.run(4 * SECOND, gap, 0);
    assertMembers(MemberState.UP, MemberState.UP);
    assertThat(lan.changes).isEmpty();

    lan.nics.getFirst().silent(true);
    lan.run(2 * SECOND, gap, 0);
    assertActive("m1");
    lan.nics.getFirst().silent(false);
    lan.run(4 * SECOND, gap, 0);
    assertActive("m0");

    gateway.up = false;
    lan.run(3 * SECOND, gap, 0);
    assertMembers(MemberState.PROBING, MemberState.PROBING);
    assertThat(lan.nics).allSatisfy(nic -> assertThat(nic.peak()).isBetween(1, 10));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 130, 260, 390, 499})
  void whenSteadyDataStopsABurstFindsTheDeadPathWithinThirtyMilliseconds(int phase) {
    lan(true);
    start(LIMITED, 1);
    lan.run(3 * SECOND + phase * MS, MS, 0);
    lan.nics.getFirst().silent(true);
    lan.run(30 * MS, MS, 0);
    assertActive("m1");
  }

  @Test
  void aGivenIntervalIsKept() {
    lan(true);
    start(LIMITED.every(10 * MS), 1);
    lan.run(2 * SECOND, MS, 0);
    assertThat(lan.nics.getFirst().peak()).isBetween(100, 102);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 15, 100})
  void receivedDataDoesNotOverrideUnansweredProbes(int gapMillis) {
    lan(true);
    start(LIMITED, 1);
    lan.run(2 * SECOND, gapMillis * MS, 0);
    lan.nics.getFirst().sends = false;
    lan.run(1200 * MS, gapMillis * MS, 0);
    assertActive("m1");
  }

  @Test
  void aTargetWithANewMacIsNotLost() {
    lan(true);
    start(LIMITED, 10);
    gateway.mac++;
    lan.run(4 * SECOND, MS, 0);
    assertThat(lan.changes).isEmpty();
    assertMembers(MemberState.UP, MemberState.UP);
  }

  @Test
  void silentTargetsOfOtherBondsDoNotUseUpThePort() {
    lan(true);
    start(LIMITED, 1);
    IntStream.range(2, 22).forEach(i -> lan.bond(ArpTarget.limited(List.of(GATEWAY + i), 3)));
    lan.run(10 * SECOND, 20 * MS, 0);
    assertThat(lan.bonds.getFirst().members())
        .allMatch(member -> member.state() == MemberState.UP && member.failures() == 0);
    assertThat(lan.nics).allSatisfy(nic -> assertThat(nic.peak()).isBetween(1, 10));
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aRestartingTargetSeesNoRivalForItsAddress(boolean strict, boolean limited) {
    lan(true);
    gateway.strict = strict;
    start(limited ? LIMITED : LIMITED.every(10 * MS), 1);
    lan.run(8 * SECOND);
    assertMembers(MemberState.UP, MemberState.UP);

    gateway.up = false;
    lan.run(2 * SECOND);
    gateway.conflicts = 0;
    lan.run(15 * SECOND, 20 * MS, 0);
    assertThat(gateway.conflicts).isZero();

    gateway.up = true;
    lan.broadcasts(gateway, GATEWAY);
    lan.run(4 * SECOND);
    assertMembers(MemberState.UP, MemberState.UP);
    assertThat(gateway.fromZero > 0).isEqualTo(strict);
  }

  @Test
  void aTargetThatChecksItsAddressIsNotAskedFromZero() {
    lan(true);
    gateway.strict = true;
    start(LIMITED, 1);
    lan.run(8500 * MS);
    gateway.up = false;
    lan.broadcasts(gateway, 0);
    lan.run(8 * SECOND, 20 * MS, 0);
    assertThat(gateway.conflicts).isZero();
  }

  @Test
  void aPathToATargetThatAnswersOnlyZeroFailsAndReturns() {
    lan(true);
    gateway.strict = true;
    start(LIMITED, 1);
    lan.run(8 * SECOND);
    lan.nics.getFirst().silent(true);
    lan.run(20 * SECOND);
    assertActive("m1");
    lan.nics.getFirst().silent(false);
    lan.run(5 * SECOND);
    assertActive("m0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTargetIsFoundInAVlanThatHasTraffic(boolean ipv6) {
    lan(true);
    gateway.vlan = 7;
    start(ipv6 ? NsTarget.limited(List.of(NsTarget.of("fd00::a00:1")), 3) : LIMITED, 3);
    lan.run(100 * MS, 20 * MS, 5);
    lan.run(6 * SECOND, 20 * MS, 7);
    assertMembers(MemberState.UP, MemberState.UP);
    lan.nics.getFirst().silent(true);
    lan.run(2 * SECOND, 20 * MS, 7);
    assertActive("m1");
  }

  @Test
  void aTargetIsFoundInTheVlanOfItsOwnArp() {
    lan(true);
    gateway.vlan = 4094;
    start(LIMITED, 1);
    lan.broadcasts(gateway, GATEWAY);
    lan.run(2 * SECOND);
    assertMembers(MemberState.UP, MemberState.UP);
  }

  @ParameterizedTest
  @CsvSource({"2, true", "4, true", "16, true", "4, false"})
  void oneOfSeveralTargetsIsEnough(int count, boolean limited) {
    lan(true);
    lan.host(GATEWAY + count - 1);
    ArpTarget target =
        ArpTarget.limited(IntStream.range(0, count).mapToObj(i -> GATEWAY + i).toList(), 3);
    start(limited ? target : target.every(10 * MS), 1);
    gateway.up = false;
    lan.run(6 * SECOND, 20 * MS, 0);
    assertThat(lan.bonds.getFirst().members()).allMatch(member -> member.failures() == 0);
    assertMembers(MemberState.UP, MemberState.UP);
    lan.nics.getFirst().silent(true);
    lan.run(4 * SECOND, 20 * MS, 0);
    assertActive("m1");
  }
}
