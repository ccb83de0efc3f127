package braid.vm.demo;

import braid.control.ControlClient;
import braid.control.Json;
import braid.vm.BraidProgram;
import braid.vm.Child;
import braid.vm.Guest;
import braid.vm.Lan;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.UmlVm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// A small cluster: nodes in namespaces of their own, each with one uplink to a LAN with a peer in
/// it, and a network among themselves; an unmodified guest of user-mode Linux on node A whose one
/// NIC is the bond of all uplinks.
///
/// ```
///   guest eth0 ── node A ─┬─ a0: brd-a0 ─ br0 ─ eth0 ── to-a ┐
///                         ├═ fabric ═ node B ─ b0 ─ … ─ to-b ┼ LAN br0, peer 10.77.0.1
///                         └═ fabric ═ node C ─ c0 ─ … ─ to-c ┘
/// ```
/// Each uplink carries [Settings#rateMbit] each way (token bucket at both ends).
public final class ClusterScene extends Scene {
  private static final int FABRIC_PORT = 7440;
  private static final int DIRECTORY_PORT = 7441;

  /// A node that was killed needs some seconds to be back.
  private static final Duration MEMBERS = Duration.ofMinutes(1);

  /// The settings of the cluster.
  ///
  /// @param prefix   of the names of its namespaces and processes
  /// @param nodes    how many, 2 to 8
  /// @param rateMbit line rate of each uplink, Mbit/s; 0 for no limit
  /// @param bond     keys of node A's bond after its members, as YAML: `mode: flowlet`
  /// @param jgroups  the directory is JGroups' instead of files
  /// @param packet   the nodes use their uplinks directly, by packet sockets, and not through a
  ///                 bridge, which would keep LACP to itself
  public record Settings(
      String prefix, int nodes, int rateMbit, String bond, boolean jgroups, boolean packet) {}

  private final Settings settings;
  private final Lan fabric;
  private final List<String> members;

  private ClusterScene(Testbed testbed, Settings settings) {
    super(testbed, settings.prefix, settings.nodes);
    this.settings = settings;
    members = IntStream.range(0, settings.nodes).mapToObj(ClusterScene::uplink).toList();
    fabric = Lan.create(testbed, prefix + "fab");
    certificates();
    for (int i = 0; i < settings.nodes; i++) {
      fabric.attach(port(i), space(i), "fab0");
      space(i).address("fab0", fabricAddress(i) + "/24");
      if (settings.rateMbit > 0) {
        shape(lan().namespace(), port(i));
        shape(space(i), "eth0");
      }
      configure(i);
    }
    for (int i = settings.nodes - 1; i >= 0; i--) {
      startNode(i);
    }
  }

  /// Starts the nodes, the one with the guest last; they may not have found each other yet.
  public static ClusterScene start(Testbed testbed, Settings settings) {
    return new ClusterScene(testbed, settings);
  }

  /// A NIC as node A's bond names it.
  public static String uplink(int node) {
    return node == 0 ? "a0" : letter(node) + "/" + letter(node) + "0";
  }

  private static String fabricAddress(int node) {
    return "10.88.0." + (node + 1);
  }

  private void shape(Namespace where, String device) {
    where.run(
        "tc",
        "qdisc",
        "add",
        "dev",
        device,
        "root",
        "tbf",
        "rate",
        settings.rateMbit + "mbit",
        "burst",
        "64kb",
        "latency",
        "25ms");
  }

  private Path file(String name) {
    return testbed.directory().resolve(prefix + name);
  }

  private void certificates() {
    String ca = file("ca").toString();
    Testbed.run(BraidProgram.command("certs", "init", "--out", ca));
    for (int i = 0; i < settings.nodes; i++) {
      Testbed.run(
          BraidProgram.command(
              "certs",
              "issue",
              "--ca",
              ca,
              "--node",
              letter(i),
              "--out",
              file("cert-" + letter(i)).toString()));
    }
  }

  private void configure(int node) {
    String n = letter(node);
    StringBuilder yaml = new StringBuilder("node: " + n + "\nnics:\n  " + n + "0: ");
    if (settings.packet) {
      yaml.append("{packet: eth0");
    } else {
      yaml.append("{tap: brd-").append(n).append("0, bridge: br0, uplink: eth0");
    }
    if (settings.rateMbit > 0) {
      yaml.append(", speed: ").append(settings.rateMbit);
    }
    yaml.append("}\n");
    if (node == 0) {
      yaml.append(
          """
          bonds:
            ssi: {members: [%s], %s}
          guests:
            vm1: {socket: %s, bond: ssi, mac: "%s"}
          """
              .formatted(String.join(", ", members), settings.bond, socket(), MAC));
    }
    Path certs = file("cert-" + n);
    yaml.append(
        """
        fabric:
          listen: "%s:%d"
          ca: %s
          cert: %s
          key: %s
        control: {socket: %s}
        """
            .formatted(
                fabricAddress(node),
                FABRIC_PORT,
                certs.resolve("ca.pem"),
                certs.resolve(n + ".pem"),
                certs.resolve(n + ".key"),
                control(node)));
    yaml.append(directory(node));
    try {
      Files.writeString(config(node), yaml);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String directory(int node) {
    if (!settings.jgroups) {
      return "directory: {kind: file, path: %s}%n".formatted(file("directory"));
    }
    return "directory: {kind: jgroups, bind: \"%s:%d\", members: {%s}, raft: %s}%n"
        .formatted(
            fabricAddress(node),
            DIRECTORY_PORT,
            IntStream.range(0, settings.nodes)
                .mapToObj(i -> letter(i) + ": \"" + fabricAddress(i) + ":" + DIRECTORY_PORT + "\"")
                .collect(Collectors.joining(", ")),
            file("raft-" + letter(node)));
  }

  private Path config(int node) {
    return file(letter(node) + ".yaml");
  }

  private Path control(int node) {
    return file(letter(node) + ".control");
  }

  /// The guest's vhost-user socket on node A.
  public Path socket() {
    return file("vm1.sock");
  }

  /// Boots the guest and waits for it.
  public UmlVm guest() {
    UmlVm vm =
        UmlVm.start(
            testbed, new UmlVm.Options(prefix + "vm1", 256, List.of(socket()), GUEST + "/24"));
    vm.awaitReady(Guest.BOOT);
    return vm;
  }

  @Override
  Child launch(int node, String name) {
    return startClustered(node, name, config(node));
  }

  /// The fabric's switch forwards nothing for a node any more, or does again.
  public void isolate(int node, boolean isolated) {
    if (isolated) {
      fabric.silence(port(node));
    } else {
      fabric.restore(port(node));
    }
  }

  /// An operator drains a node's NIC, or takes that back.
  public void drain(int node, boolean drained) {
    ask(node, drained ? "nic.drain" : "nic.resume", nic(node));
  }

  /// An operator removes a node's NIC without draining it, or reloads the file that still has it.
  public void remove(int node, boolean removed) {
    if (removed) {
      ask(node, "nic.remove", nic(node));
    } else {
      ask(node, "reload");
    }
  }

  private static ObjectNode nic(int node) {
    return Json.object().put("name", letter(node) + "0");
  }

  /// Asks a node over its control socket. Unlike a command, that takes no processor from the nodes.
  ///
  /// @param operation of docs/control-protocol.md, one without arguments
  public JsonNode ask(int node, String operation) {
    return ask(node, operation, Json.object());
  }

  private JsonNode ask(int node, String operation, ObjectNode arguments) {
    try (ControlClient client = ControlClient.connect(control(node))) {
      return client.ask(operation, arguments, MEMBERS);
    }
  }
}
