package braid.tck.run;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.Conformance;
import braid.tck.report.Case;
import braid.tck.report.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A failure leaves out the tests that cannot run without it, and no others.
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
  void namesAreUnique() {
    assertThat(NAMES).doesNotHaveDuplicates();
  }

  @Test
  void aQueueThatDoesNotWorkCoversOnlyItsOwnTests() {
    assertThat(skippedAfter("a buffer is used, packed ring, control queue"))
        .hasSizeGreaterThan(20)
        .allMatch(name -> name.endsWith(", packed ring, control queue"));
    assertThat(skippedAfter(Prerequisites.BASIC))
        .contains("frames of all lengths leave unchanged")
        .noneMatch(name -> name.contains("packed") || name.matches(".*(receive|control) queue"));
  }

  @Test
  void sendingDoesNotDependOnReceiving() {
    assertThat(skippedAfter("a buffer is used, receive queue"))
        .contains(
            "a receive buffer may lie in any pieces, split ring",
            "frames of all lengths arrive unchanged")
        .noneMatch(name -> name.contains("leave") || name.contains("transmit"));
  }

  @Test
  void onlyTheQueuesOfAWellBehavedGuestHideTheHostileCases() {
    assertThat(ALL)
        .filteredOn(test -> !test.hostile() && Prerequisites.explainsUnservedGuest(test))
        .extracting(Case::name)
        .containsExactly("a buffer is used", "a buffer is used, receive queue");
  }

  @Test
  void noOtherFailureSkipsATest() {
    assertThat(ALL)
        .filteredOn(test -> !Prerequisites.isBasic(test))
        .allMatch(test -> skippedAfter(test.name()).isEmpty());
  }
}
