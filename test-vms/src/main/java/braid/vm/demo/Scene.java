package braid.vm.demo;

import braid.vm.BraidProgram;
import braid.vm.Child;
import braid.vm.Lan;
import braid.vm.Namespace;
import braid.vm.Testbed;
import java.nio.file.Path;

/// Nodes in namespaces of their own, each with one uplink to a LAN with a peer in it, and the
/// faults of nodes and uplinks.
public abstract sealed class Scene permits ClusterScene, FailoverScene {
  /// The peer on the LAN.
  public static final String PEER = "10.77.0.1";

  /// The guest on the LAN.
  public static final String GUEST = "10.77.0.2";

  /// The guest's MAC on the LAN, whichever uplink it uses.
  public static final String MAC = "02:00:00:00:77:01";

  final Testbed testbed;

  /// Of the names of its namespaces, files and processes.
  final String prefix;

  private final Lan lan;
  private final Namespace[] spaces;
  private final Child[] nodes;
  private final int[] starts;

  /// Prepares the LAN and the namespaces; no node runs yet.
  Scene(Testbed testbed, String prefix, int count) {
    this.testbed = testbed;
    this.prefix = prefix;
    spaces = new Namespace[count];
    nodes = new Child[count];
    starts = new int[count];
    lan = Lan.create(testbed, prefix + "lan");
    lan.address(PEER + "/24");
    for (int i = 0; i < count; i++) {
      spaces[i] = testbed.namespace(prefix + "node-" + letter(i));
      lan.attach(port(i), spaces[i], "eth0");
    }
  }

  /// Starts the program of a node and waits until it serves.
  ///
  /// @param name of its log
  abstract Child launch(int node, String name);

  /// True if its nodes' programs use a processor even without traffic.
  boolean polls() {
    return false;
  }

  /// Starts `braid node` and waits until it serves.
  final Child startBraid(int node, String name, String... arguments) {
    return BraidProgram.node(testbed, name, spaces[node], arguments);
  }

  /// The same for a node of a cluster, from its configuration file.
  final Child startClustered(int node, String name, Path config) {
    return BraidProgram.node(
        testbed,
        name,
        spaces[node],
        BraidProgram.commandOn(letter(node), "node", "--config", config.toString()));
  }

  static String letter(int node) {
    return String.valueOf((char) ('a' + node));
  }

  static String port(int node) {
    return "to-" + letter(node);
  }

  /// The LAN, where the peer is.
  public final Lan lan() {
    return lan;
  }

  /// The namespace of a node.
  public final Namespace space(int node) {
    return spaces[node];
  }

  /// A node's process.
  public final Child node(int node) {
    return nodes[node];
  }

  /// The node whose uplink the LAN's switch uses towards the guest, -1 while it knows none.
  public final int path() {
    String port = lan.portOf(MAC);
    return port.startsWith("to-") ? port.charAt(3) - 'a' : -1;
  }

  /// Starts a node process and waits until it serves.
  public final void startNode(int node) {
    String name = prefix + "node-" + letter(node) + (starts[node] == 0 ? "" : "-" + starts[node]);
    starts[node]++;
    nodes[node] = launch(node, name);
  }

  /// SIGKILL to a node process; returns without waiting for its end.
  public final void killNode(int node) {
    nodes[node].signal("KILL");
  }

  /// Pauses programs that poll, so that the next measurement has the processors.
  public final void pause() {
    signalPollers("STOP");
  }

  /// They go on.
  public final void resume() {
    signalPollers("CONT");
  }

  private void signalPollers(String signal) {
    if (polls()) {
      for (Child node : nodes) {
        node.signal(signal);
      }
    }
  }

  /// An uplink loses its carrier, or has it again.
  public final void carrier(int node, boolean on) {
    if (on) {
      lan.plug(port(node));
    } else {
      lan.unplug(port(node));
    }
  }

  /// The switch port of an uplink forwards nothing any more, carrier stays; or forwards again.
  public final void silence(int node, boolean silent) {
    if (silent) {
      lan.silence(port(node));
    } else {
      lan.restore(port(node));
    }
  }
}
