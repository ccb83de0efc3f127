package braid.daemon.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class MutedLoggerTest {
  @Test
  void aLoggerHasItsLevelAgainWhenTheLastOfTwoRehearsalsEnds() {
    Logger logger = Logger.getLogger(MutedLoggerTest.class.getName());
    logger.setLevel(Level.FINE);
    MutedLogger first = MutedLogger.of(logger.getName(), Level.OFF);
    MutedLogger second = MutedLogger.of(logger.getName(), Level.OFF);

    first.close();
    assertThat(logger.getLevel()).isEqualTo(Level.OFF);
    second.close();
    assertThat(logger.getLevel()).isEqualTo(Level.FINE);
  }
}
