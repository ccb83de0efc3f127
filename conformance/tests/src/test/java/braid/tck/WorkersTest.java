package braid.tck;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.hostile.HostileCases;
import braid.tck.report.Case;
import braid.tck.report.Subject;
import braid.tck.report.Verdict;
import braid.tck.rules.DeviceRules;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The kit judges a whole node's device the same, however many workers share it.
@Tag("real")
@Tag("long")
class WorkersTest {
  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({"1, 2", "2, 2", "3, 1", "3, 2"})
  void everyRuleIsKept(int workers, int pairs) {
    assertThat(failures(DeviceRules.all(), workers, pairs, false)).isEmpty();
  }

  /// One of the two guests has its pair on another worker than its control queue.
  @Test
  void everyRuleIsKeptForTheOtherGuestToo() {
    assertThat(failures(DeviceRules.all(), 3, 1, true)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void everyHostileCaseIsSurvived(int workers) {
    List<Case> cases = HostileCases.all().stream().filter(each -> !each.needsEcho()).toList();
    assertThat(failures(cases, workers, 1, false)).isEmpty();
  }

  private List<Verdict> failures(List<Case> cases, int workers, int pairs, boolean swapped) {
    String queues = ", queues: " + pairs;
    try (KitNode node = new KitNode(dir, workers, KitNode.NEAR + queues, KitNode.FAR + queues)) {
      Subject subject = swapped ? node.subject().farEnd() : node.subject();
      List<Verdict> verdicts = cases.stream().map(each -> Conformance.run(each, subject)).toList();
      assertThat(node.failed()).isFalse();
      assertThat(verdicts)
          .filteredOn(Verdict::leftOut)
          .filteredOn(verdict -> pairs > 1 || !verdict.shape().name().contains(", second "))
          .hasSizeLessThan(cases.size() / 10);
      return verdicts.stream().filter(verdict -> !verdict.passed()).toList();
    }
  }
}
