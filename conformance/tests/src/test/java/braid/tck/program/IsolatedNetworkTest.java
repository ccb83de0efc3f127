package braid.tck.program;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The echo server's addresses exist only in the gateway's namespace, so it can bind them only there.
@Tag("real")
class IsolatedNetworkTest {
  @Test
  void theServerListensInTheGatewaysNamespaceUntilItIsEnded(@TempDir Path folder) {
    Path started = folder.resolve("started");
    String command = "touch '" + started + "'; exec sleep 600";
    try (BackEndCommand gateway =
        new BackEndCommand(IsolatedNetwork.prefix(), command, List.of(), folder.resolve("log"))) {
      gateway.start();
      await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(started));
      Runnable end = gateway.startEchoServer(EchoServer.IPV4);
      try {
        assertThatThrownBy(() -> gateway.startEchoServer(EchoServer.IPV4))
            .hasMessageContaining("already in use");
      } finally {
        end.run();
      }
      gateway.startEchoServer(EchoServer.IPV4).run();
    }
  }
}
