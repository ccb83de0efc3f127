package braid.guest;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Memory;
import braid.port.PortCounters;
import braid.port.offload.Checksum;
import braid.virtio.net.NetHeader;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The rings of an 82574L, with a device that reads and writes them as the datasheet says.
class E1000RingsTest {
  private static final int REGISTER_BYTES = 0x2_0000;
  private static final int ETHERNET = 14;
  private static final int IPV4 = 20;
  private static final int TCP = 20;
  private static final int TCP_CHECKSUM = 16;
  private static final long GUEST_IOVA = IovaSpace.BEGIN;

  /// An entry of the transmit ring.
  private record Entry(long first, long second) {
    boolean context() {
      return (second >> 20 & 0xf) == 0;
    }

    int length() {
      return (int) (second & 0xf_ffff);
    }

    boolean end() {
      return (second >> 24 & 1) != 0;
    }
  }

  private final Arena arena = Arena.ofConfined();
  private final DmaMemory memory = DmaMemory.shared(16 << 20);
  private final MemorySegment bar = arena.allocate(REGISTER_BYTES, 4096);
  private final E1000Registers registers = new E1000Registers(bar);
  private final PortCounters counters = new PortCounters();
  private final E1000Sender sender = new E1000Sender(memory, counters);
  private final E1000Receiver receiver = new E1000Receiver(memory, counters);
  private final MemorySegment guest = arena.allocate(1 << 20, 4096);
  private final FramePool pool = new FramePool(arena.allocate(1 << 16, 64), 320, 4);
  private int seen;

  E1000RingsTest() {
    sender.start(registers);
    receiver.start(registers);
    sender.places().lend(List.of(new DmaMapping(guest.address(), guest.byteSize(), GUEST_IOVA)));
  }

  @AfterEach
  void everythingComesBack() {
    sender.stop();
    receiver.stop();
    assertThat(pool.balanced()).isTrue();
    assertThat(receiver.held()).isZero();
    memory.close();
    arena.close();
  }

  private long ring(int base) {
    return Integer.toUnsignedLong(registers.read(base))
        + ((long) registers.read(base + 4) << 32)
        - memory.iovaDelta();
  }

  /// What the device finds up to the tail.
  private List<Entry> sent() {
    sender.publish(registers);
    List<Entry> entries = new ArrayList<>();
    for (; seen != registers.read(E1000Registers.TDT); seen++) {
      long at = ring(E1000Registers.TDBAL) + 16L * seen;
      entries.add(new Entry(Memory.getLong(at), Memory.getLong(at + 8)));
    }
    return entries;
  }

  /// The device is done with that entry.
  private void done(int entry) {
    Memory.putByte(ring(E1000Registers.TDBAL) + 16L * entry + 12, (byte) 1);
  }

  private byte[] bytes(List<Entry> entries) {
    byte[] all = new byte[entries.stream().filter(e -> !e.context()).mapToInt(Entry::length).sum()];
    int at = 0;
    for (Entry entry : entries) {
      if (!entry.context()) {
        long from =
            entry.first >= GUEST_IOVA
                ? guest.address() + (entry.first - GUEST_IOVA)
                : entry.first - memory.iovaDelta();
        Memory.read(from, all, at, entry.length());
        at += entry.length();
      }
    }
    return all;
  }

