package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.daemon.config.NodeYaml;
import braid.guest.ssi.SsiStack;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What a node tells a program's stack of its per-NIC guest.
@Timeout(60)
@Tag("real")
class LibraryOnNodeTest {
  private static final long GUEST = 0x0200_0000_0011L;
  private static final String FILE =
      """
      node: alpha
      nics: {a0: {tap: ID0}, a1: {tap: ID1}}
      bonds: {all: {members: [a0, a1]}}
      guests: {app: {socket: app.sock, bond: all, mac: "02:00:00:00:00:11"}}
      control: node.sock
      state: state.json
      """;

  @TempDir Path dir;
  private final Worker worker = new Worker("app", Clock.SYSTEM, new IoUring(64), 0).start();
  private Node node;

  @BeforeEach
  void start() throws IOException {
    String text = FILE.replace("ID", "bl" + ProcessHandle.current().pid() + "-");
    Path file = Files.writeString(dir.resolve("braid.yaml"), text);
    var source = new Node.Source(file.toString(), () -> NodeYaml.located(file));
    node = Node.start(NodeYaml.located(file), source, () -> {});
    assertThat(node.provisioning().setGuest("app", Map.of("per-nic", "on"))).isTrue();
  }

  @AfterEach
  void end() {
    worker.close();
    node.close();
  }

  @Test
  void aFurtherDeviceNamesTheGuestsAddressAndTheNodesDrops() throws InterruptedException {
    SsiStack.Builder second = SsiStack.builder().sockets(List.of(dir.resolve("app@2.sock")));
    try (SsiStack foreign = second.mac(0x02aa_bbcc_dd01L).open(worker)) {
      // It announces its address.
      await().until(() -> foreign.problems().toString().contains("tx_drop_node_address"));
    }

    List<Path> sockets = List.of(dir.resolve("absent.sock"), dir.resolve("app@2.sock"));
    try (SsiStack own = SsiStack.builder().sockets(sockets).open(worker)) {
      assertThat(own.awaitLink(Duration.ofSeconds(30))).isTrue();
      await().until(() -> !own.nics().isEmpty());

      assertThat(own.mac()).isEqualTo(GUEST);
      assertThat(own.problems()).noneMatch(it -> it.contains("tx_drop_node"));
    }
  }
}
