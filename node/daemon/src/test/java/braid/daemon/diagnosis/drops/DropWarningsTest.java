package braid.daemon.diagnosis.drops;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.config.AutoGuestSpec;
import braid.daemon.config.Field;
import braid.daemon.config.GuestSpec;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// When a warning begins and ends, and what it advises.
class DropWarningsTest {
  private static final long OWN = 0x0200_0000_0001L;

  @ParameterizedTest
  @CsvSource({
    "ADDRESS, 1, 2, 0",
    "ADDRESS, 1, 3, 30",
    "ADDRESS, 1, 100, 127",
    "ADDRESS, 64, 5, 256",
    "ADDRESS, 131, 5, 0",
    "TWO_DEVICES, 5, 100, 0",
    "TWO_DEVICES, 1, 3, 30"
  })
  void onlyRepeatedDropsWarnAndTheWarningEndsByItself(
      DropCause cause, int period, int drops, int expectedSeconds) {
    DropSeries series = new DropSeries(cause.gapSeconds);
    StringBuilder warned = new StringBuilder();
    for (int second = 0; second < 1_000; second++) {
      series.sample(second % period == 0 && second / period < drops);
      warned.append(series.lasting() ? 'w' : ' ');
    }
    assertThat(warned.toString().strip()).isEqualTo("w".repeat(expectedSeconds));
    assertThat(series.ended()).isTrue();
  }

  @Test
  void anUnusedAddressDoesNotGetAUsedOnePermitted() {
    AddressAdvice advice = new AddressAdvice(GuestSpec.option("vm=/s,nic=a0"), OWN, null);
    Map<Long, Optional<String>> refused =
        Map.of(OWN + 1, Optional.empty(), OWN + 2, Optional.of("this host"));
    assertThat(advice.warning(new TreeMap<>(refused)).remedy())
        .contains("allow=02:00:00:00:00:02'")
        .doesNotContain("02:00:00:00:00:03", "anti-spoof");
  }

  @ParameterizedTest
  @CsvSource({"server", "client"})
  void theReplacementOfAnAutomaticGuestKeepsItsSettings(String mode) {
    AutoGuestSpec template =
        new AutoGuestSpec(Map.of("bond", "all", "vlan", "20", "socket-group", "kvm"));
    GuestSpec guest =
        template.guest(
            "web",
            Map.of(
                "socket",
                "/run/braid/web.sock",
                "mode",
                mode,
                "mac",
                "02:00:00:00:00:01",
                "queues",
                "2"),
            "test");

    String remedy =
        new AddressAdvice(guest, OWN, template)
            .warning(new TreeMap<>(Map.of(OWN + 1, Optional.empty())))
            .remedy();

    Map<String, String> keys = new HashMap<>();
    for (String word :
        remedy.replaceAll(".*'braid guests add web ([^']*)'.*", "$1").split(" ", -1)) {
      keys.put(word.substring(0, word.indexOf('=')), word.substring(word.indexOf('=') + 1));
    }
    assertThat(keys.remove("allow")).isEqualTo("02:00:00:00:00:02");
    assertThat(GuestSpec.read("web", Field.ofTexts("web", "test", keys))).isEqualTo(guest);
  }
}
