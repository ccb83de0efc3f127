package braid.bench;

import braid.vm.BraidProgram;
import braid.vm.Child;
import braid.vm.Lan;
import braid.vm.Namespace;
import braid.vm.Testbed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Three nodes of a cluster started at the same moment, as after a power cut, each with a NIC and a
/// guest's socket on a bond of all NICs.
final class ClusterStart {
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final long LOOK_MILLIS = 5;

  private final Testbed testbed;
  private final List<Namespace> hosts = new ArrayList<>();

  /// @param readyMillis     until the last of them answers an operator, which is after its guest's
  ///                        socket
  /// @param processorMillis of each node until then, on average
  record Result(double readyMillis, double processorMillis) {}

  /// Makes hosts and certificates.
  ClusterStart(Testbed testbed) {
    this.testbed = testbed;
    Lan between = Lan.create(testbed, "between");
    Testbed.run(BraidProgram.command("certs", "init", "--out", file("ca")));
    for (int i = 0; i < NODES.size(); i++) {
      String node = NODES.get(i);
      Testbed.run(
          BraidProgram.command(
              "certs", "issue", "--ca", file("ca"), "--node", node, "--out", file(node)));
      Namespace host = testbed.namespace("host-" + node);
      between.attach("to-" + node, host, "fab0");
      host.address("fab0", address(i) + "/24");
      hosts.add(host);
    }
  }

  private String file(String name) {
    return testbed.directory().resolve(name).toString();
  }

  private static String address(int node) {
    return "10.89.0." + (node + 1);
  }

  /// Starts them, waits, and ends them.
  ///
  /// @param run names its files
  Result run(String run) throws IOException {
    List<Path> doors = new ArrayList<>();
    for (int i = 0; i < NODES.size(); i++) {
      Files.writeString(configuration(run, i), yaml(run, i));
      doors.add(Path.of(file(run + NODES.get(i))));
    }
    long began = System.nanoTime();
    List<Child> nodes = new ArrayList<>();
    for (int i = 0; i < NODES.size(); i++) {
      nodes.add(
          testbed.start(
              "cluster-" + run + NODES.get(i),
              hosts.get(i),
              BraidProgram.command("node", "--config", configuration(run, i).toString())));
    }
    for (int i = 0; i < NODES.size(); i++) {
      NodeBench.awaitListening(nodes.get(i), doors.get(i), LOOK_MILLIS);
    }
    double ready = (System.nanoTime() - began) / 1e6;
    double processor = 0;
    for (Child node : nodes) {
      processor += new ProcessUse(node.pid()).processorMillis();
    }
    nodes.forEach(Child::stop);
    return new Result(ready, processor / NODES.size());
  }

  private Path configuration(String run, int node) {
    return Path.of(file(run + NODES.get(node) + ".yaml"));
  }

  private String yaml(String run, int node) {
    String members =
        NODES.stream()
            .map(name -> name + ": \"" + address(NODES.indexOf(name)) + ":7441\"")
            .collect(Collectors.joining(", "));
    return """
    node: NODE
    nics: {NODE0: {tap: brd-NODE0}}
    bonds: {all: {members: ["*"]}}
    guests: {vm-NODE: {socket: RUNNODE.sock, bond: all}}
    fabric: {listen: "ADDRESS:7440", ca: NODE/ca.pem, cert: NODE/NODE.pem, key: NODE/NODE.key}
    directory: {kind: jgroups, bind: "ADDRESS:7441", raft: RUNNODE.raft, members: {MEMBERS}}
    control: RUNNODE
    """
        .replace("RUN", run)
        .replace("NODE", NODES.get(node))
        .replace("ADDRESS", address(node))
        .replace("MEMBERS", members);
  }
}
