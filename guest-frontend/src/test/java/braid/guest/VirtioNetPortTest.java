package braid.guest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Memory;
import braid.virtio.DeviceStatus;
import braid.virtio.Feature;
import braid.virtio.Features;
import braid.virtio.net.NetHeader;
import braid.virtio.ring.RingAreas;
import braid.virtio.ring.RingFormat;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass
@EnumSource
class VirtioNetPortTest extends DriverFixture {
  VirtioNetPortTest(RingFormat format) {
    super(format);
  }

  @Test
  void bothQueuesAreReadyBeforeDriverOk() {
    port.open();
    assertThat(device.calls)
        .containsExactly(
            "reset",
            "status 1",
            "status 3",
            "features",
            "status 11",
            "queue 0",
            "queue 1",
            "status 15");
    assertThat(device.taken).isEqualTo(offered);
    assertThat(port.link().up()).isTrue();
  }

  @Test
  void aLegacyDeviceIsRefusedAndMarkedFailed() {
    device.offered = offered & ~Feature.VERSION_1.mask();
    assertThatThrownBy(port::open)
        .isInstanceOf(TransportException.class)
        .hasMessageContaining("VERSION_1")
        .hasMessageContaining("disable-legacy=on");
    assertThat(device.status & DeviceStatus.FAILED_BIT).isNotZero();
  }

  @Test
  void aPortThatDidNotOpenStillClosesItsTransport() {
    port.close();
    assertThat(device.calls).containsExactly("close");
  }

  @Test
  void aConfigurationThatCannotBeReadDoesNotEndTheWorker() {
    port.open();
    device.configFails = true;
    port.changed();
    assertThat(port.link().up()).isFalse();
    device.configFails = false;
    now = port.deadline();
    port.receive(batch, 0);
    assertThat(port.link().up()).isTrue();
  }

  @Test
  void withoutMergingNoBitIsTakenThatNeedsIt() {
    long left = Negotiation.chosen(offered & ~Feature.MRG_RXBUF.mask(), 0);
    assertThat(left & Features.of(Feature.GUEST_TSO4, Feature.GUEST_ECN, Feature.MTU)).isZero();
    assertThat(Feature.GUEST_CSUM.in(left)).isTrue();
  }

  @Test
  void aFrameInDmaMemoryGoesInPlace() {
    port.open();
    Frame frame = pool.take();
    byte[] content = bytes(1, 600);
    frame.write(content);
    long base = frame.base();
    batch[0] = frame;
    port.send(batch, 1);
    port.flush();
    assertThat(transmitted()).isEqualTo(content);
    assertThat(device.firstAddress()).isEqualTo(base);
    assertThat(count("tx_bounced")).isZero();
    port.receive(batch, 0);
    assertThat(pool.balanced()).isTrue();
  }

  @Test
  void aFrameElsewhereIsCopiedAlsoWhenItHas64KiB() {
    port.open();
    for (int length : new int[] {60, 4084, 4085, 8180, 65_550}) {
      byte[] content = bytes(length, length);
      send(foreign, content);
      assertThat(transmitted()).isEqualTo(content);
      port.receive(batch, 0);
    }
    assertThat(count("tx_bounced")).as("the short one has room beside its slot").isEqualTo(4);
    assertThat(count("tx_copied_bytes"))
        .isEqualTo(60 + 4084 + 4085 + 8180 + 65_550 + 5 * Frame.HEADER_BYTES);
  }

  @Test
  void piecesGoInPlaceWithOneDescriptorOfTheRing() {
    port.open();
    Frame first = pool.take();
    Frame second = pool.take();
    byte[] content = bytes(2, 300);
    first.write(Arrays.copyOf(content, 100));
    Memory.write(content, 100, second.head(), 200);
    first.addPiece(second.head(), 200);
    batch[0] = first;
    int room = port.room();
    port.send(batch, 1);
    assertThat(port.room()).isEqualTo(room - 1);
    port.flush();
    assertThat(transmitted()).isEqualTo(content);
    second.release();
    port.receive(batch, 0);
  }

  @Test
  void theDriverSetsNumBuffersToZeroAndNoFlagButNeedsCsum() {
    port.open();
    Frame frame = pool.take();
    frame.write(bytes(3, 100));
    Memory.putByte(frame.base(), (byte) 2);
    batch[0] = frame;
    port.send(batch, 1);
    port.flush();
    byte[] all = device.transmitted();
    assertThat(Arrays.copyOf(all, Frame.HEADER_BYTES)).containsOnly(0);
  }

