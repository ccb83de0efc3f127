package braid.daemon.diagnosis.drill;

import static org.assertj.core.api.Assertions.assertThat;

import braid.ssi.plan.StandbyCheck;
import braid.ssi.plan.StandbyCheck.Outcome;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberCheckTest {
  private final MemberCheck check = new MemberCheck();
  private final Set<Integer> carried = new HashSet<>();
  private List<Integer> tags = List.of(0x8100_000a, 0x8100_0014);
  private boolean uplinkInUse = true;

  private StandbyCheck rounds(int count, Predicate<TestPacket> passes) {
    RoundTrip path = packets -> packets.stream().filter(passes).collect(Collectors.toSet());
    for (int i = 0; i < count; i++) {
      check.round(path, 1500, tags, carried, uplinkInUse);
    }
    return check.result();
  }

  @Test
  void aMemberThatDropsIpFailsInTheThirdRoundAndRecoversInOne() {
    assertThat(rounds(1, _ -> true)).isEqualTo(StandbyCheck.PASSED);
    assertThat(rounds(2, packet -> !packet.ip())).isEqualTo(StandbyCheck.PASSED);
    assertThat(check.undecided()).isTrue();

    assertThat(rounds(1, packet -> !packet.ip()))
        .isEqualTo(new StandbyCheck(Outcome.BLOCKED, "passes no IP packets"));

    assertThat(check.undecided()).isFalse();
    assertThat(rounds(1, _ -> true)).isEqualTo(StandbyCheck.PASSED);
  }

  @Test
  void aSmallMtuAndAMissingVlanAreBothNamed() {
    carried.add(20);

    assertThat(rounds(3, packet -> packet.bytes() < 1500 && packet.vlan() != 20))
        .isEqualTo(
            new StandbyCheck(
                Outcome.LIMITED, "passes no packets of 1500 bytes and no packets in VLAN 20"));
  }

  @Test
  void aVlanThatTheUplinkMayLackItselfFailsNoMember() {
    assertThat(rounds(5, packet -> packet.vlan() != 20)).isEqualTo(StandbyCheck.PASSED);

    assertThat(carried).contains(10).doesNotContain(20);
  }

  @Test
  void aVlanThatLosesItsStationsNoLongerCounts() {
    carried.add(20);
    assertThat(rounds(3, packet -> packet.vlan() != 20).failed()).isTrue();

    tags = List.of();

    assertThat(rounds(1, packet -> packet.vlan() != 20)).isEqualTo(StandbyCheck.PASSED);
  }

  @Test
  void manyMissingVlansAreCounted() {
    tags = IntStream.rangeClosed(1, 100).mapToObj(vlan -> 0x8100_0000 | vlan).toList();
    rounds(1, _ -> true);

    assertThat(rounds(3, packet -> packet.vlan() <= 50).problem())
        .isEqualTo("passes no packets in the VLANs 51, 52, 53, 54, 55, 56, 57, 58 and 42 more");
  }

  @Test
  void isolatedPortsGiveNoVerdictAndNoHurry() {
    assertThat(rounds(100, _ -> false)).isEqualTo(StandbyCheck.UNKNOWN);
    assertThat(check.undecided()).isFalse();
  }

  @Test
  void aResultIsKeptWhileTheUplinkIsBrokenAndExpiresOtherwise() {
    StandbyCheck blocked = rounds(3, packet -> !packet.ip());
    uplinkInUse = false;
    assertThat(rounds(100, _ -> false)).isEqualTo(blocked).matches(StandbyCheck::failed);

    uplinkInUse = true;

    assertThat(rounds(MemberCheck.STALE_ROUNDS, _ -> false)).isEqualTo(StandbyCheck.UNKNOWN);
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.05, 0.3, 0.5, 0.75, 0.95})
  void randomLossFailsNoMemberInADay(double loss) {
    Random random = new Random(1);
    for (int i = 0; i < 8640; i++) {
      assertThat(rounds(1, _ -> random.nextDouble() >= loss).failed()).isFalse();
    }
  }
}
