package braid.vm.debian;

import braid.control.Json;
import braid.vm.BraidProgram;
import braid.vm.Child;
import braid.vm.GuestFiles;
import braid.vm.Lan;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// A cluster of three hosts whose bridges `vmbr0` are protected. Alpha and beta are namespaces. The
/// third, `pve`, is a booted Debian 13 with ifupdown2 and the package, and two emulated e1000e:
/// `eno1` on the LAN and `eno2` on the cluster's switch.
///
/// This machine's kernel may have no VLANs, so the two stations that need them are namespaces in
/// the booted host, each with a NIC of its own: `lan` on the LAN's switch, and `tenant` on alpha's
/// bridge.
///
/// One thread. It ends with its testbed.
final class Hypervisor {
  /// The port of the LAN's switch that leads to `eno1`.
  static final String PORT = "to-pve";

  /// The address of the booted host's `eno1`, and so of its `vmbr0`.
  static final String MAC = "02:00:00:00:0e:01";

  /// The address of the station `tenant`.
  static final String TENANT_MAC = "02:00:00:00:0e:04";

  private static final Pattern JOIN = Pattern.compile("^(braid join \\S+)$");
  private static final String FUNCTIONS = ". ./hypervisor.sh\n";

  /// Takes the example guest and its bond out of the packaged configuration. Their connections
  /// would double the work of the emulated processor.
  private static final String ONLY_THE_NIC =
      "sed -i '/^bonds:/,/^auto-guests:/d' " + Machine.CONFIGURATION;

  /// An emulated processor cannot answer the default of 300 continuity checks a second.
  private static final String PROTECT = "braid protect vmbr0 ccm=1s";

  /// During the faults the node needs more than one emulated processor. With only one it misses the
  /// fabric's deadline, and the new TLS handshakes delay it further.
  private static final int PROCESSORS = 2;

  /// A NIC of the booted host, and the TAP that is its cable.
  private record Cable(String nic, String model, String mac, String tap) {
    Stream<String> arguments() {
      return Stream.of(
          "-netdev",
          "tap,id=%s,ifname=%s,script=,downscript=".formatted(nic, tap),
          "-device",
          "%s,netdev=%s,mac=%s,romfile=".formatted(model, nic, mac));
    }
  }

  private static final List<Cable> CABLES =
      List.of(
          new Cable("eno1", "e1000e", MAC, PORT),
          new Cable("eno2", "e1000e", "02:00:00:00:0e:02", "to-pve-eno2"),
          new Cable("lan", "virtio-net-pci", "02:00:00:00:0e:03", "to-station"),
          new Cable("tenant", "virtio-net-pci", TENANT_MAC, "tap200i0"));

  private final Testbed testbed;
  private final Lan lan;
  private final Lan clusterSwitch;
  private final List<Machine> others = new ArrayList<>();
  private final DebianVm vm;

  /// Wires the hosts, and boots the one that is a virtual machine.
  Hypervisor(Testbed testbed) throws IOException {
    this.testbed = testbed;
    lan = Lan.create(testbed, "lan");
    lan.address(Topology.GATEWAY + "/24");
    clusterSwitch = Lan.create(testbed, "cluster");
    addHost("alpha", 11);
    addHost("beta", 12);
    Namespace qemu = testbed.namespace("qemu");
    vm =
        new DebianVm(
            testbed,
            "pve",
            qemu,
            PROCESSORS,
            CABLES.stream().flatMap(Cable::arguments).toList(),
            List.of(
                DebianPackage.file(),
                DebianPackage.classArchive(testbed),
                GuestFiles.here().debian("ifupdown2.deb"),
                BraidProgram.source("test-vms/src/test/resources/hypervisor.sh")));
    plug(qemu, CABLES.get(0), lan.namespace(), "br0");
    plug(qemu, CABLES.get(1), clusterSwitch.namespace(), "br0");
    plug(qemu, CABLES.get(2), lan.namespace(), "br0");
    plug(qemu, CABLES.get(3), others.getFirst().network(), "vmbr0");
  }

  private void addHost(String name, int number) {
    Machine host = new Machine(testbed, name);
    lan.attach(Topology.port(host), host.network(), "eth0");
    clusterSwitch.attach(Topology.port(host), host.network(), "eth1");
    host.shell(
        """
        ip link add vmbr0 address 02:00:00:00:b0:%1$d up type bridge forward_delay 0
        ip link set eth0 master vmbr0
        ip address add 10.77.0.%1$d/24 dev vmbr0
        ip address add 10.78.0.%1$d/24 dev eth1
        ip route add default via 10.77.0.1
        """
            .formatted(number));
    host.install(BraidProgram.source("packaging/debian/braid.yaml"));
    others.add(host);
  }

  private void plug(Namespace qemu, Cable cable, Namespace into, String bridge) {
    qemu.ip("link", "set", cable.tap, "netns", into.name());
    into.ip("link", "set", cable.tap, "up", "master", bridge);
    run("name " + cable.mac + " " + cable.nic);
  }

  /// Installs the packages, forms the cluster and protects the bridges, as a user does.
  ///
  /// @param style continues the stanza of `vmbr0` in /etc/network/interfaces
  void install(String style) {
    Machine alpha = others.getFirst();
    alpha.run("braid cluster init");
    alpha.shell(ONLY_THE_NIC);
    alpha.startNode();
    // Each of these can take minutes under emulation, and each call has its own time limit.
    vm.run(DebianPackage.INSTALL_WITH_ARCHIVE);
    run("install_host");
    run("interfaces <<END\n" + style + "END");
    alpha.awaitNode();
    others.getLast().run(invitation("beta"));
    others.getLast().shell(ONLY_THE_NIC);
    others.getLast().startNode();
    run(invitation("pve"));
    run(ONLY_THE_NIC + "\nsystemctl start --no-block braid pve-guests");
    vm.await("systemctl is-active braid"); // under emulation that can outlast the start job
    others.forEach(host -> host.run(PROTECT));
    // Under emulation the node may finish the change only after the command has given up.
    run("until " + PROTECT + "; do sleep 10; done");
    run("station lan 200; station tenant 201");
  }

  private String invitation(String name) {
    Child token = others.getFirst().start("token-" + name, "braid cluster token");
    return token.console().await(JOIN, DebianVm.PATIENCE).group(1);
  }

  /// Runs a script on the booted host, with the functions of hypervisor.sh.
  String run(String script) {
    return vm.run(FUNCTIONS + script);
  }

  /// Asks the booted host's node for an operation without arguments.
  ///
  /// @throws TestbedException if the node refuses, as it does while it is too busy
  JsonNode ask(String operation) {
    JsonNode answer = Json.parse(run("ask " + operation));
    if (!answer.has("result")) {
      throw new TestbedException(operation + ": " + answer);
    }
    return answer.required("result");
  }

  /// Pulls the cable of `eno1`, or puts it back.
  void pullCable(boolean out) {
    vm.monitor("set_link eno1 " + (out ? "off" : "on"));
    if (out) {
      lan.unplug(PORT);
    } else {
      lan.plug(PORT);
    }
  }

  DebianVm vm() {
    return vm;
  }

  Lan lan() {
    return lan;
  }

  /// Alpha and beta.
  List<Machine> others() {
    return others;
  }
}
