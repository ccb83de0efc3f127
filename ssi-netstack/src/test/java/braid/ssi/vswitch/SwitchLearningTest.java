package braid.ssi.vswitch;

import static braid.ssi.vswitch.SwitchRig.A;
import static braid.ssi.vswitch.SwitchRig.ALL;
import static braid.ssi.vswitch.SwitchRig.B;
import static braid.ssi.vswitch.SwitchRig.C;
import static braid.ssi.vswitch.SwitchRig.FAR;
import static braid.ssi.vswitch.SwitchRig.MS;
import static braid.ssi.vswitch.SwitchRig.SECOND;
import static braid.ssi.vswitch.SwitchRig.frame;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Port;
import braid.ssi.bond.Pools;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What a switch learns of addresses, and when it forgets.
class SwitchLearningTest {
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

  @Test
  void anAddressIsLearnedFromItsFirstFrame() {
    Port s1 = hub.attach("s1", SwitchPortConfig.OPEN);
    Port s2 = hub.attach("s2", SwitchPortConfig.OPEN);
    rig.send(s1, frame(FAR, A, 1));
    rig.take(net);
    rig.send(net, frame(A, FAR, 2));
    assertThat(rig.numbers(s1)).containsExactly(2);
    rig.send(s2, frame(A, B, 3));
    assertThat(rig.numbers(s1)).containsExactly(3);
    rig.assertSilence();
    assertThat(hub.addresses()).isEqualTo(2);
    assertThat(rig.counted("addresses_learned")).isEqualTo(2);
  }

  @Test
  void anAddressIsForgottenAnAgeAfterItsLastFrame() {
    Port s1 = hub.attach("s1", SwitchPortConfig.OPEN);
    hub.attach("s2", SwitchPortConfig.OPEN);
    rig.send(s1, frame(FAR, A, 1));
    rig.emptyAll();
    rig.clock.advance(299 * SECOND);
    rig.send(net, frame(A, FAR, 2));
    assertThat(rig.counted("unknown_flooded")).isZero();
    assertThat(hub.contains(A)).isTrue();
    rig.clock.advance(SECOND);
    rig.emptyAll();
    rig.send(net, frame(A, FAR, 3));
    assertThat(rig.counted("unknown_flooded")).isEqualTo(1);
    assertThat(hub.contains(A)).isFalse();
    assertThat(hub.addresses()).isZero();
    assertThat(rig.counted("addresses_forgotten")).isEqualTo(1);
  }

  @Test
  void anAddressThatSpeaksIsNeverForgotten() {
    Port s1 = hub.attach("s1", SwitchPortConfig.OPEN);
    hub.attach("s2", SwitchPortConfig.OPEN);
    for (int i = 0; i < 1000; i++) {
      rig.send(s1, frame(FAR, A, i));
      rig.emptyAll();
      rig.clock.advance(i * 10 * MS);
    }
    rig.send(net, frame(A, FAR, 3));
    assertThat(rig.counted("unknown_flooded")).isZero();
    assertThat(rig.counted("addresses_learned")).isEqualTo(1);
  }

  @Test
  void anAddressThatIsOnlySpokenToIsForgotten() {
    Port s1 = hub.attach("s1", SwitchPortConfig.OPEN);
    hub.attach("s2", SwitchPortConfig.OPEN);
    rig.send(s1, frame(FAR, A, 1));
    for (int i = 0; i < 310; i++) {
      rig.send(net, frame(A, FAR, i));
      rig.emptyAll();
      rig.clock.advance(SECOND);
    }
    assertThat(rig.counted("unknown_flooded")).isEqualTo(10);
  }

  @Test
  void anAddressLearnedAgainAfterItsAgeIsKnownOnce() {
    Port s1 = hub.attach("s1", SwitchPortConfig.OPEN);
    for (int i = 0; i < 5; i++) {
      rig.send(s1, frame(FAR, A, i));
      assertThat(hub.contains(A)).isTrue();
      rig.clock.advance(400 * SECOND);
    }
    rig.emptyAll();
    assertThat(hub.contains(A)).isFalse();
    assertThat(rig.counted("addresses_learned")).isEqualTo(5);
    assertThat(rig.counted("addresses_forgotten")).isEqualTo(5);
  }

  @Test
  void anAddressThatMovesBetweenEndsIsFollowedAndCounted() {
    Port s1 = hub.attach("s1", SwitchPortConfig.OPEN);
    Port s2 = hub.attach("s2", SwitchPortConfig.OPEN);
    rig.send(s1, frame(FAR, A, 1));
    rig.send(s2, frame(FAR, A, 2));
    rig.emptyAll();
    rig.send(net, frame(A, FAR, 3));
    assertThat(rig.count(s1)).isZero();
    assertThat(rig.numbers(s2)).containsExactly(3);
    assertThat(rig.counted("addresses_moved")).isEqualTo(1);
    assertThat(hub.addresses()).isEqualTo(1);
  }