  @ParameterizedTest
  @CsvSource({
    "1, 0x50, 54",
    "4, 0x80, 66",
    "129, 0xf0, 94",
    "5, 0x00, 42",
    "1, 0x40, -1",
  })
  void theLengthOfTheHeadersIsExact(int gso, String dataOffset, int expected) {
    port.open();
    Frame frame = pool.take();
    byte[] content = bytes(3, 3000);
    content[34 + 12] = Integer.decode(dataOffset).byteValue();
    frame.write(content);
    // The kernel says how many bytes lay in one piece.
    Memory.putLong(frame.base(), NetHeader.first(1, gso, 1234, 1400, 34));
    Memory.putInt(frame.base() + 8, NetHeader.last(6, 1));
    batch[0] = frame;
    port.send(batch, 1);
    port.flush();
    byte[] all = device.transmitted();
    assertThat(all == null ? -1 : all[2] + 256 * all[3]).isEqualTo(expected);
    assertThat(count("tx_drop_header")).isEqualTo(all == null ? 1 : 0);
  }

  @Test
  void udpArrivesUncut() {
    port.open();
    byte[] all = bytes(5, Frame.HEADER_BYTES + 9000);
    ByteBuffer.wrap(all)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(NetHeader.first(1, NetHeader.GSO_UDP_L4, 42, 1472, 34))
        .putInt(NetHeader.last(6, 1));
    device.give(all, -1, 64);
    assertThat(received()).containsExactly(Arrays.copyOfRange(all, Frame.HEADER_BYTES, all.length));
  }

  @Test
  void whatTheDeviceCannotFinishIsDroppedAndCounted() {
    device.offered = offered & ~Feature.CSUM.mask();
    port.open();
    assertThat(port.offloads()).isEqualTo(new Offloads(false, false, false, false, false));
    Frame frame = pool.take();
    frame.write(bytes(3, 100));
    Memory.putByte(frame.base(), (byte) 1);
    batch[0] = frame;
    port.send(batch, 1);
    assertThat(count("tx_drop_header")).isEqualTo(1);
    assertThat(pool.balanced()).isTrue();
  }

  @Test
  void sendingMoreThanRoomDropsAndCounts() {
    port.open();
    int room = port.room();
    assertThat(room).isEqualTo(32);
    for (int i = 0; i < room + 3; i++) {
      send(pool, bytes(i, 64));
    }
    assertThat(count("tx_drop_full")).isEqualTo(3);
    assertThat(port.room()).isZero();
    for (int i = 0; i < room; i++) {
      assertThat(transmitted()).isEqualTo(bytes(i, 64));
    }
    port.receive(batch, 0);
    assertThat(port.room()).isEqualTo(room);
  }

  @Test
  void aReceivedFrameIsNotCopiedAndItsBufferGoesRound() {
    port.open();
    for (int i = 0; i < 1000; i++) {
      byte[] content = bytes(i, 60 + i);
      device.give(content);
      assertThat(received()).containsExactly(content);
    }
  }

  @Test
  void mergedBuffersBecomeOneFrameWithPieces() {
    port.open();
    byte[] content = bytes(4, 65_550);
    assertThat(device.give(content)).isEqualTo(17);
    int count = port.receive(batch, 64);
    assertThat(count).isEqualTo(1);
    assertThat(batch[0].pieces()).isEqualTo(16);
    assertThat(batch[0].toBytes()).isEqualTo(content);
    assertThat(port.heldBuffers()).isEqualTo(17);
    batch[0].release();
    port.flush();
    for (int i = 0; i < 10; i++) {
      device.give(content);
      assertThat(received()).containsExactly(content);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2, 18, 65_535})
  void aNumBuffersThatDoesNotFitStopsTheDeviceUntilTheNextAttempt(int numBuffers) {
    port.open();
    device.give(new byte[Frame.HEADER_BYTES + 100], numBuffers, 1);
    assertThat(received()).isEmpty();
    assertThat(count("rx_drop_merge")).isEqualTo(1);
    assertThat(count("device_faults")).isEqualTo(1);
    assertThat(port.link().up()).isFalse();
    assertThat(port.deadline()).isEqualTo(1_000_000_000L);
    now = port.deadline();
    assertThat(received()).isEmpty();
    assertThat(port.link().up()).isTrue();
    device.give(bytes(5, 99));
    assertThat(received()).containsExactly(bytes(5, 99));
  }

  @Test
  void framesBeforeABrokenOneStillArrive() {
    port.open();
    device.give(bytes(6, 80));
    device.give(new byte[200], 9, 1);
    assertThat(received()).containsExactly(bytes(6, 80));
    assertThat(port.link().up()).isFalse();
  }

