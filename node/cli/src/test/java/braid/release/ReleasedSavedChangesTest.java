package braid.release;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.Json;
import braid.directory.Roster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// What an operator changed with a release's commands is still in force with this build.
@ParameterizedClass
@MethodSource("releases")
class ReleasedSavedChangesTest {
  private final Release release;

  @TempDir Path stored;

  ReleasedSavedChangesTest(Release release) {
    this.release = release;
  }

  /// The oldest release saved no changes.
  static List<Release> releases() {
    return Release.all().stream().skip(1).toList();
  }

  @Test
  @Tag("real")
  void savedNicsBondOptionsGuestsAndBridgesAreInForceAndSurviveTheNextChange() throws Exception {
    StoredFiles.unpack(release, stored);
    JsonNode saved = read("state.json");

    ScriptedHost.run(
        stored.resolve("saved"),
        StoredFiles.BRIDGED_HOST
            + """
            braid status -o json >status-now.json
            braid guests add later view=on
            """);

    JsonNode before = read("status.json");
    JsonNode now = read("status-now.json");
    assertThat(now.required("failures")).isEmpty();
    assertThat(now.required("unsaved")).isEmpty();
    assertThat(now.required("guests").findValuesAsString("name"))
        .containsExactlyInAnyOrder("vm1", "vm2", "containers");
    assertSame(before, now, "guests", "socket", "tap", "mac", "mtu", "queues", "uplink", "mode");
    assertSame(before, now, "bridges", "uplink", "standby");
    assertSame(before, now, "bonds", "options");
    assertThat(named(now, "bonds", "all").at("/options/primary").stringValue()).isEqualTo("second");
    assertThat(named(now, "bonds", "vmbr0").at("/options/hold").stringValue()).isEqualTo("5s");
    JsonNode rewritten = read("state.json");
    assertThat(((ObjectNode) rewritten.required("guests")).remove("later")).isNotNull();
    for (String section : List.of("guest-options", "guest-commands")) {
      ((ObjectNode) rewritten.required(section)).remove("later");
    }
    assertThat(rewritten.properties()).containsAll(saved.properties());
  }

  @Test
  void theVotersAndTheRemovedNodesAreKnown() throws IOException {
    StoredFiles.unpack(release, stored);

    Roster roster = Roster.read(stored.resolve("roster"), "alpha").orElseThrow();

    assertThat(roster.voters()).containsExactly("alpha");
    assertThat(roster.revocations().cutoffs()).containsOnlyKeys("gamma");
  }

  private JsonNode read(String file) throws IOException {
    return Json.parse(Files.readString(stored.resolve("saved").resolve(file)));
  }

  /// Each entry of a list in the release's status still has all its fields, and these have the same
  /// values. An object may have gained fields.
  private static void assertSame(JsonNode before, JsonNode now, String list, String... fields) {
    assertThat(before.required(list)).isNotEmpty();
    for (JsonNode old : before.required(list)) {
      JsonNode entry = named(now, list, old.required("name").stringValue());
      assertThat(entry.propertyNames()).containsAll(old.propertyNames());
      for (String field : fields) {
        if (old.required(field).isObject()) {
          assertThat(entry.required(field).properties()).containsAll(old.get(field).properties());
        } else {
          assertThat(entry.get(field)).as("%s of %s", field, entry).isEqualTo(old.get(field));
        }
      }
    }
  }

  private static JsonNode named(JsonNode status, String list, String name) {
    return status
        .required(list)
        .valueStream()
        .filter(entry -> entry.required("name").stringValue().equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + name + " in " + status.get(list)));
  }
}
