package braid.ssi.vswitch;

import static braid.ssi.vswitch.SwitchRig.A;
import static braid.ssi.vswitch.SwitchRig.ALL;
import static braid.ssi.vswitch.SwitchRig.B;
import static braid.ssi.vswitch.SwitchRig.C;
import static braid.ssi.vswitch.SwitchRig.FAR;
import static braid.ssi.vswitch.SwitchRig.SECOND;
import static braid.ssi.vswitch.SwitchRig.counted;
import static braid.ssi.vswitch.SwitchRig.frame;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import braid.port.Port;
import braid.ssi.bond.Pools;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class FloodLimitTest {
  private static final int BYTES = frame(A, FAR, 0).length;

  @RegisterExtension final Pools pools = new Pools();
  private final SwitchRig rig = new SwitchRig(pools, SwitchConfig.DEFAULT);
  private final Port session = rig.hub.attach("session", SwitchPortConfig.OPEN);
  private final Port local = rig.hub.attach("local", SwitchPortConfig.OPEN);
  private final FloodLimit limit =
      new FloodLimit(new RateLimit(8_000, 5L * BYTES), mac -> mac == B, rig.clock.nanos());

  @BeforeEach
  void limitTheSession() {
    rig.hub.limitFlooding("session", limit);
  }

  @AfterEach
  void empty() {
    rig.close();
  }

  private int passed(long destination) {
    for (int i = 0; i < 20; i++) {
      rig.send(rig.net, frame(destination, FAR, i));
    }
    return rig.count(session);
  }

  @Test
  void unknownUnicastBeyondTheBurstIsDroppedAndCountedAtThatPortOnly() {
    assertThat(limit.exceeded(rig.clock.nanos())).isFalse();
    assertThat(passed(C)).isEqualTo(5);
    assertThat(counted(session, "rx_drop_flood_limit")).isEqualTo(15);
    assertThat(rig.count(local)).isEqualTo(20);
    assertThat(limit.exceeded(rig.clock.nanos())).isTrue();
    assertThat(limit.exceeded(rig.clock.nanos() + 10 * SECOND)).isFalse();
  }

  @Test
  void excludedFramesAreFloodedNowhereButReachAKnownAddress() {
    rig.hub.excludeFromFlooding(_ -> true);
    rig.send(session, frame(FAR, A, 0));
    assertThat(passed(C)).isZero();
    assertThat(rig.count(local)).isZero();
    assertThat(counted(rig.net, "tx_drop_not_flooded")).isEqualTo(20);
    assertThat(passed(A)).isEqualTo(20);
  }

  @Test
  void exclusionsAddUp() {
    rig.hub.excludeFromFlooding(frame -> frame.mac(0) == A);
    rig.hub.excludeFromFlooding(frame -> frame.mac(0) == C);
    assertThat(passed(A) + passed(C)).isZero();
    assertThat(passed(B)).isEqualTo(20);
  }

  @Test
  void aQuestionKnowsWhatIsExcludedFromFlooding() {
    rig.hub.excludeFromFlooding(_ -> true);
    Frame frame = pools.frame(frame(C, FAR, 0));
    SwitchTrace passage = rig.hub.ask("sw", frame);
    frame.release();
    assertThat(passage.drop()).isEqualTo("tx_drop_not_flooded");
    assertThat(passage.to()).isEmpty();
  }

  @Test
  void groupsAndKnownAndExemptAddressesPassWhileTheLimitIsUsedUp() {
    rig.send(session, frame(FAR, A, 0));
    assertThat(passed(C)).isEqualTo(5);
    assertThat(passed(ALL)).isEqualTo(20);
    assertThat(passed(0x0100_5e00_0001L)).isEqualTo(20);
    assertThat(passed(A)).isEqualTo(20);
    assertThat(passed(B)).isEqualTo(20);
  }
}
