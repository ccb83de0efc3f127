package braid.daemon.config;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.ssi.BondMode;
import braid.ssi.bond.BondConfig;
import braid.ssi.monitor.ArpTarget;
import braid.ssi.monitor.Carrier;
import braid.ssi.monitor.CcmInterval;
import braid.ssi.monitor.Continuity;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BondSpecTest {
  @Test
  void withoutAWordItIsTheDefaultWithAFasterContinuityCheck() {
    assertThat(BondSpec.option("b=a0").settings())
        .isEqualTo(BondConfig.DEFAULT.withMonitors(Continuity.GUEST.every(CcmInterval.MS_3_33)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "b=a0",
        "b=a0+b/*,priorities=a0:10,primary=a0,reselect=better,hold=1s,hold-max=2s,flap=0",
        "b=*,ccm=10ms,arp-target=10.0.0.1,arp-interval=20ms,arp-missed=5",
        "b=*+b/b0,remote-max=3",
        "b=a0,ns-target=fd00::1,monitors=ns",
        "b=a0,ns-target=fd00::1+fd00::2,ns-interval=100ms",
        "b=a0,arp-target=10.0.0.1+10.0.0.2,arp-missed=2",
        "b=a0,monitors=carrier",
        "b=a0,mode=balance-rr,frames-per-member=0,lag=on",
        "b=a0,mode=balance-xor,hash=encap3+4",
        "b=a0,mode=broadcast,announce-count=0,announce-interval=50ms,announce-rate=200,grace=2s",
        "b=a0,mode=balance-tlb,flowlet-gap=1500us",
        "b=a0,mode=balance-alb,flowlet-gap=1ms",
        "b=a0,mode=flowlet,flowlet-gap=10us,local-first=off,local-full=50",
        "b=a0,mode=flowlet,receive-balance=on",
        "b=a0,mode=802.3ad,lacp-rate=fast,lacp-active=off,min-links=2,ad-select=count,lacp-key=7,lacp-system-priority=1"
      })
  void itsKeysSayWhatItIs(String option) {
    BondSpec bond = BondSpec.option(option);
    assertThat(bond.with(Map.of())).isEqualTo(bond);
  }

  @Test
  void targetsAreLimitedUnlessAnIntervalIsGiven() {
    BondSpec bond = BondSpec.option("b=a0,monitors=arp,arp-target=10.0.0.1+10.0.0.2");
    assertThat(bond.settings().health().monitors())
        .containsExactly(ArpTarget.limited(List.of(0x0a00_0001, 0x0a00_0002), 3));
    assertThat(bond.texts()).containsEntry("arp-interval", "auto");
    BondSpec fast = bond.with(Map.of("arp-target", "10.0.0.1", "arp-interval", "10ms"));
    assertThat(fast.settings().health().monitors()).containsExactly(ArpTarget.of("10.0.0.1"));
    String many = IntStream.rangeClosed(1, 17).mapToObj(i -> "10.0.0." + i).collect(joining("+"));
    assertThatThrownBy(() -> bond.with(Map.of("arp-target", many)))
        .hasMessageContaining("at most 16 targets");
  }

  @Test
  void onlyTheCarrierIsAMonitorToo() {
    assertThat(BondSpec.option("b=a0,monitors=carrier").settings().health().monitors())
        .containsExactly(Carrier.ONLY);
  }

  @Test
  void oneKeyChangesAndAnEmptyValueTakesOneOut() {
    BondSpec bond = BondSpec.option("b=a0+a1,primary=a0");
    assertThat(bond.with(Map.of("primary", "a1")).settings().choice().primary()).isEqualTo("a1");
    assertThat(bond.with(Map.of("primary", "")).settings().choice().primary()).isEmpty();
    assertThatThrownBy(() -> bond.with(Map.of("primary", "c9")))
        .hasMessageContaining("which is not a member");
    assertThatThrownBy(() -> bond.with(Map.of("prmary", "a0")))
        .hasMessageContaining("Did you mean 'primary'?");
  }

  @Test
  void aTargetTurnsItsMonitorOnAndTakesItOffWithItself() {
    BondSpec bond = BondSpec.option("b=a0+a1");
    BondSpec probed = bond.with(Map.of("arp-target", "10.0.0.1"));
    assertThat(probed).isEqualTo(BondSpec.option("b=a0+a1,arp-target=10.0.0.1"));
    assertThat(probed.texts()).containsEntry("monitors", "carrier+ccm+arp");
    BondSpec slower = probed.with(Map.of("arp-interval", "50ms", "ccm", "10ms"));
    assertThat(slower)
        .isEqualTo(BondSpec.option("b=a0+a1,arp-target=10.0.0.1,arp-interval=50ms,ccm=10ms"));
    assertThat(slower.with(Map.of("arp-target", "", "ccm", ""))).isEqualTo(bond);
    assertThat(slower.with(Map.of("arp-target", "", "ns-target", "fd00::1", "ccm", "")))
        .isEqualTo(BondSpec.option("b=a0+a1,ns-target=fd00::1"));
    assertThatThrownBy(() -> slower.with(Map.of("ns-target", "fd00::1")))
        .hasMessageContaining("has both 'arp-target' and 'ns-target'");
  }

  @Test
  void optionsThatNeedEachOtherAreOneChange() {
    BondSpec bare = BondSpec.option("b=a0,monitors=carrier");
    assertThatThrownBy(() -> bare.with(Map.of("arp-target", "10.0.0.1")))
        .hasMessageContaining("Add arp to 'monitors'");
    assertThatThrownBy(() -> bare.with(Map.of("monitors", "carrier+arp")))
        .hasMessageContaining("Add 'arp-target'");
    BondSpec both = bare.with(Map.of("monitors", "carrier+arp", "arp-target", "10.0.0.1"));
    assertThat(both).isEqualTo(BondSpec.option("b=a0,monitors=arp,arp-target=10.0.0.1"));
    assertThat(both.with(Map.of("monitors", "carrier", "arp-target", ""))).isEqualTo(bare);
  }

  @Test
  void whatFollowsFromAnotherKeyIsNotInTheWayOfIt() {
    BondSpec bond = BondSpec.option("b=a0");
    assertThat(bond.with(Map.of("hold", "60s"))).isEqualTo(BondSpec.option("b=a0,hold=60s"));
    BondSpec limited = BondSpec.option("b=a0,hold-max=10s");
    assertThatThrownBy(() -> limited.with(Map.of("hold", "60s")))
        .hasMessageContaining("'hold-max' of bond b is less than its 'hold'");
    assertThat(limited.with(Map.of("hold", "60s", "hold-max", "90s")))
        .isEqualTo(BondSpec.option("b=a0,hold=60s,hold-max=90s"));
    assertThatThrownBy(() -> bond.with(Map.of("holdd", "")))
        .hasMessageContaining("Did you mean 'hold'?");
  }

  @Test
  void itKnowsWhichNicsOfOthersItNames() {
    assertThat(BondSpec.option("b=*+a0+b/b0,primary=c/c0,priorities=d/d0:1+e/e0:-1+a0:5").named())
        .containsExactly("b/b0", "c/c0", "d/d0");
    assertThat(BondSpec.option("b=b/b0").chooses()).isFalse();
    assertThat(BondSpec.option("b=b/*").chooses()).isTrue();
  }

  @Test
  void aModeLeavesTheKeysOfTheOldOneBehind() {
    BondSpec flowlet = BondSpec.option("b=a0,mode=flowlet,flowlet-gap=1ms,local-full=10");
    BondSpec xor = flowlet.with(Map.of("mode", "balance-xor"));
    assertThat(xor.settings().mode()).isEqualTo(BondMode.BALANCE_XOR);
    assertThat(xor.texts()).doesNotContainKey("flowlet-gap").containsKey("hash");
    assertThatThrownBy(() -> flowlet.with(Map.of("mode", "best")))
        .hasMessageContaining("Choose one of active-backup");
  }

  @Test
  void aLagAndReceiveBalancingExcludeEachOther() {
    BondSpec lag = BondSpec.option("b=a0,mode=flowlet,lag=on");
    assertThatThrownBy(() -> lag.with(Map.of("receive-balance", "on")))
        .hasMessageContaining("conflicts with its 'lag'");
    assertThat(lag.with(Map.of("receive-balance", "on", "lag", "")))
        .isEqualTo(BondSpec.option("b=a0,mode=flowlet,receive-balance=on"));
    assertThat(lag.with(Map.of("mode", "balance-alb")))
        .isEqualTo(BondSpec.option("b=a0,mode=balance-alb"));
  }

  @Test
  void aNicThatGoesLeavesNoTrace() {
    BondSpec bond = BondSpec.option("b=a0+a1+b/a0,primary=a0,priorities=a0:3+a1:2");
    BondSpec left = bond.without("a0");
    assertThat(left.members()).hasToString("[a1, b/a0]");
    assertThat(left.priorities()).containsOnlyKeys("a1");
    assertThat(left.settings().choice().primary()).isEmpty();
  }
}
