package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.NodeView;
import braid.daemon.Node;
import braid.daemon.TestGuest;
import braid.daemon.config.NodeYaml;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// A cluster made by `init` and `join`, of hosts that are folders, while guests move and nodes come
/// and go.
@Tag("real")
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("extended")
class ClusterChangesTest {
  private static final long PID = ProcessHandle.current().pid();
  private static final List<String> HOSTS = List.of("alpha", "beta", "gamma");
  private static final long MAC = 0x5254_0000_0001L;

  @TempDir Path folder;
  private final Map<String, Node> nodes = new HashMap<>();
  private final List<TestGuest> guests = new ArrayList<>();

  @BeforeEach
  void form() throws IOException {
    for (String host : HOSTS) {
      Files.createDirectories(folder.resolve(host));
      Files.writeString(
          file(host),
          """
          node: %s
          nics: {n0: {tap: bc%d%c}}
          bonds: {all: {members: ["*"]}}
          guests: {vm1: {socket: vm1.sock, nic: n0}, vm2: {socket: vm2.sock, bond: all}}
          control: control.sock
          """
              .formatted(host, PID, host.charAt(0)));
    }
    braid(0, "cluster", "init", config("alpha"), address("alpha"));
    start("alpha");
    join("beta");
    join("gamma");
    HOSTS.forEach(host -> awaitNodes(host, "alpha", "beta", "gamma"));
  }

  @AfterEach
  void end() {
    guests.forEach(TestGuest::close);
    nodes.values().forEach(Node::close);
  }

  private Path file(String host) {
    return folder.resolve(host).resolve("braid.yaml");
  }

  private String config(String host) {
    return "--config=" + file(host);
  }

  private String socket(String host) {
    return "--socket=" + folder.resolve(host).resolve("control.sock");
  }

  /// On loopback, and of this process alone.
  private static String address(String host) {
    return "--address=127.%d.%d.%d"
        .formatted(100 + (PID >> 8) % 100, PID & 0xff, HOSTS.indexOf(host) + 1);
  }

  private static int run(StringWriter said, String... arguments) {
    CommandLine braid = Braid.commandLine(arguments[0]);
    braid.setOut(new PrintWriter(said, true)).setErr(new PrintWriter(said, true));
    return braid.execute(arguments);
  }

  private static String braid(int code, String... arguments) {
    StringWriter said = new StringWriter();
    int ended = run(said, arguments);
    assertThat(ended).as("%s", said).isEqualTo(code);
    return said.toString();
  }

  private void join(String host) throws IOException {
    StringWriter said = new StringWriter();
    CompletableFuture<Integer> token =
        CompletableFuture.supplyAsync(
            () -> run(said, "cluster", "token", config("alpha"), "--port=0"),
            Thread::startVirtualThread);
    await().until(() -> said.toString().contains("Waiting"));
    String word = said.toString().replaceAll("(?s).*\nbraid join (\\S+).*", "$1");
    braid(0, "join", word, config(host), address(host));
    assertThat(token.join()).isZero();
    start(host);
  }

  private void start(String host) throws IOException {
    String text = Files.readString(file(host));
    Files.writeString(
        file(host), text.replace("\n  kind: jgroups", "\n  raft: raft\n  kind:  jgroups"));
    nodes.put(
        host, Node.start(NodeYaml.located(file(host)), new Node.Source(host, null), () -> {}));
  }

  private void stop(String host) {
    nodes.remove(host).close();
  }

  private NodeView.Status status(String host) {
    return nodes.get(host).status();
  }

  private void awaitNodes(String host, String... expected) {
    await().until(() -> status(host).directory().nodes().equals(List.of(expected)));
  }

  private TestGuest guest(String host) {
    Path socket = folder.resolve(host).resolve("vm1.sock");
    await().until(() -> Files.exists(socket));
    TestGuest guest = new TestGuest(socket);
    guests.add(guest);
    await()
        .until(() -> {
          guest.send(MAC);
          return status(host).guests().getFirst().mac().equals("52:54:00:00:00:01");
        });
    return guest;
  }

  private String refusal(String host) {
    return status(host).guests().getFirst().refusal();
  }

  @Test
  void ofTwoGuestsOneStaysAlsoWhileTheOnlyVoterIsDown() {
    stop("alpha");
    await().until(() -> status("beta").directory().stale() && status("gamma").directory().stale());
    TestGuest first = guest("beta");
    await().until(() -> status("beta").warnings().toString().contains("not decided yet"));

    guest("gamma");
    await().until(() -> refusal("gamma").contains("belongs to a guest of node beta"));
    assertThat(refusal("beta")).isEmpty();

    guests.remove(first);
    first.close();
    await().until(() -> refusal("gamma").isEmpty());
  }

  @Test
  void votersChangeAndNodesGoAndComeBackByCommands() throws IOException {
    assertThat(braid(0, "status", socket("beta")))
        .contains("braid cluster voters alpha beta gamma");
    assertThat(braid(2, "cluster", "voters", "alpha", "delta", socket("beta")))
        .contains("'delta' is not connected");
    assertThat(braid(1, "cluster", "leave", config("alpha"))).contains("is the only voter");
    assertThat(braid(0, "cluster", "voters", "alpha,beta", "gamma", socket("beta")))
        .contains("voters: alpha beta gamma");
    assertThat(braid(0, "status", socket("beta"))).doesNotContain("braid cluster voters");

    assertThat(braid(0, "cluster", "remove", "gamma", socket("beta")))
        .contains("node gamma is removed", "voters: alpha beta\n");
    awaitNodes("alpha", "alpha", "beta");
    await().until(() -> status("gamma").directory().reason().contains("was removed"));
    for (String host : List.of("alpha", "beta")) {
      await().until(() -> !status(host).bonds().toString().contains("gamma/"));
      await().until(() -> !status(host).warnings().toString().contains("gamma is gone"));
    }

    braid(0, "cluster", "leave", config("gamma"));
    stop("gamma");
    assertThat(NodeYaml.read(file("gamma")).directory()).isNull();
    join("gamma");
    assertThat(NodeYaml.read(file("gamma")).directory().members())
        .containsOnlyKeys("alpha", "beta");
    awaitNodes("beta", "alpha", "beta", "gamma");
    await().until(() -> connected("beta", "gamma/"));

    assertThat(braid(0, "cluster", "leave", config("beta"))).contains("voters: alpha\n");
    awaitNodes("gamma", "alpha", "gamma");
    stop("beta");
    start("beta");
    assertThat(braid(1, "cluster", "voters", socket("beta"))).contains("in no cluster");
  }

  private boolean connected(String host, String peer) {
    return status(host).peers().stream()
        .anyMatch(
            one -> one.node().startsWith(peer) && one.state() == NodeView.PeerState.CONNECTED);
  }
}
