package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.control.NodeView;
import braid.control.RefusedException;
import braid.control.TraceRequest;
import braid.control.TraceRequest.End;
import braid.control.TraceRequest.Payload;
import braid.control.TraceResult;
import braid.control.TraceResult.Outcome;
import braid.daemon.config.MacAddresses;
import braid.daemon.config.NodeYaml;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A running node with TAPs of the kernel and guests that really send: a frame goes where `braid
/// trace` says.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("real")
@Tag("extended")
class FrameTraceTest {
  private static final String ID = "bt" + ProcessHandle.current().pid() + "-";
  private static final long FAR = 0x0200_0000_0fffL;
  private static final int FLOWS = 25;

  @TempDir Path dir;

  private Node node;
  private TestGuest guest;

  @BeforeEach
  void start() throws IOException {
    Path file = dir.resolve("braid.yaml");
    Files.writeString(
        file,
        """
        node: alpha
        nics:
          a0: {tap: ID0}
          a1: {tap: ID1}
          a2: {tap: ID2}
        bonds:
          bond0: {members: [a0, a1, a2], announce-count: 0, hold: 0}
        guests:
          vm1: {socket: vm1.sock, bond: bond0}
          vm2: {socket: vm2.sock, bond: bond0, vlan: 7, mac: "02:00:00:00:00:02"}
          vm3: {socket: vm3.sock, nic: a2, mac: "02:00:00:00:00:03"}
        control: node.sock
        """
            .replace("ID", ID));
    node = Node.start(NodeYaml.located(file), new Node.Source(file.toString(), null), () -> {});
    guest = new TestGuest(dir.resolve("vm1.sock"));
    await().until(() -> bond().members().stream().allMatch(member -> member.state().equals("up")));
    await().until(() -> guest.up() && node.status().guests().getFirst().attached());
    // The node learns its address from its first frame.
    guest.send(guest.offered());
    await().until(() -> frames() == 1);
  }

  @AfterEach
  void end() {
    guest.close();
    node.close();
  }

  private NodeView.Bond bond() {
    return node.status().bonds().getFirst();
  }

  /// Frames that each NIC has sent.
  private Map<String, Long> sent() {
    Map<String, Long> sent = new TreeMap<>();
    node.status().ports().stream()
        .filter(port -> port.kind() == NodeView.PortKind.NIC)
        .forEach(port -> sent.put(port.name(), port.counters().get("tx_frames")));
    return sent;
  }

  private long frames() {
    return sent().values().stream().mapToLong(Long::longValue).sum();
  }

  private byte[] udp(End from, End to) {
    return ByteBuffer.allocate(60)
        .putShort((short) (FAR >>> 32))
        .putInt((int) FAR)
        .putShort((short) (guest.offered() >>> 32))
        .putInt((int) guest.offered())
        .putShort((short) 0x0800)
        .putInt(0x4500_001c)
        .putInt(0x4000)
        .putInt(0x4011_0000)
        .put(from.address().getAddress())
        .put(to.address().getAddress())
        .putShort((short) from.port())
        .putShort((short) to.port())
        .putInt(0x0008_0000)
        .array();
  }

  private static End end(String address, int port) {
    return new End(InetAddress.ofLiteral(address), port);
  }

  private TraceResult trace(String from, long mac, int vlan) {
    return node.ways()
        .trace(new TraceRequest(from, end("10.0.0.9", 53), null, mac, Payload.UDP, vlan));
  }

