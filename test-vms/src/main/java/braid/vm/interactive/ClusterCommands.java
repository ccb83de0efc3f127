package braid.vm.interactive;

import braid.vm.TestbedException;
import braid.vm.cluster.ClusterFault;
import braid.vm.cluster.ClusterHost;
import braid.vm.cluster.ClusterWiring;
import braid.vm.cluster.Computer;
import braid.vm.cluster.LanClient;
import braid.vm.cluster.TestCluster;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What the commands of a second terminal do. Each may be repeated, in any order. Thread safe:
/// programs run side by side, and all else one at a time.
final class ClusterCommands implements SessionSocket.Service {
  private static final String GUEST = "guest";
  private static final String ROW = "%-8s %-12s %s";

  private final TestCluster cluster;
  private final SessionVm vm;
  private final String pageUrl;
  private final List<LanClient> lan = new CopyOnWriteArrayList<>();
  private volatile String guestAddress = "";

  /// @param pageUrl the live page's address on this machine
  ClusterCommands(TestCluster cluster, SessionVm vm, String pageUrl) {
    this.cluster = cluster;
    this.vm = vm;
    this.pageUrl = pageUrl;
    lan.add(cluster.gateway());
  }

  synchronized void addClients(int count) {
    while (cluster.clients().size() < count) {
      lan.add(cluster.addClient());
    }
  }

  /// Notes that the guest is ready.
  void guestIsAt(String address) {
    guestAddress = address;
  }

  private synchronized List<Computer> withAddress() {
    List<Computer> all = new ArrayList<>(lan);
    if (cluster.wiring() == ClusterWiring.NAMESPACES) {
      all.addAll(cluster.hosts());
    }
    return all;
  }

  /// {@inheritDoc}
  ///
  /// `enter NAME DIRECTORY WORD...` gives the command line that runs those words on a host, and
  /// nothing for another computer, which takes [#exec].
  @Override
  public List<String> answer(List<String> request) {
    String verb = request.getFirst();
    return switch (verb) {
      case "status" -> status();
      case "page" -> List.of(pageUrl);
      case "enter" -> enter(request.get(1), request.get(2), request.subList(3, request.size()));
      default -> List.of(change(verb, cluster.host(request.get(1))));
    };
  }

  private synchronized String change(String verb, ClusterHost host) {
    return switch (verb) {
      case "pull" -> {
        host.pullCable();
        yield host + "'s cable is pulled.";
      }
      case "silence" -> {
        host.silencePort();
        yield host + "'s cable drops all frames.";
      }
      case "power-off" -> {
        if (host.name().equals("alpha")) {
          throw new TestbedException(
              "the guest runs on alpha, and would end with it. Pull alpha's cable, and power off the host that then lends its NIC");
        }
        host.powerOff();
        yield host + " is off.";
      }
      case "repair" -> {
        host.faults().forEach(ClusterFault::close);
        if (!host.node().alive()) {
          // Somebody has ended the node by hand.
          host.inject(ClusterFault.Kind.NODE_KILLED).close();
        }
        yield host + " runs, and its cable is connected.";
      }
      default -> throw new TestbedException("unknown command " + verb);
    };
  }

  private synchronized List<String> status() {
    List<String> lines = new ArrayList<>(List.of(ROW.formatted("NAME", "ADDRESS", "STATE")));
    for (ClusterHost host : cluster.hosts()) {
      String faults =
          host.faults().stream()
              .map(fault -> fault.toString().substring((host + ": ").length()))
              .collect(Collectors.joining("; "));
      String state =
          !faults.isEmpty() ? faults : host.node().alive() ? "no fault" : "its node has ended";
      lines.add(ROW.formatted(host, withAddress().contains(host) ? host.address() : "-", state));
    }
    lines.add(
        guestAddress.isEmpty()
            ? ROW.formatted(GUEST, "-", "starts on alpha")
            : ROW.formatted(GUEST, guestAddress, "runs on alpha"));
    lan.forEach(client -> lines.add(ROW.formatted(client, client.address(), "serves iperf3")));
    return lines;
  }

  /// A fault or repair that takes long does not hold up programs elsewhere.
  private List<String> enter(String name, String directory, List<String> command) {
    return name.equals(GUEST) || lan.stream().anyMatch(client -> client.name().equals(name))
        ? List.of()
        : enterHost(name, directory, command);
  }

  private synchronized List<String> enterHost(String name, String directory, List<String> command) {
    List<String> others =
        Stream.concat(Stream.of(GUEST), lan.stream().map(Computer::name)).toList();
    if (others.contains(name)) {
      return List.of();
    }
    if (cluster.hosts().stream().noneMatch(host -> host.name().equals(name))) {
      throw new TestbedException(
          "there is no computer '%s'. There are alpha, beta, gamma, %s"
              .formatted(name, String.join(", ", others)));
    }
    ClusterHost host = cluster.host(name);
    if (host.faults().stream().anyMatch(fault -> fault.kind() == ClusterFault.Kind.POWER_OFF)) {
      throw new TestbedException("%1$s is off. Start it with ./dev vm repair %1$s".formatted(name));
    }
    if (cluster.wiring() == ClusterWiring.SOCKETS) {
      return host.commandLine(command);
    }
    // Entering the host's mount namespace changes the working directory.
    List<String> line = new ArrayList<>(List.of("sh", "-c", "cd \"$0\"; exec \"$@\"", directory));
    line.addAll(command);
    return host.commandLine(line);
  }

  @Override
  public int exec(
      String name, List<String> command, InputStream in, OutputStream out, OutputStream err) {
    if (name.equals(GUEST)) {
      return vm.launcher().exec(command, in, out, err);
    }
    return lan.stream()
        .filter(client -> client.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new TestbedException("there is no LAN client '" + name + "'"))
        .exec(command, in, out, err);
  }
}
