package braid.daemon.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.NodeEvent;
import braid.control.NodeView;
import braid.control.health.Condition;
import braid.daemon.frontend.ClusterNics.Source;
import braid.ssi.BondMode;
import braid.ssi.view.NicList;
import braid.ssi.view.NicList.Cause;
import braid.ssi.view.NicList.Nic;
import braid.ssi.view.NicList.State;
import java.util.List;
import java.util.Map;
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
        .map(nic -> (nic.name() + " " + nic.state() + " " + nic.reason()).strip())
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
    ClusterNics before = ClusterNics.of(List.of(device(State.ACTIVE, false, ALPHA, BETA)));
    ClusterNics after =
        ClusterNics.of(List.of(device(State.ACTIVE, false, ALPHA_DOWN, BETA_ACTIVE)));

    assertThat(after.changeFrom(before, "ssi0").map(NodeEvent::text))
        .contains("ssi0: alpha/lan -> beta/lan (no carrier)");
    assertThat(after.changeFrom(after, "ssi0")).isEmpty();
    assertThat(ClusterNics.NONE.changeFrom(after, "ssi0")).isEmpty();
  }

  @Test
  void absurdSpeedsDoNotOverflow() {
    Nic fast = new Nic("a/b", State.ACTIVE, Cause.NONE, Integer.MAX_VALUE, 1500);

    assertThat(ClusterNics.speedInUse(device(State.ACTIVE, false, fast, fast).list()))
        .isEqualTo(10_000_000);
  }

  @Test
  void anMtuThatANicCannotCarryIsAWarning() {
    NodeView.FrontEnd view =
        new NodeView.FrontEnd(
            "ssi0",
            "ssi",
            "",
            9000,
            List.of(new NodeView.Device("n0", "", "", "vfio", "active", "alpha", "")),
            ClusterNics.of(List.of(device(State.ACTIVE, false, ALPHA, BETA))).all());

    assertThat(FrontEndConditions.of(view, BondMode.BALANCE_RR, Map.of()))
        .extracting(Condition::text)
        .containsExactly("NIC alpha/lan carries an MTU of 1500, but ssi0 has 9000");
  }

  @Test
  void aModeThatSendsFromOneAddressThroughSeveralDedicatedDevicesIsAWarning() {
    List<NodeView.ClusterNic> nics =
        ClusterNics.of(List.of(device(State.ACTIVE, true, ALPHA), device(State.ACTIVE, true, BETA)))
            .all();
    List<NodeView.Device> devices =
        nics.stream()
            .map(nic -> new NodeView.Device(nic.name(), "", "", "vfio", "active", "alpha", ""))
            .toList();
    NodeView.FrontEnd view = new NodeView.FrontEnd("ssi0", "ssi", "", 1500, devices, nics);

    assertThat(FrontEndConditions.of(view, BondMode.BALANCE_TLB, Map.of())).isEmpty();
    assertThat(FrontEndConditions.of(view, BondMode.BALANCE_RR, Map.of()))
        .extracting(Condition::remedy)
        .containsExactly("Use active-backup, balance-alb or balance-tlb");
  }
}
