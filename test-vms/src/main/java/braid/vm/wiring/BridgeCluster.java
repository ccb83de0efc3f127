package braid.vm.wiring;

import braid.control.Json;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/// A [DefaultCluster] of three hosts with their LAN port in the bridge `vmbr0`, and a cluster
/// switch. Alpha's bridge has the address of its uplink, as on Proxmox VE; the others have their
/// own.
///
/// One thread; failures are [braid.vm.TestbedException].
public record BridgeCluster(Testbed testbed, DefaultCluster nodes) {
  /// Every host's bridge.
  public static final String BRIDGE = "vmbr0";

  /// Starts one whose bridges are not protected yet.
  public static BridgeCluster start(Testbed testbed) {
    return start(testbed, _ -> {});
  }

  /// The same, with `edit` applied to each host after the configuration is installed.
  public static BridgeCluster start(Testbed testbed, Consumer<Machine> edit) {
    DefaultCluster nodes = DefaultCluster.start(testbed, Topology.BRIDGE, edit);
    Namespace alpha = nodes.alpha().network();
    alpha.ip("link", "set", "eth0", "address", mac(alpha, BRIDGE));
    return new BridgeCluster(testbed, nodes);
  }

  /// The address of an interface.
  public static String mac(Namespace space, String name) {
    return space.run("cat", "/sys/class/net/" + name + "/address").strip();
  }

  /// Runs `braid protect` on each host, and waits for [#awaitHealthy].
  public BridgeCluster protect() {
    nodes.hosts().forEach(host -> host.run("braid protect " + BRIDGE));
    awaitHealthy();
    return this;
  }

  /// Waits until each bridge is on its uplink, and all NICs are its healthy members.
  public void awaitHealthy() {
    nodes.await(
        "protected bridges with all members",
        () ->
            nodes.hosts().stream()
                .allMatch(host -> state(host).equals("protected") && standsBy(host)));
  }

  private boolean standsBy(Machine host) {
    List<String> lans = host.ask("nics").findValuesAsString("lan").stream().distinct().toList();
    return bond(host)
                .required("members")
                .valueStream()
                .filter(member -> member.required("state").stringValue().equals("up"))
                .count()
            == nodes.hosts().size()
        && lans.size() == 1
        && !lans.contains("");
  }

  /// A host's bridge in its node's status.
  public static JsonNode bridge(Machine host) {
    return host.ask("status").path("bridges").path(0);
  }

  private static String state(Machine host) {
    return bridge(host).path("state").stringValue("");
  }

  /// Waits until a host's bridge forwards through another host.
  ///
  /// @return that one
  public Machine awaitLender(Machine host) {
    List<Machine> found = new ArrayList<>();
    nodes.await(
        "a failover of " + host.name(),
        () -> {
          String via = bridge(host).path("via").stringValue("");
          return found.addAll(
              nodes.hosts().stream().filter(other -> via.startsWith(other.name() + "/")).toList());
        });
    return found.getFirst();
  }

  /// Makes a host's bridge use a member while that works; the empty name ends that.
  public static void use(Machine host, String member) {
    host.ask("bond.set-active", Json.object().put("bond", BRIDGE).put("member", member));
  }

  /// Makes a host's bridge use a lender's NIC while that works.
  public void borrow(Machine host, Machine lender) {
    use(host, lender.name() + "/lan");
  }

  private static JsonNode bond(Machine host) {
    return host.ask("bonds", Json.object().put("bond", BRIDGE)).required(0);
  }

  /// Begins or ends a fault of a host's uplink.
  public void set(Machine host, UplinkFault fault, boolean on) {
    fault.set(nodes.lan(), Topology.port(host), host.network(), on);
  }

  /// A host's address on the LAN.
  public String address(Machine host) {
    return "10.77.0." + (11 + nodes.hosts().indexOf(host));
  }

  /// Adds a container to a host's bridge. It sends nothing unasked, and the gateway never asks for
  /// it by broadcast: so only an announcement tells the switch where it has moved.
  public Namespace container(Machine host, String address) {
    String port = "veth" + address.substring(address.lastIndexOf('.') + 1);
    Namespace container = testbed.namespace(port);
    container.run("sysctl", "-qw", "net.ipv6.conf.default.disable_ipv6=1");
    host.network().veth(port, container, "eth0");
    host.network().ip("link", "set", port, "master", BRIDGE);
    container.address("eth0", address + "/24");
    Namespace lan = nodes.lan().namespace();
    container.ip(
        "neighbour", "replace", Topology.GATEWAY, "lladdr", mac(lan, "br0"), "dev", "eth0");
    lan.ip("neighbour", "replace", address, "lladdr", mac(container, "eth0"), "dev", "br0");
    awaitPing(address);
    return container;
  }

  /// Waits until the gateway's ping is answered, for much less than a switch keeps an address.
  public void awaitPing(String address) {
    String script = "until ping -nqc 1 -W 0.1 \"$0\" >/dev/null; do :; done";
    try {
      nodes.lan().namespace().run("timeout", "30", "sh", "-c", script, address);
    } catch (TestbedException e) {
      throw new TestbedException(
          "the gateway does not reach "
              + address
              + "; its switch has:\n"
              + nodes.lan().namespace().run("bridge", "fdb", "show", "dynamic"),
          e);
    }
  }
}
