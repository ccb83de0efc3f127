package braid.release;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/// The guests' addresses that a release has saved are in force with this build.
@Tag("real")
@Tag("extended")
class ReleasedAddressesTest {
  static List<Release> releases() {
    return Release.since("1f4ec5c8");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void eachDeviceKeepsItsAddressAndTheNextChangeLosesNone(Release release, @TempDir Path stored)
      throws Exception {
    StoredFiles.unpack(release, stored);
    Path host = stored.resolve("addresses");
    JsonNode saved = Json.parse(Files.readString(host.resolve("state.json")));

    ScriptedHost.run(
        host,
        StoredFiles.BRIDGED_HOST
            + """
            braid status -o json >status-now.json
            braid guests add later view=on
            """);

    assertThat(StoredFiles.devices(host.resolve("status-now.json")))
        .anyMatch(device -> device.matches("vm1 .* 02:00:00:00:00:01"))
        .containsExactlyInAnyOrderElementsOf(StoredFiles.devices(host.resolve("status.json")));
    JsonNode rewritten = Json.parse(Files.readString(host.resolve("state.json")));
    assertThat(rewritten.required("guests").has("later")).isTrue();
    for (String section : List.of("address-overrides", "guests", "guest-options")) {
      assertThat(saved.required(section)).isNotEmpty();
      assertThat(rewritten.required(section).properties())
          .containsAll(saved.get(section).properties());
    }
  }
}
