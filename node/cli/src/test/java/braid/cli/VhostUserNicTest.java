package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.ControlClient;
import braid.control.Json;
import braid.control.NodeView;
import braid.control.health.Condition;
import braid.daemon.TestGuest;
import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node whose NIC is a port of a software switch, here of a second node.
@Tag("real")
class VhostUserNicTest {
  private static final long VM = 0x0200_0000_0001L;
  private static final long PEER = 0x0200_0000_0002L;
  private static final List<String> WITHOUT_IO_URING =
      List.of(Checkout.file("dev.d/without-io-uring").toString());
  private static final String SWITCH =
      """
      nics: {a0: {tap: brd-a0}}
      guests: {port0: {socket: port0.sock, nic: a0}, port1: {socket: port1.sock, nic: a0}}
      """;
  private static final String HOST =
      """
      nics: {lan: {vhost-user: port0.sock, speed: 1000}}
      bonds: {all: {members: [lan]}}
      guests: {vm: {socket: vm.sock, bond: all}}
      """;

  @TempDir Path folder;
  private final List<Process> nodes = new ArrayList<>();

  @AfterEach
  void stopNodes() throws InterruptedException {
    for (Process node : nodes) {
      node.destroyForcibly().waitFor();
    }
  }

  @Test
  void withoutIoUringItCarriesFramesAndOutlivesItsBackEnd() throws Exception {
    Process lan = start("switch", SWITCH, List.of());
    start("host", HOST, WITHOUT_IO_URING, "--allow-poll-fallback");
    assertThat(status("host").notes()).singleElement().asString().contains("ppoll");
    assertThat(braid("status", "--socket", "host.control")).containsPattern("note +runs on ppoll");
    try (TestGuest vm = new TestGuest(folder.resolve("vm.sock"))) {
      exchangeFrames(vm);

      lan.destroyForcibly().waitFor();
      await().until(() -> !vm.up());
      await().untilAsserted(() -> assertThat(conditions()).contains("whether the back-end"));

      start("switch", SWITCH, List.of());
      exchangeFrames(vm);
    }
  }

  @Test
  void aMissingSocketAndAKernelNicOnTheFallbackAreNamedWithTheirRemedies() throws Exception {
    String nics = "nics: {lan: {vhost-user: port0.sock}, a0: {tap: brd-a0}}\n";
    start("host", nics, WITHOUT_IO_URING, "--allow-poll-fallback");
    assertThat(conditions())
        .contains(
            folder.resolve("port0.sock") + ", does not exist", "Start the vhost-user back-end")
        .contains("nic a0 needs io_uring");
  }

  @Test
  void theFallbackIsNotUsedWhereIoUringWorks() throws Exception {
    start("switch", SWITCH, List.of(), "--allow-poll-fallback");
    assertThat(status("switch").notes()).isEmpty();
  }

  private void exchangeFrames(TestGuest vm) {
    try (TestGuest peer = new TestGuest(folder.resolve("port1.sock"))) {
      await().until(() -> reaches(vm, VM, peer));
      await().until(() -> reaches(peer, PEER, vm));
    }
  }

  private static boolean reaches(TestGuest sender, long mac, TestGuest receiver) {
    sender.send(mac);
    return receiver.received(mac) > 0;
  }

  /// Starts a node in a network namespace of its own, and waits until it is ready.
  private Process start(String name, String yaml, List<String> wrapper, String... options)
      throws IOException {
    String head = "node: %1$s\ncontrol: %1$s.control\nstate: %1$s.json\n".formatted(name);
    Path file = Files.writeString(folder.resolve(name + ".yaml"), head + yaml);
    Path log = folder.resolve(name + ".log");
    List<String> command = new ArrayList<>(List.of("unshare", "--net"));
    command.addAll(wrapper);
    command.addAll(BraidJvm.command(List.of(), "node", "--config", file.toString()));
    command.addAll(List.of(options));
    Process node =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    nodes.add(node);
    await().untilAsserted(() -> assertThat(log).content().contains("node is ready"));
    return node;
  }

  private NodeView.Status status(String node) {
    try (ControlClient client = ControlClient.connect(folder.resolve(node + ".control"))) {
      return Json.read(NodeView.Status.class, client.ask("status", Json.object()));
    }
  }

  private String conditions() {
    return status("host").conditions().stream().map(Condition::line).toList().toString();
  }

  private String braid(String... arguments) throws IOException {
    return new ProcessBuilder(BraidJvm.command(List.of(), arguments))
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .start()
        .inputReader()
        .readAllAsString();
  }
}
