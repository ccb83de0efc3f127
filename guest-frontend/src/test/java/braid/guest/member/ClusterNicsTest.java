package braid.guest.member;

import static org.assertj.core.api.Assertions.assertThat;

import braid.guest.member.ClusterNics.Source;
import braid.ssi.view.NicList;
import braid.ssi.view.NicList.Cause;
import braid.ssi.view.NicList.Nic;
import braid.ssi.view.NicList.State;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class ClusterNicsTest {
  private static final Nic ALPHA = new Nic("alpha/lan", State.ACTIVE, Cause.NONE, 10_000, 1500);
  private static final Nic BETA = new Nic("beta/lan", State.STANDBY, Cause.NONE, 1_000, 9000);
  private static final Nic ALPHA_DOWN = new Nic("alpha/lan", State.DOWN, Cause.NO_CARRIER, 0, 1500);
  private static final Nic BETA_ACTIVE = new Nic("beta/lan", State.ACTIVE, Cause.NONE, 1_000, 9000);

  private static Source device(State state, boolean dedicated, Nic... nics) {
    return new Source(new NicList("alpha", dedicated, 0, List.of(nics)), state);
  }

  private static List<String> rows(Source... sources) {
    return ClusterNics.of(List.of(sources)).all().stream()
        .map(nic ->
            (nic.name() + " " + nic.state().name().toLowerCase(Locale.ROOT) + " " + nic.reason())
                .strip())
        .toList();
  }

  @Test
  void aNicIsActiveOnlyIfTheGuestUsesTheDeviceThatLeadsToIt() {
    assertThat(rows(device(State.STANDBY, false, ALPHA), device(State.ACTIVE, false, BETA_ACTIVE)))
        .containsExactly("alpha/lan standby", "beta/lan active");
  }

  @Test
  void aNicBehindTwoDevicesIsShownOnceInItsBestState() {
    assertThat(
            rows(device(State.DOWN, false, ALPHA, BETA), device(State.ACTIVE, false, ALPHA, BETA)))
        .containsExactly("alpha/lan active", "beta/lan standby");
  }

  @Test
  void theListOfANodeThatHasDiedShowsNoWorkingNic() {
    assertThat(rows(device(State.DOWN, false, ALPHA_DOWN, BETA_ACTIVE)))
        .containsExactly("alpha/lan down no carrier", "beta/lan down its device is down");
  }

  @Test
  void aFailoverIsAnEventWithTheReasonOfTheNicThatWasLeft() {
    UplinkChanges changes = new UplinkChanges();
    changes.follow(ClusterNics.of(List.of(device(State.ACTIVE, false, ALPHA, BETA))), 0);
    ClusterNics after =
        ClusterNics.of(List.of(device(State.ACTIVE, false, ALPHA_DOWN, BETA_ACTIVE)));

    assertThat(changes.follow(after, 0))
        .containsExactly(
            new UplinkChanges.Change("alpha/lan", "beta/lan", "no carrier", "no carrier"));
  }

  @Test
  void aNicWithoutADeviceStandsByUntilOneLeadsToIt() {
    List<Nic> lacking = List.of(BETA_ACTIVE);
    var own = new Source(new NicList("alpha", true, 0, List.of(ALPHA), lacking), State.ACTIVE);
    var led = new Source(new NicList("alpha", true, 0, lacking, lacking), State.ACTIVE);

    assertThat(rows(own))
        .containsExactly("alpha/lan active", "beta/lan standby " + ClusterNics.NO_DEVICE);
    assertThat(rows(led)).containsExactly("beta/lan active");
  }

  @Test
  void absurdSpeedsDoNotOverflow() {
    Nic fast = new Nic("a/b", State.ACTIVE, Cause.NONE, Integer.MAX_VALUE, 1500);

    assertThat(ClusterNics.speedInUse(device(State.ACTIVE, false, fast, fast).list()))
        .isEqualTo(10_000_000);
  }
}
