package braid.ssi.bond;

import static braid.ssi.bond.Lab.MS;
import static org.assertj.core.api.Assertions.assertThat;

import braid.ssi.BondMode;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What a bond does when it is told of the LAN behind a member.
class LanRankTest {
  @RegisterExtension final Pools pools = new Pools();

  private final Lab lab = new Lab(pools, Lab.STEADY.withPrimary("m0"), 3, 1);

  @AfterEach
  void drain() {
    lab.close();
  }

  private String activeAfter(String member, LanRank standing) {
    assertThat(lab.bond.lanRank(member, standing)).isTrue();
    lab.run(100 * MS);
    return lab.bond.activeMember();
  }

  private List<String> inUse() {
    return lab.bond.members().stream().filter(MemberStatus::inUse).map(MemberStatus::name).toList();
  }

  @Test
  void aSilentMemberHasFailedAndIsHeldDownAfterwards() {
    lab.run(1_000 * MS);
    assertThat(activeAfter("m0", LanRank.SILENT)).isEqualTo("m1");
    assertThat(lab.lastChange().reason()).isEqualTo(Reason.BEACONS);
    assertThat(activeAfter("m0", LanRank.NORMAL)).isEqualTo("m1");
    lab.run(500 * MS);
    assertThat(lab.bond.activeMember()).isEqualTo("m0");
  }

  @Test
  void noStandingTakesTheLastMemberAway() {
    lab.run(1_000 * MS);
    assertThat(activeAfter("m1", LanRank.LAST)).isEqualTo("m0");
    assertThat(activeAfter("m0", LanRank.SILENT)).isEqualTo("m2");
    assertThat(activeAfter("m2", LanRank.SILENT)).isEqualTo("m1");
    assertThat(activeAfter("m1", LanRank.SILENT)).isEqualTo("m1");
    assertThat(lab.bond.link().up()).isTrue();
  }

  @Test
  void aLastMemberGetsNoShareButCanBeChosenAndTakesOverForADrainedOne() {
    lab.run(1_000 * MS);
    activeAfter("m1", LanRank.LAST);
    assertThat(lab.bond.setActive("m1")).isTrue();
    assertThat(lab.bond.activeMember()).isEqualTo("m1");
    lab.bond.setActive("");

    lab.bond.reconfigure(lab.bond.config().withPrimary("").withMode(BondMode.BALANCE_XOR));
    assertThat(inUse()).containsExactly("m0", "m2");
    lab.bond.drain("m0");
    lab.bond.drain("m2");
    assertThat(inUse()).containsExactly("m1");
  }
}
