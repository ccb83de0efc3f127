package braid.daemon.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.daemon.config.ConfigException;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.NodeYaml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateFileTest {
  /// Format 1 as users have it. Later versions must read this text unchanged.
  private static final String FORMAT_1 =
      """
      {"format": 1,
       "nics": {"second": {"packet": "eth1"}},
       "bonds": {"all": {"primary": "second"}},
       "guests": {"vm2": {"socket": "/run/braid/vm2.sock", "bond": "all", "vlan": "20"},
                  "lost": {"tap": "braid0", "bond": "gone"}},
       "bridges": {"vmbr0": {"hold": "5s"}}}
      """;

  @TempDir Path folder;

  private StateFile file(String text) throws IOException {
    return new StateFile(Files.writeString(folder.resolve("state.json"), text));
  }

  @Test
  void formatOneOpensWholeAndAnEntryThatDoesNotFitStopsNoOther() throws IOException {
    NodeConfig plain =
        NodeYaml.read(
            Files.writeString(
                folder.resolve("braid.yaml"),
                "{node: a, nics: {lan: {packet: eth0}}, bonds: {all: {members: ['*']}}}"));
    Map<String, String> unfit = new HashMap<>();

    NodeConfig config = file(FORMAT_1).read().over(plain, unfit);

    assertThat(config.nic("second").orElseThrow().interfaceName()).isEqualTo("eth1");
    assertThat(config.bond("all").orElseThrow().texts()).containsEntry("primary", "second");
    assertThat(config.guest("vm2").orElseThrow().vlan()).isEqualTo(20);
    assertThat(config.bridge("vmbr0").orElseThrow().bond().settings().health().holdNanos())
        .isEqualTo(5_000_000_000L);
    assertThat(unfit).containsOnlyKeys("guest lost");
  }

  @Test
  void aGuestsViewIsStoredWhereOlderReleasesIgnoreIt() {
    Map<String, String> settings = Map.of("socket", "/run/a.sock", "bond", "all", "view", "on");

    SavedState state = SavedState.EMPTY.with(SavedState.Section.GUEST, "a", settings);

    assertThat(state.json().at("/guests/a").propertyNames()).containsOnly("socket", "bond");
    assertThat(SavedState.of(state.json()).settings(SavedState.Section.GUEST, "a"))
        .isEqualTo(settings);
    assertThat(state.without(SavedState.Section.GUEST, "a").json().toString())
        .doesNotContain("view");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{\"format\": 2}",
        "{\"format\": 1, \"guests\": {\"a\": {\"vlan\": 3}}}"
      })
  void anotherFormIsRefused(String text) throws IOException {
    assertThatThrownBy(file(text)::read)
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("cannot be read");
  }

  @Test
  void aChangeThatFailsLeavesTheFileAsItWas() throws IOException {
    StateFile file = file(FORMAT_1);
    Runnable refused =
        () -> {
          throw new ConfigException("here", "refused");
        };

    assertThatThrownBy(() -> file.replace(SavedState.EMPTY, refused, () -> {}))
        .hasMessageContaining("refused");

    assertThat(file.path()).hasContent(FORMAT_1);
    assertThat(folder.toFile().list()).containsExactly("state.json");
  }
}
