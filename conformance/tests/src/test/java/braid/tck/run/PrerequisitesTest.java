package braid.tck.run;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.Conformance;
import braid.tck.report.Case;
import braid.tck.report.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A failure leaves out the tests that would repeat it, and no others.
class PrerequisitesTest {
  private static final List<Case> ALL = Conformance.cases();
  private static final List<String> NAMES = ALL.stream().map(Case::name).toList();

  private static List<String> skippedAfter(String failed) {
    int index = NAMES.indexOf(failed);
    List<Verdict> earlier = List.of(Verdict.failed(ALL.get(index), "evidence"));
    return ALL.stream()
        .skip(index + 1L)
        .filter(test -> Prerequisites.reasonToSkip(test, earlier) != null)
        .map(Case::name)
        .toList();
  }

  @Test
  void namesAreUniqueAndEachDependentFollowsItsPrerequisite() {
    assertThat(NAMES).doesNotHaveDuplicates();
    List<String> sentences =
        NAMES.stream().map(name -> name.split(", ", -1)[0]).distinct().toList();
    Prerequisites.DEPENDENTS.forEach(
        (first, later) ->
            later.forEach(each -> assertThat(sentences).containsSubsequence(first, each)));
  }

  @Test
  void aQueueThatDoesNotWorkCoversOnlyItsOwnTests() {
    assertThat(skippedAfter("a buffer is used, packed ring, control queue"))
        .hasSizeGreaterThan(20)
        .allMatch(name -> name.endsWith(", packed ring, control queue"));
    assertThat(skippedAfter(Prerequisites.BASIC))
        .isEqualTo(NAMES.subList(NAMES.indexOf(Prerequisites.BASIC) + 1, NAMES.size()));
  }

  @Test
  void aFailureOnSplitRingsCoversItsOtherQueuesButNotPackedRings() {
    String wrap = "traffic goes on beyond 65536 buffers, split ring";
    assertThat(skippedAfter(wrap)).hasSize(4).allMatch(name -> name.startsWith(wrap));
  }
}
