package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three hosts whose operator got two things wrong: b has a certificate of another CA, c another
/// cluster's name. Each is reported by name, once, and no longer after the repair.
@Tag("real")
@Tag("extended")
class BadNeighboursTest {
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final List<String> HOSTS = List.of("a", "b", "c");

  private static String address(String host) {
    return "10.0.0." + (HOSTS.indexOf(host) + 1);
  }

  private static Path file(Testbed testbed, String name) {
    return testbed.directory().resolve(name);
  }

  private static void certificate(Testbed testbed, String ca, String host, String folder) {
    Testbed.run(
        BraidProgram.command(
            "certs",
            "issue",
            "--ca",
            file(testbed, ca).toString(),
            "--node",
            host,
            "--out",
            file(testbed, folder).toString()));
  }

  /// Offers one NIC, and needs no other node to start.
  private static Child start(
      Testbed testbed, Namespace space, String host, String folder, String cluster)
      throws IOException {
    Path yaml = file(testbed, host + ".yaml");
    Files.writeString(
        yaml,
        """
        node: HOST
        nics: {n0: {tap: brd-HOST}}
        fabric: {listen: "ADDRESS:7440", ca: IN/ca.pem, cert: IN/HOST.pem, key: IN/HOST.key}
        directory:
          kind: jgroups
          cluster: CLUSTER
          bind: "ADDRESS:7441"
          members: {a: "10.0.0.1:7441", b: "10.0.0.2:7441", c: "10.0.0.3:7441"}
          raft: raft-HOST
        control: HOST.sock
        """
            .replace("HOST", host)
            .replace("ADDRESS", address(host))
            .replace("IN", folder)
            .replace("CLUSTER", cluster));
    return testbed.start(
        "node-" + host + "-" + folder,
        space,
        BraidProgram.command("node", "--config", yaml.toString()));
  }

  @Test
  void eachSaysWhatIsWrongWithTheOthersUntilItIsMended() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "bad-neighbours"))) {
      for (String ca : List.of("ca", "other")) {
        Testbed.run(BraidProgram.command("certs", "init", "--out", file(testbed, ca).toString()));
      }
      HOSTS.forEach(host -> certificate(testbed, "ca", host, host));
      certificate(testbed, "other", "b", "wrong");
      Lan between = Lan.create(testbed, "between");
      List<Namespace> spaces = HOSTS.stream().map(testbed::namespace).toList();
      for (int i = 0; i < HOSTS.size(); i++) {
        between.attach("to-" + HOSTS.get(i), spaces.get(i), "eth0");
        spaces.get(i).address("eth0", address(HOSTS.get(i)) + "/24");
      }
      Child a = start(testbed, spaces.get(0), "a", "a", "braid");
      Child wrong = start(testbed, spaces.get(1), "b", "wrong", "braid");
      Child c = start(testbed, spaces.get(2), "c", "c", "lab");

      Pattern otherCa = Pattern.compile("node b .*its certificate is of another CA .*with one CA");
      a.console().await(otherCa, WAIT);
      c.console().await(otherCa, WAIT);
      a.console().await(Pattern.compile("node c .*of cluster 'lab', this node of 'braid'"), WAIT);
      wrong.console().await(Pattern.compile("node a .*its certificate is of another CA"), WAIT);
      String status =
          Testbed.run(
              BraidProgram.command("status", "--socket", file(testbed, "a.sock").toString()));
      assertThat(status.replaceAll("\\s+", " "))
          .contains("node b is in the configuration and was never seen: its certificate is of")
          .contains("Give both the same 'cluster' in 'directory'");

      assertThat(wrong.stop()).isZero();
      Child b = start(testbed, spaces.get(1), "b", "b", "braid");
      a.console().await(Pattern.compile("over: node b is in the configuration"), WAIT);
      for (Child node : List.of(a, b, c, wrong)) {
        assertThat(node.console().lines())
            .as(node.name())
            .hasSizeLessThan(40)
            .noneMatch(line -> line.matches(".*(JGRP\\d|Exception|Socket\\[|errno).*"));
      }
    }
  }
}
