package braid.daemon.nic.beacon;

import static org.assertj.core.api.Assertions.assertThat;

import braid.directory.NicLan;
import braid.directory.NicRecord;
import braid.ssi.plan.Loss;
import braid.ssi.plan.NicFacts;
import braid.ssi.plan.PlanRule;
import braid.ssi.plan.PortEvidence;
import braid.ssi.plan.Reach;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class NicEvidenceTest {
  private static final int GATEWAY = 0x0a00_0001;

  private static NicFacts throughTheDirectory(NicLan lan) {
    NicRecord record =
        new NicRecord(
                "b", "b0", 1, "packet", 0, !lan.withheld(), 1500, List.of(), 0, null, List.of("br"))
            .with(lan);
    return NicEvidence.read(NicRecord.parse(record.bytes()), true);
  }

  private static NicLan lan(NicLan.State state, NicLan.Evidence evidence) {
    return new NicLan("", 7, state, 1500, GATEWAY, List.of(), List.of(), null, false, evidence);
  }

  static Stream<PlanRule> portRules() {
    return Arrays.stream(PlanRule.values()).filter(rule -> rule.stage() == PlanRule.Stage.PORT);
  }

  @ParameterizedTest
  @MethodSource("portRules")
  void otherNodesReadWhatANodePublishes(PlanRule rule) {
    var port =
        new PortEvidence(
            rule,
            7,
            1400,
            List.of(20),
            true,
            0xfe_0000_0001L,
            List.of(2L, 3L),
            Loss.LASTING,
            Loss.SOME,
            12);
    var facts =
        new NicFacts(
            "b/b0",
            "b/b0",
            true,
            true,
            true,
            new NicFacts.BeaconAddress(5, new UUID(1, 2)),
            "office",
            GATEWAY,
            port,
            List.of(3L),
            List.of("c/c0"),
            List.of("br"));

    assertThat(throughTheDirectory(NicEvidence.write(facts, List.of(), true, facts.former())))
        .isEqualTo(facts);
  }

  @ParameterizedTest
  @EnumSource
  void withoutEvidenceTheStateIsTheReach(NicLan.State state) {
    PortEvidence port = throughTheDirectory(lan(state, null)).port();

    assertThat(port.reach()).hasToString(state.name());
    assertThat(port.gatewayAnswers()).isFalse();
    assertThat(port.peerLoss()).isEqualTo(Loss.UNKNOWN);
  }

  @Test
  void wordsOfANewerReleaseFallBackToTheState() {
    var evidence =
        new NicLan.Evidence("newer", false, 0, List.of(), "MUCH", "", 0, List.of(), List.of());

    PortEvidence port = throughTheDirectory(lan(NicLan.State.SILENT, evidence)).port();

    assertThat(port.reach()).isEqualTo(Reach.SILENT);
    assertThat(port.peerLoss()).isEqualTo(Loss.UNKNOWN);
  }
}
