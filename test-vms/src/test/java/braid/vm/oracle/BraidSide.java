package braid.vm.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.ControlClient;
import braid.control.Json;
import braid.control.NodeView;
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
import tools.jackson.databind.JsonNode;

/// A node with three guests behind a bond of two `packet` NICs, and their LAN. The guests `g0` and
/// `g1` may use any address; `g2` is guarded.
final class BraidSide {
  static final int GUESTS = 3;
  static final long GUARDED_MAC = 0x02dd_ffff_ffffL;
  static final List<String> PORTS = List.of("p0", "p1");

  private static final String CONFIG =
      """
      node: alpha
      nics: {a0: {packet: eth0}, a1: {packet: eth1}}
      bonds:
        b: {members: [a0, a1], reselect: failure, hold: %dms}
      guests:
        g0: {%s, bond: b, mtu: 9000, anti-spoof: off}
        g1: {%s, bond: b, mtu: 9000, anti-spoof: off}
        g2: {%s, bond: b, mtu: 9000, mac: "02:dd:ff:ff:ff:ff"}
      control: node.sock
      """;

  /// How the guests are attached. A TAP is in a bridge of its own, through which the test sends.
  enum Guests {
    VHOST_USER("socket: %s.sock"),
    TAP("tap: %s, offload: off"),
    OFFLOADED_TAP("tap: %s");

    private final String keys;

    Guests(String keys) {
      this.keys = keys;
    }
  }

  final Lan lan;
  private final Guests guests;
  private final Testbed testbed;
  private final Namespace host;
  private final Path file;
  private Child node;
  private int changes;

  BraidSide(Testbed testbed, Guests guests) throws IOException {
    this.guests = guests;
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
    write(100);
    node = BraidProgram.node(testbed, "node", host, "--config", file.toString());
    for (int i = 0; guests != Guests.VHOST_USER && i < GUESTS; i++) {
      host.ip("link", "add", "br" + i, "type", "bridge", "mcast_snooping", "0");
      // A bridge keeps the frames for the addresses of its ports.
      host.ip("link", "set", "g" + i, "address", "02:00:00:00:01:0" + i, "master", "br" + i);
      host.ip("link", "set", "br" + i, "up");
    }
  }

  private void write(int holdMillis) throws IOException {
    String keys = guests.keys;
    Files.writeString(
        file,
        CONFIG.formatted(
            holdMillis, keys.formatted("g0"), keys.formatted("g1"), keys.formatted("g2")));
  }

  /// Starts a guest.
  Ends.End connect(Ends ends, int guest) {
    return guests == Guests.VHOST_USER
        ? ends.guest(testbed.directory().resolve("g" + guest + ".sock"))
        : ends.tap(host, "br" + guest);
  }

  /// Waits until the kernel forwards for the stations that the node knows now, if it is to. Frames
  /// may be reordered or duplicated while they change their path.
  void awaitOffload() {
    if (guests == Guests.OFFLOADED_TAP) {
      await()
          .pollDelay(Duration.ZERO)
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() -> assertThat(status().guests()).allMatch(NodeView.Guest::offloaded));
    }
  }

  /// The sum of one counter of all ports.
  long count(String counter) {
    return status().ports().stream()
        .mapToLong(port -> port.counters().getOrDefault(counter, 0L))
        .sum();
  }

  private NodeView.Status status() {
    return Json.read(NodeView.Status.class, ask("status"));
  }

  private JsonNode ask(String operation) {
    try (ControlClient client = ControlClient.connect(testbed.directory().resolve("node.sock"))) {
      return client.ask(operation, Json.object());
    }
  }

  void gro(boolean on) {
    for (int i = 0; i < PORTS.size(); i++) {
      host.run("ethtool", "-K", "eth" + i, "gro", on ? "on" : "off");
    }
  }

  /// Reloads a file in which a key of the bond has changed.
  void reload() throws IOException {
    write(101 + changes++ % 100);
    assertThat(ask("reload").get("changes")).isNotEmpty();
  }

  void takeover() {
    Child old = node;
    String name = "node" + ++changes;
    node = BraidProgram.node(testbed, name, host, "--config", file.toString(), "--takeover");
    assertThat(old.awaitExit(Duration.ofMinutes(1))).isZero();
  }
}
