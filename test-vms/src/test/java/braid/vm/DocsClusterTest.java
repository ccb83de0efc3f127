package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The cluster of three hosts in docs/cluster.md, exactly as written there: from nothing to a
/// guest on the NICs of all three, by its commands alone. Each host is a network namespace with a
/// name, an /etc, a /run and a /var/lib of its own.
@Tag("real")
class DocsClusterTest {
  private static final List<String> HOSTS = List.of("alpha", "beta", "gamma");
  private static final Pattern SECTION =
      Pattern.compile("(?ms)^## A cluster of three hosts$(.*?)^##");
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```(sh|yaml)\n(.*?)^```$");
  private static final Pattern JOIN = Pattern.compile("^(braid join \\S+)$");
  private static final Pattern HERE = Pattern.compile("^here$");
  private static final Pattern READY = Pattern.compile("node is ready");
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final String PEER = "10.77.0.1";

  private Testbed testbed;
  private Path bin;

  @Test
  void threeHostsFromNothingAreOneClusterForAGuest() throws Exception {
    Matcher section = SECTION.matcher(Files.readString(Path.of("..", "docs", "cluster.md")));
    assertThat(section.find()).as("the section of the docs").isTrue();
    List<String> shell = blocks(section.group(1), "sh");
    assertThat(shell).hasSize(2);
    List<String> onAlpha = shell.getFirst().lines().toList();
    assertThat(onAlpha).hasSize(2);

    try (Testbed opened = Testbed.open(Path.of("target", "logs", "docs-cluster"))) {
      testbed = opened;
      bin = braid(testbed.directory());
      Lan lan = Lan.create(testbed, "lan");
      lan.address(PEER + "/24");
      Lan between = Lan.create(testbed, "between");
      List<Child> hosts = new ArrayList<>();
      for (String name : HOSTS) {
        Namespace space = testbed.namespace(name);
        lan.attach("to-" + name, space, "eth0");
        between.attach("to-" + name, space, "eth1");
        hosts.add(host(name, space));
        space.address("eth1", "10.0.0." + hosts.size() + "/24");
      }

      Child alpha = hosts.getFirst();
      run(alpha, onAlpha.getFirst());
      for (Child host : hosts.subList(1, hosts.size())) {
        Child token = start("token-" + host.name(), alpha, onAlpha.getLast());
        run(host, token.console().await(JOIN, WAIT).group(1));
        assertThat(token.awaitExit(WAIT)).isZero();
        assertThat(token.console().lines()).last().asString().contains(host.name(), "has joined");
      }
      assertThat(run(alpha, "cat /etc/braid/braid.yaml"))
          .isEqualTo(blocks(section.group(1), "yaml").getFirst());

      List<Child> nodes = new ArrayList<>();
      for (Child host : hosts) {
        nodes.add(start("node-" + host.name(), host, shell.getLast().strip()));
      }
      for (Child node : nodes) {
        node.console().await(READY, WAIT);
      }
      carries(lan, alpha);

      for (Child node : nodes) {
        assertThat(node.alive()).isTrue();
        node.signal("TERM");
      }
      for (Child node : nodes) {
        assertThat(node.awaitExit(WAIT)).isZero();
        assertThat(node.console().lines()).noneMatch(line -> line.matches("\\s+at .*\\(.*"));
      }
    }
  }

  /// With one NIC on each host, the fabric runs over the very NICs that are lent.
  @Test
  void anIdleClusterWithOneNicOnEachHostDoesNotFloodTheLan() throws Exception {
    try (Testbed opened = Testbed.open(Path.of("target", "logs", "idle-cluster"))) {
      testbed = opened;
      bin = braid(testbed.directory());
      Lan lan = Lan.create(testbed, "lan");
      List<Child> hosts = new ArrayList<>();
      for (String name : HOSTS) {
        Namespace space = testbed.namespace(name);
        lan.attach("to-" + name, space, "eth0");
        hosts.add(host(name, space));
        space.address("eth0", "10.0.0." + hosts.size() + "/24");
      }
      Child alpha = hosts.getFirst();
      run(alpha, "braid cluster init");
      for (Child host : hosts.subList(1, hosts.size())) {
        Child token = start("token-" + host.name(), alpha, "braid cluster token");
        run(host, token.console().await(JOIN, WAIT).group(1));
        assertThat(token.awaitExit(WAIT)).isZero();
      }
      List<Child> nodes = new ArrayList<>();
      for (Child host : hosts) {
        nodes.add(start("node-" + host.name(), host, "braid node --config /etc/braid/braid.yaml"));
      }
      for (Child node : nodes) {
        for (String other : HOSTS) {
          if (!node.name().endsWith(other)) {
            node.console().await(Pattern.compile(other + ".* uses it from"), WAIT);
          }
        }
      }
      assertSendsLessThan(100_000, hosts);

      // A switch that forgets every address at once shows each host the others' fabric.
      for (String name : HOSTS) {
        lan.namespace().run("bridge", "link", "set", "dev", "to-" + name, "learning", "off");
        lan.namespace().ip("link", "set", "to-" + name, "type", "bridge_slave", "fdb_flush");
      }
      // Bonds take the flooded directory for traffic, and check their members at the full rate.
      assertSendsLessThan(2_000_000, hosts);
      for (Child node : nodes) {
        assertThat(node.console().lines()).noneMatch(line -> line.contains("rx_drop_flood_limit"));
      }
    }
  }

