package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;

class LogLineTest {
  @Test
  void aNameNeitherControlsTheTerminalNorForgesALine() {
    LogRecord record = new LogRecord(Level.INFO, "e\u001b[7m\r\n12:00:00.000 SEVERE forged");

    assertThat(new LogLine(true).format(record))
        .isEqualTo("<6>e\ufffd[7m\ufffd\n<6>  12:00:00.000 SEVERE forged\n");
  }
}
