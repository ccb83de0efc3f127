package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.daemon.frontend.ForegroundStack;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/// Options that are no keys of the configuration accept the same spellings.
class OptionSpellingTest {
  private static ForegroundStack.Options guest(String options) {
    return CommandLine.populateCommand(new GuestCommand(), options.split(";", -1)).options();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--hold=700 ms;--hold-max=1min | --hold=700;--hold-max=60000",
        "--spin=1ms | --spin=1000",
        "--mode=Balance-ALB | --mode=balance-alb",
        "--ccm=100 MS | --ccm=100ms",
        "--ccm=1000 | --ccm=1s",
        "--ccm=3.33 ms | --ccm=3.33ms",
        "--ccm=OFF;--primary=None | --ccm=off;--primary=none",
        "--arp-target=10.0.0.1, 10.0.0.2;--arp-interval=.5s"
            + " | --arp-target=10.0.0.1,10.0.0.2;--arp-interval=500",
      })
  void ofBraidGuest(String typed, String documented) {
    assertThat(guest(typed)).isEqualTo(guest(documented)).isNotEqualTo(guest("--name=ssi0"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--hold=500us | whole milliseconds",
        "--hold=999999999h | whole milliseconds",
        "--hold=2h | out of range",
        "--hold=500\u00a0ms | no-break space",
        "--ccm=20ms | Choose 3.33ms",
        "--mode=balance-rr | Choose active-backup",
        "--socket=a.sock;--socket=./a.sock | Name each device once",
      })
  void whatBraidGuestCannotMean(String typed, String message) {
    assertThatThrownBy(() -> guest(typed)).hasMessageContaining(message);
  }

  @Test
  void ofBraidNode() {
    CommandLine.ParseResult parsed = new CommandLine(new NodeCommand()).parseArgs("--spin=1 ms");
    assertThat(parsed.matchedOptionValue("--spin", 0)).isEqualTo(1_000);
  }
}
