package braid.port.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.slf4j.event.Level.INFO;
import static org.slf4j.event.Level.WARN;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Not one change is missing from the log, and it stays readable.
class LogLimiterTest {
  private static final int BURST = 12;
  private static final Pattern SUM = Pattern.compile("the last of (\\d+) more in (\\d+) s");

  private final List<String> lines = new ArrayList<>();
  private long now;
  private final LogLimiter pace =
      new LogLimiter(
          BURST,
          Duration.ofSeconds(10),
          () -> now,
          (level, text) -> lines.add((level == WARN ? "W " : "I ") + text));

  private void pass(int millis) {
    now += millis * 1_000_000L;
    pace.turn();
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
      pace.line("ssi b/b0", INFO, "ssi: member b/b0 change " + i);
      pass(20);
    }
    assertThat(lines.size()).as("lines in a minute").isBetween(BURST + 5, BURST + 6);
    pass(20_000);
    assertThat(told()).isEqualTo(3_000);
    assertThat(lines.getLast()).contains("change 2999 (the last of ");
  }

  @Test
  void whatIsRareIsALineEach() {
    for (int i = 0; i < 50; i++) {
      pace.line("ssi", INFO, "ssi: a0 -> b/b0");
      pass(1_500);
    }
    assertThat(lines).hasSize(50);
  }

  @Test
  void otherSubjectsAreNotConcerned() {
    for (int i = 0; i < 100; i++) {
      pace.line("guest vm1", INFO, "guest vm1: attached");
    }
    pace.line("guest vm2", INFO, "guest vm2: attached");
    pace.line("", WARN, "config refused");
    assertThat(lines).hasSize(BURST + 2).contains("I guest vm2: attached", "W config refused");
  }

  @Test
  void aWarningAmongThoseThatAreSummedUpMakesTheSumOne() {
    for (int i = 0; i < 30; i++) {
      pace.line("ssi", i == 20 ? WARN : INFO, "ssi: change " + i);
    }
    pass(10_000);
    assertThat(lines.getLast()).isEqualTo("W ssi: change 29 (the last of 18 more in 10 s)");
  }

  @Test
  void afterAQuietTimeASubjectHasItsLinesAgain() {
    for (int i = 0; i < 100; i++) {
      pace.line("ssi", INFO, "flap");
    }
    pass(10_000);
    pass(10_000);
    lines.clear();
    pace.line("ssi", INFO, "again");
    assertThat(lines).containsExactly("I again");
  }

  @Test
  void withoutTurnsALaterLineIsNotHeldBehindAnOldFlood() {
    for (int i = 0; i < 100; i++) {
      pace.line("ssi", INFO, "flap");
    }
    now += Duration.ofHours(1).toNanos();
    pace.line("ssi", INFO, "again");
    assertThat(lines.getLast()).isEqualTo("I again");
    assertThat(told()).isEqualTo(101);
  }

  @Test
  void theRestIsSaidAtTheEnd() {
    for (int i = 0; i < 100; i++) {
      pace.line("ssi", INFO, "flap");
    }
    pace.finish();
    assertThat(told()).isEqualTo(100);
  }

  @Test
  void peersWithEverNewNamesShareTheirLines() {
    for (int i = 0; i < 5_000; i++) {
      pace.line("fabric stranger" + i, WARN, "fabric: stranger" + i + " refused");
    }
    assertThat(lines.size()).isLessThan(1_100);
    pace.finish();
    assertThat(told()).isEqualTo(5_000);
  }
}
