package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.vm.wiring.BridgeCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.UplinkFault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the same events on protected bridges and without any node, and compares what the gateway
/// reaches after each. Alpha and beta run keepalived on their bridges and in containers, and beta
/// has the higher priority.
@Tag("real")
@Tag("long")
@Tag("clusters")
class KeepalivedTest {
  /// Longer than VRRP's master down interval, and than the quick rounds of announcements.
  private static final Duration SETTLE = Duration.ofSeconds(5);

  private static final String VMAC = "use_vmac";

  /// The master's advertisements do not come from the virtual MAC, so they correct no switch.
  private static final String QUIET_VMAC = "use_vmac\nvmac_xmit_base";

  private static final String QUIET_CONTAINER = "10.77.0.40";

  /// Prints each argument that answers 25 pings in a row, which span two announcements of the host.
  private static final String PING_ALL =
      """
      for each; do
        { ping -nq -c 25 -i 0.1 -W 1 "$each" | grep -q ' 25 received' && echo "$each"; } &
      done
      wait
      """;

  private enum Place {
    HOST,
    VETH,
    MACVLAN
  }

  private record Router(Place place, int id, String address, String options) {}

  private static final List<Router> ROUTERS =
      List.of(
          new Router(Place.HOST, 51, "10.77.0.51", ""),
          new Router(Place.HOST, 52, "10.77.0.52", VMAC),
          new Router(Place.HOST, 53, "10.77.0.53", QUIET_VMAC),
          new Router(Place.HOST, 54, "fd77::54", VMAC),
          new Router(Place.VETH, 55, "10.77.0.55", QUIET_VMAC),
          new Router(Place.MACVLAN, 56, "10.77.0.56", ""));

  private final Testbed testbed = Testbed.open(Path.of("target", "logs", "keepalived"));
  private final List<String> addresses = new ArrayList<>(List.of(QUIET_CONTAINER));
  private BridgeCluster cluster;
  private Namespace gateway;
  private boolean withBraid = true;
  private int started;

  @AfterEach
  void stop() {
    testbed.close();
  }

  @Test
  void whatIsReachableWithoutBraidIsReachableWithIt() {
    cluster = BridgeCluster.start(testbed).protect();
    gateway = cluster.nodes().lan().namespace();
    enableIpv6(gateway, "br0", "fd77::1");
    Map<Place, Namespace> onAlpha = places(cluster.nodes().alpha(), 1);
    Map<Place, Namespace> onBeta = places(cluster.nodes().beta(), 2);
    Namespace quiet = macvlan(cluster.nodes().alpha(), QUIET_CONTAINER);
    pin(quiet, "eth0", "10.77.0.1", BridgeCluster.mac(gateway, "br0"));
    pin(gateway, "br0", QUIET_CONTAINER, BridgeCluster.mac(quiet, "eth0"));
    ROUTERS.forEach(router -> addresses.add(router.address));

    Map<String, List<String>> with = events(onAlpha, onBeta);
    cluster.nodes().hosts().forEach(Machine::stopNode);
    withBraid = false;
    Map<String, List<String>> without = events(onAlpha, onBeta);

    assertThat(without.get("start")).containsAll(addresses);
    assertThat(without.get("the backup's cable is pulled")).doesNotContain(QUIET_CONTAINER);
    assertThat(without)
        .allSatisfy((event, reached) ->
            assertThat(with.get(event)).as(event).containsAll(reached).contains(QUIET_CONTAINER));
  }

