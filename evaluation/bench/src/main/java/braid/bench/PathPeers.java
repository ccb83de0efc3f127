package braid.bench;

import braid.vm.Lan;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.demo.OpenVswitch;
import braid.vm.wiring.Topology;
import java.util.List;

/// The paths that users would build without Braid, each wired as a [PathRig] is, to a LAN of its
/// own.
///
/// One thread; failures are [braid.vm.TestbedException].
final class PathPeers {
  /// The port of the LAN's switch that leads to the host.
  static final String PORT = "to-host";

  private static final String GUEST = "10.77.0.101/24";

  private final Testbed testbed;
  private final String name;
  private final Lan lan;

  /// Has the cable to the LAN.
  private final Namespace host;

  private int guests;

  private PathPeers(Testbed testbed, String name) {
    this.testbed = testbed;
    this.name = name;
    this.lan = Lan.create(testbed, name + "-lan");
    this.host = testbed.namespace(name + "-host");
    lan.address(Topology.GATEWAY + "/24");
    lan.attach(PORT, host, "eth0");
  }

  /// A host with its uplink in a Linux bridge, for [#bridgedGuest].
  static PathPeers bridge(Testbed testbed) {
    PathPeers made = new PathPeers(testbed, "bridge");
    join(made.host, "eth0");
    return made;
  }

  Namespace host() {
    return host;
  }

  Lan lan() {
    return lan;
  }

  /// Sets the rate of the host's cable to the LAN.
  void portRate(int mbps) {
    ShapedLink.cable(host, "eth0", lan.namespace(), PORT, mbps);
  }

  PathClient bridgedGuest() {
    Namespace guest = guest(host, "10.77.0." + (101 + guests) + "/24");
    host.ip("link", "set", "guest" + guests, "master", "br0");
    return connect(guest);
  }

  /// Its user-space datapath takes no offloads.
  static PathClient openVswitch(Testbed testbed) {
    PathPeers made = new PathPeers(testbed, "ovs");
    Namespace guest = made.guest(made.host, GUEST);
    guest.run("ethtool", "-K", "eth0", "tx", "off");
    made.lan.checksums();
    OpenVswitch.userSpace(testbed, "ovs", made.host, List.of("eth0", "guest1"));
    return made.connect(guest);
  }

  /// @param mbps the rate of the link between the hosts; 0 for no limit
  static PathClient vxlan(Testbed testbed, int mbps) {
    PathPeers made = new PathPeers(testbed, "vxlan");
    Namespace near = made.neighbour();
    if (mbps > 0) {
      ShapedLink.cable(near, "eth1", made.host, "eth1", mbps);
    }
    Namespace guest = made.guest(near, GUEST);
    guest.ip("link", "set", "eth0", "mtu", "1450");
    String tunnel = "ip link add tunnel up type vxlan id 1 dstport 4789 dev eth1 remote 10.79.1.";
    near.run("sh", "-c", tunnel + 2);
    made.host.run("sh", "-c", tunnel + 1);
    join(near, "guest1", "tunnel");
    join(made.host, "eth0", "tunnel");
    return made.connect(guest);
  }

  /// wireguard-go, which carries IP only: the hosts route.
  static PathClient wireGuard(Testbed testbed) {
    PathPeers made = new PathPeers(testbed, "wireguard");
    Namespace near = made.neighbour();
    Namespace guest = made.guest(near, "10.76.0.2/24");
    guest.ip("link", "set", "eth0", "mtu", "1420");
    guest.ip("route", "add", "default", "via", "10.76.0.1");
    near.address("guest1", "10.76.0.1/24");
    made.host.address("eth0", "10.77.0.11/24");
    made.lan.namespace().ip("route", "add", "10.76.0.0/24", "via", "10.77.0.11");
    near.run(
        "sh",
        "-ec",
        "cd \"$0\"; umask 77; wg genkey >key1; wg genkey >key2",
        testbed.directory().toString());
    made.wireGuardEnd(near, 1, 2);
    made.wireGuardEnd(made.host, 2, 1);
    return made.connect(guest);
  }

  /// With a /run of its own, where it puts its control socket.
  private void wireGuardEnd(Namespace space, int own, int other) {
    String script =
        """
        cd "$0"
        mount -t tmpfs tmpfs /run
        sysctl -qw net.ipv4.ip_forward=1
        (
          timeout 60 sh -c 'until [ -S /run/wireguard/wg0.sock ]; do sleep 0.1; done'
          wg set wg0 listen-port 51820 private-key "key$1" peer "$(wg pubkey <"key$2")" \\
            allowed-ips 0.0.0.0/0 endpoint "10.79.1.$2:51820"
          ip link set wg0 up
          ip route add default dev wg0
        ) &
        exec wireguard-go -f wg0
        """;
    testbed.start(
        name + own,
        space,
        List.of(
            "unshare",
            "-m",
            "sh",
            "-ec",
            script,
            testbed.directory().toString(),
            Integer.toString(own),
            Integer.toString(other)));
  }

  private Namespace neighbour() {
    Namespace near = testbed.namespace(name + "-near");
    near.veth("eth1", host, "eth1");
    near.address("eth1", "10.79.1.1/30");
    host.address("eth1", "10.79.1.2/30");
    return near;
  }

  private Namespace guest(Namespace on, String address) {
    String port = "guest" + ++guests;
    Namespace guest = testbed.namespace(name + "-" + port);
    on.veth(port, guest, "eth0");
    guest.address("eth0", address);
    return guest;
  }

  private static void join(Namespace space, String... ports) {
    space.ip("link", "add", "br0", "up", "type", "bridge");
    for (String port : ports) {
      space.ip("link", "set", port, "master", "br0");
    }
  }

  private PathClient connect(Namespace guest) {
    return PathClient.connect(testbed, guest, lan, 5200 + guests);
  }
}