  /// A guest's frame: 256 bytes in memory of the node, the rest in the guest's pages.
  private Frame frame(byte[] bytes, int offset) {
    Frame frame = pool.take();
    assertThat(frame).isNotNull();
    frame.write(Arrays.copyOf(bytes, Math.min(bytes.length, Frame.HEAD_BYTES)));
    if (bytes.length > Frame.HEAD_BYTES) {
      int rest = bytes.length - Frame.HEAD_BYTES;
      Memory.write(bytes, Frame.HEAD_BYTES, guest.address() + offset, rest);
      frame.addPiece(guest.address() + offset, rest);
    }
    return frame;
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  @Test
  void aGuestsPagesAreReadInPlaceAndNoEntryReachesIntoAnotherPage() {
    byte[] bytes = random(1400);
    sender.give(frame(bytes, 4000));
    assertThat(sender.reads(new DmaMapping(guest.address(), 4000, GUEST_IOVA))).isFalse();
    assertThat(sender.reads(new DmaMapping(guest.address() + 4000, 4096, GUEST_IOVA))).isTrue();
    List<Entry> entries = sent();
    assertThat(entries).hasSize(3).extracting(Entry::end).containsExactly(false, false, true);
    assertThat(entries.get(1).first).isEqualTo(GUEST_IOVA + 4000);
    assertThat(entries.get(1).length()).isEqualTo(96);
    assertThat(entries.get(2).first).isEqualTo(GUEST_IOVA + 4096);
    assertThat(bytes(entries)).isEqualTo(bytes);
    assertThat(counters.shared("tx_copied_bytes").get()).isEqualTo(Frame.HEADER_BYTES + 256);
  }

  @Test
  void framesComeBackInOrderWhenTheDeviceIsDone() {
    sender.give(frame(random(60), 0));
    sender.give(frame(random(61), 0));
    sent();
    sender.complete();
    assertThat(sender.inFlight()).isEqualTo(2);
    done(0);
    sender.complete();
    assertThat(sender.inFlight()).isEqualTo(1);
    done(1);
    sender.complete();
    assertThat(sender.inFlight()).isZero();
    assertThat(pool.balanced()).isTrue();
  }

  @Test
  void aChecksumIsDescribedOnceForFramesWithTheSameHeaders() {
    for (int i = 0; i < 2; i++) {
      Frame frame = frame(random(100 + i), 0);
      header(frame, NetHeader.GSO_NONE, 0);
      sender.give(frame);
    }
    List<Entry> entries = sent();
    assertThat(entries).extracting(Entry::context).containsExactly(true, false, false);
    Entry context = entries.getFirst();
    assertThat(context.first >> 32 & 0xff).as("start").isEqualTo(ETHERNET + IPV4);
    assertThat(context.first >> 40 & 0xff).as("field").isEqualTo(ETHERNET + IPV4 + TCP_CHECKSUM);
    assertThat(entries.get(1).second >> 41 & 1).as("to be finished").isEqualTo(1);
  }

  private static void header(Frame frame, int gso, int size) {
    int headers = ETHERNET + IPV4 + TCP;
    long first = NetHeader.first(NetHeader.F_NEEDS_CSUM, gso, headers, size, ETHERNET + IPV4);
    Memory.putLong(frame.base(), first);
    Memory.putInt(frame.base() + 8, NetHeader.last(TCP_CHECKSUM, 1));
  }

  @Test
  void aLargeTcpFrameIsCutByTheDevice() {
    byte[] bytes = random(9000);
    bytes[12] = 8; // IPv4
    bytes[13] = 0;
    bytes[ETHERNET + IPV4 + 12] = 0x50; // 20 bytes of TCP header
    Frame frame = frame(bytes, 0);
    header(frame, NetHeader.GSO_TCPV4, 1448);
    int tcp = bytes.length - ETHERNET - IPV4;
    int addresses = Checksum.fold(Checksum.sum(frame.head() + ETHERNET + 12, 8));
    int pseudo = Checksum.fold(addresses + Short.toUnsignedInt(Short.reverseBytes((short) tcp)));
    Memory.putShort(frame.head() + ETHERNET + IPV4 + TCP_CHECKSUM, (short) pseudo);
    sender.give(frame);
    List<Entry> entries = sent();
    Entry context = entries.getFirst();
    assertThat(context.context()).isTrue();
    assertThat(context.length()).as("payload").isEqualTo(bytes.length - ETHERNET - IPV4 - TCP);
    assertThat(context.second >> 40 & 0xff).as("headers").isEqualTo(ETHERNET + IPV4 + TCP);
    assertThat(context.second >>> 48).as("of a segment").isEqualTo(1448);
    assertThat(entries.get(1).second >> 26 & 1).as("to be cut").isEqualTo(1);
    byte[] sent = bytes(entries);
    assertThat(sent[ETHERNET + 2]).as("IP length").isZero();
    int left = ETHERNET + IPV4 + TCP_CHECKSUM;
    int sum = Byte.toUnsignedInt(sent[left]) | Byte.toUnsignedInt(sent[left + 1]) << 8;
    assertThat(sum).as("the pseudo-header without the length").isEqualTo(addresses);
    assertThat(Arrays.copyOfRange(sent, 256, sent.length))
        .isEqualTo(Arrays.copyOfRange(bytes, 256, bytes.length));
  }

  @Test
  void whatTheDeviceCannotFinishIsDroppedAndCounted() {
    Frame udp = frame(random(2000), 0);
    header(udp, NetHeader.GSO_UDP_L4, 1000);
    sender.give(udp);
    Frame beyond = frame(random(40), 0);
    header(beyond, NetHeader.GSO_NONE, 0);
    sender.give(beyond);
    assertThat(sent()).isEmpty();
    assertThat(counters.shared("tx_drop_header").get()).isEqualTo(2);
  }

  /// The device writes a frame into entry `i`.
  private void arrive(int i, byte[] bytes, int status, int errors) {
    long entry = ring(E1000Registers.RDBAL) + 16L * i;
    Memory.write(bytes, 0, Memory.getLong(entry) - memory.iovaDelta(), bytes.length);
    Memory.putShort(entry + 8, (short) bytes.length);
    Memory.putByte(entry + 13, (byte) errors);
    Memory.putByte(entry + 12, (byte) status);
  }

  @Test
  void receivedFramesArriveWhereTheyStayAndBadOnesAreCounted() {
    receiver.post(registers);
    assertThat(registers.read(E1000Registers.RDT)).as("one entry stays empty").isEqualTo(255);
    byte[] good = random(700);
    arrive(0, good, 3, 0);
    arrive(1, random(700), 3, 1);
    arrive(2, random(700), 1, 0);
    arrive(3, random(9), 3, 0);
    arrive(4, good, 3, 0);
    Frame[] into = new Frame[8];
    assertThat(receiver.receive(into, 8)).isEqualTo(2);
    assertThat(into[1].toBytes()).isEqualTo(good);
    assertThat(into[1].hasPlainHeader()).isTrue();
    assertThat(counters.shared("rx_drop_error").get()).isEqualTo(3);
    assertThat(receiver.held()).isEqualTo(2);
    Frame.release(into, 0, 2);
    receiver.post(registers);
    assertThat(registers.read(E1000Registers.RDT)).as("what came back is offered").isEqualTo(4);
  }
}
