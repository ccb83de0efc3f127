package braid.vm.cluster;

import braid.port.pipe.LoopbackPorts;
import braid.vm.BraidProgram;
import braid.vm.Nic;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.exec.Launcher;
import braid.vm.exec.QemuLink;
import braid.vm.sockets.SocketLan;
import braid.vm.wiring.FrontEndVm;
import braid.vm.wiring.Topology;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// The wiring [ClusterWiring#SOCKETS]. Nothing isolates it from the machine's network, so its nodes
/// are given everything that they would otherwise look for, and bind only to loopback.
final class SocketRig implements Rig {
  /// The memory of a stock guest. With 192 MiB it has none left for programs.
  static final int STOCK_MEBIBYTES = 320;

  private final Testbed testbed;
  private final SocketLan lan;
  private final List<SocketChassis> hosts = new ArrayList<>();
  private final Supplier<LanClient> gateway;

  /// @param additions YAML for the end of a host's configuration, by the host's name
  SocketRig(Testbed testbed, Map<String, String> additions, Path results) {
    this.testbed = testbed;
    lan = testbed.own(new SocketLan());
    gateway = boot("gateway", Topology.GATEWAY);
    Path authority = testbed.directory().resolve("ca");
    certs("init", "--out", authority.toString());
    try {
      for (String name : HOSTS) {
        Path home = testbed.directory().resolve(name);
        certs("issue", "--ca", authority.toString(), "--node", name, "--out", home.toString());
        SocketChassis host = new SocketChassis(testbed, name, home, results, lan);
        host.configure("127.0.0.1:" + LoopbackPorts.reserve(), additions.getOrDefault(name, ""));
        host.launchNode();
        hosts.add(host);
      }
    } catch (IOException e) {
      throw new TestbedException("cannot set the hosts up: " + e.getMessage(), e);
    }
    hosts.forEach(SocketChassis::awaitNode);
  }

  private void certs(String... arguments) {
    List<String> command = BraidProgram.command("certs");
    command.addAll(List.of(arguments));
    var certs = testbed.start("certs", null, command);
    if (certs.awaitExit(Computer.PATIENCE) != 0) {
      throw new TestbedException(
          "cannot make the certificates:\n" + String.join("\n", certs.console().tail(20)));
    }
  }

  @Override
  public List<Chassis> hosts() {
    return List.copyOf(hosts);
  }

  @Override
  public LanClient gateway() {
    return gateway.get();
  }

  @Override
  public LanClient addClient(String name, String address) {
    return boot(name, address).get();
  }

  /// Starts a client's machine. The result waits until that has booted.
  private Supplier<LanClient> boot(String name, String address) {
    Path socket = testbed.directory().resolve(name + ".lan");
    SocketLan.Jack jack = lan.addPort(name, socket);
    QemuLink link = new QemuLink(testbed, name);
    QemuVm vm =
        FrontEndVm.quickBoot(QemuVm.builder(name))
            .memory(STOCK_MEBIBYTES)
            .nic(new Nic.VhostUser(socket, jack.mac()))
            .address(address + "/24")
            .script("exec " + String.join(" ", IPERF_SERVER))
            .more(link.qemuArguments())
            .start(testbed);
    return () -> {
      vm.awaitReady(Computer.PATIENCE);
      vm.process().console().await(IPERF_LISTENS, Computer.PATIENCE);
      Launcher launcher = link.connect(name, vm.process().pid());
      link.allowReboots();
      return new LanClient(name, address, launcher, null);
    };
  }
}
