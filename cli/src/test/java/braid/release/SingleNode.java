package braid.release;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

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
    process =
        new ProcessBuilder(
                "unshare",
                "--net",
                "sh",
                "-ec",
                "ip link add eth0 up type veth peer name lan; ip link set lan up; exec \"$@\"",
                "-",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                "braid.cli.Braid",
                "node",
                "--config",
                config.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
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
