package braid.release;

import static org.awaitility.Awaitility.await;

import braid.cli.BraidJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A process of the build on the class path: a node with one guest, in a network of its own.
final class SingleNode implements AutoCloseable {
  private final Process process;
  private final Path socket;

  SingleNode(Path scratch) throws IOException {
    socket = scratch.resolve("vm.sock");
    Path log = scratch.resolve("node.log");
    Path config =
        Files.writeString(
            scratch.resolve("node.yaml"),
            """
            node: a
            nics: {a0: {packet: eth0}}
            guests: {vm: {socket: vm.sock, nic: a0}}
            control: control.sock
            """);
    List<String> command = BraidJvm.command(List.of(), "node", "--config", config.toString());
    String network = "ip link add eth0 up type veth peer name lan; ip link set lan up";
    command.addAll(0, List.of("unshare", "--net", "sh", "-ec", network + "; exec \"$@\"", "-"));
    process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    boolean ready = false;
    try {
      await().atMost(Duration.ofMinutes(2)).until(() -> !process.isAlive() || Files.exists(socket));
      ready = process.isAlive();
    } finally {
      if (!ready) {
        close();
      }
    }
    if (!ready) {
      throw new AssertionError("the node did not start:\n" + Files.readString(log));
    }
  }

  Path socket() {
    return socket;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
