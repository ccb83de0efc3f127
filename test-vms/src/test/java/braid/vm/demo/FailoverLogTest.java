package braid.vm.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The order in which a demo prints its own steps and the guest's failovers.
class FailoverLogTest {
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final List<String> logged = new ArrayList<>();
  private final FailoverLog log =
      new FailoverLog(new Timeline(new PrintStream(printed, true, UTF_8)), () -> logged);

  @Test
  void aFailBackBeforeAFaultIsPrintedBeforeIt() {
    logged.add("INFO ssi0: n1 -> n0 (fail back), resent 0, dropped 0");
    log.say("fault", "cable out");
    logged.add("INFO ssi0: member n0 UP -> PROBING");
    logged.add("INFO ssi0: n0 -> n1 (target, silence 3.5 ms), resent 2, dropped 0");

    assertThat(log.await("n1")).isEqualTo("n1");

    assertThat(printed.toString(UTF_8).lines())
        .satisfiesExactly(
            line -> assertThat(line).contains("n1 -> n0"),
            line -> assertThat(line).contains("cable out"),
            line -> assertThat(line).contains("n0 -> n1"));
    assertThat(log.changes()).isEqualTo(2);
    assertThat(log.silenceMillis()).isEqualTo(3.5);
  }
}
