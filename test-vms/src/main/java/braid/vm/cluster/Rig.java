package braid.vm.cluster;

import braid.vm.Child;
import braid.vm.Namespace;
import braid.vm.TestbedException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// What differs between the [ClusterWiring]s. The nodes serve when a rig has been made.
interface Rig {
  List<String> HOSTS = List.of("alpha", "beta", "gamma");

  /// The first three bytes of each address on the LAN.
  String NETWORK = "10.77.0.";

  /// What each [LanClient] runs, and the line with which that is ready. For the timeout, see
  /// [braid.vm.measure.Iperf#serve].
  List<String> IPERF_SERVER =
      List.of("iperf3", "-s", "-i", "0", "--rcv-timeout", "86400000", "--forceflush");

  Pattern IPERF_LISTENS = Pattern.compile("Server listening");

  /// Returns the hosts, in the order of [#HOSTS].
  List<Chassis> hosts();

  /// Returns the gateway, once it runs.
  LanClient gateway();

  /// Connects a further computer to the LAN.
  LanClient addClient(String name, String address);

  /// Returns the error for something that only the other wiring has.
  static TestbedException needsNamespaces(String what) {
    return new TestbedException(
        what + " needs the wiring 'namespaces', and this cluster is wired with sockets");
  }

  /// One host and its cables. Each change is followed by its opposite, never by itself.
  interface Chassis {
    /// Returns the command line, for the testbed, that runs a command on this host.
    List<String> enter(List<String> command);

    Path file(String path);

    Path controlSocket();

    Namespace network();

    Child node();

    /// Starts the node, and waits until it serves.
    void startNode();

    void setCable(boolean plugged);

    void setPortSilent(boolean silent);

    void setClusterLinkSilent(boolean silent);

    /// Cuts the power, which ends the node, or restores it without starting the node.
    void setPower(boolean on);

    /// Limits the LAN port in each direction; 0 lifts the limit.
    void limitPort(int megabits);

    long sentBytes();

    long receivedBytes();
  }
}
