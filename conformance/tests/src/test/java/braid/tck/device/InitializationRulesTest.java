package braid.tck.device;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.program.JudgedMachine.Step;
import braid.tck.report.Outcome;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The verdicts on the steps in a machine's trace.
class InitializationRulesTest {
  private static Step step(String word) {
    return switch (word) {
      case "notify" -> new Step(Step.Kind.NOTIFICATION, 0);
      case "found" -> new Step(Step.Kind.FOUND, 15);
      default -> new Step(Step.Kind.STATUS, Integer.parseInt(word));
    };
  }

  @ParameterizedTest
  @CsvSource({
    "1 3 11 15 notify,        false, KEPT,     KEPT,     KEPT",
    "notify 3 11 15 11,       false, KEPT,     KEPT,     KEPT",
    "1 3 7,                   true,  KEPT,     KEPT,     KEPT",
    "1 3 7,                   false, WRONG,    KEPT,     KEPT",
    "1 3 15,                  false, WRONG,    KEPT,     KEPT",
    "2 3 11 15,               false, WRONG,    KEPT,     KEPT",
    "1 2 notify 4,            true,  KEPT,     WRONG,    WRONG",
    "found 1 3 11 15,         false, KEPT,     WRONG,    KEPT",
    "1 3 11 notify 15,        false, KEPT,     KEPT,     WRONG",
    "'',                      false, LEFT_OUT, LEFT_OUT, LEFT_OUT"
  })
  void judges(String trace, boolean legacy, Outcome order, Outcome notCleared, Outcome notEarly) {
    List<Step> steps =
        Stream.of(trace.split(" "))
            .filter(word -> !word.isEmpty())
            .map(InitializationRulesTest::step)
            .toList();
    Watch watch = new Watch();
    InitializationRules.look(watch, steps, legacy);
    assertThat(
            List.of(
                DriverRule.STATUS_BITS_COME_IN_THEIR_ORDER,
                DriverRule.STATUS_BITS_ARE_NOT_CLEARED,
                DriverRule.NO_NOTIFICATION_COMES_BEFORE_DRIVER_OK))
        .map(rule -> watch.verdict(rule, "").outcome())
        .containsExactly(order, notCleared, notEarly);
  }
}
