package braid.nic;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.net.Namespace;
import braid.kernel.net.Tap;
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

/// Datagrams larger than the wire allows, as old kernels leave them whole: cut into the fragments
/// that a present kernel makes, and taken by it uncut.
@Tag("real")
@Timeout(120)
class UfoPortTest extends KernelPortRig {
  private static final int PORT = 7001;
  private static final int IP = 14;

  /// The fragments of a datagram that a socket sends.
  private List<byte[]> kernels(InetAddress to, int length) throws Exception {
    ring.start();
    Namespace left = last(new Namespace("brd-ufo"));
    Tap tap = Tap.open("bf0-" + ProcessHandle.current().pid());
    KernelPort near = last(port(tap, POOL));
    join(left, tap, 1);
    DatagramSocket socket = last(left.run(() -> new DatagramSocket()).get(20, TimeUnit.SECONDS));
    socket.send(new DatagramPacket(data(length), length, to, PORT));
    int each = to.getAddress().length == 4 ? 1480 : 1448;
    List<byte[]> fragments = new ArrayList<>();
    for (Frame fragment : sent(near, (length + 8 + each - 1) / each)) {
      fragments.add(fragment.toBytes());
      fragment.release();
    }
    return fragments;
  }

  /// The frame that the fragments come from, with its checksum left to do.
  private static byte[] whole(List<byte[]> fragments) {
    byte[] first = fragments.getFirst();
    boolean version6 = (first[IP] & 0xf0) == 0x60;
    int headers = version6 ? IP + 40 : IP + 20;
    int skipped = version6 ? 8 : 0;
    int payload = fragments.stream().mapToInt(each -> each.length - headers - skipped).sum();
    ByteBuffer out = ByteBuffer.allocate(headers + payload).put(first, 0, headers);
    for (byte[] each : fragments) {
      out.put(each, headers + skipped, each.length - headers - skipped);
    }
    out.putShort(headers + 6, (short) sum(out, version6 ? IP + 8 : IP + 12, headers, 17 + payload));
    if (version6) {
      out.putShort(IP + 4, (short) payload).put(IP + 6, (byte) 17);
    } else {
      out.putShort(IP + 2, (short) (20 + payload)).putShort(IP + 6, (short) 0);
      out.putShort(IP + 10, (short) 0).putShort(IP + 10, (short) ~sum(out, IP, headers, 0));
    }
    return out.array();
  }

  private static int sum(ByteBuffer bytes, int from, int to, int start) {
    int sum = start;
    for (int at = from; at < to; at += 2) {
      sum += bytes.getShort(at) & 0xffff;
    }
    sum = (sum & 0xffff) + (sum >>> 16);
    return (sum & 0xffff) + (sum >>> 16);
  }

  private Frame uncut(byte[] bytes, int gsoSize, int head) {
    int udp = (bytes[IP] & 0xf0) == 0x60 ? IP + 40 : IP + 20;
    Frame frame = own.take();
    frame.write(Arrays.copyOf(bytes, head));
    MemorySegment rest = arena.allocate(bytes.length);
    Memory.write(bytes, head, rest.address(), bytes.length - head);
    for (int at = head; at < bytes.length; at += 4095) {
      frame.addPiece(rest.address() + at - head, Math.min(4095, bytes.length - at));
    }
    Memory.putLong(frame.base(), NetHeader.first(1, NetHeader.GSO_UDP, udp + 8, gsoSize, udp));
    Memory.putInt(frame.base() + 8, NetHeader.last(6, 1));
    return frame;
  }

  private static List<byte[]> cut(Frame frame, int gsoSize) {
    Segmenter segmenter = new Segmenter(new SegmentMemory());
    assertThat(segmenter.start(frame, gsoSize)).isTrue();
    List<byte[]> fragments = new ArrayList<>();
    for (; segmenter.more(); segmenter.advance()) {
      fragments.add(segmenter.build().toBytes());
    }
    frame.release();
    return fragments;
  }

  @ParameterizedTest
  @CsvSource({
    "10.213.0.2, 20011, 1480, 128",
    "10.213.0.2, 65000, 1487, 30",
    "10.213.0.2, 1473, 1480, 35",
    "fd00::2, 20011, 1448, 128",
    "fd00::2, 65000, 1455, 57",
  })
  void fragmentsAreThoseThatTheKernelMakes(String to, int length, int gsoSize, int head)
      throws Exception {
    List<byte[]> kernels = kernels(InetAddress.getByName(to), length);
    List<byte[]> ours = cut(uncut(whole(kernels), gsoSize, head), gsoSize);
    if (to.contains(":")) {
      // Each datagram has an identification of its own choice.
      byte[] identification = Arrays.copyOfRange(kernels.getFirst(), IP + 44, IP + 48);
      ours.forEach(each -> System.arraycopy(identification, 0, each, IP + 44, 4));
    }
    assertThat(ours).containsExactlyElementsOf(kernels);
  }

  @ParameterizedTest
  @CsvSource({
    "10.213.0.2, true",
    "10.213.0.2, false",
    "fd00::2, true",
    "fd00::2, false",
  })
  void aDatagramArrivesWhoeverCutsIt(String to, boolean ours) throws Exception {
    InetAddress address = InetAddress.getByName(to);
    byte[] whole = whole(kernels(address, 20_011));
    Namespace right = last(new Namespace("brd-ufo-far"));
    Tap tap = Tap.open("bf1-" + ProcessHandle.current().pid());
    KernelPort far = last(port(tap, POOL));
    join(right, tap, 2);
    DatagramSocket receiver =
        last(right.run(() -> new DatagramSocket(PORT, address)).get(20, TimeUnit.SECONDS));
    receiver.setSoTimeout(10_000);

    Frame uncut = uncut(whole, 1448, 128);
    int count = 1;
    batch[0] = uncut;
    if (ours) {
      List<byte[]> fragments = cut(uncut, 1448);
      count = fragments.size();
      for (int i = 0; i < count; i++) {
        batch[i] = frame(fragments.get(i));
      }
    }
    far.send(batch, count);
    far.drain();
    assertThat(drops(far)).isZero();
    DatagramPacket packet = new DatagramPacket(new byte[65_536], 65_536);
    receiver.receive(packet);
    assertThat(Arrays.copyOf(packet.getData(), packet.getLength())).isEqualTo(data(20_011));
  }
}
