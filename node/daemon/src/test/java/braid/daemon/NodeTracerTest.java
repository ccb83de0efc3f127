package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.control.NodeView;
import braid.control.PingAnswer;
import braid.control.RefusedException;
import braid.control.TraceRequest;
import braid.control.TraceRequest.End;
import braid.control.TraceRequest.Payload;
import braid.control.TraceResult;
import braid.control.health.Finding;
import braid.control.health.Level;
import braid.daemon.config.NodeYaml;
import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.PemFiles;
import braid.pki.Validity;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Two nodes, and the way of a guest's frame from one out through the NIC of the other.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("real")
class NodeTracerTest {
  private static final String ID = "bw" + ProcessHandle.current().pid() + "-";
  private static final long FAR = 0x0200_0000_0fffL;

  @TempDir Path dir;

  private Node start(String name, String rest) throws IOException {
    Path file = dir.resolve(name + ".yaml");
    Files.writeString(
        file,
        """
        node: NAME
        control: NAME.sock
        directory: {path: map}
        fabric: {listen: '127.0.0.1:0', ca: ca.pem, cert: NAME.pem, key: NAME.key}
        """
                .replace("NAME", name)
            + rest.replace("ID", ID));
    return Node.start(NodeYaml.located(file), new Node.Source(file.toString(), null), () -> {});
  }

  private void certificates() {
    SecureRandom random = new SecureRandom();
    Instant now = Instant.now();
    Identity ca = Certificates.authority("lab", Validity.days(now, 10), random);
    PemFiles.write(dir, PemFiles.AUTHORITY, ca, false);
    for (String node : List.of("alpha", "beta")) {
      Identity made = Certificates.issue(ca, node, Validity.days(now, 9), random);
      PemFiles.write(dir, node, made, true);
    }
  }

  private static long sent(Node node, String nic) {
    return node.status().ports().stream()
        .filter(port -> port.kind() == NodeView.PortKind.NIC && port.name().equals(nic))
        .mapToLong(port -> port.counters().get("tx_frames"))
        .sum();
  }

  @Test
  void aFrameLeavesThroughTheOtherNodeAsTracedAndThatNodeAnswers() throws IOException {
    certificates();
    try (Node beta =
            start("beta", "nics:\n  b0: {tap: ID0, bridge: IDb}\n  b1: {tap: ID1, bridge: IDb}\n");
        Node alpha =
            start(
                "alpha",
                "nics:\n  a0: {tap: ID2}\nbonds:\n  bond0: {members: [a0, beta/b0], hold: 0,"
                    + " announce-count: 0}\nguests:\n  vm1: {socket: vm1.sock, bond: bond0}\n");
        TestGuest guest = new TestGuest(dir.resolve("vm1.sock"))) {
      await()
          .until(() ->
              alpha.status().bonds().getFirst().members().size() == 2
                  && alpha.status().bonds().getFirst().members().stream()
                      .allMatch(member -> member.state().equals("up")));
      alpha.setActive("bond0", "beta/b0");
      End to = new End(InetAddress.ofLiteral("10.0.0.9"), 53);
      TraceResult way = alpha.ways().trace(new TraceRequest("vm1", to, null, FAR, Payload.UDP, 0));
      assertThat(way.ends()).as("%s", way).isEqualTo(List.of("beta/b0"));
      long before = sent(beta, "b0");
      await().until(guest::up);
      guest.send(guest.offered());
      await().until(() -> sent(beta, "b0") > before);
      PingAnswer answer = alpha.ways().ping("beta");
      assertThat(answer.micros()).as("%s", answer).isPositive();
      assertThat(answer.nic()).isEqualTo("beta/b0");
      assertThat(alpha.ways().ping("beta/b0").connected()).isTrue();
      assertThatThrownBy(() -> alpha.ways().ping("gamma"))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("no bond of this node uses a NIC of 'gamma'");
      assertThat(alpha.ways().checkPeers())
          .allSatisfy(found -> assertThat(found.level()).as("%s", found).isEqualTo(Level.OK))
          .extracting(Finding::subject)
          .containsExactly("beta MTU", "beta clock", "beta fabric");
    }
  }
}
