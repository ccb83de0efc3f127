package braid.host.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.host.GuestPool;
import braid.host.TestGuest;
import braid.host.TestIommu;
import braid.kernel.Mapping;
import braid.port.Memory;
import braid.port.PortCounters;
import braid.port.time.SimClock;
import braid.virtio.Feature;
import braid.virtio.Features;
import braid.virtio.ProtocolException;
import braid.virtio.ring.Chain;
import braid.virtio.ring.DeviceQueue;
import braid.virtio.ring.DriverQueue;
import braid.virtio.ring.IndirectScratch;
import braid.virtio.ring.RingAreas;
import braid.virtio.ring.RingFormat;
import java.lang.foreign.MemorySegment;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Rings whose pages come from anywhere in the guest's memory, as a guest's kernel gives them.
class RingMemoryTest {
  private final TestIommu iommu = new TestIommu(3);
  private final GuestAddresses addresses =
      new GuestAddresses(
          new SimClock(0), new PortCounters(), new GuestPool().preview(), iommu::miss);

  @BeforeEach
  void open() throws Exception {
    addresses.translated(true);
    addresses.memory(iommu.memory());
  }

  @AfterEach
  void close() {
    addresses.memory(GuestMemory.empty());
    iommu.close();
  }

  /// Driver and device each see the ring in one piece. No part starts on a page border, so that
  /// entries of the used ring lie across such borders.
  @ParameterizedTest(name = "{0}, size {1}")
  @MethodSource("sizes")
  void aRingOfAnySizeWorksOnScatteredPages(RingFormat format, int size) throws Exception {
    boolean split = format == RingFormat.SPLIT;
    long descriptor = 0x10_0ff0;
    long available = split ? 0x20_0ffe : 0x20_0ffc;
    long used = 0x30_0ffc;
    RingPlace place =
        new RingPlace(
            format,
            size,
            TestIommu.IOVA + descriptor,
            TestIommu.IOVA + available,
            TestIommu.IOVA + used);
    while (!addresses.known(place)) {
      assertThat(iommu.answer(addresses::update)).isPositive();
    }
    MemorySegment all = iommu.guest.map.segment();
    RingAreas drivers =
        format.ring(
            size,
            all.asSlice(descriptor, format.descriptorBytes(size)),
            all.asSlice(available, format.driverBytes(size)),
            all.asSlice(used, format.deviceBytes(size)));
    try (RingMemory memory = RingMemory.of(addresses, place, null)) {
      assertThat(memory.windows()).isEqualTo((size == 1 ? 0 : 1) + (split ? 2 : 0));
      assertThat(memory.copied()).isFalse();
      assertThat(RingMemory.of(addresses, place, memory)).isSameAs(memory);
      exchange(drivers, memory.ring());
    }
  }

  static Stream<Arguments> sizes() {
    IntStream powers = IntStream.rangeClosed(0, 15).map(bit -> 1 << bit);
    return Stream.concat(
        powers
            .boxed()
            .flatMap(size -> Stream.of(RingFormat.values()).map(each -> Arguments.of(each, size))),
        Stream.of(Arguments.of(RingFormat.PACKED, 300), Arguments.of(RingFormat.PACKED, 5001)));
  }

  private DeviceQueue device(RingAreas ring) {
    RingFormat format = ring.format();
    long features = Features.of(Feature.EVENT_IDX);
    return format.device(ring, features, addresses, format.firstBase, new IndirectScratch());
  }

  /// Fills the ring and empties it, again and again, with the notifications that both sides want.
  private void exchange(RingAreas drivers, RingAreas devices) throws Exception {
    int size = drivers.size();
    DriverQueue driver = drivers.format().driver(drivers, Features.of(Feature.EVENT_IDX), null);
    DeviceQueue device = device(devices);
    Chain chain = new Chain(4);
    iommu.tell(addresses::update, 0);
    for (int round = 0; round < 3; round++) {
      assertThat(device.arm()).isFalse();
      for (int i = 0; i < size; i++) {
        driver.addWritable(TestIommu.IOVA, 100, i);
      }
      driver.publish();
      assertThat(driver.kickNeeded()).isTrue();
      for (int i = 0; i < size; i++) {
        assertThat(device.next(chain)).isEqualTo(DeviceQueue.TAKEN);
        device.complete(chain.head(), i % 100);
      }
      assertThat(device.next(chain)).isEqualTo(DeviceQueue.EMPTY);
      assertThat(driver.arm()).isFalse();
      device.publish();
      assertThat(device.callNeeded()).isTrue();
      for (int i = 0; i < size; i++) {
        assertThat(driver.poll()).isEqualTo(DriverQueue.TAKEN);
        assertThat(driver.usedToken()).isEqualTo(i);
        assertThat(driver.usedWritten()).isEqualTo(i % 100);
      }
      assertThat(driver.poll()).isNotEqualTo(DriverQueue.TAKEN);
    }
  }

  @Test
  void aPartThatIsNotAlignedIsRefused() throws Exception {
    for (int page = 0; page < 16; page++) {
      iommu.tell(addresses::update, page);
    }
    RingPlace place =
        new RingPlace(
            RingFormat.SPLIT,
            256,
            TestIommu.IOVA + 8,
            TestIommu.IOVA + 0x4000,
            TestIommu.IOVA + 0x8000);
    assertThatThrownBy(() -> RingMemory.of(addresses, place, null))
        .isInstanceOf(ProtocolException.class)
        .hasMessageContaining("16-byte aligned");
  }

  /// Pieces of 1 KiB from anywhere; small pages in a file of huge ones go the same way.
  @Test
  void whatCannotBeMappedInOnePieceIsWorkedOnAsACopy() throws Exception {
    for (int i = 0; i < 16; i++) {
      addresses.update(TestIommu.IOVA + i * 1024L, 1024, TestGuest.USER + place(i), 3);
    }
    RingPlace place =
        new RingPlace(
            RingFormat.SPLIT,
            256,
            TestIommu.IOVA,
            TestIommu.IOVA + 0x1000,
            TestIommu.IOVA + 0x2000);
    Mapping straight = iommu.guest.file.map();
    try (RingMemory memory = RingMemory.of(addresses, place, null)) {
      assertThat(memory.copied()).isTrue();
      DeviceQueue device = device(memory.ring());
      // The 200th descriptor, offered as the first.
      long descriptor = straight.address() + place(3) + 200 * 16 - 3072;
      Memory.putLong(descriptor, TestIommu.IOVA);
      Memory.putInt(descriptor + 8, 100);
      Memory.putShort(straight.address() + place(4) + 4, (short) 200);
      Memory.putShort(straight.address() + place(4) + 2, (short) 1);
      Chain chain = new Chain(4);
      assertThat(device.next(chain)).isEqualTo(DeviceQueue.TAKEN);
      assertThat(chain.head()).isEqualTo(200);
      device.complete(200, 7);
      device.publish();
      assertThat(Memory.getInt(straight.address() + place(8) + 4)).isEqualTo(200);
      assertThat(Memory.getInt(straight.address() + place(8) + 8)).isEqualTo(7);
      assertThat(Memory.getShort(straight.address() + place(8) + 2)).isEqualTo((short) 1);
      device.arm();
      assertThat(Memory.getShort(straight.address() + place(10) + 4)).isEqualTo((short) 1);
    } finally {
      straight.close();
    }
  }

  private static long place(int piece) {
    return ((piece * 37L + 5) % 512) * 1024;
  }
}
