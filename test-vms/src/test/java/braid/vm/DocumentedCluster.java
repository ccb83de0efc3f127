package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.ControlClient;
import braid.control.Json;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ThrowingRunnable;
import tools.jackson.databind.JsonNode;

/// The hosts of docs/cluster.md with the packaged configuration, and a spare one, delta. It runs
/// the page's commands on the hosts that their comments name. The hosts have neither systemd nor
/// sshd, so `systemctl` starts and stops the node's process, and `scp` is `cp` into the other
/// host's files.
final class DocumentedCluster implements AutoCloseable {
  private static final List<String> NAMES = List.of("alpha", "beta", "gamma", "delta");
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```\\w*\n(.*?)^```$");
  private static final Pattern LINE = Pattern.compile("(.*?) +# on (\\w+).*");
  private static final Pattern JOIN = Pattern.compile("^(braid join \\S+)$");
  private static final Duration WAIT = Duration.ofSeconds(90);

  private final Testbed testbed = Testbed.open(Path.of("target", "logs", "cluster-procedures"));
  private final Map<String, Machine> hosts = new TreeMap<>();
  private final Set<String> running = new TreeSet<>();
  private Lan lan;
  private int started;

  /// Makes the hosts, and the cluster of the first three.
  void form() {
    lan = Lan.create(testbed, "lan");
    lan.address(Topology.GATEWAY + "/24");
    Lan between = Lan.create(testbed, "between");
    for (String name : NAMES) {
      Machine host = new Machine(testbed, name);
      hosts.put(name, host);
      lan.attach("to-" + name, host.network(), "eth0");
      between.attach("to-" + name, host.network(), "eth1");
      host.network().address("eth0", "10.77.0." + (10 + hosts.size()) + "/24");
      host.network().address("eth1", address(name) + "/24");
      host.network().ip("route", "add", "default", "via", Topology.GATEWAY);
    }
    NAMES.forEach(this::reinstall);
    run("alpha", "braid cluster init");
    start("alpha");
    join("beta", "alpha");
    join("gamma", "alpha");
  }

  static String address(String host) {
    return "10.0.0." + (NAMES.indexOf(host) + 1);
  }

  /// The code blocks of a section of the page.
  static List<String> blocks(String title) throws IOException {
    String page = Files.readString(Path.of("..", "docs", "cluster.md"));
    Matcher section = Pattern.compile("(?ms)^## " + title + "$(.*?)^## ").matcher(page);
    assertThat(section.find()).as(title).isTrue();
    return BLOCK.matcher(section.group(1)).results().map(block -> block.group(1)).toList();
  }

  /// Runs the lines of a block, and returns what they printed.
  String follow(String block) {
    StringBuilder printed = new StringBuilder();
    for (String line : block.lines().toList()) {
      Matcher parts = LINE.matcher(line);
      assertThat(parts.matches()).as("a host in: %s", line).isTrue();
      switch (parts.group(1)) {
        case "systemctl start braid" -> start(parts.group(2));
        case "systemctl stop braid" -> stop(parts.group(2));
        default -> printed.append(run(parts.group(2), parts.group(1)));
      }
    }
    return printed.toString();
  }

  /// Runs a command in a working directory that all hosts share.
  String run(String host, String command) {
    String local = command.replaceFirst("^scp ", "cp ");
    for (String name : NAMES) {
      local = local.replace("root@" + address(name) + ":", hosts.get(name).file("").toString());
    }
    return hosts.get(host).shell("cd " + testbed.directory().toAbsolutePath() + "; " + local);
  }

  void start(String host) {
    hosts.get(host).startNode();
    hosts.get(host).awaitNode();
    running.add(host);
  }

  void stop(String host) {
    if (running.remove(host)) {
      hosts.get(host).stopNode();
    }
  }

  void upgrade(String host) {
    hosts.get(host).upgradeNode();
  }

  /// The host dies with its disk, and has the package installed anew.
  void reinstall(String host) {
    if (running.remove(host)) {
      hosts.get(host).node().kill();
    }
    run(host, "rm -rf /etc/braid /var/lib/braid /run/braid");
    hosts.get(host).install(BraidProgram.source("packaging/debian/braid.yaml"));
  }

  /// The host joins with a token of the inviter, and starts its node.
  void join(String host, String inviter) {
    Child token = hosts.get(inviter).start("token-" + ++started, "braid cluster token");
    run(host, token.console().await(JOIN, WAIT).group(1));
    assertThat(token.awaitExit(WAIT)).isZero();
    start(host);
    awaitWhole();
  }

  JsonNode status(String host) {
    return hosts.get(host).ask("status");
  }

  static void soon(ThrowingRunnable assertion) {
    await().atMost(WAIT).pollInterval(Duration.ofMillis(300)).untilAsserted(assertion);
  }

  void awaitCondition(String host, String... words) {
    soon(() -> assertThat(status(host).required("conditions").toString()).contains(words));
  }

  void awaitVoters(String... voters) {
    running.forEach(host -> soon(() -> assertThat(names(host, "voters")).containsExactly(voters)));
  }

  private List<String> names(String host, String field) {
    return status(host).at("/directory/" + field).valueStream().map(JsonNode::stringValue).toList();
  }

  /// Waits until the running nodes see each other, and can use each other's NICs.
  void awaitWhole() {
    for (String host : running) {
      soon(() -> {
        JsonNode status = status(host);
        assertThat(names(host, "nodes")).as("%s", status).containsExactlyElementsOf(running);
        assertThat(status.at("/directory/stale").booleanValue()).isFalse();
        assertThat(status.at("/bonds/0/members").valueStream())
            .filteredOn(member -> member.required("state").stringValue().equals("up"))
            .hasSameSizeAs(running);
      });
    }
  }

  /// A new guest of the host is recorded as the owner of its address, and reaches the gateway
  /// without the host's cable.
  void proveFailover(String host) {
    awaitWhole();
    int before = grants(host);
    List<Path> sockets = List.of(hosts.get(host).file("/run/braid/vm1.sock"));
    String address = "10.77.0." + (100 + ++started) + "/24";
    try (UmlVm vm =
        UmlVm.start(testbed, new UmlVm.Options("vm" + started, 256, sockets, address))) {
      vm.awaitReady(Guest.BOOT);
      ping(vm);
      soon(() -> assertThat(grants(host)).isGreaterThan(before));
      lan.unplug("to-" + host);
      ping(vm);
    } finally {
      lan.plug("to-" + host);
    }
  }

  private static void ping(UmlVm vm) {
    String command = "/bin/ping -c 3 -i 0.1 -W 1 " + Topology.GATEWAY;
    soon(() -> assertThat(vm.agent().run(command, WAIT).text()).contains("3 received"));
  }

  private int grants(String host) {
    List<JsonNode> grants = new ArrayList<>();
    try (ControlClient client =
        ControlClient.connect(hosts.get(host).file("/run/braid/control/node.sock"))) {
      client.stream(
          "events", Json.object().set("types", Json.of(List.of("owner-changed"))), grants::add);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return grants.size();
  }

  @Override
  public void close() {
    testbed.close();
  }
}
