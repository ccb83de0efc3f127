package braid.ssi.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import braid.ssi.bond.Fitness;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Reaches each rule from a healthy bridge with its uplink and one NIC of another node. A new rule
/// fails here until it has a case.
class PlannerTest {
  private static final String BOND = "vmbr0";
  private static final long GATEWAY_MAC = 0x0200_0000_0001L;

  /// The facts of a NIC, which a case changes.
  private static final class Facts {
    final String name;
    PlanRule port = PlanRule.ANSWERED;
    int segment = 1;
    int gateway = 0x0a00_0001;
    boolean gatewayAnswers = true;
    long gatewayMac = GATEWAY_MAC;
    boolean beacons = true;
    int mtu = 1500;
    String network = "";
    Loss loss = Loss.NONE;
    boolean losesArpToo = true;
    List<Long> stations = List.of();
    List<String> former = List.of();

    Facts(String name) {
      this.name = name;
    }

    void fail(PlanRule rule) {
      port = rule;
      gatewayAnswers = false;
    }

    void bootWithoutRoute(PlanRule rule) {
      fail(rule);
      segment = 0;
      gateway = 0;
    }

    NicFacts nic() {
      return new NicFacts(
          name,
          name,
          port != PlanRule.NO_CARRIER,
          false,
          true,
          beacons ? new NicFacts.BeaconAddress(name.hashCode(), new UUID(0, 0)) : null,
          network,
          gateway,
          new PortEvidence(
              port,
              segment,
              mtu,
              List.of(),
              gatewayAnswers,
              gatewayMac,
              List.of(),
              loss,
              losesArpToo ? loss : Loss.NONE,
              0),
          stations,
          former,
          List.of(BOND));
    }

    BondFacts.Member member() {
      return new BondFacts.Member(name, Fitness.UP, true, StandbyCheck.UNKNOWN);
    }
  }

  private final Facts own = new Facts("a0");
  private final Facts other = new Facts("b/b0");
  private BondFacts.Use use = BondFacts.Use.ALL;
  private boolean bridge = true;
  private boolean member = true;
  private boolean failedOver;
  private boolean inherited;
  private boolean drained;
  private boolean flooding;
  private boolean connected = true;
  private NodePlan plan = NodePlan.NONE;
  private long now;

  /// Plans now, and at each time that the plan asks for within so many seconds.
  private BondPlan after(int seconds) {
    var bond =
        new BondFacts(
            BOND,
            use,
            bridge ? new BondFacts.Bridge(own.name, failedOver, inherited) : null,
            List.of(own.nic(), other.nic()),
            List.of(own.nic()),
            1500,
            List.of(),
            member ? List.of(own.member(), other.member()) : List.of(own.member()),
            failedOver ? other.name : own.name);
    var facts =
        new NodeFacts(
            List.of(new OwnNic(own.nic(), drained, failedOver, flooding, connected)),
            List.of(other.nic()),
            List.of(bond));
    long end = now + Duration.ofSeconds(seconds).toNanos();
    for (; now <= end; now = plan.dueAt()) {
      plan = Planner.plan(facts, plan, now);
    }
    now = end;
    return plan.bond(BOND);
  }

  @ParameterizedTest
  @EnumSource
  void eachRuleDecidesItsCase(PlanRule rule) {
    PlanRule decided =
        switch (rule.stage()) {
          case PORT -> port(rule);
          case LAN -> lan(rule);
          case RANK -> rank(rule);
          case LENDING -> lending(rule);
          case BRIDGE -> bridge(rule);
          case HEALTH -> health(rule);
        };

    assertThat(decided).isEqualTo(rule);
  }

  @Test
  void aLossyMemberThatWasUsedForWantOfAnotherHasNotRelapsed() {
    own.loss = Loss.LASTING;
    after(5);
    other.port = PlanRule.NO_CARRIER;
    after(5);
    other.port = PlanRule.ANSWERED;
    loseFramesAndRecover();

    assertThat(after(0).member(own.name).rule()).isEqualTo(PlanRule.NO_OBJECTION);
  }

  @Test
  void aMemberThatHasLongLostBeaconsIsLeftWithItsFirstLostArpRequest() {
    own.loss = Loss.LASTING;
    own.losesArpToo = false;
    assertThat(after(60).member(own.name).rule()).isEqualTo(PlanRule.NO_OBJECTION);

    own.losesArpToo = true;
    assertThat(after(0).member(own.name).rule()).isEqualTo(PlanRule.LOSSY);
  }

  /// A guests' bond whose two NICs do not hear each other.
  private void isolate() {
    bridge = false;
    own.segment = other.segment = 0;
  }

