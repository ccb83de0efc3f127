package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import braid.cli.RunningHost.Typed;
import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Every command in the documentation works as it is written, on the node of
/// docs/configuration.md's first example, with the other node and the guest that it speaks of.
/// [RunElsewhere] lists those that need more than a host.
@Tag("real")
class DocumentedCommandsRunTest {
  private static final Pattern EXAMPLE = Pattern.compile("(?ms)^```yaml\n(.*?)^```$");

  private static final String READY = "node is ready";

  private static final String UNTIL_THE_GUEST_IS_ANSWERED =
      "until ping -c 1 -W 1 -I ssi0 10.0.0.9; do sleep 0.1; done";

  /// Nodes that want the interfaces for themselves.
  private static final Pattern ALONE = Pattern.compile("^braid node (?!.*--(takeover|standby)$)");

  private static final String BETA =
      "braid node --node beta --nic b0=packet:eth2 --control /run/braid/beta.sock"
          + " --fabric 10.0.0.2:7440,ca=other/ca.pem,cert=other/beta.pem,key=other/beta.key"
          + " --directory file:/run/braid/directory";

  /// What is in those that go on until Ctrl-C, and what they show before that.
  private static final Map<String, String> ENDLESS =
      Map.of(
          "--watch", "beta",
          "events -f", "bond0: ",
          "braid top", "vm1",
          "braid capture", "ICMP");

  /// They have nothing to say.
  private static final Pattern SILENT = Pattern.compile("^source ");

  private final Path logs = Path.of("target", "logs", "documented");

  @Test
  void aStandbyStartsWhenTheNodeIsKilled() throws Exception {
    String node = "braid node --config /etc/braid/braid.yaml";
    try (RunningHost host = new RunningHost(logs.resolveSibling("documented-standby"))) {
      end(replaceByStandby(host, cluster(host, node), node + " --standby"));
    }
  }

  @Test
  @Tag("long")
  void eachWorksAsWritten() throws Exception {
    List<String> commands =
        DocumentedCommand.all().stream()
            .filter(one -> RunElsewhere.of(one).isEmpty())
            .map(DocumentedCommand::text)
            .distinct()
            .toList();
    assertThat(commands).hasSizeGreaterThan(30);
    List<String> nodes = commands.stream().filter(ALONE.asPredicate()).toList();
    List<String> failed = new ArrayList<>();
    try (RunningHost host = new RunningHost(logs)) {
      Typed node = cluster(host, nodes.getFirst());
      for (String command : commands) {
        if (command.endsWith("--takeover")) {
          Typed next = host.type(command);
          next.awaitText(READY);
          assertThat(node.end()).isZero();
          node = next;
        } else if (command.endsWith("--standby")) {
          node = replaceByStandby(host, node, command);
        } else if (!nodes.contains(command)) {
          failed.addAll(fault(host, command));
        }
      }
      end(node);
      for (String command : nodes.subList(1, nodes.size())) {
        Typed next = host.type(command);
        next.awaitText(READY);
        end(next);
      }
    }
    assertThat(failed).as("commands in the docs that do not work").isEmpty();
  }

  /// Kills the node once the standby waits, and returns the standby once it serves the guest.
  private static Typed replaceByStandby(RunningHost host, Typed node, String command)
      throws IOException, InterruptedException {
    Typed next = host.type(command);
    next.awaitText("waits for the end of the node");
    node.kill();
    next.awaitText(READY);
    host.run(UNTIL_THE_GUEST_IS_ANSWERED);
    return next;
  }

  private static void end(Typed node) throws IOException, InterruptedException {
    assertThat(node.process().isAlive()).isTrue();
    node.interrupt();
    node.end();
    assertThat(node.text()).doesNotContain("\tat ");
  }

  /// Alpha, beta, and a guest of alpha that pings the LAN.
  ///
  /// @param command starts alpha
  private static Typed cluster(RunningHost host, String command)
      throws IOException, InterruptedException {
    Matcher example = EXAMPLE.matcher(Files.readString(Checkout.file("docs", "configuration.md")));
    assertThat(example.find()).isTrue();
    Files.writeString(host.file("/etc/braid/braid.yaml"), example.group(1));
    host.run("braid certs init --out /etc/braid/ca");
    host.run("braid certs issue --ca /etc/braid/ca --node alpha --out /etc/braid");
    host.run("cp /etc/braid/*.pem /etc/braid/*.key .");
    host.run("braid certs issue --ca /etc/braid/ca --node beta --out other");
    Typed node = host.type(command);
    host.type(BETA);
    node.awaitText(READY);
    host.type("braid guest --socket /run/braid/vm1.sock");
    host.run("until ip address add 10.0.0.5/24 dev ssi0; do sleep 0.1; done 2>/dev/null");
    host.run(UNTIL_THE_GUEST_IS_ANSWERED);
    host.type("ping -i 0.2 -I ssi0 10.0.0.9");
    node.awaitText("member beta/b0 holding -> up");
    return node;
  }

  /// What is wrong with a command, if anything.
  private static List<String> fault(RunningHost host, String command)
      throws IOException, InterruptedException {
    Typed typed = host.type(command);
    List<String> shown =
        ENDLESS.keySet().stream().filter(command::contains).map(ENDLESS::get).toList();
    for (String text : shown) {
      if (command.contains("events -f")) {
        // Each time a0 is long enough up to carry the traffic again, and not taken for flapping.
        host.repeatUntil(
            "ip link set eth0 down; sleep 0.3; ip link set eth0 up; sleep 7", typed, text);
      }
      typed.awaitText(text);
      typed.interrupt();
    }
    int code = typed.end();
    String text = typed.text();
    if (code != 0 && shown.isEmpty()) {
      return List.of(command + " ended with " + code + ":\n" + text);
    }
    if (text.contains("\tat ") || text.isBlank() && !SILENT.matcher(command).find()) {
      return List.of(command + " printed:\n" + text);
    }
    return List.of();
  }
}
