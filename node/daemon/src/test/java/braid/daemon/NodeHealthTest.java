package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.control.EventHub;
import braid.control.NodeEvent;
import braid.control.health.Condition;
import braid.control.health.Level;
import braid.daemon.config.NodeYaml;
import braid.directory.FileDirectory;
import braid.kernel.net.Netlink;
import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.PemFiles;
import braid.pki.Validity;
import braid.port.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A running node with TAPs of the kernel reports its conditions.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("real")
@Tag("extended")
class NodeHealthTest {
  private static final String ID = "bh" + ProcessHandle.current().pid() + "-";

  @TempDir Path dir;

  private @Nullable Node node;

  @AfterEach
  void end() {
    if (node != null) {
      node.close();
    }
  }

  private Node start(String text) throws IOException {
    // Where libvirt is installed its QEMU is expected at guests' sockets.
    Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path file = dir.resolve("braid.yaml");
    Files.writeString(file, text.replace("ID", ID));
    Node started =
        Node.start(
            NodeYaml.located(file),
            new Node.Source(file.toString(), () -> NodeYaml.located(file)),
            () -> {});
    node = started;
    return started;
  }

  private static List<String> conditions(Node node) {
    return node.status().conditions().stream()
        .map(each -> each.level() + " " + each.kind() + " " + each.subject())
        .filter(line -> !line.contains(" thread ") && !line.contains(" memory "))
        .toList();
  }

  @Test
  void anLacpBondWithoutAPartnerIsSaid() throws Exception {
    Node node =
        start(
            """
            node: alpha
            nics:
              a0: {tap: ID0}
            bonds:
              bond0: {members: [a0], mode: 802.3ad}
            control: node.sock
            """);
    await()
        .untilAsserted(
            () -> assertThat(conditions(node)).contains("WARNING lacp-no-partner bond0"));
    node.setOptions("bond0", Map.of("mode", "active-backup"));
    await()
        .untilAsserted(() -> assertThat(conditions(node)).noneMatch(line -> line.contains("lacp")));
  }

  @Test
  void aTapThatLeadsNowhereIsNoMemberByPatternAndSaidUntilItIsConnected() throws Exception {
    Node node =
        start(
            """
            node: alpha
            nics:
              a0: {tap: ID0, bridge: IDb}
              a1: {tap: ID1}
            bonds:
              bond0: {members: ["alpha/*"], mode: balance-rr}
            guests:
              vm1: {socket: vm1.sock, bond: bond0}
            control: node.sock
            """);
    await()
        .untilAsserted(() ->
            assertThat(conditions(node))
                .contains(
                    "WARNING nic-unconnected a0",
                    "WARNING nic-unconnected a1",
                    "FAULT bond-down bond0"));
    assertThat(node.bonds().getFirst().members()).isEmpty();
    try (Netlink netlink = new Netlink();
        EventHub.Reader events = node.events().subscribe(EventHub.HISTORY)) {
      netlink.join(ID + "1", ID + "b");
      // Each is the other's neighbour now.
      await().untilAsserted(() -> assertThat(conditions(node)).isEmpty());
      assertThat(node.bonds().getFirst().members())
          .extracting(member -> member.name())
          .containsExactlyInAnyOrder("a0", "a1");
      assertThat(cleared(events)).contains("bond0");
    }
  }

  private static List<String> cleared(EventHub.Reader events) throws InterruptedException {
    List<String> subjects = new ArrayList<>();
    EventHub.Entry entry = events.next(Duration.ofSeconds(2));
    while (entry != null) {
      if (entry.event() instanceof NodeEvent.ConditionCleared over) {
        subjects.add(over.subject());
      }
      entry = events.next(Duration.ofSeconds(2));
    }
    return subjects;
  }

  @Test
  void aNicWithoutConnectionIsAFaultForTheGuestBehindIt() throws Exception {
    Node node =
        start(
            """
            nics:
              a0: {tap: ID0}
            guests:
              vm1: {socket: vm1.sock, nic: a0, drop: 5}
            control: node.sock
            """);
    await()
        .untilAsserted(() ->
            assertThat(conditions(node))
                .containsExactly("FAULT nic-unconnected a0", "WARNING guest-drops vm1"));
    assertThat(node.status().ready()).isTrue();
    Condition nic = node.status().conditions().getFirst();
    assertThat(nic.level()).isEqualTo(Level.FAULT);
    assertThat(nic.line()).contains("in no bridge").contains("put " + ID + "0 into a bridge");
  }