  @ParameterizedTest
  @CsvSource({"false, 1, 0", "false, 0, 1", "true, 1, 0", "true, 0, 1"})
  void aLenderWithAnotherGatewayStaysOutThroughAFaultAndItsRestart(
      boolean ofBridge, int ip, int mac) {
    isolate();
    bridge = ofBridge;
    member = false;
    other.gateway += ip;
    other.gatewayMac += mac;
    assertThat(after(0).excludes(other.name)).isTrue();
    assertThat(after(4).findings())
        .singleElement()
        .extracting(PlanFinding::text)
        .asString()
        .contains("does not use b/b0");

    own.fail(PlanRule.NO_CARRIER);
    assertThat(after(60).excludes(other.name)).isTrue();
    other.gatewayMac = 0;
    assertThat(after(60).excludes(other.name)).isTrue();
    other.bootWithoutRoute(PlanRule.NO_WITNESS);
    assertThat(after(60).excludes(other.name)).isTrue();
  }

  @Test
  void aHostThatStartsWithoutACableDoesNotBorrowFromAnotherGatewaysLan() {
    isolate();
    own.fail(PlanRule.NO_CARRIER);
    own.gatewayMac = 0;
    other.gateway++;
    assertThat(after(0).excludes(other.name)).isTrue();

    other.segment = 1;
    other.former = List.of(own.name);
    assertThat(after(0).admitted()).as("unless it is remembered there").contains(other.name);
  }

  @Test
  void aGatewayThatOnlySeemedTheSameIsFoundOut() {
    isolate();
    other.gatewayMac = 0;
    assertThat(after(1).admitted()).contains(other.name);

    other.gatewayMac = GATEWAY_MAC + 1;

    assertThat(after(4).admitted()).as("a backup router may have taken over").contains(other.name);
    assertThat(after(1).excludes(other.name)).isTrue();
    other.gatewayMac = GATEWAY_MAC;
    assertThat(after(0).admitted()).contains(other.name);
  }

  @Test
  void aBackupRouterThatTakesOverDuringAFailoverDoesNotEndIt() {
    isolate();
    after(10);
    own.fail(PlanRule.NO_CARRIER);
    other.gatewayMac++;

    assertThat(after(60).admitted()).contains(other.name);
  }

  @Test
  void beaconsOrANameOutweighTheGatewaysAlsoWhenTheLenderRestarts() {
    bridge = false;
    other.gateway++;
    assertThat(after(10).admitted()).contains(other.name);
    other.fail(PlanRule.NO_CARRIER);
    other.segment = 0;
    assertThat(after(60).admitted()).contains(other.name);
    assertThat(plan.former().get(own.name)).containsExactly(other.name);

    other.port = PlanRule.ANSWERED;
    assertThat(after(10).excludes(other.name)).isTrue();
    own.network = other.network = "office";
    assertThat(after(0).admitted()).contains(other.name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"isolated ports", "no gateway", "no beacons"})
  void aLenderThatNothingCanJudgeStaysIn(String site) {
    isolate();
    if (site.equals("no gateway")) {
      own.bootWithoutRoute(PlanRule.NO_WITNESS);
      other.bootWithoutRoute(PlanRule.NO_WITNESS);
    } else if (site.equals("no beacons")) {
      other.beacons = false;
      other.gateway++;
    }
    assertThat(after(60).admitted()).contains(other.name);
    own.fail(PlanRule.NO_CARRIER);
    assertThat(after(60).admitted()).contains(other.name);
  }

  private static PlanRule port(PlanRule rule) {
    PortRules.Witnesses state = mock();
    when(state.carrier()).thenReturn(true);
    when(state.answeredSinceFailure()).thenReturn(true);
    switch (rule) {
      case NO_CARRIER -> when(state.carrier()).thenReturn(false);
      case HOSTS_LOST -> loseAll(state, 1, true);
      case PEERS_LOST -> loseAll(state, 2, false);
      case NEVER_ANSWERED -> when(state.neverAnswered()).thenReturn(true);
      case AWAITING_REPLY -> {
        when(state.answeredSinceFailure()).thenReturn(false);
        when(state.mayBeBlocked()).thenReturn(true);
      }
      case ISOLATED_HOSTS_LOST -> loseAll(state, 0, true);
      case ONLY_PEER_LOST -> loseAll(state, 1, false);
      case NO_WITNESS -> loseAll(state, 0, false);
      case GATEWAY_SIDE_LOST -> when(state.cutOff()).thenReturn(true);
      case CHECKING -> when(state.checking()).thenReturn(true);
      default -> {}
    }
    return PortRules.decide(PlanRule.ANSWERED, state);
  }

  private static void loseAll(PortRules.Witnesses state, int peers, boolean lanHost) {
    when(state.hasSegment()).thenReturn(peers > 0);
    when(state.peers()).thenReturn(peers);
    when(state.lostPeers()).thenReturn(peers);
    when(state.peersQuiet()).thenReturn(true);
    when(state.hasLanHost()).thenReturn(lanHost);
    when(state.hostsLost()).thenReturn(true);
  }

