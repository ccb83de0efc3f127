package braid.nic;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.Mapping;
import braid.kernel.net.Link;
import braid.kernel.net.Namespace;
import braid.kernel.net.PacketSocket;
import braid.kernel.net.Tap;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Memory;
import braid.virtio.net.NetHeader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// TCP from a host on a veth, which hands its frames over uncut as a NIC with GRO does, through a
/// packet socket to a guest on a TAP.
@Tag("real")
@Timeout(120)
class MergedFramesTest extends KernelPortRig {
  private static final int BYTES = 4 << 20;

  @ParameterizedTest
  @CsvSource({
    "10.213.0.2, , 65536",
    "fd00::2, , 196608",
    "fd00::2, , 524280",
    "10.8.0.2, 10.213.0.%d udpcsum, 65536",
    "10.8.0.2, 10.213.0.%d noudpcsum, 65536",
    "fd08::2, fd00::%d, 65536"
  })
  void allOfItArrivesAndNothingIsDropped(String to, String vxlan, int gsoBytes) throws Exception {
    Namespace sender = last(new Namespace("brd-from"));
    Namespace host = last(new Namespace("brd-host"));
    Namespace guest = last(new Namespace("brd-to"));
    ring.start();
    sender.exec("sysctl -q -w net.ipv6.conf.all.disable_ipv6=0");
    sender.exec(
        "ip link add w0 address 02:00:00:00:0a:01 type veth peer name w1 netns " + host.name());
    sender.exec("ip link set w0 up gso_max_size " + gsoBytes);
    sender.exec("ip addr add 10.213.0.1/24 dev w0");
    sender.exec("ip addr add fd00::1/64 nodad dev w0");
    host.exec("ip link set w1 up");
    sender.awaitUp("w0");
    Link wire = link(host, "w1");
    PacketSocket socket = host.run(() -> PacketSocket.open(wire)).get(20, TimeUnit.SECONDS);
    KernelPort nic = nic(socket, POOL);
    Tap tap = Tap.open("brd-m%d");
    KernelPort vm = last(port(tap, POOL));
    join(guest, tap, 2);
    if (vxlan != null) {
      vxlan(sender, 1, vxlan);
      vxlan(guest, 2, vxlan);
    }

    ServerSocket server = last(guest.run(() -> new ServerSocket(7000)).get(20, TimeUnit.SECONDS));
    CompletableFuture<byte[]> received = guest.run(() -> digestOf(server, BYTES));
    CompletableFuture<byte[]> sent = sender.run(() -> send(to));
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (!received.isDone() && System.nanoTime() < end) {
      if (move(nic, vm) + move(vm, nic) == 0) {
        turn();
      }
    }
    assertThat(received)
        .isCompletedWithValueMatching(got -> MessageDigest.isEqual(got, sent.join()));
    assertThat(drops(vm) + drops(nic)).isZero();
    assertThat(counted(nic, "rx_drop_too_long") + counted(nic, "rx_drop_header_invalid")).isZero();
    assertThat(counted(nic, "rx_segmented") > 0).isEqualTo(vxlan != null || gsoBytes > 65_536);
  }

  /// As Linux merges them: IPv4 without a length, IPv6 with a Jumbo Payload option.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFrameAbove64KibIsCutIntoOrdinarySegments(boolean ipv6) {
    ring.start();
    List<PacketSocket> wire = PacketSocket.pair("wire");
    KernelPort from = last(port(wire.getFirst(), 1));
    KernelPort nic = nic(wire.getLast(), 4);
    byte[] payload = data(100_000);
    ByteBuffer bytes = ByteBuffer.allocate(payload.length + 100);
    bytes.putShort((short) 2).putInt(0).putShort((short) (SENDER >>> 32)).putInt((int) SENDER);
    if (ipv6) {
      bytes.putShort((short) 0x86dd).putLong(0x6000_0000_0000_0040L).put(new byte[32]);
      bytes.putInt(0x0600_c204).putInt(payload.length + 28);
    } else {
      bytes.putShort((short) 0x0800).putLong(0x4500_0000_0000_4000L).putInt(0x4006_0000).putLong(0);
    }
    int tcp = bytes.position();
    bytes.put(new byte[12]).putLong(0x5010L << 48).put(payload);
    Frame big = new FramePool(arena.allocate(1 << 18, 64), 1 << 17, 0).take();
    big.write(Arrays.copyOf(bytes.array(), bytes.position()));
    Memory.putLong(big.base(), NetHeader.first(1, ipv6 ? 4 : 1, 0, 1000, tcp));
    from.send(new Frame[] {big}, 1);

    int headers = ipv6 ? 74 : 54;
    for (int at = 0; at < payload.length; at += 1000) {
      for (int turns = 0; nic.receive(batch, 1) == 0; turns++) {
        assertThat(turns).as("turns until the segment at %d", at).isLessThan(1000);
        turn();
      }
      byte[] segment = batch[0].toBytes();
      assertThat(batch[0].u8(ipv6 ? 20 : 23)).as("protocol").isEqualTo(6);
      assertThat(batch[0].u16(ipv6 ? 18 : 16)).as("length").isEqualTo(ipv6 ? 1020 : 1040);
      assertThat(segment)
          .hasSize(headers + 1000)
          .endsWith(Arrays.copyOfRange(payload, at, at + 1000));
      batch[0].release();
    }
    assertThat(nic.outstanding()).isZero();
  }

  private KernelPort nic(PacketSocket socket, int frames) {
    Mapping memory = last(Mapping.anonymous(KernelPort.nicMemoryFor(frames)));
    return last(KernelPort.ofNic(socket.name(), socket, ring, Clock.SYSTEM, memory.segment()));
  }

  private static void vxlan(Namespace space, int host, String remote) {
    space.exec(
        "ip link add vx mtu 1400 type vxlan id 5 dstport 4789 remote "
            + remote.formatted(3 - host));
    space.exec("sysctl -q -w net.ipv6.conf.vx.disable_ipv6=0");
    space.exec("ip addr add 10.8.0." + host + "/24 dev vx");
    space.exec("ip addr add fd08::" + host + "/64 nodad dev vx");
    space.exec("ip link set vx up");
  }

  private static byte[] send(String to) throws Exception {
    byte[] bytes = data(BYTES);
    try (Socket socket = new Socket(InetAddress.ofLiteral(to), 7000)) {
      socket.getOutputStream().write(bytes);
    }
    return MessageDigest.getInstance("SHA-256").digest(bytes);
  }

  private int move(KernelPort from, KernelPort to) {
    int count = from.receive(batch, Math.min(64, to.room()));
    for (int i = 0; i < count; i++) {
      assertThat(batch[i].length()).isLessThanOrEqualTo(Frame.BYTES_MAX);
    }
    to.send(batch, count);
    return count;
  }
}
