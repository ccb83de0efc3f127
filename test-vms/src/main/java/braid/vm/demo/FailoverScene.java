package braid.vm.demo;

import braid.vm.AppDisk;
import braid.vm.Nic;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.util.List;

/// Two hosts whose nodes form no cluster, and a virtual machine that is attached to both, so that
/// only a bond in the guest can fail over.
///
/// ```
///   VM: ssi0 ── n0 ── alpha.sock ── node alpha ── eth0 ── to-alpha ┐
///        │                                                         ├ LAN, gateway 10.77.0.1
///        └───── n1 ── beta.sock ─── node beta ─── eth0 ── to-beta ─┘
/// ```
public final class FailoverScene {
  private final DefaultCluster hosts;

  /// Wires the hosts, and starts no node.
  public FailoverScene(Testbed testbed) {
    hosts = DefaultCluster.wired(testbed, Topology.TWO_HOSTS);
  }

  /// Starts a node on each host, and waits until both serve.
  ///
  /// @param mode of the guests' sockets: `server`, or `client` for front-ends that listen
  public FailoverScene withNodes(String mode) {
    for (Machine host : hosts.hosts()) {
      host.shell(
          """
          mkdir -p /etc/braid
          cat >%s <<'END'
          nics: {lan: {packet: eth0}}
          guests: {vm1: {socket: "%s", nic: lan, mode: %s}}
          END
          """
              .formatted(Machine.CONFIGURATION, socket(host), mode));
      host.startNode();
    }
    hosts.hosts().forEach(Machine::awaitNode);
    return this;
  }

  /// The hosts and their LAN.
  public DefaultCluster hosts() {
    return hosts;
  }

  /// A machine with a NIC on each node and `braid` inside, not started.
  public QemuVm.Builder machine(String name) {
    return stockMachine(name).braid(AppDisk.braid()).processors(2);
  }

  /// A machine with a NIC on each node and nothing of ours inside, not started.
  public QemuVm.Builder stockMachine(String name) {
    return QemuVm.builder(name)
        .nic(new Nic.VhostUser(socket(hosts.alpha()), Topology.GUEST_MAC))
        .nic(new Nic.VhostUser(socket(hosts.beta()), "02:00:00:00:77:02"));
  }

  /// The vhost-user socket of a host's guest.
  public Path socket(Machine host) {
    return hosts.testbed().directory().resolve(host.name() + ".sock");
  }

  /// Commands for another terminal.
  String faultCommands() {
    String lan = hosts.lan().namespace().name();
    String ip = String.join(" ", hosts.testbed().fromOutside(List.of("ip")));
    String bridge = String.join(" ", hosts.testbed().fromOutside(List.of("/sbin/bridge")));
    return """
    From another terminal:
      %s -n %s link set to-alpha down            # carrier off on alpha's NIC (up: back)
      %s -n %s link set dev to-alpha state 0 # silent black hole (state 3: back)
      kill -9 %d                             # alpha's node
    """
        .formatted(ip, lan, bridge, lan, hosts.alpha().node().pid());
  }
}
