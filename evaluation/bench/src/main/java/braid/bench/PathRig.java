package braid.bench;

import braid.vm.JavaProcess;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/// Hosts with the packaged configuration, whose guests are namespaces.
///
/// One thread; failures are [braid.vm.TestbedException].
final class PathRig {
  private static final double OFFLOADED_SHARE = 0.99;

  private final Testbed testbed;
  private final DefaultCluster cluster;
  private int guests;

  /// Starts two with a direct cable.
  PathRig(Testbed testbed, int workers) {
    this(testbed, Topology.TWO_HOSTS, workers);
  }

  /// Starts it.
  ///
  /// @param workers of each node; with 1 the configuration is not edited
  PathRig(Testbed testbed, Topology topology, int workers) {
    this.testbed = testbed;
    this.cluster =
        DefaultCluster.start(
            testbed,
            topology,
            host -> {
              if (workers > 1) {
                host.shell("echo 'workers: " + workers + "' >>" + Machine.CONFIGURATION);
              }
            });
  }

  DefaultCluster cluster() {
    return cluster;
  }

  /// Restarts the nodes with this `transport` of the fabric.
  void useTransport(String transport) {
    for (Machine host : cluster.hosts()) {
      host.stopNode();
      host.shell(
          "sed -i 's/^fabric: {/&transport: %s, /' %2$s && grep transport: %2$s"
              .formatted(transport, Machine.CONFIGURATION));
      host.startNode();
    }
    cluster.hosts().forEach(Machine::awaitNode);
  }

  /// Lets the guests of the first host use its own NIC, or that of the second.
  void use(boolean remote) {
    cluster.awaitAllMembers();
    cluster.use(remote ? cluster.beta() : cluster.alpha());
  }

  PathClient tapGuest(Machine host) {
    String name = "guest" + ++guests;
    Namespace guest = testbed.namespace(name);
    host.run("braid guests add " + name + " tap=" + name);
    host.network().ip("link", "set", name, "netns", guest.name());
    return connect(guest, name);
  }

  /// A container in a bridge with the TAP of a guest. The TAP stays on the host, so the kernel can
  /// forward for it.
  PathClient bridgedTapGuest(Machine host) {
    String name = "guest" + ++guests;
    Namespace guest = testbed.namespace(name);
    host.run("braid guests add " + name + " tap=" + name);
    Namespace network = host.network();
    network.ip("link", "add", "br-" + name, "up", "type", "bridge");
    network.veth("to-" + name, guest, "eth0");
    for (String port : List.of(name, "to-" + name)) {
      network.ip("link", "set", port, "up", "master", "br-" + name);
    }
    return connect(guest, "eth0");
  }

  /// Fails unless the kernel has forwarded nearly all frames of the host's only `tap` guest.
  static void requireOffloaded(Machine host) {
    JsonNode status = host.ask("status").required("ports");
    for (String way : List.of("rx", "tx")) {
      JsonNode counters = status.findParent(way + "_offloaded");
      if (counters == null
          || counters.required(way + "_offloaded").longValue()
              < OFFLOADED_SHARE * counters.required(way + "_frames").longValue()) {
        throw new TestbedException("frames of the offloaded guest passed the node: " + status);
      }
    }
  }

  /// Our driver at the first host's packaged socket; once.
  PathClient vhostGuest() {
    String name = "guest" + ++guests;
    Namespace guest = testbed.namespace(name);
    String socket = cluster.alpha().file("/run/braid/vm1.sock").toString();
    testbed
        .start(name, guest, JavaProcess.line(TapGuest.class, List.of(), socket, name))
        .console()
        .await(Pattern.compile("^ready$"), Duration.ofSeconds(TapGuest.PATIENCE_SECONDS));
    return connect(guest, name);
  }

  private PathClient connect(Namespace guest, String link) {
    guest.ip("link", "set", link, "up");
    guest.address(link, "10.77.0." + (100 + guests) + "/24");
    return PathClient.connect(testbed, guest, cluster.lan(), 5200 + guests);
  }
}
