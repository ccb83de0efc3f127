package braid.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.daemon.config.BridgeSpec;
import braid.daemon.config.Field;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real")
class WatchdogTest {
  private static final String BRIDGE = "no-such-bridge";

  @Test
  void aSlowSetupDoesNotStartTheRecovery() {
    BridgeSpec bridge = BridgeSpec.read(BRIDGE, Field.ofTexts("bridge", "test", Map.of()));
    try (Watchdog watchdog = new Watchdog(bridge)) {
      assertThat(watchdog.armForSetup(Integer.MAX_VALUE)).isTrue();
      ProcessHandle shell = await().until(WatchdogTest::shells, all -> !all.isEmpty()).getFirst();

      await()
          .during(Duration.ofSeconds(3))
          .failFast(() -> assertThat(shell.children()).isEmpty())
          .until(shell::isAlive);

      assertThat(watchdog.feed(0)).isTrue();
    }
  }

  private static List<ProcessHandle> shells() {
    return ProcessHandle.current()
        .children()
        .filter(child -> child.info().commandLine().orElse("").contains("braid-watchdog"))
        .filter(child -> child.info().commandLine().orElse("").contains(BRIDGE))
        .toList();
  }
}