  /// Over five seconds, by a ceiling that grows with the time that really passed.
  private static void assertSendsLessThan(long bytesPerSecond, List<Child> hosts)
      throws IOException {
    long before = sentIntoTheLan(hosts);
    long start = System.nanoTime();
    await().pollDelay(Duration.ofSeconds(5)).atMost(WAIT).until(() -> true);
    long sent = sentIntoTheLan(hosts) - before;
    assertThat(sent)
        .isPositive()
        .isLessThan(bytesPerSecond * (System.nanoTime() - start) / 1_000_000_000);
  }

  private static long sentIntoTheLan(List<Child> hosts) throws IOException {
    long bytes = 0;
    for (Child host : hosts) {
      String table = Files.readString(Path.of("/proc/" + host.pid() + "/net/dev"));
      Matcher sent = Pattern.compile("eth0:(?:\\s*\\d+\\s){8}\\s*(\\d+)").matcher(table);
      assertThat(sent.find()).as(table).isTrue();
      bytes += Long.parseLong(sent.group(1));
    }
    return bytes;
  }

  /// A guest of alpha reaches the LAN, also when only gamma's NIC is left.
  private void carries(Lan lan, Child alpha) {
    UmlVm vm =
        UmlVm.start(
            testbed,
            new UmlVm.Options(
                "vm1",
                256,
                List.of(Path.of("/proc/" + alpha.pid() + "/root/run/braid/vm1.sock")),
                "10.77.0.2/24"));
    vm.awaitReady(Guest.BOOT);
    await().atMost(WAIT).untilAsserted(() -> assertThat(run(alpha, "braid nics")).contains(HOSTS));
    await().atMost(WAIT).untilAsserted(() -> ping(vm));
    lan.unplug("to-alpha");
    await().atMost(WAIT).untilAsserted(() -> ping(vm));
    lan.unplug("to-beta");
    await().atMost(WAIT).untilAsserted(() -> ping(vm));
  }

  private static void ping(UmlVm vm) {
    assertThat(vm.agent().run("/bin/ping -c 2 -i 0.2 -W 1 " + PEER, WAIT).text())
        .contains("2 received");
  }

  private static List<String> blocks(String section, String language) {
    return BLOCK
        .matcher(section)
        .results()
        .filter(block -> block.group(1).equals(language))
        .map(block -> block.group(2))
        .toList();
  }

  /// A folder for the PATH, with `braid` in it.
  private static Path braid(Path directory) throws IOException {
    Path bin = Files.createDirectory(directory.resolve("bin"));
    Path braid = bin.resolve("braid");
    Files.writeString(
        braid, "#!/bin/sh\nexec " + String.join(" ", BraidProgram.command()) + " \"$@\"\n");
    assertThat(braid.toFile().setExecutable(true)).isTrue();
    return bin;
  }

  /// A process that does nothing, whose view of the file system is the host's.
  private Child host(String name, Namespace space) throws IOException {
    Path etc = Files.createDirectory(testbed.directory().resolve("etc-" + name));
    Child host =
        testbed.start(
            name,
            space,
            List.of(
                "unshare",
                "-m",
                "-u",
                "sh",
                "-ec",
                String.join(
                    "\n",
                    "hostname " + name,
                    "cp -a /etc/. " + etc,
                    "rm -rf " + etc + "/braid",
                    "mount --bind " + etc + " /etc",
                    "mount -t tmpfs tmpfs /run",
                    "mount -t tmpfs tmpfs /var/lib",
                    "echo here",
                    "exec sleep infinity")));
    host.console().await(HERE, WAIT);
    return host;
  }

  private List<String> on(Child host, String command) {
    List<String> whole =
        new ArrayList<>(
            List.of(
                "nsenter",
                "-t",
                String.valueOf(host.pid()),
                "-m",
                "-u",
                "-n",
                "env",
                "PATH=" + bin + ":" + System.getenv("PATH")));
    whole.addAll(Arrays.asList(command.split(" ")));
    return whole;
  }

  private String run(Child host, String command) {
    return Testbed.run(on(host, command));
  }

  private Child start(String name, Child host, String command) {
    return testbed.start(name, null, on(host, command));
  }
}
