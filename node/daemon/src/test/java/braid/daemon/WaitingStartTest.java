package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.NodeView;
import braid.control.health.Condition;
import braid.daemon.config.NodeYaml;
import braid.kernel.net.Tap;
import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.PemFiles;
import braid.pki.Validity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node starts without what the host lacks, says so, and takes it when it is there.
@Tag("real")
@Tag("extended")
class WaitingStartTest {
  private static final String ID = "bw" + ProcessHandle.current().pid() + "-";
  private static final String BASE = "node: a\ncontrol: node.sock\n";

  @TempDir Path dir;

  private Path write(String yaml) throws IOException {
    return Files.writeString(dir.resolve("braid.yaml"), BASE + yaml.replace("ID", ID));
  }

  private Node start(String yaml) throws IOException {
    Path file = write(yaml);
    return Node.start(
        NodeYaml.located(file), new Node.Source("file", () -> NodeYaml.located(file)), () -> {});
  }

  private static List<String> conditions(Node node, String kind) {
    return node.status().conditions().stream()
        .filter(one -> one.kind().equals(kind))
        .map(Condition::line)
        .toList();
  }

  @Test
  void aNicJoinsItsBondWhenItsInterfaceAppears() throws IOException {
    String yaml =
        "nics: {a0: {packet: ID0}, a1: {tap: ID1, bridge: IDb, uplink: ID2}}\nbonds: {b: {members: [a0, a1]}}\n";
    try (Node node = start(yaml)) {
      assertThat(conditions(node, "nic-missing"))
          .hasSize(2)
          .allMatch(line -> line.contains("no such interface"));
      write(yaml.replace("ID0}", "ID0, mtu: 1400}"));
      assertThat(node.reload()).containsExactly("nic a0 changed");
      try (Tap _ = Tap.open(ID + "0")) {
        await().until(() -> node.status().bonds().getFirst().up());
        try (Tap _ = Tap.open(ID + "2")) {
          await().until(() -> conditions(node, "nic-missing").isEmpty());
          await().until(() -> node.nics().nics().stream().allMatch(NodeView.Nic::up));
        }
      }
    }
  }

  @Test
  void aNicThatTheKernelRefusesLeavesTheOthersWorking() throws IOException {
    try (Node node =
        start(
            "nics: {a0: {tap: ID0, mtu: 65535}, a1: {tap: ID1}}\nbonds: {b: {members: [a0, a1]}}\n")) {
      assertThat(conditions(node, "nic-missing"))
          .singleElement()
          .asString()
          .contains("nic a0", "MTU");
      await().until(() -> node.status().bonds().getFirst().up());
    }
  }

  @Test
  void aGuestWaitsForItsFolderThroughAReload() throws IOException {
    String yaml =
        """
        nics: {a0: {tap: ID0}}
        guests:
          vm1: {socket: vm1.sock, nic: a0}
          vm2: {socket: vm2.sock, nic: a0, pcap: late/vm2.pcap}
          vm3: {socket: vm3.sock, nic: a0, socket-group: qemus}
        """;
    try (Node node = start(yaml)) {
      assertThat(node.status().guests()).extracting(NodeView.Guest::name).containsExactly("vm1");
      assertThat(conditions(node, "config")).hasSize(2);
      write(yaml.replace(", socket-group: qemus", ""));
      assertThat(node.reload()).containsExactly("guest vm3 added");
      assertThat(conditions(node, "config"))
          .singleElement()
          .asString()
          .contains("'pcap' of guest vm2");
      Files.createDirectory(dir.resolve("late"));
      await().until(() -> conditions(node, "config").isEmpty());
      assertThat(node.status().guests()).hasSize(3);
      assertThat(node.reload()).isEmpty();
    }
  }

  @Test
  void metricsWaitForTheirPort() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    ServerSocket taken = new ServerSocket(0, 1, loopback);
    int port = taken.getLocalPort();
    try (Node node = start("nics: {a0: {tap: ID0}}\nmetrics: 127.0.0.1:" + port + "\n")) {
      assertThat(conditions(node, "config"))
          .singleElement()
          .asString()
          .contains("metrics cannot listen");
      taken.close();
      await().until(() -> conditions(node, "config").isEmpty());
      try (Socket client = new Socket(loopback, port)) {
        assertThat(client.isConnected()).isTrue();
      }
    }
  }

  @Test
  void guestsAreServedUntilTheCertificatesComeAndTheClusterIsJoined() throws IOException {
    String yaml =
        """
        nics: {a0: {tap: ID0}}
        guests: {vm1: {socket: vm1.sock, nic: a0}}
        fabric: {listen: "127.0.0.1:0", ca: ca.pem, cert: a.pem, key: a.key}
        directory: {kind: file, path: map}
        """;
    try (Node node = start(yaml);
        TestGuest guest = new TestGuest(dir.resolve("vm1.sock"))) {
      await().until(guest::up);
      assertThat(conditions(node, "config")).singleElement().asString().contains("no such file");
      SecureRandom random = new SecureRandom();
      Identity ca = Certificates.authority("lab", Validity.days(Instant.now(), 400), random);
      PemFiles.write(dir, PemFiles.AUTHORITY, ca, false);
      PemFiles.write(
          dir, "a", Certificates.issue(ca, "a", Validity.days(Instant.now(), 300), random), false);
      await().until(() -> conditions(node, "config").isEmpty());
      await().until(() -> Files.exists(dir.resolve("map")));
    }
    try (Node node = start(yaml.replace("127.0.0.1:0", "192.0.2.1:7440"))) {
      assertThat(conditions(node, "config")).as("an absent address keeps nothing closed").isEmpty();
    }
  }
}
