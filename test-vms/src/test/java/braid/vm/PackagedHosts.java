package braid.vm;

import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Hosts on one LAN that each run a node with the packaged configuration, for a QEMU guest `vm1`.
final class PackagedHosts implements AutoCloseable {
  final Testbed testbed;
  final Lan lan;
  private int hosts;
  private int nodes;

  PackagedHosts(String name) {
    testbed = Testbed.open(Path.of("target", "logs", name));
    lan = Lan.create(testbed, "lan");
    lan.address(Topology.GATEWAY + "/24");
  }

  /// Adds a host without a node. Its port of the LAN has its name.
  Machine add(String name) {
    Machine host = new Machine(testbed, name);
    lan.attach(name, host.network(), "eth0");
    host.network().ip("link", "set", "eth0", "up");
    host.network().address("eth0", "10.77.0." + (10 + ++hosts) + "/24");
    host.network().ip("route", "add", "default", "via", Topology.GATEWAY);
    host.install(BraidProgram.source("packaging/debian/braid.yaml"));
    return host;
  }

  /// Starts a node by a command such as `braid node`, and waits until it serves.
  Child start(Machine host, String command) {
    Child node = host.start("node" + ++nodes, command + " --config " + Machine.CONFIGURATION);
    node.console().await(Pattern.compile("node is ready"), Guest.BOOT);
    return node;
  }

  /// The guest's settings on a host, from the name of its process.
  static Function<String, QemuVm.Builder> guest(Machine host, int pairs) {
    Nic nic = new Nic.VhostUser(host.file("/run/braid/vm1.sock"), "02:00:00:00:00:50", pairs);
    return name -> QemuVm.builder(name).nic(nic).address("10.77.0.50/24");
  }

  static void assertOnline(Guest guest) {
    guest.pingUntilAnswered(Topology.GATEWAY);
    new Pings(3, 20, Topology.GATEWAY).assertAnswered(guest);
  }

  @Override
  public void close() {
    testbed.close();
  }
}
