package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.PemFiles;
import braid.pki.Validity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two nodes of one host that share memory, and one of them is killed.
@Tag("real")
@Tag("extended")
class SharedMemoryNodesTest {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final String NIC =
      "nics: {t0: {tap: bm%d}}".formatted(ProcessHandle.current().pid());
  private static final String GUEST = "{h: {socket: h.sock, nic: t0}}";

  @TempDir private Path folder;
  private final List<Process> nodes = new ArrayList<>();

  @BeforeEach
  void makeCertificates() {
    SecureRandom random = new SecureRandom();
    Instant now = Instant.now();
    Identity ca = Certificates.authority("lab", Validity.days(now, 2), random);
    PemFiles.write(folder, PemFiles.AUTHORITY, ca, false);
    for (String node : List.of("a", "b")) {
      Identity one = Certificates.issue(ca, node, Validity.days(now, 1), random);
      PemFiles.write(folder, node, one, false);
    }
  }

  @AfterEach
  void end() throws InterruptedException {
    for (Process node : nodes) {
      node.destroy();
      assertThat(node.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }
  }

  /// With `transport: shm` there is no connection but through the memory.
  @Test
  void theOtherNoticesAKillAndFindsTheNextProcessInTheSameMemory() throws Exception {
    start("a", "a1", "bonds: {all: {members: [b/t0]}}", "{g: {socket: g.sock, bond: all}}");
    Process b = start("b", "b1", NIC, GUEST);
    says("a1", 0, "fabric: b/t0 (all)", "is connected");
    says("b1", 0, "fabric: a/t0 (all)", "is connected");
    int before = Files.readString(folder.resolve("a1")).length();
    b.destroyForcibly(); // kill -9
    says("a1", before, "fabric: b/t0 (all)", "is lost");
    start("b", "b2", NIC, GUEST);
    says("b2", 0, "fabric: a/t0 (all)", "is connected");
    assertThat(folder.resolve("a1")).content().doesNotContain("\tat ");
  }

  /// Waits for a line with these words, from that place in the log on.
  private void says(String log, int from, String who, String what) {
    await()
        .atMost(PATIENCE)
        .until(() ->
            Files.readString(folder.resolve(log))
                .substring(from)
                .lines()
                .anyMatch(line -> line.contains(who) && line.contains(what)));
  }

  private Process start(String name, String log, String ports, String guests) throws IOException {
    Path config =
        Files.writeString(
            folder.resolve(log + ".yaml"),
            """
            node: NODE
            PORTS
            guests: GUESTS
            fabric:
              listen: "127.0.0.1:0"
              ca: ca.pem
              cert: NODE.pem
              key: NODE.key
              transport: shm
              shm: memory
              coherent: on
            directory: {kind: file, path: map}
            control: NODE.sock
            """
                .replace("NODE", name)
                .replace("PORTS", ports)
                .replace("GUESTS", guests));
    Process node = ShutdownTest.start(config, folder.resolve(log));
    nodes.add(node);
    return node;
  }
}
