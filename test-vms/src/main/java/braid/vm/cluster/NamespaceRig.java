package braid.vm.cluster;

import braid.port.text.ShellWord;
import braid.vm.Child;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.exec.Launcher;
import braid.vm.exec.LocalLauncher;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The wiring [ClusterWiring#NAMESPACES]: a [DefaultCluster] with a switch between its hosts.
final class NamespaceRig implements Rig {
  private static final Topology TOPOLOGY = Topology.CLUSTER_SWITCH;

  private final Testbed testbed;
  private final Path results;
  private final DefaultCluster cluster;

  /// @param additions YAML for the end of a host's configuration, by the host's name
  NamespaceRig(Testbed testbed, Map<String, String> additions, Path results) {
    this.testbed = testbed;
    this.results = results;
    cluster = DefaultCluster.start(testbed, TOPOLOGY, host -> append(host, additions));
  }

  private static void append(Machine host, Map<String, String> additions) {
    String yaml = additions.get(host.name());
    if (yaml != null) {
      host.shell(ShellWord.line(List.of("printf", "%s", yaml)) + " >>" + Machine.CONFIGURATION);
    }
  }

  @Override
  public List<Chassis> hosts() {
    return cluster.hosts().stream().<Chassis>map(NamespaceChassis::new).toList();
  }

  @Override
  public LanClient gateway() {
    return client("gateway", Topology.GATEWAY, cluster.lan().namespace());
  }

  @Override
  public LanClient addClient(String name, String address) {
    Namespace network = testbed.namespace(name);
    cluster.lan().attach("to-" + name, network, "eth0");
    network.address("eth0", address + "/24");
    return client(name, address, network);
  }

  private LanClient client(String name, String address, Namespace network) {
    Confinement programs =
        new Confinement(testbed, name, network.within(List.of()), false, results);
    Launcher launcher = new LocalLauncher(testbed, name, programs::enter, true);
    launcher.start(IPERF_SERVER).console().await(IPERF_LISTENS, Computer.PATIENCE);
    return new LanClient(name, address, launcher, network);
  }

  private final class NamespaceChassis implements Chassis {
    private final Machine machine;
    private final String port;
    private final Confinement programs;
    private boolean limited;

    NamespaceChassis(Machine machine) {
      this.machine = machine;
      port = Topology.port(machine);
      programs = new Confinement(testbed, machine.name(), machine.inside("env"), true, results);
    }

    @Override
    public List<String> enter(List<String> command) {
      return programs.enter(command);
    }

    @Override
    public Path file(String path) {
      return machine.file(path);
    }

    @Override
    public Path controlSocket() {
      return machine.file("/run/braid/control/node.sock");
    }

    @Override
    public Namespace network() {
      return machine.network();
    }

    @Override
    public Child node() {
      return machine.node();
    }

    @Override
    public void startNode() {
      machine.startNode();
      machine.awaitNode();
    }

    @Override
    public void setCable(boolean plugged) {
      if (plugged) {
        cluster.lan().plug(port);
      } else {
        cluster.lan().unplug(port);
      }
    }

    @Override
    public void setPortSilent(boolean silent) {
      if (silent) {
        cluster.lan().block(port);
      } else {
        cluster.lan().unblock(port);
      }
    }

    @Override
    public void setClusterLinkSilent(boolean silent) {
      if (silent) {
        cluster.clusterSwitch().block(port);
      } else {
        cluster.clusterSwitch().unblock(port);
      }
    }

    @Override
    public void setPower(boolean on) {
      if (on) {
        machine.connectNics();
      } else {
        cluster.powerOff(machine);
      }
    }

    @Override
    public void limitPort(int megabits) {
      if (megabits > 0 || limited) {
        cluster.limitPort(machine, megabits);
      }
      limited = megabits > 0;
    }

    @Override
    public long sentBytes() {
      return machine.sentBytes(TOPOLOGY.lanNic());
    }

    @Override
    public long receivedBytes() {
      return machine.receivedBytes(TOPOLOGY.lanNic());
    }
  }
}