  private PlanRule lan(PlanRule rule) {
    switch (rule) {
      case SAME_NETWORK -> own.network = other.network = "office";
      case OTHER_NETWORK -> {
        own.network = "office";
        other.network = "storage";
      }
      case OTHER_SEGMENT -> {
        other.segment = 2;
        other.gateway = 0;
      }
      case SAME_GATEWAY -> own.segment = 0;
      case SAME_BEFORE -> {
        after(1);
        own.fail(PlanRule.HOSTS_LOST);
        other.bootWithoutRoute(PlanRule.NO_WITNESS);
      }
      case REMEMBERS_REFERENCE -> {
        own.bootWithoutRoute(PlanRule.NO_WITNESS);
        other.former = List.of(own.name);
      }
      case OTHER_GATEWAY -> {
        other.segment = 0;
        other.gateway++;
      }
      case SAME_BRIDGE_NAME -> own.bootWithoutRoute(PlanRule.NO_CARRIER);
      case NO_BEACONS -> other.beacons = false;
      case ANY_GATEWAY -> {
        bridge = false;
        own.bootWithoutRoute(PlanRule.NO_CARRIER);
      }
      case NOT_HEARD -> other.segment = 0;
      case NOT_COMPARED -> own.bootWithoutRoute(PlanRule.NO_WITNESS);
      default -> {}
    }
    return after(rule == PlanRule.REMEMBERS_REFERENCE ? 0 : 5)
        .lans()
        .get(rule == PlanRule.REFERENCE ? own.name : other.name);
  }

  private PlanRule rank(PlanRule rule) {
    switch (rule) {
      case BEFORE_TARGET -> {
        use = BondFacts.Use.EARLY;
        own.fail(PlanRule.HOSTS_LOST);
      }
      case INHERITED_FAILOVER -> {
        inherited = failedOver = true;
        own.fail(PlanRule.NO_WITNESS);
      }
      case SILENT_PORT -> own.fail(PlanRule.HOSTS_LOST);
      case UNANSWERED -> own.fail(PlanRule.ONLY_PEER_LOST);
      case STILL_SILENT -> {
        own.fail(PlanRule.HOSTS_LOST);
        after(3);
        failedOver = true;
        other.fail(PlanRule.HOSTS_LOST);
      }
      case GATEWAY_HOLDER -> {
        own.fail(PlanRule.ONLY_PEER_LOST);
        other.fail(PlanRule.ONLY_PEER_LOST);
        other.stations = List.of(GATEWAY_MAC);
      }
      case CUT_OFF -> own.fail(PlanRule.GATEWAY_SIDE_LOST);
      case ISOLATED_CUT_OFF -> {
        own.segment = other.segment = 0;
        after(1);
        own.gatewayAnswers = false;
      }
      case LOSSY -> own.loss = Loss.LASTING;
      case LOSSY_AGAIN -> {
        loseFramesAndRecover();
        loseFramesAndRecover();
      }
      case CARRIES_LESS -> {
        bridge = false;
        own.mtu = 1400;
      }
      default -> {}
    }
    return after(rule == PlanRule.BEFORE_TARGET ? 1 : 6).member(own.name).rule();
  }

  private void loseFramesAndRecover() {
    own.loss = Loss.LASTING;
    after(5);
    own.loss = Loss.NONE;
    after(5);
  }

  private PlanRule lending(PlanRule rule) {
    drained = rule == PlanRule.DRAINED;
    failedOver = rule == PlanRule.BORROWING;
    flooding = rule == PlanRule.FLOODING;
    connected = rule != PlanRule.UNCONNECTED;
    after(0);
    return plan.lending().get(own.name);
  }

  private PlanRule bridge(PlanRule rule) {
    failedOver = rule == PlanRule.LENDER_UNCONFIRMED || rule == PlanRule.FAILED_OVER;
    if (rule == PlanRule.LENDER_UNCONFIRMED || rule == PlanRule.NO_STANDBY) {
      other.fail(PlanRule.ONLY_PEER_LOST);
    }
    return after(1).bridge();
  }

  private PlanRule health(PlanRule rule) {
    PlanRule port =
        switch (rule) {
          case LAN_UNREACHABLE -> PlanRule.HOSTS_LOST;
          case LAN_UNCONFIRMED -> PlanRule.ONLY_PEER_LOST;
          default -> PlanRule.ANSWERED;
        };
    own.fail(port);
    other.fail(port);
    assertThat(after(3).findings()).as("before the alarm's delay").isEmpty();
    List<PlanFinding> findings = after(4).findings();
    assertThat(findings).hasSize(1);
    return PlanRule.valueOf(findings.getFirst().kind().name());
  }
}