  @Test
  void aUsedIdThatIsNotOutstandingStopsTheDevice() {
    device.offered = offered & ~Feature.RING_PACKED.mask();
    port.open();
    var used = device.rings[0].deviceArea();
    used.set(java.lang.foreign.ValueLayout.JAVA_INT, 4, 4711);
    used.set(java.lang.foreign.ValueLayout.JAVA_INT, 8, 100);
    used.set(java.lang.foreign.ValueLayout.JAVA_SHORT, 2, (short) 1);
    assertThat(received()).isEmpty();
    assertThat(count("device_faults")).isEqualTo(1);
    assertThat(port.link().up()).isFalse();
  }

  @Test
  void aFrameShorterThanItsHeadersIsDropped() {
    port.open();
    device.give(new byte[20], 1, 1);
    device.give(bytes(7, 60));
    assertThat(received()).containsExactly(bytes(7, 60));
    assertThat(count("rx_drop_short")).isEqualTo(1);
  }

  @Test
  void aHeaderThatAsksForSomethingNotNegotiatedIsDropped() {
    device.offered = offered & ~Feature.GUEST_CSUM.mask();
    port.open();
    byte[] all = new byte[100];
    all[0] = 1;
    device.give(all, 1, 1);
    assertThat(received()).isEmpty();
    assertThat(count("rx_drop_header")).isEqualTo(1);
    assertThat(port.link().up()).isTrue();
  }

  @Test
  void withoutEventIndexTheDriverTurnsInterruptsOffWhileItIsAwake() {
    device.offered = offered & ~Feature.EVENT_IDX.mask();
    port.open();
    port.receive(batch, 0);
    assertThat(flags(0)).isEqualTo(1);
    assertThat(port.arm()).isFalse();
    assertThat(flags(0)).isZero();
    device.give(bytes(1, 100));
    assertThat(port.arm()).isTrue();
    assertThat(received()).hasSize(1);
    assertThat(flags(0)).isEqualTo(1);
  }

  private int flags(int queue) {
    RingAreas ring = device.rings[queue];
    int at = ring.format() == RingFormat.PACKED ? 2 : 0;
    return ring.driverArea().get(java.lang.foreign.ValueLayout.JAVA_SHORT, at);
  }

  @Test
  void aBatchRingsAtMostOneDoorbell() {
    port.open();
    int before = device.kicks;
    for (int i = 0; i < 20; i++) {
      Frame frame = pool.take();
      frame.write(bytes(i, 64));
      batch[i] = frame;
    }
    port.send(batch, 20);
    port.flush();
    port.flush();
    assertThat(device.kicks - before).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void randomTrafficWithRestartsLosesNoBuffer(long seed) {
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    port.open();
    ArrayDeque<byte[]> sent = new ArrayDeque<>();
    List<Frame> held = new ArrayList<>();
    for (int step = 0; step < 20_000; step++) {
      switch (random.nextInt(8)) {
        case 0, 1, 2 -> {
          FramePool from = random.nextBoolean() ? pool : foreign;
          if (port.room() > 0 && from.available() > 0) {
            byte[] content = bytes(step, 14 + random.nextInt(1500));
            send(from, content);
            sent.add(content);
          }
        }
        case 3 -> {
          if (!sent.isEmpty()) {
            assertThat(transmitted()).isEqualTo(sent.poll());
          }
        }
        case 4 -> {
          if (held.size() < 10) {
            byte[] content = bytes(step, 14 + random.nextInt(9000));
            device.give(content);
            assertThat(port.receive(batch, 1)).isEqualTo(1);
            assertThat(batch[0].toBytes()).isEqualTo(content);
            held.add(batch[0]);
          }
        }
        case 5 -> {
          if (!held.isEmpty()) {
            held.remove(random.nextInt(held.size())).release();
          }
          port.flush();
        }
        case 6 -> port.receive(batch, 0);
        default -> {
          if (random.nextInt(50) == 0) {
            device.link = false;
            port.changed();
            List<byte[]> back = recalled();
            assertThat(back).hasSameSizeAs(sent);
            for (byte[] content : back) {
              assertThat(content).isEqualTo(sent.poll());
            }
            device.link = true;
            port.changed();
          }
        }
      }
    }
    held.forEach(Frame::release);
  }

  @Test
  void aLongHeadInLentMemoryIsSentInPlace() {
    port.open();
    Frame frame = foreign.take();
    frame.write(bytes(1, 60_000));
    DmaMapping lent = new DmaMapping(frame.base(), 66_000, 1L << 40);
    device.lent = lent;
    port.lend(List.of(lent));
    batch[0] = frame;
    port.send(batch, 1);
    port.flush();
    assertThat(port.reads(lent)).isTrue();
    assertThat(transmitted()).isEqualTo(bytes(1, 60_000));
    assertThat(count("tx_copied_bytes")).isZero();
    port.receive(batch, 0);
    assertThat(port.reads(lent)).isFalse();
  }
}