  private static final String QUIET =
      """
      node: alpha
      nics:
        a0: {tap: ID0, bridge: IDb}
        a1: {tap: ID1, bridge: IDb}
      bonds:
        bond0: {members: [a0, MORE]}
      guests:
        vm1: {socket: vm1.sock, bond: bond0}
      control: node.sock
      directory: {path: map}
      fabric: {listen: '127.0.0.1:0', ca: ca.pem, cert: alpha.pem, key: alpha.key}
      """;

  private void certificates(Duration yet) {
    SecureRandom random = new SecureRandom();
    Instant now = Instant.now();
    Identity ca = Certificates.authority("lab", Validity.days(now, 3650), random);
    PemFiles.write(dir, PemFiles.AUTHORITY, ca, false);
    Validity validity = new Validity(now.minus(Duration.ofDays(300)), now.plus(yet));
    PemFiles.write(dir, "alpha", Certificates.issue(ca, "alpha", validity, random), true);
  }

  @Test
  void aPatternThatMatchesNothingIsSaidAndACertificateThatEndsSoon() throws Exception {
    certificates(Duration.ofDays(5));
    Node node = start(QUIET.replace("MORE", "beta/*, gamma/c0"));
    await()
        .untilAsserted(() ->
            assertThat(conditions(node))
                .containsExactly(
                    "WARNING certificate " + dir.resolve("alpha.pem"),
                    "WARNING pattern-empty bond0 beta/*",
                    "WARNING pattern-empty bond0 gamma/c0"));
  }

  @Test
  void reloadTakesANewCertificateAndRefusesAWrongOne() throws Exception {
    certificates(Duration.ofDays(5));
    Node node = start(QUIET.replace(", MORE", ""));
    Identity ca = PemFiles.read(dir, PemFiles.AUTHORITY);
    Validity validity = Validity.days(Instant.now(), 300);
    SecureRandom random = new SecureRandom();
    PemFiles.write(dir, "alpha", Certificates.issue(ca, "alpha", validity, random), true);
    assertThat(node.reload())
        .singleElement()
        .asString()
        .startsWith("certificate: the new " + dir.resolve("alpha.pem") + " is in use, until ");
    assertThat(conditions(node)).isEmpty();
    PemFiles.write(dir, "alpha", Certificates.issue(ca, "beta", validity, random), true);
    assertThatThrownBy(node::reload).hasMessageContaining("the certificate is for beta");
    assertThat(conditions(node))
        .containsExactly("WARNING certificate-refused " + dir.resolve("alpha.pem"));
  }

  @Test
  void allIsWellWhereNothingIsWrong() throws Exception {
    certificates(Duration.ofDays(300));
    Node node = start(QUIET.replace(", MORE", ""));
    await().untilAsserted(() -> assertThat(conditions(node)).isEmpty());
  }

  @Test
  void aNodeThatIsKilledIsMissedAndOneThatLeavesIsNot() throws Exception {
    certificates(Duration.ofDays(300));
    Node node = start(QUIET.replace(", MORE", ""));
    Path map = dir.resolve("map");
    FileDirectory leaving = FileDirectory.open(map, "gamma", Clock.sinceEpoch());
    FileDirectory killed = FileDirectory.open(map, "beta", Clock.sinceEpoch());
    await()
        .until(() -> node.status().directory().nodes().equals(List.of("alpha", "beta", "gamma")));
    leaving.close();
    // A killed process leaves its file behind.
    Path file = map.resolve("nodes").resolve("beta.json");
    byte[] last = Files.readAllBytes(file);
    killed.close();
    Files.write(file, last);
    await()
        .untilAsserted(
            () -> assertThat(conditions(node)).containsExactly("WARNING node-lost beta"));
    try (FileDirectory _ = FileDirectory.open(map, "beta", Clock.sinceEpoch())) {
      await().untilAsserted(() -> assertThat(conditions(node)).isEmpty());
    }
  }

  @Test
  void aFileThatIsRefusedIsAConditionUntilAGoodOneCame() throws Exception {
    certificates(Duration.ofDays(300));
    Node node = start(QUIET.replace(", MORE", ""));
    Path file = dir.resolve("braid.yaml");
    String good = Files.readString(file);
    Files.writeString(file, good + "nicz: {}\n");
    assertThatThrownBy(node::reload).hasMessageContaining("nicz");
    await()
        .untilAsserted(() -> assertThat(conditions(node)).containsExactly("WARNING config file"));
    Files.writeString(file, good);
    assertThat(node.reload()).isEmpty();
    await().untilAsserted(() -> assertThat(conditions(node)).isEmpty());
  }
}
