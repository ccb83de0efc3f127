package braid.virtio.ring;

import static org.assertj.core.api.Assertions.assertThat;

import braid.virtio.Feature;
import braid.virtio.Features;
import java.lang.foreign.Arena;
import java.util.ArrayDeque;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A device dies between any two steps, and the next one gets the base of a ring that was never
/// used.
class PackedRestartTest {
  private static final long FEATURES = Features.of(Feature.INDIRECT_DESC);
  private static final int STEPS = 100_000;

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 8, 100, 256})
  void theNextDeviceGoesOnWhereTheLastOneStood(int size) {
    long seed = System.nanoTime();
    Random random = new Random(seed);
    int restarts = 0;
    try (Arena arena = Arena.ofConfined()) {
      long ringBytes = (RingFormat.PACKED.bytes(size) + 4095) & -4096;
      GuestMemory guest = new GuestMemory(arena, ringBytes + 4096);
      RingAreas ring =
          RingFormat.PACKED.ring(size, guest.memory.asSlice(0, RingFormat.PACKED.bytes(size)));
      DriverQueue driver = RingFormat.PACKED.driver(ring, FEATURES, null);
      DeviceQueue device = start(ring, guest, RingFormat.PACKED.firstBase);
      Chain chain = new Chain(size);
      ArrayDeque<Integer> heads = new ArrayDeque<>();
      int offered = 0;
      int back = 0;
      int base = device.base();
      int completed = 0;
      int shown = 0;
      for (int i = 0; i < STEPS; i++) {
        switch (random.nextInt(9)) {
          case 0, 1, 2 -> {
            if (driver.addReadable(GuestMemory.BASE + ringBytes, 64, offered) >= 0) {
              offered++;
              driver.publish();
            }
          }
          case 3, 4 -> {
            if (device.next(chain) == DeviceQueue.TAKEN) {
              heads.add(chain.head());
            }
          }
          case 5 -> {
            if (!heads.isEmpty()) {
              device.complete(heads.remove(), 0);
              completed++;
            }
          }
          case 6 -> {
            device.publish();
            base = device.base();
            shown = completed;
          }
          case 7 -> {
            while (driver.poll() == DriverQueue.TAKEN) {
              assertThat(driver.usedToken()).as("seed " + seed).isEqualTo(back++);
            }
          }
          default -> {
            if (random.nextInt(20) == 0) {
              if (random.nextBoolean()) {
                dieWhileShowing(device, ring, base);
                // A single one was not shown.
                shown = completed - shown > 1 ? completed : shown;
              }
              heads.clear();
              device = start(ring, guest, random.nextBoolean() ? 0 : RingFormat.PACKED.firstBase);
              assertThat(device.available()).as("seed " + seed).isEqualTo(offered - shown);
              base = device.base();
              completed = shown;
              restarts++;
            }
          }
        }
        assertThat(device.fault()).as("seed " + seed).isEqualTo(RingFault.NONE);
        assertThat(driver.fault()).as("seed " + seed).isEqualTo(RingFault.NONE);
      }
    }
    assertThat(restarts).isPositive();
  }

  /// Shows all that is done but for the entry that comes last, which is the first.
  private static void dieWhileShowing(DeviceQueue device, RingAreas ring, int base) {
    long word = 16L * (base & 0x7fff) + 8;
    long before = ring.descriptorArea().get(SplitRing.U64, word);
    device.publish();
    if (device.base() != base) {
      ring.descriptorArea().set(SplitRing.U64, word, before);
    }
  }

  private static DeviceQueue start(RingAreas ring, GuestMemory guest, int base) {
    return RingFormat.PACKED.device(ring, FEATURES, guest, base, new IndirectScratch());
  }

  /// Whether the front-end knows the base, gives that of an unused ring, or an outdated one.
  @ParameterizedTest
  @CsvSource({"false, 1", "false, 3", "true, 1", "true, 3"})
  void batchesAndListsLeaveARingThatTells(boolean inOrder, int longest) {
    int size = 16;
    long features = inOrder ? Feature.IN_ORDER.mask() : 0;
    Random random = new Random(43);
    try (Arena arena = Arena.ofConfined()) {
      GuestMemory guest = new GuestMemory(arena, 8192);
      RingAreas ring =
          RingFormat.PACKED.ring(size, guest.memory.asSlice(0, RingFormat.PACKED.bytes(size)));
      DriverQueue driver = RingFormat.PACKED.driver(ring, features, null);
      DeviceQueue device = start(ring, features, guest, RingFormat.PACKED.firstBase);
      Chain chain = new Chain(size);
      long[] at = {GuestMemory.BASE + 4096, GuestMemory.BASE + 4096, GuestMemory.BASE + 4096};
      int[] lengths = {64, 64, 64};
      for (int round = 0; round < 5_000; round++) {
        int outdated = device.base();
        for (int i = random.nextInt(8); i > 0; i--) {
          driver.add(at, lengths, 1 + random.nextInt(longest), 0, round);
        }
        driver.publish();
        // Our driver uses an id again at once: behind the last used one that looks like a batch.
        for (int i = random.nextInt(inOrder ? 1 : 0, 8);
            i > 0 && device.next(chain) == DeviceQueue.TAKEN;
            i--) {
          device.complete(chain.head(), 0);
        }
        device.publish();
        while (driver.poll() == DriverQueue.TAKEN) {
          assertThat(driver.usedToken()).isLessThanOrEqualTo(round);
        }
        int stood = device.base();
        for (int base : new int[] {stood, 0, RingFormat.PACKED.firstBase, outdated}) {
          device = start(ring, features, guest, base);
          assertThat(device.base()).as("round %d, base %x", round, base).isEqualTo(stood);
        }
      }
    }
  }

  /// Other devices, and older versions of this one, leave skipped entries as they were offered.
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 8})
  void theBaseOfADeviceThatSkippedEntriesIsBelieved(int batch) {
    int size = 8;
    long features = Feature.IN_ORDER.mask() | Feature.INDIRECT_DESC.mask();
    try (Arena arena = Arena.ofConfined()) {
      GuestMemory guest = new GuestMemory(arena, 8192);
      RingAreas ring =
          RingFormat.PACKED.ring(size, guest.memory.asSlice(0, RingFormat.PACKED.bytes(size)));
      DriverQueue driver = RingFormat.PACKED.driver(ring, features, null);
      int position = 0;
      for (int round = 0; round < 4 * size; round++) {
        for (int i = 0; i < batch; i++) {
          assertThat(driver.addReadable(GuestMemory.BASE + 4096, 64, i)).isNotNegative();
        }
        driver.publish();
        int last = PackedRing.entry(PackedRing.after(position, batch - 1, size), size);
        long id = ring.descriptorArea().get(SplitRing.U64, 16L * last + 8) & PackedRing.ID;
        long first = 16L * PackedRing.entry(position, size) + 8;
        ring.descriptorArea().set(SplitRing.U64, first, id | PackedRing.used(position, size));
        position = PackedRing.after(position, batch, size);
        for (int i = 0; i < batch; i++) {
          assertThat(driver.poll()).isEqualTo(DriverQueue.TAKEN);
        }
        int base = PackedRing.encodePosition(position, size);
        assertThat(start(ring, features, guest, base).base()).as("round " + round).isEqualTo(base);
      }
    }
  }

  private static DeviceQueue start(RingAreas ring, long features, GuestMemory guest, int base) {
    DeviceQueue device =
        RingFormat.PACKED.device(ring, features, guest, base, new IndirectScratch());
    device.markSkipped();
    return device;
  }
}
