package braid.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Not one change is missing from the log, and it stays readable.
class LogPaceTest {
  private static final Pattern SUM = Pattern.compile("the last of (\\d+) more in (\\d+) s");

  private final List<String> lines = new ArrayList<>();
  private final LogPace pace =
      new LogPace((warning, text) -> lines.add((warning ? "W " : "I ") + text));
  private Instant now = Instant.parse("2026-05-06T07:08:09Z");

  private void pass(int millis) {
    now = now.plusMillis(millis);
    pace.turn(now);
  }

  /// As many changes as are in the log, one by one or summed up.
  private int told() {
    int told = 0;
    for (String line : lines) {
      Matcher sum = SUM.matcher(line);
      told += sum.find() ? Integer.parseInt(sum.group(1)) : 1;
    }
    return told;
  }

  @Test
  void aFloodIsAFewLinesAndThenASumEachTenSeconds() {
    for (int i = 0; i < 3_000; i++) {
      pace.say("ssi b/b0", false, "ssi: member b/b0 change " + i, now);
      pass(20);
    }
    assertThat(lines.size())
        .as("lines in a minute")
        .isBetween(LogPace.BURST + 5, LogPace.BURST + 6);
    pass(20_000);
    assertThat(told()).isEqualTo(3_000);
    assertThat(lines.getLast()).contains("change 2999 (the last of ");
  }

  @Test
  void whatIsRareIsALineEach() {
    for (int i = 0; i < 50; i++) {
      pace.say("ssi", false, "ssi: a0 -> b/b0", now);
      pass(1_500);
    }
    assertThat(lines).hasSize(50);
  }

  @Test
  void otherSubjectsAreNotConcerned() {
    for (int i = 0; i < 100; i++) {
      pace.say("guest vm1", false, "guest vm1: attached", now);
    }
    pace.say("guest vm2", false, "guest vm2: attached", now);
    pace.say("", true, "config refused", now);
    assertThat(lines)
        .hasSize(LogPace.BURST + 2)
        .contains("I guest vm2: attached", "W config refused");
  }

  @Test
  void aWarningAmongThoseThatAreSummedUpMakesTheSumOne() {
    for (int i = 0; i < 30; i++) {
      pace.say("ssi", i == 20, "ssi: change " + i, now);
    }
    pass(10_000);
    assertThat(lines.getLast()).isEqualTo("W ssi: change 29 (the last of 18 more in 10 s)");
  }

  @Test
  void afterAQuietTimeASubjectHasItsLinesAgain() {
    for (int i = 0; i < 100; i++) {
      pace.say("ssi", false, "flap", now);
    }
    pass(10_000);
    pass(10_000);
    lines.clear();
    pace.say("ssi", false, "again", now);
    assertThat(lines).containsExactly("I again");
  }

  @Test
  void theRestIsSaidAtTheEnd() {
    for (int i = 0; i < 100; i++) {
      pace.say("ssi", false, "flap", now);
    }
    pace.finish(now);
    assertThat(told()).isEqualTo(100);
  }

  @Test
  void strangersWithEverNewNamesShareTheirLines() {
    for (int i = 0; i < 5_000; i++) {
      pace.say("fabric stranger" + i, true, "fabric: stranger" + i + " refused", now);
    }
    assertThat(lines.size()).isLessThan(1_100);
    pace.finish(now);
    assertThat(told()).isEqualTo(5_000);
  }
}
