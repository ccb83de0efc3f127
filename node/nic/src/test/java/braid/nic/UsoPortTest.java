package braid.nic;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.net.FrameFile;
import braid.kernel.net.Link;
import braid.kernel.net.Namespace;
import braid.kernel.net.PacketSocket;
import braid.kernel.net.Tap;
import braid.kernel.net.UsoSocket;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.offload.SegmentMemory;
import braid.port.offload.Segmenter;
import braid.virtio.net.NetHeader;
import java.lang.foreign.MemorySegment;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// UDP frames that a socket leaves uncut, out of the kernel and into it.
@Tag("real")
@Timeout(120)
class UsoPortTest extends KernelPortRig {
  private static final int SIZE = 1399;
  private static final int PORT = 7001;

  private Namespace left;
  private Tap tap;
  private KernelPort from;
  private UsoSocket socket;

  private void open(boolean ipv6) throws Exception {
    ring.start();
    left = last(new Namespace("brd-uso"));
    tap = Tap.open("bu0-" + ProcessHandle.current().pid());
    from = last(port(tap, POOL));
    join(left, tap, 1);
    socket = last(left.run(() -> new UsoSocket(ipv6, SIZE)).get(20, TimeUnit.SECONDS));
  }

  /// A port as on a kernel that cuts UDP, or does not.
  private KernelPort port(FrameFile file, boolean cutsUdp) {
    MemorySegment memory = arena.allocate(KernelPort.memoryFor(POOL), 64);
    return new KernelPort(file.name(), file, ring, Clock.SYSTEM, memory, cutsUdp);
  }

  @ParameterizedTest
  @CsvSource({"10.213.0.2, 20011", "10.213.0.2, 65000", "fd00::2, 20011", "fd00::2, 2798"})
  void segmentsAreThoseThatTheKernelMakes(String to, int length) throws Exception {
    InetAddress address = InetAddress.getByName(to);
    open(to.contains(":"));
    socket.send(data(length), address, PORT);
    Frame whole = sent(from, 1).getFirst();
    long header = Memory.getLong(whole.base());
    assertThat(NetHeader.gsoType(header)).isEqualTo(NetHeader.GSO_UDP_L4);
    assertThat(NetHeader.gsoSize(header)).isEqualTo(SIZE);

    tap.offload(false, false, false, false, false);
    socket.send(data(length), address, PORT);
    List<byte[]> kernels = new ArrayList<>();
    for (Frame each : sent(from, (length + SIZE - 1) / SIZE)) {
      assertThat(each.hasPlainHeader()).isTrue();
      kernels.add(each.toBytes());
      each.release();
    }

    if (!to.contains(":")) {
      // Each send begins with another identification.
      whole.put16(18, ByteBuffer.wrap(kernels.getFirst()).getShort(18));
    }
    Segmenter segmenter = new Segmenter(new SegmentMemory());
    assertThat(segmenter.start(whole, SIZE)).isTrue();
    List<byte[]> ours = new ArrayList<>();
    for (; segmenter.more(); segmenter.advance()) {
      ours.add(segmenter.build().toBytes());
    }
    assertThat(ours).containsExactlyElementsOf(kernels);
    whole.release();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void datagramsArriveInOrderWhetherTheKernelCutsOrThePort(boolean cutsUdp) throws Exception {
    open(false);
    Namespace right = last(new Namespace("brd-uso-far"));
    Tap far = Tap.open("bu1-" + ProcessHandle.current().pid());
    KernelPort into = last(port(far, cutsUdp));
    join(right, far, 2);
    DatagramSocket receiver =
        last(right.run(() -> new DatagramSocket(PORT)).get(20, TimeUnit.SECONDS));
    receiver.setSoTimeout(10_000);

    int[] lengths = {100, 20_011, 200, 30_000, 300};
    List<byte[]> expected = new ArrayList<>();
    for (int length : lengths) {
      byte[] data = data(length);
      socket.send(data, InetAddress.getByName("10.213.0.2"), PORT);
      for (int at = 0; at < length; at += SIZE) {
        expected.add(Arrays.copyOfRange(data, at, Math.min(at + SIZE, length)));
      }
    }
    sent(from, lengths.length).toArray(batch);
    into.send(batch, lengths.length);
    into.drain();

    for (byte[] each : expected) {
      DatagramPacket packet = new DatagramPacket(new byte[2000], 2000);
      receiver.receive(packet);
      assertThat(Arrays.copyOf(packet.getData(), packet.getLength())).isEqualTo(each);
    }
    assertThat(into.counters().txFrames.get()).isEqualTo(lengths.length);
    assertThat(drops(into)).isZero();
    assertThat(from.outstanding()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPacketSocketGivesUdpUncutAndTakesIt(boolean cutsUdp) throws Exception {
    open(false);
    socket.send(data(20_011), InetAddress.getByName("10.213.0.2"), PORT);
    Frame whole = sent(from, 1).getFirst();
    byte[] bytes = whole.toBytes();
    left.exec("ip link add w0 type veth peer name w1");
    left.exec("ip link set w0 up");
    left.exec("ip link set w1 up");
    left.awaitUp("w0", "w1");
    KernelPort[] ports = new KernelPort[2];
    for (int i = 0; i < 2; i++) {
      Link link = link(left, "w" + i);
      PacketSocket file = left.run(() -> PacketSocket.open(link)).get(20, TimeUnit.SECONDS);
      ports[i] = last(port(file, cutsUdp));
    }
    batch[0] = whole;
    ports[0].send(batch, 1);
    if (!cutsUdp) {
      int at = 42;
      for (Frame each : receive(ports[1], (20_011 + SIZE - 1) / SIZE)) {
        byte[] segment = each.toBytes();
        int end = at + segment.length - 42;
        assertThat(Arrays.copyOfRange(segment, 42, segment.length))
            .isEqualTo(Arrays.copyOfRange(bytes, at, end));
        at = end;
        each.release();
      }
      assertThat(at).isEqualTo(bytes.length);
      return;
    }
    Frame got = receive(ports[1], 1).getFirst();
    assertThat(got.toBytes()).isEqualTo(bytes);
    assertThat(NetHeader.gsoType(Memory.getLong(got.base()))).isEqualTo(NetHeader.GSO_UDP_L4);
    got.release();
    assertThat(drops(ports[0])).isZero();
  }
}
