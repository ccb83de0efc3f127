package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.NodeView;
import braid.daemon.config.LocatedConfig;
import braid.daemon.config.NodeYaml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A node with three NICs on one LAN, whose control thread is stuck in a reload.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("real")
class BlockedControlThreadTest {
  private static final String ID = "bc" + ProcessHandle.current().pid() + "-";
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @TempDir Path dir;

  private final CompletableFuture<Void> reloading = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  private static void sh(String script) throws IOException, InterruptedException {
    Process shell = new ProcessBuilder("sh", "-ec", script.replace("ID", ID)).inheritIO().start();
    assertThat(shell.waitFor()).as(script).isZero();
  }

  @AfterEach
  void end() throws Exception {
    sh("for link in lan e0 e1 e2; do ip link delete ID$link; done");
  }

  private LocatedConfig readSlowly(Path file) {
    reloading.complete(null);
    released.join();
    return NodeYaml.located(file);
  }

  private static NodeView.Bond bond(Node node) {
    return node.status().bonds().getFirst();
  }

  @Test
  void aSilentPortIsLeftAndUsedAgainDuringTheReload() throws Exception {
    sh(
        "ip link add IDlan up type bridge; for n in 0 1 2; do"
            + " ip link add IDp$n up master IDlan type veth peer name IDe$n;"
            + " ip link set IDe$n up; done");
    Path file = dir.resolve("node.yaml");
    Files.writeString(
        file,
        """
        node: alpha
        nics: {a0: {packet: IDe0}, a1: {packet: IDe1}, a2: {packet: IDe2}}
        bonds: {all: {members: ["*"], primary: a0}}
        control: node.sock
        """
            .replace("ID", ID));
    var source = new Node.Source("node.yaml", () -> readSlowly(file));
    try (Node node = Node.start(NodeYaml.located(file), source, () -> {})) {
      await()
          .atMost(PATIENCE)
          .until(() ->
              node.nics().nics().stream().noneMatch(nic -> nic.lan().isEmpty())
                  && bond(node).members().stream().allMatch(it -> it.state().equals("up")));
      CompletableFuture<List<String>> reload = CompletableFuture.supplyAsync(node::reload);
      reloading.join();
      try {
        sh("ip link set IDp0 nomaster");
        await().atMost(PATIENCE).until(() -> List.of("a1", "a2").contains(bond(node).active()));

        sh("ip link set IDp0 master IDlan");
        await().atMost(PATIENCE).until(() -> bond(node).active().equals("a0"));
        assertThat(reload).isNotDone();
      } finally {
        released.complete(null);
      }
      assertThat(reload.join()).isEmpty();
    }
  }
}