  @Test
  void realFramesGoWhereTheTraceSays() {
    long seed = System.nanoTime();
    Random random = new Random(seed);
    for (String mode : List.of("active-backup", "balance-xor", "balance-rr", "flowlet")) {
      node.setMode("bond0", mode);
      for (int i = 0; i < FLOWS; i++) {
        End from = end("10.0.0.5", 1024 + random.nextInt(60_000));
        End to = end("10.0.0." + (1 + random.nextInt(250)), 53);
        if (mode.equals("flowlet")) {
          // Where a flow begins is decided by the load of that very moment; then it stays.
          long before = frames();
          guest.send(udp(from, to));
          await().until(() -> frames() == before + 1);
        }
        TraceResult way = node.ways().trace(new TraceRequest("vm1", to, from, FAR, Payload.UDP, 0));
        assertThat(way.outcome()).isEqualTo(Outcome.SENT);
        assertThat(way.assumed()).isEmpty();
        Map<String, Long> expected = sent();
        way.ends().forEach(nic -> expected.merge(nic, 1L, Long::sum));
        guest.send(udp(from, to));
        await()
            .pollInterval(1, TimeUnit.MILLISECONDS)
            .untilAsserted(() ->
                assertThat(sent()).as("%s, seed %d: %s", mode, seed, way).isEqualTo(expected));
      }
    }
  }

  @Test
  void askingCountsNothing() {
    String before = counted();
    for (int i = 0; i < 100; i++) {
      assertThat(trace("vm1", 0, 0).ends()).isEqualTo(List.of("a0"));
    }
    TraceResult way = node.ways().trace(new TraceRequest("", null, null, FAR, Payload.ICMP, 0));
    assertThat(way.outcome()).isEqualTo(Outcome.DROPPED);
    assertThat(counted()).isEqualTo(before);
  }

  /// What the guests and the bond have sent. The kernel's own frames come in at the NICs.
  private String counted() {
    Map<String, Long> counters = new TreeMap<>();
    for (NodeView.Port port : node.status().ports()) {
      boolean guest = port.kind() == NodeView.PortKind.GUEST;
      port.counters().entrySet().stream()
          .filter(counter -> counter.getKey().startsWith(guest ? "rx_" : "tx_"))
          .forEach(counter -> counters.put(port.name() + counter.getKey(), counter.getValue()));
    }
    return counters.toString();
  }

  @Test
  void theWayBetweenGuestsAndFromTheLan() {
    TraceResult way = trace("vm1", 0x0200_0000_0003L, 0);
    assertThat(way.ends()).as("through the LAN, a0 knows no vm3").isEqualTo(List.of("a0"));
    node.setActive("bond0", "a2");
    way = trace("vm1", 0x0200_0000_0003L, 0);
    assertThat(way.ends()).as("vm3 is absent, and may have migrated").isEqualTo(List.of("a2"));
    assertThat(trace("vm1", 0xffff_ffff_ffffL, 0).steps())
        .filteredOn(step -> step.rule().equals("absent"))
        .extracting(TraceResult.Step::text)
        .containsExactly("no driver is there to take the frame");
    // Now a2's switch learns where vm1 is.
    long before = sent().get("a2");
    guest.send(guest.offered());
    await().until(() -> sent().get("a2") > before);
    try (TestGuest third = new TestGuest(dir.resolve("vm3.sock"))) {
      await().until(() -> third.up() && node.status().guests().getLast().attached());
      assertThat(trace("vm1", 0x0200_0000_0003L, 0).ends()).isEqualTo(List.of("vm3"));
      assertThat(trace("vm3", guest.offered(), 0).ends()).isEqualTo(List.of("vm1"));
    }
    way = node.ways().trace(new TraceRequest("", null, null, guest.offered(), Payload.ICMP, 0));
    assertThat(way.outcome()).isEqualTo(Outcome.DELIVERED);
    assertThat(way.ends()).isEqualTo(List.of("vm1"));
  }

  @Test
  void aFrameThatItsGuestMayNotSendIsStoppedAtItsPort() {
    TraceResult way = trace("vm2", FAR, 9);
    assertThat(way.outcome()).isEqualTo(Outcome.DROPPED);
    assertThat(way.steps()).hasSize(1);
    assertThat(way.result()).contains("VLAN 7", "tx_drop_tagged");
    assertThat(trace("vm2", FAR, 0).ends()).isEqualTo(List.of("a0"));
    assertThat(way.frame()).startsWith(MacAddresses.text(2L | 0x02L << 40));
    assertThatThrownBy(() -> trace("vm9", FAR, 0))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("there is no guest 'vm9'. Did you mean 'vm1'?");
  }
}
