package braid.control.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodesTest {
  private static final Instant START = Instant.parse("2026-01-02T03:04:05Z");

  private final Nodes nodes = new Nodes("a", List.of("a", "b", "c"));

  private List<Condition> all(long seconds, String... present) {
    return nodes.judge(
        List.of(present),
        START.plusSeconds(seconds),
        node -> Optional.ofNullable(node.equals("b") ? "nobody listens there. Start it" : null));
  }

  private List<String> at(long seconds, String... present) {
    return all(seconds, present).stream().map(each -> each.kind() + " " + each.subject()).toList();
  }

  @Test
  void aConfiguredNodeThatWasNeverSeenIsMissed() {
    assertThat(at(0, "a", "b")).containsExactly("node-unseen c");
    assertThat(at(1, "a", "b", "c")).isEmpty();
  }

  @Test
  void aKilledNodeIsMissedUntilItIsBack() {
    at(0, "a", "b", "c", "d");
    assertThat(at(1, "a", "c")).containsExactly("node-lost b", "node-lost d");
    assertThat(at(2, "a", "b", "c", "d")).isEmpty();
  }

  @Test
  void aNodeThatSaidGoodbyeIsStoppedAndMissedOnlyAsAVoterThatStaysAway() {
    at(0, "a", "b", "c", "d");
    nodes.departed("b", START.plusSeconds(1));
    nodes.departed("d", START.plusSeconds(1));
    assertThat(at(1, "a", "b", "c", "d")).isEmpty();
    assertThat(nodes.stopped()).isEmpty();
    assertThat(at(2, "a", "c")).isEmpty();
    assertThat(nodes.stopped()).containsExactly("b", "d");
    assertThat(at(1_000, "a", "c")).containsExactly("node-lost b");
    assertThat(at(100_000, "a", "c")).containsExactly("node-lost b");
    assertThat(nodes.stopped()).containsExactly("b");
  }

  @Test
  void aRemovedNodeIsNeitherMissedNorStopped() {
    at(0, "a", "b", "c", "d");
    nodes.removed("d", START);
    assertThat(nodes.lost("d", List.of("a", "b"))).isFalse();
    assertThat(nodes.lost("c", List.of("a", "b"))).isTrue();
    assertThat(at(2, "a", "b", "c")).isEmpty();
    assertThat(nodes.stopped()).isEmpty();
  }

  @Test
  void oneThatCameBackAfterAGoodbyeIsMissedWhenItIsKilled() {
    at(0, "a", "b", "c", "d");
    nodes.departed("d", START.plusSeconds(1));
    at(2, "a", "b", "c");
    at(3, "a", "b", "c", "d");
    assertThat(at(4, "a", "b", "c")).containsExactly("node-lost d");
  }

  @Test
  void aNodeThatNobodyConfiguredIsForgottenAfterADay() {
    at(0, "a", "b", "c", "d");
    assertThat(at(Duration.ofDays(1).toSeconds() + 1, "a", "b", "c")).isEmpty();
  }

  @Test
  void theReasonIsToldWhereItIsKnown() {
    assertThat(all(0, "a"))
        .extracting(Condition::line)
        .containsExactly(
            "node b is in the configuration and was never seen: nobody listens there. Start it",
            "node c is in the configuration and was never seen. Start it, or see its log; if there"
                + " is none of this name, take it out of the directory's members");
  }
}
