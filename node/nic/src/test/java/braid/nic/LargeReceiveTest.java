package braid.nic;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.net.PacketSocket;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.offload.Checksum;
import braid.virtio.net.NetHeader;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Frames that a NIC has merged leave the port with a header that guests and other nodes accept.
@Tag("real")
class LargeReceiveTest extends KernelPortRig {
  private static final int PAYLOAD = 4001;

  /// The rows are LRO as vmxnet3 states it, with a wrong IP version, and without GSO fields.
  @ParameterizedTest
  @CsvSource({
    "false, 0, 1, 1000",
    "true, 2, 4, 1000",
    "true, 2, 1, 1000",
    "false, 2, 0, 1460",
    "true, 2, 0, 1440"
  })
  void aMergedFrameBecomesAGsoFrame(boolean ipv6, int flags, int type, int segment) {
    Frame frame = received(ipv6, NetHeader.first(flags, type, 0, type == 0 ? 0 : 1000, 0), 1500);
    int tcp = ipv6 ? 54 : 34;
    long first = Memory.getLong(frame.base());
    int last = Memory.getInt(frame.base() + 8);
    assertThat(NetHeader.checkCarried(first, last, frame.length())).isEqualTo(NetHeader.Fault.NONE);
    assertThat(first).isEqualTo(NetHeader.first(1, ipv6 ? 4 : 1, tcp + 20, segment, tcp));

    assertThat(Checksum.complete(frame, tcp, NetHeader.csumOffset(last))).isTrue();
    byte[] bytes = frame.toBytes();
    long sum = 6 + 20 + PAYLOAD;
    for (int at = ipv6 ? 22 : 26; at < bytes.length; at++) {
      sum += (bytes[at] & 0xffL) << (at % 2 == 0 ? 8 : 0);
    }
    assertThat(sum % 0xffff).as("sum of pseudo-header and segment").isZero();
    assertThat(bytes).endsWith(data(PAYLOAD));
    frame.release();
  }

  @ParameterizedTest
  @CsvSource({"2, 9000", "2, 4041", "0, 1500"})
  void aJumboFrameAndAnUnverifiedOneStayAsTheyAre(int flags, int mtu) {
    Frame frame = received(false, flags, mtu);
    assertThat(Memory.getLong(frame.base())).isEqualTo(flags);
    assertThat(frame.toBytes()).isEqualTo(packet(false));
    frame.release();
  }

  private static byte[] packet(boolean ipv6) {
    ByteBuffer bytes = ByteBuffer.allocate((ipv6 ? 74 : 54) + PAYLOAD).put(data(12));
    if (ipv6) {
      bytes
          .putShort((short) 0x86dd)
          .putInt(0x6000_0000)
          .putInt((PAYLOAD + 20) << 16 | 0x0640)
          .put(data(32));
    } else {
      bytes
          .putShort((short) 0x0800)
          .putInt(0x4500_0000 | (PAYLOAD + 40))
          .putLong(0x4000_4006_0000L)
          .put(data(8));
    }
    return bytes.put(data(12)).putLong(0x5010_1000_dead_0000L).put(data(PAYLOAD)).array();
  }

  private Frame received(boolean ipv6, long header, int mtu) {
    ring.start();
    List<PacketSocket> wire = PacketSocket.pair("wire");
    KernelPort nic = last(port(wire.getLast(), 4));
    nic.receiveMtu(mtu);
    byte[] packet = packet(ipv6);
    MemorySegment message = arena.allocate(10L + packet.length, 8);
    Memory.putLong(message.address(), header);
    Memory.write(packet, 0, message.address() + 10, packet.length);
    ring.send(
        last(wire.getFirst()).fd(), message.address(), (int) message.byteSize(), (_, _) -> {});
    for (int turns = 0; nic.receive(batch, 1) == 0; turns++) {
      assertThat(turns).isLessThan(1000);
      turn();
    }
    return batch[0];
  }
}
