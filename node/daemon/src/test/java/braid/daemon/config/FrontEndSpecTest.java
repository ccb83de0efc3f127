package braid.daemon.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FrontEndSpecTest {
  private static final String FILE =
      """
      front-end: {bond: ssi}
      bonds: {ssi: {members: ["*"]}}
      guests: {ssi0: {tap: ssi0, bond: ssi}}
      """;

  private static NodeConfig read(String from, String to) {
    return NodeYaml.located(Path.of("guest.yaml"), FILE.replace(from, to)).config();
  }

  @Test
  void nicsAreNamedInOneSpellingEach() {
    NodeConfig config =
        read("{bond: ssi}", "{bond: ssi, devices: [02-AB-00-00-00-01, '01:0A.0', enp2s0]}");

    assertThat(config.frontEnd())
        .isEqualTo(
            new FrontEndSpec(
                "ssi",
                FrontEndSpec.Driver.AUTO,
                List.of("02:ab:00:00:00:01", "0000:01:0a.0", "enp2s0"),
                List.of(),
                false));
    assertThat(config.workers(2).spin(0).nics(List.of()).frontEnd()).isEqualTo(config.frontEnd());
  }

  @ParameterizedTest
  @CsvSource({
    "'',100ms",
    "', ccm: 10ms',10ms",
    "', mode: balance-tlb',100ms",
    "', monitors: carrier',"
  })
  void itsBondChecksEvery100MillisecondsUnlessTheFileSaysOtherwise(String keys, String ccm) {
    assertThat(read("\"]", "\"]" + keys).bonds().getFirst().texts().get("ccm")).isEqualTo(ccm);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {bond: ssi} | {bond: other}                             | unknown bond 'other'
          {bond: ssi} | {driver: vfio}                            | bond
          {bond: ssi} | {bond: ssi, driver: dpdk}                 | driver
          {bond: ssi} | {bond: ssi, devices: ["02:00:00"]}        | neither a MAC address
          {bond: ssi} | {bond: ssi, devices: [e0], ignore: [e0]}  | in both
          "*"         | n0                                        | front-end's devices
          tap: ssi0   | socket: /run/a.sock                       | needs one 'tap' guest
          """)
  void aWrongFileIsRefusedWithItsPlace(String from, String to, String message) {
    assertThatThrownBy(() -> read(from, to))
        .isInstanceOf(ConfigException.class)
        .hasMessageStartingWith("guest.yaml:1")
        .hasMessageContaining(message);
  }
}
