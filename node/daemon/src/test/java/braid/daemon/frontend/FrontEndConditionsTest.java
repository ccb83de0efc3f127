package braid.daemon.frontend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import braid.control.NodeView;
import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.guest.member.ClusterNics;
import braid.guest.member.ClusterNics.Source;
import braid.ssi.BondMode;
import braid.ssi.view.NicList;
import braid.ssi.view.NicList.Cause;
import braid.ssi.view.NicList.Nic;
import braid.ssi.view.NicList.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FrontEndConditionsTest {
  private static final Nic ALPHA = new Nic("alpha/lan", State.ACTIVE, Cause.NONE, 10_000, 1500);
  private static final Nic BETA = new Nic("beta/lan", State.STANDBY, Cause.NONE, 1_000, 9000);

  private static Source device(State state, boolean dedicated, Nic... nics) {
    return new Source(new NicList("alpha", dedicated, 0, List.of(nics)), state);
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
            GuestFrontEnd.viewOf(
                ClusterNics.of(List.of(device(State.ACTIVE, false, ALPHA, BETA)))));

    assertThat(FrontEndConditions.of(view, BondMode.BALANCE_RR, Map.of()))
        .extracting(Condition::text)
        .containsExactly("NIC alpha/lan carries an MTU of 1500, but ssi0 has 9000");
  }

  @Test
  void aNicThatWasRemovedRaisesNoWarningAndAFailedOneHasItsNodesReason() {
    List<Condition> found = new ArrayList<>();
    List<Source> devices = new ArrayList<>();
    Map.of("a/lan", Cause.REMOVED, "b/lan", Cause.SILENT, "c/lan", Cause.STOPPED)
        .forEach((nic, cause) -> {
          found.add(Condition.of(Kind.MEMBER_DOWN, "ssi " + nic, Level.WARNING, "no answer"));
          devices.add(device(State.DOWN, true, new Nic(nic, State.DOWN, cause, 0, 0)));
        });

    FrontEndConditions.explain(found, "ssi", ClusterNics.of(devices));

    assertThat(found)
        .extracting(Condition::text)
        .containsExactly("NIC b/lan is down: the LAN does not answer");
  }

  @Test
  void itIsAFaultIfTheLanAnswersNoNicInUse() {
    Nic silent = new Nic("gamma/lan", State.ACTIVE, Cause.SILENT, 1_000, 1500);

    assertThat(using(silent))
        .extracting(Condition::level, Condition::text)
        .containsExactly(tuple(Level.FAULT, "ssi0 does not reach the LAN through any NIC"));
    assertThat(using(silent, ALPHA)).isEmpty();
    assertThat(using(BETA)).isEmpty();
  }

  private static List<Condition> using(Nic... nics) {
    NodeView.FrontEnd view =
        new NodeView.FrontEnd(
            "ssi0",
            "ssi",
            "",
            1500,
            List.of(new NodeView.Device("n0", "", "", "vfio", "active", "alpha", "")),
            GuestFrontEnd.viewOf(ClusterNics.of(List.of(device(State.ACTIVE, false, nics)))));
    return FrontEndConditions.of(view, BondMode.ACTIVE_BACKUP, Map.of());
  }

  @Test
  void aModeThatSendsFromOneAddressThroughSeveralDedicatedDevicesIsAWarning() {
    List<NodeView.ClusterNic> nics =
        GuestFrontEnd.viewOf(
            ClusterNics.of(
                List.of(device(State.ACTIVE, true, ALPHA), device(State.ACTIVE, true, BETA))));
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
