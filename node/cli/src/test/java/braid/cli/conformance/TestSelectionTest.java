package braid.cli.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.tck.Conformance;
import braid.tck.device.DriverJudge;
import braid.tck.report.Case;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// `--only` and `--skip` take the tests that the user has named, and no others.
class TestSelectionTest {
  private static final List<Case> DRIVER = DriverJudge.cases();
  private static final List<Case> DEVICE = Conformance.cases();

  private static List<Case> chosen(List<Case> all, String... options) {
    return CommandLine.populateCommand(new TestSelection(), options).choose(all);
  }

  private static List<String> skipped(List<Case> all, String text) {
    List<Case> chosen = chosen(all, "--skip", text);
    return all.stream().filter(test -> !chosen.contains(test)).map(Case::name).toList();
  }

  @Test
  void skippingTrafficLeavesTheTestsThatOnlyWatch() {
    assertThat(skipped(DRIVER, "wrap")).containsExactly("ring indices wrap");
    assertThat(skipped(DRIVER, "large frames")).containsExactly("large frames stay intact");
    assertThat(skipped(DRIVER, "wrap counters"))
        .containsExactly("a packed ring begins with its wrap counters");
  }

  @Test
  void aRulesNumberIsNoPartOfAnother() {
    assertThat(skipped(DRIVER, "6.1-1")).containsExactly("version 1 is accepted");
    assertThat(skipped(DRIVER, "5.1.6.2.1-1")).containsExactly("num buffers is 0");
    assertThat(chosen(DRIVER, "--only", "2.6"))
        .allMatch(test -> test.clauses().getFirst().startsWith("2.6-"));
    assertThat(chosen(DEVICE, "--only", "2.8.1"))
        .allMatch(test -> test.clauses().contains("2.8.1-1") || test.hostile());
  }

  @Test
  void aSectionSelectsAllItsRules() {
    assertThat(skipped(DRIVER, "5.1.6.4"))
        .contains("merged buffers make one frame", "unknown flags are ignored");
    assertThat(skipped(DRIVER, "2.7.7.1"))
        .contains("a notification without reason is borne", "available flags are 0 or 1");
  }

  @Test
  void aTextBeginsAtAWord() {
    assertThatThrownBy(() -> skipped(DRIVER, "rap")).hasMessageContaining("no test has that");
    assertThat(chosen(DEVICE, "--only", "NOTIF")).hasSizeGreaterThan(50);
    assertThat(skipped(DEVICE, ", second "))
        .contains("a buffer is used, packed ring, second receive queue");
  }

  @Test
  void aWholeNameSelectsItsVariantsAndNoLongerSentence() {
    for (List<Case> all : List.of(DEVICE, DRIVER)) {
      for (Case test : all) {
        assertThat(chosen(all, "--only", test.name()))
            .contains(test)
            .allMatch(each -> each.equals(test) || each.name().startsWith(test.name() + ", "));
      }
    }
    assertThat(skipped(DEVICE, "a buffer is used")).hasSize(10);
  }

  @Test
  void theTextOfARepeatCommandChoosesOneTest() {
    for (List<Case> all : List.of(DEVICE, DRIVER)) {
      for (Case test : all) {
        assertThat(chosen(all, "--only", TestSelection.textFor(test, all))).containsExactly(test);
      }
    }
  }
}
