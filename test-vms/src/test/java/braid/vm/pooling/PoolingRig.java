package braid.vm.pooling;

import braid.control.Json;
import braid.vm.Child;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import tools.jackson.databind.node.ObjectNode;

/// A default cluster with slow LAN ports, and three clients that never ask again for an address
/// that they know. So a client with a wrong address stays cut off, and no test depends on a time.
final class PoolingRig implements AutoCloseable {
  static final String PLAIN = "active-backup";
  static final String POOLED = "balance-alb";

  private static final Pattern LISTENING = Pattern.compile("Server listening");
  private static final int FIRST_PORT = 5301;

  final Testbed testbed;
  final DefaultCluster cluster;
  final List<Namespace> clients = new ArrayList<>();
  private final List<Child> load = new ArrayList<>();
  private int started;

  PoolingRig(String name) {
    testbed = Testbed.open(Path.of("target", "logs", name));
    cluster = DefaultCluster.start(testbed, Topology.CLUSTER_SWITCH);
    for (Machine host : cluster.hosts()) {
      limit(host.network(), cluster.topology().lanNic());
      limit(cluster.lan().namespace(), Topology.port(host));
    }
    for (int i = 1; i <= 3; i++) {
      Namespace client = testbed.namespace("pc" + i);
      cluster.lan().attach("to-pc" + i, client, "eth0");
      addresses(client, 50 + i);
      for (String family : List.of("ipv4", "ipv6")) {
        client.run("sysctl", "-qw", "net." + family + ".neigh.eth0.base_reachable_time_ms=7200000");
      }
      clients.add(client);
    }
  }

  private static void limit(Namespace space, String link) {
    space.run(
        ("tc qdisc replace dev " + link + " root tbf rate 5mbit burst 70kb latency 25ms")
            .split(" "));
  }

  private static void addresses(Namespace space, int number) {
    space.run("sysctl", "-qw", "net.ipv6.conf.eth0.disable_ipv6=0");
    space.address("eth0", "10.77.0." + number + "/24");
    space.ip("address", "add", "fd77::" + number + "/64", "dev", "eth0", "nodad");
  }

  /// Sets a host's mode with the quick start's command.
  static void setMode(Machine host, String mode) {
    host.run("braid bond set all mode=" + mode + " --save");
  }

  /// The MAC address of the guest with this number.
  static String mac(int number) {
    return "52:54:00:00:77:%02x".formatted(number);
  }

  /// Adds a `tap` guest to alpha, with the addresses 10.77.0.NUMBER and fd77::NUMBER.
  Namespace tapGuest(int number) {
    String name = "ct" + number;
    ObjectNode arguments = Json.object().put("name", name);
    arguments
        .putObject("settings")
        .put("tap", name)
        .put("bond", "all")
        .put("mac", mac(number))
        .put("offload", "off");
    cluster.alpha().ask("guest.add", arguments);
    Namespace guest = testbed.namespace(name);
    cluster.alpha().network().ip("link", "set", name, "netns", guest.name());
    guest.ip("link", "set", name, "name", "eth0", "up");
    addresses(guest, number);
    return guest;
  }

  Child start(Namespace space, String... command) {
    return testbed.start(command[0] + "-" + ++started, space, List.of(command));
  }

  /// The ports at which [#load] expects iperf3 servers, one for each client.
  static List<String> ports() {
    return IntStream.range(0, 3).mapToObj(i -> String.valueOf(FIRST_PORT + i)).toList();
  }

  /// Starts those servers in a guest; they end with the load.
  void serve(Namespace guest) {
    for (String port : ports()) {
      load.add(start(guest, "iperf3", "-s", "-i", "0", "--forceflush", "-p", port));
      load.getLast().console().await(LISTENING, Duration.ofMinutes(1));
    }
  }

  /// Lets each client send to an address as fast as it can. With pooling, this returns when two of
  /// them hold different aliases.
  void load(String address, String ownMac, String mode) {
    for (int i = 0; i < clients.size(); i++) {
      String port = ports().get(i);
      load.add(start(clients.get(i), "iperf3", "-c", address, "-p", port, "-t", "600", "-i", "0"));
    }
    boolean pooled = mode.equals(POOLED);
    cluster.await(
        (pooled ? "two" : "no") + " aliases of " + address + " at the clients",
        () -> {
          List<String> cached = cached(address);
          long aliases = cached.stream().filter(mac -> !mac.equals(ownMac)).distinct().count();
          return !cached.contains("") && (pooled ? aliases >= 2 : aliases == 0);
        });
  }

  void endLoad() {
    load.forEach(Child::kill);
    load.clear();
  }

  /// The MAC address that each client has for an address; empty for none.
  List<String> cached(String address) {
    return clients.stream()
        .map(client -> Json.parse(client.ip("-j", "neighbour", "show", address)))
        .map(entries -> entries.path(0).path("lladdr").stringValue(""))
        .toList();
  }

  /// The numbers of the clients that an address answers within half a minute.
  List<Integer> reaching(String address) {
    String ping =
        "for i in $(seq 30); do ping -nq -c 1 -W 1 $0 >/dev/null && echo yes && break; done; true";
    return IntStream.range(0, clients.size())
        .filter(i -> clients.get(i).run("sh", "-c", ping, address).contains("yes"))
        .boxed()
        .toList();
  }

  /// Why alpha's bond uses a member or does not.
  String pooling(String member) {
    return DefaultCluster.bond(cluster.alpha())
        .required("members")
        .valueStream()
        .filter(each -> each.required("name").stringValue().equals(member))
        .map(each -> each.path("pooling").stringValue(""))
        .findAny()
        .orElse("");
  }

  @Override
  public void close() {
    testbed.close();
  }
}
