package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.ControlClient;
import braid.control.Json;
import braid.daemon.TestGuest;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Running nodes of the release hand over to this build, and work beside it. `./dev test --all`
/// builds the release and names its launcher in `BRAID_RELEASED`.
@Tag("real")
@Tag("long")
class ReleasedUpgradeTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final List<String> NODES = List.of("a", "b", "c");

  @TempDir Path folder;
  private final List<TestGuest> guests = new ArrayList<>();
  private final String released = System.getenv("BRAID_RELEASED");
  private RunningHost host;

  @BeforeEach
  void makeHost() throws IOException {
    assertThat(released).as("BRAID_RELEASED, which ./dev test --all sets").isNotNull();
    host = new RunningHost(folder.resolve("logs"));
  }

  @AfterEach
  void end() throws IOException {
    try (RunningHost _ = host) {
      guests.forEach(TestGuest::close);
    }
  }

  @Test
  void guestsKeepTheirConnectionsThroughATakeover() throws Exception {
    Files.writeString(
        folder.resolve("a.yaml"),
        """
        node: a
        nics: {a0: {packet: eth0}, a1: {tap: brd-a1, bridge: br1, uplink: eth1}}
        guests: {one: {socket: one.sock, nic: a0}, two: {socket: two.sock, nic: a1}}
        control: a.control
        """);
    RunningHost.Typed old = start(released, "a", "");
    guests.add(new TestGuest(folder.resolve("one.sock")));
    guests.add(new TestGuest(folder.resolve("two.sock")));
    eachGuestReachesTheNext();

    RunningHost.Typed successor = start("braid", "a", "--takeover");

    assertThat(old.end()).isZero();
    eachGuestReachesTheNext();
    guests.forEach(TestGuest::close);
    guests.clear();
    successor.interrupt();
    successor.end();
    assertThat(host.run("ip link")).as("what the release changed").doesNotContain("br1", "braid.");
  }

  @Test
  void theReleaseTakesOverFromThisBuild() throws Exception {
    Files.writeString(
        folder.resolve("a.yaml"),
        """
        node: a
        nics: {a0: {packet: eth0}}
        guests: {one: {socket: one.sock, nic: a0}, two: {socket: two.sock, nic: a0}}
        control: a.control
        """);
    RunningHost.Typed newer = start("braid", "a", "--workers 2");
    guests.add(new TestGuest(folder.resolve("one.sock")));
    guests.add(new TestGuest(folder.resolve("two.sock")));
    eachGuestReachesTheNext();

    start(released, "a", "--takeover");

    assertThat(newer.end()).isZero();
    eachGuestReachesTheNext();
  }

  @Test
  void savedAddressesOfAGuestOfTheFileOutlastADowngrade() throws Exception {
    Files.writeString(
        folder.resolve("a.yaml"),
        """
        node: a
        nics: {a0: {packet: eth0}}
        guests: {one: {socket: one.sock, nic: a0}, two: {socket: two.sock, nic: a0}}
        control: a.control
        """);
    String socket = " --socket " + folder.resolve("a.control");
    long container = 0x5254_0000_0002L;
    RunningHost.Typed newer = start("braid", "a", "");
    assertThat(host.run("braid guest-config one --mac 52:54:00:00:00:01" + socket))
        .contains("<mac address='52:54:00:00:00:01'/>");
    host.run("braid guests set one view=on anti-spoof=on allow=52:54:00:00:00:02" + socket);
    guests.add(new TestGuest(folder.resolve("one.sock")));
    guests.add(new TestGuest(folder.resolve("two.sock")));
    eachGuestReachesTheNext();

    RunningHost.Typed older = start(released, "a", "--takeover");

    assertThat(newer.end()).isZero();
    JsonNode status = Json.parse(host.run("braid status -o json" + socket));
    assertThat(status.at("/guests/0/view").booleanValue()).isTrue();
    assertThat(status.path("conditions").toString()).doesNotContain("not in force");
    firstGuestReachesTheSecondFrom(container);
    host.run("braid guests set one view=" + socket);
    eachGuestReachesTheNext();

    start("braid", "a", "--takeover");

    assertThat(older.end()).isZero();
    firstGuestReachesTheSecondFrom(container);
    eachGuestReachesTheNext();
  }

  private void firstGuestReachesTheSecondFrom(long source) {
    guests.get(1).received(source);
    await()
        .atMost(PATIENCE)
        .until(() -> {
          guests.getFirst().send(source);
          return guests.get(1).received(source) > 0;
        });
  }

  @Test
  void aGuestThatHasBeenQuietSinceTheReleaseRanIsAnnouncedAfterAFailover() throws Exception {
    Files.writeString(
        folder.resolve("a.yaml"),
        """
        node: a
        nics: {a0: {packet: eth0}, a1: {packet: eth1}}
        bonds: {b: {members: [a0, a1], primary: a0, announce-count: 1}}
        guests: {quiet: {socket: quiet.sock, bond: b}, lan: {socket: lan.sock, nic: a1}}
        control: a.control
        """);
    RunningHost.Typed old = start(released, "a", "");
    await().atMost(PATIENCE).until(() -> Files.exists(folder.resolve("quiet.sock")));
    TestGuest quiet = new TestGuest(folder.resolve("quiet.sock"));
    TestGuest lan = new TestGuest(folder.resolve("lan.sock"));
    guests.addAll(List.of(quiet, lan));
    long mac = 0x5254_0000_0077L; // not the device's: only the old process knows it
    await()
        .atMost(PATIENCE)
        .until(() -> {
          quiet.send(mac);
          return lan.received(mac) > 0;
        });

    start("braid", "a", "--takeover");
    assertThat(old.end()).isZero();
    lan.received(mac);
    host.run("braid bond set-active b a1 --socket " + folder.resolve("a.control"));

    await().atMost(PATIENCE).until(() -> lan.received(mac) > 0);
  }

  @Test
  void aClusterUpgradesNodeByNode() throws Exception {
    configureCluster();
    List<RunningHost.Typed> old = new ArrayList<>();
    for (String node : NODES) {
      old.add(start(released, node, ""));
    }
    attachGuests();
    theClusterIsWhole();

    for (String node : NODES) {
      // The first has several workers while its peers have one.
      start("braid", node, node.equals("a") ? "--takeover --workers 4" : "--takeover");
      assertThat(old.get(NODES.indexOf(node)).end()).isZero();
      theClusterIsWhole();
      assertThat(host.run("braid cluster voters a b --socket " + folder.resolve("a.control")))
          .contains("voters: a b");
    }
  }

  @Test
  void aReleasedNodeFollowsARecovery() throws Exception {
    configureClusterWithOneVoter();
    RunningHost.Typed voter = start("braid", "a", "");
    start("braid", "b", "");
    start(released, "c", "");
    attachGuests();
    theClusterIsWhole();
    voter.interrupt();
    voter.end();

    String recover = "braid cluster recover --socket " + folder.resolve("b.control");
    host.run(recover);
    String atC = "braid cluster voters --socket " + folder.resolve("c.control");
    await().atMost(PATIENCE).until(() -> host.run(atC).strip().equals("voters: b"));
  }

  private void configureClusterWithOneVoter() throws Exception {
    configureCluster();
    for (String node : NODES) {
      Path file = folder.resolve(node + ".yaml");
      Files.writeString(file, Files.readString(file).replaceFirst(", b: .*}", "}"));
    }
  }

  private void attachGuests() throws Exception {
    for (String node : NODES) {
      Path socket = folder.resolve(node + ".sock");
      await().atMost(PATIENCE).until(() -> Files.exists(socket));
      guests.add(new TestGuest(socket));
    }
  }

  /// Each node's guest has only the NIC of the next node, so all of its frames cross the fabric.
  private void configureCluster() throws IOException {
    Validity validity = Validity.days(Instant.now(), 90);
    Identity ca = Certificates.authority("test", validity, new SecureRandom());
    PemFiles.write(folder, PemFiles.AUTHORITY, ca, false);
    for (int n = 0; n < NODES.size(); n++) {
      String node = NODES.get(n);
      PemFiles.write(
          folder, node, Certificates.issue(ca, node, validity, new SecureRandom()), false);
      Files.writeString(
          folder.resolve(node + ".yaml"),
          """
          node: NAME
          nics: {lan: {packet: eth#}}
          bonds: {next: {members: [NEXT/lan], ccm: 1s}}
          guests: {vm: {socket: NAME.sock, bond: next}}
          fabric: {listen: "10.0.0.1:744#", ca: ca.pem, cert: NAME.pem, key: NAME.key}
          directory:
            kind: jgroups
            bind: "10.0.0.1:755#"
            members: {a: "10.0.0.1:7550", b: "10.0.0.1:7551", c: "10.0.0.1:7552"}
            raft: raft-NAME
          control: NAME.control
          """
              .replace("NAME", node)
              .replace("NEXT", NODES.get((n + 1) % NODES.size()))
              .replace("#", String.valueOf(n)));
    }
  }

  private RunningHost.Typed start(String braid, String node, String flag) throws IOException {
    // From four processors on, the fabric runs on I/O threads.
    String environment =
        node.equals("b") ? "env BRAID_JAVA_OPTIONS=-XX:ActiveProcessorCount=8 " : "";
    RunningHost.Typed typed =
        host.type(
            environment + braid + " node --config " + folder.resolve(node + ".yaml") + " " + flag);
    typed.awaitText("node " + node + ": ready");
    return typed;
  }

  private void theClusterIsWhole() {
    eachGuestReachesTheNext();
    for (String node : NODES) {
      await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .untilAsserted(() -> {
            try (ControlClient client = ControlClient.connect(folder.resolve(node + ".control"))) {
              JsonNode status = client.ask("status", Json.object());
              assertThat(status.at("/directory/nodes").size()).isEqualTo(NODES.size());
              assertThat(status.at("/directory/stale").booleanValue()).isFalse();
              assertThat(status.at("/guests/0/refusal").stringValue()).isEmpty();
              List<JsonNode> grants = new ArrayList<>();
              client.stream(
                  "events",
                  Json.object().set("types", Json.of(List.of("owner-changed"))),
                  grants::add);
              assertThat(grants).as("addresses granted to this process").isNotEmpty();
            }
          });
    }
  }

  private void eachGuestReachesTheNext() {
    for (int n = 0; n < guests.size(); n++) {
      TestGuest from = guests.get(n);
      TestGuest to = guests.get((n + 1) % guests.size());
      to.received(from.offered()); // what came before does not count
      await()
          .atMost(PATIENCE)
          .until(() -> {
            from.send(from.offered());
            return to.received(from.offered()) > 0;
          });
    }
  }
}
