package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a cluster costs that carries nothing: three nodes with two NICs each and two bonds over all
/// of them, which ask a host on the LAN. Counted are questions on the LAN and lines in the logs.
@Tag("real")
@Tag("long")
@Tag("clusters")
class QuietClusterTest {
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final String PEER = "10.78.0.1";
  private static final int NODES = 3;
  private static final int NICS = 2;
  private static final int BONDS = 2;

  /// Enough to measure a rate.
  private static final int QUESTIONS = 150;

  private final List<Child> nodes = new ArrayList<>();
  private Testbed testbed;
  private Lan lan;
  private Lan fabric;

  @BeforeEach
  void open() {
    testbed = Testbed.open(Path.of("target", "logs", "quiet-cluster"));
    lan = Lan.create(testbed, "lan");
    lan.address(PEER + "/24");
    fabric = Lan.create(testbed, "fabric");
    Testbed.run(BraidProgram.command("certs", "init", "--out", file("ca")));
    for (int i = 0; i < NODES; i++) {
      start(i);
    }
  }

  @AfterEach
  void close() {
    testbed.close();
  }

  private String file(String name) {
    return testbed.directory().resolve(name).toString();
  }

  private static String name(int node) {
    return String.valueOf((char) ('a' + node));
  }

  private void start(int index) {
    String n = name(index);
    Testbed.run(
        BraidProgram.command("certs", "issue", "--ca", file("ca"), "--node", n, "--out", file(n)));
    Namespace space = testbed.namespace("node-" + n);
    fabric.attach("to-" + n, space, "fab0");
    space.address("fab0", "10.89.0." + (index + 1) + "/24");
    StringBuilder yaml = new StringBuilder("node: " + n + "\nnics:\n");
    for (int i = 0; i < NICS; i++) {
      lan.attach("to-" + n + i, space, "eth" + i);
      yaml.append(
          "  %s%d: {tap: brd-%s%d, bridge: br%d, uplink: eth%d}\n".formatted(n, i, n, i, i, i));
    }
    yaml.append("bonds:\n");
    for (int i = 0; i < BONDS; i++) {
      yaml.append("  bond%d: {members: [\"*\"], arp-target: %s}\n".formatted(i, PEER));
    }
    yaml.append(
        """
        fabric: {listen: "10.89.0.%d:7440", ca: %4$s/ca.pem, cert: %4$s/%2$s.pem, key: %4$s/%2$s.key}
        directory: {kind: file, path: %3$s}
        control: {socket: %4$s.control}
        """
            .formatted(index + 1, n, file("directory"), file(n)));
    try {
      Files.writeString(Path.of(file(n + ".yaml")), yaml);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    nodes.add(
        testbed.start(
            "node-" + n, space, BraidProgram.commandOn(n, "node", "--config", file(n + ".yaml"))));
  }

  private void awaitMembers() {
    for (int i = 0; i < NODES; i++) {
      Console console = nodes.get(i).console();
      for (int bond = 0; bond < BONDS; bond++) {
        for (int nic = 0; nic < NODES * NICS; nic++) {
          int owner = nic / NICS;
          String member = name(owner) + nic % NICS;
          String known = owner == i ? member : name(owner) + "/" + member;
          console.await(Pattern.compile("bond" + bond + ": member " + known + " \\w+ -> up"), WAIT);
        }
      }
    }
  }

  @Test
  void idleNodesAskAHostAFewTimesASecondOnceForAllBondsAndSayNothing() {
    awaitMembers();
    Child capture =
        testbed.start(
            "capture",
            lan.namespace(),
            List.of(
                "tcpdump",
                "-l",
                "-nn",
                "-e",
                "-tt",
                "-c",
                Integer.toString(QUESTIONS),
                "-i",
                "br0",
                "arp[6:2] == 1 and host " + PEER));
    capture.console().await(Pattern.compile("listening on"), WAIT);
    List<Integer> marks = nodes.stream().map(node -> node.console().mark()).toList();
    assertThat(capture.awaitExit(WAIT)).isZero();
    List<Integer> ends = nodes.stream().map(node -> node.console().mark()).toList();

    List<String> asked = questions(capture);
    double seconds = seconds(asked.getLast()) - seconds(asked.getFirst());
    double rate = (asked.size() - 1) / seconds;
    System.out.printf("%d questions in %.1f s: %.1f a second%n", asked.size(), seconds, rate);
    // One a second of each node through each NIC, and not of each of its bonds.
    assertThat(rate).as("questions a second").isLessThanOrEqualTo(1.4 * NODES * NODES * NICS);
    assertThat(asked.stream().filter(line -> line.contains("ff:ff:ff:ff:ff:ff")).count())
        .as("of %s questions to all", asked.size())
        .isLessThan(QUESTIONS / 10);
    for (int i = 0; i < NODES; i++) {
      assertThat(ends.get(i) - marks.get(i))
          .as("lines of node %s in %.1f s: %s", name(i), seconds, nodes.get(i).console().tail(30))
          .isLessThan(20);
      assertThat(nodes.get(i).alive()).isTrue();
    }
  }

  private static List<String> questions(Child capture) {
    return capture.console().lines().stream().filter(line -> line.contains("Request who")).toList();
  }

  private static double seconds(String line) {
    return Double.parseDouble(line.substring(0, line.indexOf(' ')));
  }
}
