package braid.vm.reach;

import braid.ssi.wire.Macs;
import braid.vm.Child;
import braid.vm.Lan;
import braid.vm.Namespace;
import braid.vm.Testbed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A LAN and three hosts with the bridge `vmbr0` on `eth0`, and [Stations] on all of them.
final class Site {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int SWITCH = 3;
  private static final Pattern ENDED = Pattern.compile("^ended with (\\d+)");
  private static final Pattern MATRIX = Pattern.compile("^matrix (.*)");

  private final Lan lan;

  /// One on each host, and the last on the switch. Starting one for each script would take longest.
  private final List<Child> shells = new ArrayList<>();

  private final List<String> ports;
  private final Child stations;

  /// @param ports those of the switch that lead to the hosts
  Site(Testbed testbed, String name, Lan lan, List<Namespace> hosts, List<String> ports) {
    this.lan = lan;
    for (Namespace space : Stream.concat(hosts.stream(), Stream.of(lan.namespace())).toList()) {
      shells.add(testbed.start(name + "-shell-" + shells.size(), space, List.of("sh")));
    }
    this.ports = ports;
    Namespace space = testbed.namespace(name + "-stations");
    space.run("sysctl", "-qw", "net.ipv6.conf.default.disable_ipv6=1");
    lan.attach("to-pc0", space, "pc0");
    lan.attach("to-pc1", space, "pc1");
    for (int i = 0; i < hosts.size(); i++) {
      hosts.get(i).veth("vetha", space, "a" + i);
      hosts.get(i).veth("vethb", space, "b" + i);
      run(
          i,
          """
          ip link set vetha master vmbr0
          ip link set vethb master vmbr0
          ip link add sink type veth peer name sink-peer
          ip link add h%d link vmbr0 address %s type macvlan mode bridge
          ip link set h%1$d netns %s
          """
              .formatted(
                  i, Macs.text(Stations.mac(Stations.NAMES.indexOf("h" + i))), space.name()));
      space.ip("link", "set", "h" + i, "up");
    }
    stations =
        testbed.start(
            name + "-stations",
            space,
            List.of(
                "nice",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Stations.class.getName()));
  }

  /// One without Braid.
  static Site plain(Testbed testbed) {
    Lan lan = Lan.create(testbed, "plain-lan");
    List<Namespace> hosts = new ArrayList<>();
    List<String> ports = List.of("to-0", "to-1", "to-2");
    for (String port : ports) {
      Namespace host = testbed.namespace("plain-" + port);
      lan.attach(port, host, "eth0");
      host.ip("link", "add", "vmbr0", "up", "type", "bridge", "forward_delay", "0");
      host.ip("link", "set", "eth0", "master", "vmbr0");
      hosts.add(host);
    }
    return new Site(testbed, "plain", lan, hosts, ports);
  }

  /// Runs a shell script on a host.
  void run(int host, String script) {
    if (!script.isBlank()) {
      Child shell = shells.get(host);
      int mark = shell.console().mark();
      shell.say("(set -e\n" + script + "\n) 2>&1; echo ended with $?");
      if (!shell.console().awaitAfter(mark, ENDED, PATIENCE).group(1).equals("0")) {
        throw new AssertionError(script + " failed: " + shell.console().tail(8));
      }
    }
  }

  /// Makes the switch learn addresses for each VLAN, as one that is configured for VLANs does.
  void trunkPorts() {
    run(
        SWITCH,
        """
        for port in to-pc0 to-pc1 %s; do bridge vlan add dev $port vid 20; done
        ip link set br0 type bridge vlan_filtering 1
        """
            .formatted(String.join(" ", ports)));
  }

  void cable(int host, boolean plugged) {
    if (plugged) {
      lan.plug(ports.get(host));
    } else {
      lan.unplug(ports.get(host));
    }
    // A bridge follows its port's carrier a little later.
    String state = plugged ? "forwarding" : "disabled";
    String script = "until bridge link show dev %s | grep -q 'state %s'; do sleep 0.01; done";
    run(host, script.formatted("eth0", state));
    run(SWITCH, script.formatted(ports.get(host), state));
  }

  /// Makes the switch and the bridges forget what they have learned, so that two sites begin alike.
  void forget() {
    for (int i = 0; i <= SWITCH; i++) {
      run(i, "ip link set %s type bridge fdb_flush".formatted(i == SWITCH ? "br0" : "vmbr0"));
    }
  }

  /// Who receives what, as bits of [Stations.Reception].
  ///
  /// @param all also the services that rules may filter
  BitSet exchange(boolean all) {
    int mark = stations.console().mark();
    stations.say(all ? "all" : "unfiltered");
    String text = stations.console().awaitAfter(mark, MATRIX, PATIENCE).group(1);
    return BitSet.valueOf(Base64.getDecoder().decode(text));
  }
}
