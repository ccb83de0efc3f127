package braid.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.net.BridgePorts.Vlans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a node knows of a bridge's uplink after a restart.
class LastUplinkTest {
  private static final List<Vlans> TRUNK =
      List.of(new Vlans(1, 1, true, true), new Vlans(2, 4094, false, false));

  @TempDir Path folder;

  private LastUplink start(String bridge) {
    return new LastUplink(folder.resolve("state.json"), bridge);
  }

  @Test
  void eachBridgeKeepsItsLastUplinkUntilItIsUnprotected() {
    start("vmbr0").remember("eno1", List.of());
    start("vmbr0").remember("enp5s0", TRUNK);

    assertThat(start("vmbr0").name()).contains("enp5s0");
    assertThat(start("vmbr0").vlans()).isEqualTo(TRUNK);
    assertThat(start("vmbr1").name()).isEmpty();

    start("vmbr0").forget();

    assertThat(folder).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\0\0\0\0\0", "two words", "a-name-that-is-too-long"})
  void aDamagedFileCountsAsNone(String text) throws IOException {
    start("vmbr0").remember("eno1", List.of());
    Files.writeString(folder.resolve("state.json.uplinks/vmbr0"), text);

    assertThat(start("vmbr0").name()).isEmpty();
  }

  @Test
  void aNameThatCannotBeWrittenIsKeptInMemory() throws IOException {
    Files.createFile(folder.resolve("state.json.uplinks"));
    LastUplink uplink = start("vmbr0");

    uplink.remember("eno1", List.of());

    assertThat(uplink.name()).contains("eno1");
  }
}
