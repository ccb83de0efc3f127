package braid.ssi.bond;

import static braid.ssi.bond.Rig.MS;
import static braid.ssi.bond.Rig.QUIET;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import braid.port.LinkState;
import braid.port.flow.HashPolicy;
import braid.ssi.BondMode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// What a bond answers when it is asked where a frame would go, beside where the frame then goes;
/// and a twin of the bond that nobody asks, which must do the same all the time. Failures name mode
/// and seed.
class BondQuestionTest {
  private static final int STEPS = 1500;
  private static final int MEMBERS = 4;
  private static final int FLOWS = 30;

  @RegisterExtension final Pools pools = new Pools(1024);

  private final Set<SendingRule> answers = EnumSet.noneOf(SendingRule.class);

  static Stream<Arguments> modes() {
    // 802.3ad needs a partner, and then sends as balance-xor does.
    return EnumSet.complementOf(EnumSet.of(BondMode.LACP)).stream()
        .flatMap(mode -> IntStream.rangeClosed(1, 6).mapToObj(seed -> Arguments.of(mode, seed)));
  }

  private Rig rig(BondMode mode, int seed) {
    BondConfig config =
        QUIET
            .withMode(mode)
            .withFramesPerMember(seed % 3)
            .withHashPolicy(HashPolicy.values()[seed % HashPolicy.values().length])
            .withLocalFirst(seed % 2 == 0, 50);
    Rig rig = new Rig(pools, config);
    for (int i = 0; i < MEMBERS; i++) {
      rig.add(new LinkState(true, 10 * (1 + i % 2)), i / 2);
    }
    rig.turn();
    return rig;
  }

  private BondTrace ask(Rig rig, byte[] bytes) {
    Frame frame = pools.frame(bytes);
    BondTrace answer = rig.bond.ask(frame);
    frame.release();
    answers.add(answer.rule());
    return answer;
  }

  private static List<String> send(Rig rig, byte[] frame) {
    rig.send(frame);
    List<String> got = new ArrayList<>();
    for (int i = 0; i < MEMBERS; i++) {
      if (!rig.sent(i).isEmpty()) {
        got.add("m" + i);
      }
    }
    return got;
  }

  @ParameterizedTest(name = "{0}, seed {1}")
  @MethodSource("modes")
  void whereTheBondSaysAFrameGoesItGoesAndAskingChangesNothing(BondMode mode, int seed) {
    Random random = new Random(seed);
    Rig asked = rig(mode, seed);
    Rig quiet = rig(mode, seed);
    for (int step = 0; step < STEPS; step++) {
      int dice = random.nextInt(100);
      int member = random.nextInt(MEMBERS);
      byte[] frame = Rig.tcp(random.nextInt(FLOWS), 0x10, 60 + random.nextInt(180), step);
      if (dice < 4) {
        boolean up = random.nextInt(3) > 0;
        List.of(asked, quiet).forEach(rig -> rig.carrier(member, up));
      } else if (dice < 6) {
        boolean on = random.nextBoolean();
        for (Rig rig : List.of(asked, quiet)) {
          assertThat(on ? rig.bond.drain("m" + member) : rig.bond.undrain("m" + member)).isTrue();
        }
      } else if (dice < 25) {
        long pause = random.nextInt(dice < 10 ? 1200 : 30) * MS;
        List.of(asked, quiet).forEach(rig -> rig.pass(pause));
      } else if (dice < 30) {
        // A flow that becomes bulk.
        for (int i = 0; i < 300; i++) {
          assertThat(send(asked, frame)).isEqualTo(send(quiet, frame));
        }
      } else {
        ask(asked, Rig.tcp(random.nextInt(FLOWS), 0x02, 60, 0));
        BondTrace answer = ask(asked, frame);
        assertThat(send(asked, frame)).as("step %d: %s", step, answer).isEqualTo(answer.members());
        assertThat(send(quiet, frame)).as("unasked, step %d", step).isEqualTo(answer.members());
      }
    }
    assertThat(asked.bond.members()).isEqualTo(quiet.bond.members());
    assertThat(asked.bond.counters().all()).hasToString(quiet.bond.counters().all().toString());
    for (int i = 0; i < MEMBERS; i++) {
      asked.carrier(i, false);
    }
    assertThat(ask(asked, Rig.tcp(1, 0, 60, 0)).members()).isEmpty();
    asked.close();
    quiet.close();
    assertThat(answers).contains(SendingRule.NO_MEMBER).hasSizeGreaterThan(1);
    if (mode == BondMode.FLOWLET || mode == BondMode.BALANCE_TLB) {
      assertThat(answers)
          .contains(SendingRule.FLOW_BEGINS, SendingRule.FLOW_MOVES, SendingRule.FLOW_STAYS);
    }
  }

  @Test
  void aFullMemberIsSaidToLetTheFrameWait() {
    Rig rig = Rig.of(pools, QUIET, 2);
    byte[] frame = Rig.tcp(1, 0x10, 60, 0);
    assertThat(ask(rig, frame)).isEqualTo(passage(SendingRule.ACTIVE, false));
    for (int i = 0; i < 256; i++) {
      rig.send(frame);
    }
    assertThat(ask(rig, frame)).isEqualTo(passage(SendingRule.ACTIVE, true));
    assertThat(rig.sent(0)).hasSize(256);
    rig.close();
  }

  private static BondTrace passage(SendingRule rule, boolean waits) {
    return new BondTrace(rule, List.of("m0"), waits);
  }

  @Test
  void whatComesInIsJudgedAsARealFrameIs() {
    Rig rig = Rig.of(pools, QUIET, 2);
    byte[] toUs = Packets.numbered(Rig.HOST, Rig.PEER, 1);
    byte[] toAll = Packets.numbered(0xffff_ffff_ffffL, Rig.PEER, 1);
    byte[] ours = Packets.numbered(0xffff_ffff_ffffL, Rig.HOST, 1);
    rig.pass(5_000 * MS); // unicast on the other member is taken for a while after a change
    for (int member = 0; member < 2; member++) {
      for (byte[] bytes : List.of(toUs, toAll, ours)) {
        Frame frame = pools.frame(bytes);
        String refusal = rig.bond.refusal("m" + member, frame);
        frame.release();
        long before = refusal.isEmpty() ? 0 : rig.counted(refusal);
        assertThat(rig.receive(member, bytes)).hasSize(refusal.isEmpty() ? 1 : 0);
        assertThat(refusal.isEmpty() || rig.counted(refusal) == before + 1).isTrue();
      }
    }
    assertThat(rig.counted("rx_drop_inactive")).isEqualTo(2);
    assertThat(rig.counted("rx_drop_own")).isEqualTo(2);
    rig.close();
  }
}
