package braid.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a node publishes of the LAN behind a NIC.
class NicLanTest {
  private static final UUID KEY = new UUID(-7, 11);
  private static final NicLan LAN =
      new NicLan(
          "office",
          0x1234,
          NicLan.State.SILENT,
          9000,
          0xc0a8_0001,
          List.of(10, 20),
          List.of(20),
          new NicLan.Address(0x0200_0000_0001L, KEY),
          true);

  private static String text(NicLan lan) {
    return new String(
        new Publication("a", 1, 1, List.of(Nics.nic("a", "n").with(lan))).bytes(), UTF_8);
  }

  private static NicLan parse(String text) {
    return Publication.parse(text.getBytes(UTF_8)).nics().getFirst().lan();
  }

  @Test
  void itArrivesAsItWasSent() {
    assertThat(parse(text(LAN))).isEqualTo(LAN);
  }

  @Test
  void aRecordWithoutTheFieldHasNone() {
    assertThat(text(NicLan.UNKNOWN)).doesNotContain("\"lan\"");
    assertThat(parse(text(NicLan.UNKNOWN))).isEqualTo(NicLan.UNKNOWN);
  }

  @Test
  void aStateOfANewerNodeIsNoEvidence() {
    assertThat(parse(text(LAN).replace("SILENT", "NEW")).state())
        .isEqualTo(NicLan.State.UNCONFIRMED);
  }

  @Test
  void theKeyIsNotPrinted() {
    assertThat(LAN.toString()).doesNotContain(KEY.toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"[20]|[4095]", "[20]|[\"x\"]", "[20]|[null]", "office|a b", "ffffffff-|x"})
  void aMalformedOneIsRefused(String good, String bad) {
    assertThatIllegalArgumentException().isThrownBy(() -> parse(text(LAN).replace(good, bad)));
  }
}
