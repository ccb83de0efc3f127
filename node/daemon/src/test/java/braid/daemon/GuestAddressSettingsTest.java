package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.control.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// `mac`, `allow` and `anti-spoof` are set by command for a guest of the configuration file.
@Tag("real")
@Tag("extended")
class GuestAddressSettingsTest extends GuestOnLanFixture {
  private JsonNode saved() throws IOException {
    return Json.parse(Files.readString(folder.resolve("state.json")));
  }

  @Test
  void theyApplyToARunningGuestAndAreStoredApartFromTheOtherOverrides() throws IOException {
    try (TestGuest machine = connect("vm1")) {
      reachesTheLan(machine, MACHINE);
      set(Map.of("view", "on", "mac", text(MACHINE), "allow", text(CONTAINER)));
      reachesTheLan(machine, CONTAINER);
      reachesTheLan(machine, MACHINE);
    }
    try (TestGuest next = connect("vm1")) {
      assertThat(next.offered()).isEqualTo(MACHINE);
    }
    assertThat(saved().at("/overrides/vm1").propertyNames()).containsExactly("view");

    set(Map.of("view", ""));
    restart();
    assertThat(unit("vm1").spec().allow()).containsExactly(CONTAINER);

    set(Map.of("mac", "", "allow", ""));
    assertThat(unit("vm1").spec().learns()).isTrue();
    assertThat(saved().toString()).doesNotContain("vm1");
  }

  @Test
  void antiSpoofingCanBeTurnedOffThoughTheFileHasAnAllowList() {
    assertThat(node.provisioning().setGuest("fixed", Map.of("anti-spoof", "off"))).isTrue();
    try (TestGuest machine = connect("fixed")) {
      reachesTheLan(machine, CONTAINER);
    }
  }

  @Test
  void wrongValuesChangeNothing() {
    assertThatThrownBy(() -> set(Map.of("mac", "01:00:5e:00:00:01")))
        .hasMessageContaining("unicast");
    assertThatThrownBy(() -> set(Map.of("mac", text(FIXED)))).hasMessageContaining("same MAC");
    assertThatThrownBy(() -> set(Map.of("allow", text(CONTAINER))))
        .hasMessageContaining("without 'mac'");
    try (TestGuest machine = connect("vm1")) {
      reachesTheLan(machine, MACHINE);
      assertThatThrownBy(() -> set(Map.of("mac", text(MACHINE), "allow", text(FIXED))))
          .hasMessageContaining("same address");
      reachesTheLan(machine, MACHINE);
    }
    assertThat(folder.resolve("state.json")).doesNotExist();
  }

  @Test
  void aMachineKeepsItsAddressWhenItsGuestBecomesPerNic() {
    set(Map.of("transparent", "on"));
    try (TestGuest machine = connect("vm1")) {
      reachesTheLan(machine, MACHINE);
      await().until(() -> unit("vm1").address() == MACHINE);
    }
    await().until(() -> unit("vm1").address() == 0);

    set(Map.of("per-nic", "on"));

    assertThat(unit("vm1").spec().mac()).isEqualTo(MACHINE);
    try (TestGuest machine = connect("vm1")) {
      reachesTheLan(machine, MACHINE);
    }
  }
}