  @Test
  void anAddressThatMovesToTheNetworkIsNoLongerLocal() {
    Port s1 = hub.attach("s1", SwitchPortConfig.OPEN);
    Port s2 = hub.attach("s2", SwitchPortConfig.OPEN);
    rig.send(s1, frame(FAR, A, 1));
    rig.send(net, frame(ALL, A, 2));
    rig.emptyAll();
    assertThat(hub.contains(A)).isFalse();
    assertThat(rig.counted("addresses_moved")).isEqualTo(1);
    rig.send(s2, frame(A, B, 3));
    assertThat(rig.numbers(net)).containsExactly(3);
    rig.assertSilence();
  }

  @Test
  void theTableIsBoundedAndThoseWhoSpeakStayInIt() {
    config(SwitchConfig.DEFAULT.addresses(64, 300 * SECOND));
    Port s1 = hub.attach("s1", SwitchPortConfig.OPEN);
    Port s2 = hub.attach("s2", SwitchPortConfig.OPEN);
    for (int i = 0; i < 20_000; i++) {
      rig.send(s1, frame(FAR, 0x0600_0000_0000L + i, i));
      if (i % 100 == 0) {
        rig.send(s2, frame(FAR, A, i));
        rig.clock.advance(2_100 * MS);
      }
      rig.emptyAll();
      assertThat(hub.addresses()).isLessThanOrEqualTo(64);
    }
    rig.send(net, frame(A, FAR, 3));
    assertThat(rig.count(s1)).isZero();
    assertThat(rig.count(s2)).isEqualTo(1);
    assertThat(rig.counted("addresses_learned") - rig.counted("addresses_forgotten"))
        .isEqualTo(hub.addresses());
  }

  @Test
  void moreAddressesThanTheFrontHoldsAreAllFound() {
    List<Port> ends = new ArrayList<>();
    for (int e = 0; e < 4; e++) {
      ends.add(hub.attach("s" + e, SwitchPortConfig.OPEN));
    }
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < 4000; i++) {
        rig.send(ends.get(i % 4), frame(FAR, 0x0600_0000_0000L + i * 7919L, i));
        rig.take(net);
      }
    }
    assertThat(hub.addresses()).isEqualTo(4000);
    assertThat(rig.counted("addresses_learned")).isEqualTo(4000);
    for (int i = 0; i < 4000; i++) {
      rig.send(net, frame(0x0600_0000_0000L + i * 7919L, FAR, i));
      assertThat(rig.numbers(ends.get(i % 4))).containsExactly(i);
    }
    rig.assertSilence();
  }

  @Test
  void theNetworksAddressesAreNotKept() {
    hub.attach("s1", SwitchPortConfig.OPEN);
    for (int i = 0; i < 5000; i++) {
      rig.send(net, frame(ALL, 0x0600_0000_0000L + i, i));
      rig.emptyAll();
    }
    assertThat(hub.addresses()).isZero();
    assertThat(hub.contains(0x0600_0000_0001L)).isFalse();
  }

  // Local addresses

  @Test
  void theBondBehindKnowsGivenAndLearnedAddresses() {
    assertThat(hub.first()).isZero();
    Port open = hub.attach("s", SwitchPortConfig.OPEN);
    hub.attach("a", SwitchPortConfig.guest(A));
    hub.attach("b", SwitchPortConfig.guest(B));
    assertThat(hub.first()).isEqualTo(A);
    assertThat(hub.contains(A)).isTrue();
    assertThat(hub.contains(C)).isFalse();
    rig.send(open, frame(FAR, C, 1));
    assertThat(hub.contains(C)).isTrue();
    assertThat(hub.detach("a")).isTrue();
    assertThat(hub.contains(A)).isFalse();
    assertThat(hub.first()).isEqualTo(B);
  }

  @Test
  void oneAddressInTwoVlansIsKnownUntilBothAreForgotten() {
    Port s = hub.attach("s", SwitchPortConfig.OPEN);
    rig.send(s, SwitchRig.tagged(5, frame(FAR, A, 1)));
    rig.clock.advance(100 * SECOND);
    rig.send(s, SwitchRig.tagged(6, frame(FAR, A, 1)));
    rig.clock.advance(201 * SECOND);
    rig.emptyAll();
    assertThat(hub.contains(A)).isTrue();
    rig.clock.advance(100 * SECOND);
    rig.emptyAll();
    assertThat(hub.contains(A)).isFalse();
  }
}
