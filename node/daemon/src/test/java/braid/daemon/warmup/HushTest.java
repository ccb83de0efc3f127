package braid.daemon.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class HushTest {
  @Test
  void aLoggerHasItsLevelAgainWhenTheLastOfTwoRehearsalsEnds() {
    Logger logger = Logger.getLogger(HushTest.class.getName());
    logger.setLevel(Level.FINE);
    Hush first = Hush.of(logger.getName(), Level.OFF);
    Hush second = Hush.of(logger.getName(), Level.OFF);

    first.close();
    assertThat(logger.getLevel()).isEqualTo(Level.OFF);
    second.close();
    assertThat(logger.getLevel()).isEqualTo(Level.FINE);
  }
}
