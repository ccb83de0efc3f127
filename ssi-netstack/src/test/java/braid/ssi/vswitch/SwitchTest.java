package braid.ssi.vswitch;

import static braid.ssi.vswitch.SwitchRig.A;
import static braid.ssi.vswitch.SwitchRig.ALL;
import static braid.ssi.vswitch.SwitchRig.B;
import static braid.ssi.vswitch.SwitchRig.C;
import static braid.ssi.vswitch.SwitchRig.FAR;
import static braid.ssi.vswitch.SwitchRig.MS;
import static braid.ssi.vswitch.SwitchRig.counted;
import static braid.ssi.vswitch.SwitchRig.frame;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Port;
import braid.ssi.bond.Packets;
import braid.ssi.bond.Pools;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SwitchTest {
  @RegisterExtension final Pools pools = new Pools();
  private SwitchRig rig = new SwitchRig(pools, SwitchConfig.DEFAULT);
  private Switch hub = rig.hub;
  private Port net = rig.net;

  @AfterEach
  void empty() {
    rig.close();
  }

  private void config(SwitchConfig config) {
    rig = new SwitchRig(pools, config);
    hub = rig.hub;
    net = rig.net;
  }

  // Forwarding

  @Test
  void aGuestsFrameForTheNetworkGoesToTheUplinkAlone() {
    Port a = hub.attach("a", SwitchPortConfig.guest(A));
    Port b = hub.attach("b", SwitchPortConfig.guest(B));
    rig.send(a, frame(FAR, A, 1), frame(FAR, A, 2));
    assertThat(rig.numbers(net)).containsExactly(1, 2);
    assertThat(rig.count(b)).isZero();
    assertThat(counted(a, "tx_frames")).isEqualTo(2);
    assertThat(counted(net, "rx_frames")).isEqualTo(2);
    assertThat(counted(net, "rx_bytes")).isEqualTo(120);
  }

  @Test
  void theFrameItselfIsPassedOnAndNotACopy() {
    Port a = hub.attach("a", SwitchPortConfig.guest(A));
    Frame sent = pools.frame(frame(FAR, A, 1));
    a.send(new Frame[] {sent}, 1);
    Frame[] got = new Frame[1];
    assertThat(net.receive(got, 1)).isEqualTo(1);
    assertThat(got[0]).isSameAs(sent);
    sent.release();
  }

  @Test
  void guestToGuestNeverLeavesTheNode() {
    Port a = hub.attach("a", SwitchPortConfig.guest(A));
    Port b = hub.attach("b", SwitchPortConfig.guest(B));
    rig.send(a, frame(B, A, 7));
    assertThat(rig.numbers(b)).containsExactly(7);
    rig.assertSilence();
  }

  @Test
  void theNetworksFrameGoesToItsGuestAlone() {
    Port a = hub.attach("a", SwitchPortConfig.guest(A));
    Port b = hub.attach("b", SwitchPortConfig.guest(B));
    rig.send(net, frame(B, FAR, 3));
    assertThat(rig.numbers(b)).containsExactly(3);
    assertThat(rig.count(a)).isZero();
  }

  @Test
  void aBroadcastOfAGuestReachesTheNetworkAndTheOtherGuestsButNotItself() {
    Port a = hub.attach("a", SwitchPortConfig.guest(A));
    Port b = hub.attach("b", SwitchPortConfig.guest(B));
    Port c = hub.attach("c", SwitchPortConfig.guest(C));
    rig.send(a, frame(ALL, A, 9));
    assertThat(rig.numbers(net)).containsExactly(9);
    assertThat(rig.numbers(b)).containsExactly(9);
    assertThat(rig.numbers(c)).containsExactly(9);
    assertThat(rig.count(a)).isZero();
    assertThat(rig.counted("copies")).isEqualTo(2);
  }

  @Test
  void aMulticastOfTheNetworkReachesEveryGuestAndNeverReturns() {
    Port a = hub.attach("a", SwitchPortConfig.guest(A));
    Port b = hub.attach("b", SwitchPortConfig.guest(B));
    rig.send(net, frame(0x0100_5e00_0001L, FAR, 5));
    assertThat(rig.numbers(a)).containsExactly(5);
    assertThat(rig.numbers(b)).containsExactly(5);
    assertThat(rig.count(net)).isZero();
  }

  @Test
  void withOneGuestABroadcastOfTheNetworkIsNotCopied() {
    Port a = hub.attach("a", SwitchPortConfig.guest(A));
    rig.send(net, frame(ALL, FAR, 5));
    assertThat(rig.count(a)).isEqualTo(1);
    assertThat(rig.counted("copies")).isZero();
  }

  @Test
  void aFrameForItsOwnEndIsDropped() {
    Port a = hub.attach("a", SwitchPortConfig.guest(A, B));
    rig.send(a, frame(B, A, 1));
    rig.assertSilence();
    assertThat(counted(a, "tx_drop_same_end")).isEqualTo(1);
  }

  @Test
  void whatTheNetworkSendsToAnEmptySwitchIsDropped() {
    rig.send(net, frame(A, FAR, 1), frame(ALL, FAR, 2));
    rig.assertSilence();
    assertThat(counted(net, "tx_drop_unknown")).isEqualTo(2);
    assertThat(net.room()).isPositive();
  }

  // Unknown unicast

  @Test
  void unknownUnicastOfTheNetworkIsFloodedToOpenEndsOnly() {
    Port a = hub.attach("a", SwitchPortConfig.guest(A));
    Port s1 = hub.attach("s1", SwitchPortConfig.OPEN);
    Port s2 = hub.attach("s2", SwitchPortConfig.OPEN);
    rig.send(net, frame(C, FAR, 1));
    assertThat(rig.count(a)).isZero();
    assertThat(rig.count(s1)).isEqualTo(1);
    assertThat(rig.count(s2)).isEqualTo(1);
    assertThat(rig.counted("unknown_flooded")).isEqualTo(1);
  }

  @Test
  void unknownUnicastWithGuardedEndsAloneIsDropped() {
    hub.attach("a", SwitchPortConfig.guest(A));
    rig.send(net, frame(C, FAR, 1));
    rig.assertSilence();
    assertThat(counted(net, "tx_drop_unknown")).isEqualTo(1);
    assertThat(rig.counted("unknown_flooded")).isZero();
  }

  @Test
  void unknownUnicastCanBeDropped() {
    config(SwitchConfig.DEFAULT.unknown(SwitchConfig.Unknown.DROP));
    Port open = hub.attach("s1", SwitchPortConfig.OPEN);
    rig.send(net, frame(C, FAR, 1));
    rig.assertSilence();
    assertThat(counted(net, "tx_drop_unknown")).isEqualTo(1);
    rig.send(open, frame(FAR, C, 2));
    rig.send(net, frame(C, FAR, 3));
    assertThat(rig.numbers(open)).containsExactly(3);
  }

  @Test
  void unknownUnicastOfAnEndGoesToTheUplinkAlone() {
    Port s1 = hub.attach("s1", SwitchPortConfig.OPEN);
    Port s2 = hub.attach("s2", SwitchPortConfig.OPEN);
    rig.send(s1, frame(C, A, 1));
    assertThat(rig.numbers(net)).containsExactly(1);
    assertThat(rig.count(s2)).isZero();
  }

  // Learning

  // Ends come and go

  @Test
  void whatWaitsAtAnEndThatGoesIsDroppedAndCounted() {
    Port a = hub.attach("a", SwitchPortConfig.guest(A));
    Port b = hub.attach("b", SwitchPortConfig.guest(B));
    rig.send(net, frame(A, FAR, 1), frame(A, FAR, 2));
    rig.send(a, frame(FAR, A, 3));
    assertThat(hub.detach("a")).isTrue();
    assertThat(counted(a, "rx_drop_detached")).isEqualTo(2);
    assertThat(rig.numbers(net)).as("what it had sent").containsExactly(3);
    assertThat(a.link()).isEqualTo(LinkState.DOWN);
    assertThat(a.room()).isZero();
    rig.send(a, frame(B, A, 4));
    assertThat(counted(a, "tx_drop_detached")).isEqualTo(1);
    rig.send(b, frame(A, B, 5));
    assertThat(rig.numbers(net)).as("now unknown").containsExactly(5);
    assertThat(hub.detach("a")).isFalse();
  }

  @Test
  void aNameAnAddressAndASwitchNameCanBeTakenOnce() {
    hub.attach("a", SwitchPortConfig.guest(A));
    assertThatThrownBy(() -> hub.attach("a", SwitchPortConfig.guest(B)))
        .hasMessageContaining("'a'");
    assertThatThrownBy(() -> hub.attach("sw", SwitchPortConfig.guest(B)))
        .hasMessageContaining("'sw'");
    assertThatThrownBy(() -> hub.attach("b", SwitchPortConfig.guest(A)))
        .hasMessage("a and b have the same address 02:00:00:00:00:a0: give one of them another");
    assertThat(hub.ports()).hasSize(1);
  }

  @Test
  void anAddressThatIsGivenWasPerhapsLearnedElsewhere() {
    Port s = hub.attach("s", SwitchPortConfig.OPEN);
    rig.send(s, frame(FAR, A, 1));
    Port a = hub.attach("a", SwitchPortConfig.guest(A));
    rig.emptyAll();
    rig.send(net, frame(A, FAR, 2));
    assertThat(rig.numbers(a)).containsExactly(2);
    assertThat(hub.addresses()).isZero();
  }

  @Test
  void anEndCanBeGivenAnotherAddressAtRunTime() {
    Port a = hub.attach("a", SwitchPortConfig.guest(A));
    hub.attach("b", SwitchPortConfig.guest(B));
    assertThat(hub.configure("a", SwitchPortConfig.guest(C))).isTrue();
    rig.send(net, frame(C, FAR, 1));
    assertThat(rig.numbers(a)).containsExactly(1);
    rig.send(a, frame(FAR, A, 2));
    assertThat(counted(a, "tx_drop_spoofed")).isEqualTo(1);
    assertThatThrownBy(() -> hub.configure("a", SwitchPortConfig.guest(B)))
        .hasMessageContaining("same address");
    assertThat(hub.configure("c", SwitchPortConfig.OPEN)).isFalse();
  }

  // The link

  @Test
  void everyEndShowsTheUplinksCarrier() {
    Port a = hub.attach("a", SwitchPortConfig.guest(A));
    LinkState fast = new LinkState(true, 30_000);
    hub.carrier(fast);
    assertThat(a.link()).isEqualTo(fast);
    assertThat(net.link()).isEqualTo(fast);
    hub.carrier(LinkState.DOWN);
    assertThat(a.link()).isEqualTo(LinkState.DOWN);
  }

  @Test
  void withoutCarrierFramesWaitToBeTakenBackAndNotForLong() {
    Port bond = hub.attach("bond", SwitchPortConfig.OPEN);
    Port session = hub.attach("session", SwitchPortConfig.OPEN);
    hub.carrier(LinkState.DOWN);
    rig.send(bond, frame(FAR, A, 1), frame(FAR, A, 2));
    rig.send(session, frame(FAR, B, 3));
    assertThat(rig.count(net)).isZero();
    assertThat(net.arm()).isFalse();
    assertThat(net.deadline()).isEqualTo(rig.clock.nanos() + 100 * MS);
    assertThat(bond.pending()).isEqualTo(2);
    Frame[] back = new Frame[4];
    assertThat(bond.recall(back, 4)).isEqualTo(2);
    back[0].release();
    back[1].release();
    assertThat(bond.pending()).isZero();
    rig.clock.advance(99 * MS);
    rig.send(session, frame(FAR, B, 4));
    rig.clock.advance(MS);
    assertThat(rig.count(net)).isZero();
    assertThat(counted(net, "rx_drop_link_down")).isEqualTo(1);
    hub.carrier(LinkState.UP);
    assertThat(net.arm()).isTrue();
    assertThat(net.deadline()).isEqualTo(Long.MAX_VALUE);
    assertThat(rig.numbers(net)).containsExactly(4);
  }

  // Taking back

  @Test
  void aBondTakesBackFromItsEndWhatTheNicHasNotTaken() {
    Port bond = hub.attach("bond", SwitchPortConfig.OPEN);
    Port session = hub.attach("session", SwitchPortConfig.OPEN);
    rig.send(session, frame(FAR, B, 100));
    rig.send(bond, frame(FAR, A, 1), frame(B, A, 50));
    rig.send(session, frame(FAR, B, 101));
    rig.send(bond, frame(FAR, A, 2), frame(FAR, A, 3));
    Frame[] back = new Frame[8];
    assertThat(bond.recall(back, 2)).isEqualTo(2);
    assertThat(bond.recall(back, 0)).isZero();
    assertThat(Packets.number(back[0].toBytes())).isEqualTo(1);
    assertThat(Packets.number(back[1].toBytes())).isEqualTo(2);
    back[0].release();
    back[1].release();
    assertThat(bond.recall(back, 8)).isEqualTo(1);
    assertThat(Packets.number(back[0].toBytes())).isEqualTo(3);
    back[0].release();
    assertThat(bond.recall(back, 8)).isZero();
    assertThat(rig.numbers(net)).containsExactly(100, 101);
    assertThat(rig.numbers(session)).containsExactly(50);
    assertThat(counted(bond, "recalled")).isEqualTo(3);
    assertThat(net.recall(back, 8)).isZero();
  }

  @Test
  void waitingFramesAreWhatArmTells() {
    Port a = hub.attach("a", SwitchPortConfig.guest(A));
    assertThat(a.arm()).isFalse();
    assertThat(net.arm()).isFalse();
    rig.send(a, frame(FAR, A, 1));
    assertThat(net.arm()).isTrue();
    assertThat(a.arm()).isFalse();
    rig.send(net, frame(A, FAR, 1));
    assertThat(a.arm()).isTrue();
    assertThat(a.deadline()).isEqualTo(rig.clock.nanos() + 20 * SwitchRig.MS);
  }
}