  /// The reachable addresses after each event.
  private Map<String, List<String>> events(
      Map<Place, Namespace> onAlpha, Map<Place, Namespace> onBeta) {
    Machine alpha = cluster.nodes().alpha();
    Machine beta = cluster.nodes().beta();
    Map<String, List<String>> reached = new LinkedHashMap<>();
    List<Child> preferred = keepalived(onBeta, 150);
    awaitMaster(onBeta);
    List<Child> backup = keepalived(onAlpha, 100);
    reached.put("start", reachable());
    fault(alpha, UplinkFault.CABLE, true);
    reached.put("the backup's cable is pulled", reachable());
    preferred.forEach(Child::stop);
    awaitMaster(onAlpha);
    reached.put("the master stops", reachable());
    preferred = keepalived(onBeta, 150);
    awaitMaster(onBeta);
    reached.put("the host without a cable becomes the backup again", reachable());
    fault(alpha, UplinkFault.CABLE, false);
    reached.put("the backup's cable is back", reachable());
    fault(beta, UplinkFault.SILENT, true);
    reached.put("the master's port is silent", reachable());
    fault(beta, UplinkFault.SILENT, false);
    reached.put("the master's port forwards again", reachable());
    backup.forEach(Child::stop);
    preferred.forEach(Child::stop);
    reached.forEach((event, all) -> System.out.println(withBraid + ", " + event + ": " + all));
    return reached;
  }

  private void fault(Machine host, UplinkFault fault, boolean on) {
    cluster.set(host, fault, on);
    if (withBraid && on) {
      cluster.awaitLender(host);
    } else if (withBraid) {
      cluster.awaitHealthy();
    }
  }

  private List<String> reachable() {
    Deadline.pause(SETTLE);
    Stream<String> command =
        Stream.concat(Stream.of("sh", "-c", PING_ALL, "-"), addresses.stream());
    return gateway.run(command.toArray(String[]::new)).lines().sorted().toList();
  }

  private static void awaitMaster(Map<Place, Namespace> places) {
    for (Router router : ROUTERS) {
      await(router.toString())
          .until(() -> places.get(router.place).ip("address").contains(router.address + "/"));
    }
  }

  private Map<Place, Namespace> places(Machine host, int number) {
    enableIpv6(host.network(), BridgeCluster.BRIDGE, "fd77::1" + number);
    addresses.addAll(List.of(cluster.address(host), "10.77.0.2" + number, "10.77.0.3" + number));
    return Map.of(
        Place.HOST, host.network(),
        Place.VETH, cluster.container(host, "10.77.0.2" + number),
        Place.MACVLAN, macvlan(host, "10.77.0.3" + number));
  }

  private static void enableIpv6(Namespace space, String device, String address) {
    space.run("sysctl", "-qw", "net.ipv6.conf.default.disable_ipv6=0");
    space.run("sysctl", "-qw", "net.ipv6.conf." + device + ".disable_ipv6=0");
    space.ip("address", "add", address + "/64", "dev", device, "nodad");
  }

  private static void pin(Namespace space, String device, String address, String mac) {
    space.ip("neighbour", "replace", address, "lladdr", mac, "dev", device);
  }

  private Namespace macvlan(Machine host, String address) {
    Namespace container = testbed.namespace("mv" + address.substring(address.lastIndexOf('.') + 1));
    container.run("sysctl", "-qw", "net.ipv6.conf.default.disable_ipv6=1");
    host.run("ip link add link vmbr0 name mv0 type macvlan mode bridge");
    host.network().ip("link", "set", "mv0", "netns", container.name());
    container.ip("link", "set", "mv0", "name", "eth0", "up");
    container.address("eth0", address + "/24");
    return container;
  }

  private List<Child> keepalived(Map<Place, Namespace> places, int priority) {
    return Stream.of(Place.values())
        .map(place -> keepalived(place, places.get(place), priority))
        .toList();
  }

  private Child keepalived(Place place, Namespace space, int priority) {
    String instance =
        """
        vrrp_instance router%1$d {
          virtual_router_id %1$d
          interface %2$s
          priority %3$d
          %4$s
          virtual_ipaddress {
            %5$s
          }
        }
        """;
    String device = place == Place.HOST ? BridgeCluster.BRIDGE : "eth0";
    String name = "keepalived" + ++started;
    Path file = testbed.directory().resolve(name);
    try {
      Files.write(
          file,
          ROUTERS.stream()
              .filter(one -> one.place == place)
              .map(one -> instance.formatted(one.id, device, priority, one.options, one.address))
              .toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return testbed.start(
        name,
        space,
        List.of(
            "keepalived",
            "--dont-fork",
            "--vrrp",
            "--log-console",
            "--no-syslog",
            "--use-file=" + file,
            "--pid=" + file + ".pid",
            "--vrrp_pid=" + file + ".vrrp"));
  }
}
