package braid.control.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateTest {
  private static final Instant START = Instant.parse("2026-01-02T03:04:05Z");

  private static Level level(int days, int day) {
    return new Certificate("a.pem", START, START.plus(Duration.ofDays(days)), "Renew it")
        .judge(START.plus(Duration.ofDays(day)).plusSeconds(1))
        .map(Condition::level)
        .orElse(Level.OK);
  }

  @ParameterizedTest
  @CsvSource({
    "365, 0, OK",
    "365, 334, OK",
    "365, 336, WARNING",
    "365, 364, WARNING",
    "365, 365, FAULT",
    "3, 0, OK",
    "3, 1, OK",
    "3, 2, WARNING",
    "3, 3, FAULT",
    "365, -1, FAULT"
  })
  void soonIsAMonthOrAThirdOfItsTime(int days, int day, Level expected) {
    assertThat(level(days, day)).isEqualTo(expected);
  }

  @Test
  void theRemedyIsACommand() {
    assertThat(
            new Certificate("a.pem", START, START.plusSeconds(1), "Run braid certs issue")
                .judge(START.plusSeconds(2))
                .orElseThrow()
                .line())
        .contains("a.pem expired at 2026-01-02T03:04:06Z")
        .contains("refuse this one. Run braid certs issue");
  }
}
