package braid.vm.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.ControlClient;
import braid.control.Json;
import braid.vm.BraidProgram;
import braid.vm.Child;
import braid.vm.Lan;
import braid.vm.Namespace;
import braid.vm.Testbed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A node with three guests behind a bond of two `packet` NICs, and their LAN. The guests `g0` and
/// `g1` may use any address; `g2` is guarded.
final class BraidSide {
  static final long GUARDED_MAC = 0x02dd_ffff_ffffL;
  static final List<String> PORTS = List.of("p0", "p1");

  private static final String CONFIG =
      """
      node: alpha
      nics: {a0: {packet: eth0}, a1: {packet: eth1}}
      bonds:
        b: {members: [a0, a1], reselect: failure, hold: %dms}
      guests:
        g0: {socket: g0.sock, bond: b, mtu: 9000, anti-spoof: off}
        g1: {socket: g1.sock, bond: b, mtu: 9000, anti-spoof: off}
        g2: {socket: g2.sock, bond: b, mtu: 9000, mac: "02:dd:ff:ff:ff:ff"}
      control: node.sock
      """;

  final Lan lan;
  private final Testbed testbed;
  private final Namespace host;
  private final Path file;
  private Child node;
  private int changes;

  BraidSide(Testbed testbed) throws IOException {
    this.testbed = testbed;
    lan = Lan.create(testbed, "lan");
    host = testbed.namespace("host");
    for (int i = 0; i < PORTS.size(); i++) {
      lan.attach(PORTS.get(i), host, "eth" + i);
      lan.namespace().ip("link", "set", PORTS.get(i), "mtu", "9000");
      host.ip("link", "set", "eth" + i, "mtu", "9000");
      // As a wire and a NIC: whole frames, which the driver takes in batches.
      lan.namespace().run("ethtool", "-K", PORTS.get(i), "tx", "off", "tso", "off", "gso", "off");
      host.run("sh", "-c", "echo 200000 >/sys/class/net/eth" + i + "/gro_flush_timeout");
    }
    // Linux merges a UDP tunnel only if the host has a socket for its port.
    host.ip("link", "add", "own", "up", "type", "vxlan", "id", "99", "dstport", "4789");
    file = testbed.directory().resolve("braid.yaml");
    Files.writeString(file, CONFIG.formatted(100));
    node = BraidProgram.node(testbed, "node", host, "--config", file.toString());
  }

  Path socket(int guest) {
    return testbed.directory().resolve("g" + guest + ".sock");
  }

  void gro(boolean on) {
    for (int i = 0; i < PORTS.size(); i++) {
      host.run("ethtool", "-K", "eth" + i, "gro", on ? "on" : "off");
    }
  }

  /// Reloads a file in which a key of the bond has changed.
  void reload() throws IOException {
    Files.writeString(file, CONFIG.formatted(101 + changes++ % 100));
    try (ControlClient client = ControlClient.connect(testbed.directory().resolve("node.sock"))) {
      assertThat(client.ask("reload", Json.object()).get("changes")).isNotEmpty();
    }
  }

  void takeover() {
    Child old = node;
    String name = "node" + ++changes;
    node = BraidProgram.node(testbed, name, host, "--config", file.toString(), "--takeover");
    assertThat(old.awaitExit(Duration.ofMinutes(1))).isZero();
  }
}
