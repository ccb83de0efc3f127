package braid.virtio.ring;

import braid.virtio.Feature;
import com.code_intelligence.jazzer.junit.FuzzTest;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The driver half of both formats, above a device that writes anything into the ring.
///
/// ```
/// input   0 u8 settings: 1 packed, 2 EVENT_IDX, 4 indirect tables
///         then steps, each u8 what, u8 with what
/// ```
/// **What must hold**: no exception; only chains that the device has come back, each once, with no
/// more bytes than they have room for; descriptors are neither lost nor doubled; a broken ring
/// stays broken, and lists what the device still has, in order.
class DriverFuzzTest {
  private static final int SIZE = 8;
  private static final int BUFFERS = 4;
  private static final Arena ARENA = Arena.global();
  private static final MemorySegment RING = ARENA.allocate(1024, 16);
  private static final MemorySegment TABLES =
      ARENA.allocate(IndirectTables.bytes(SIZE, BUFFERS), 16);

  /// A chain that the device has.
  private record Given(int label, int head, int entries, int room) {}

  @FuzzTest
  void bearsAnyDevice(byte[] input) {
    if (input.length > 1) {
      new Run(ByteBuffer.wrap(input)).run();
    }
  }

  private static final class Run {
    private final ByteBuffer input;
    private final RingFormat format;
    private final boolean indirect;
    private final RingAreas ring;
    private final DriverQueue driver;
    private final List<Given> given = new ArrayList<>();
    private final long[] addresses = new long[BUFFERS];
    private final int[] lengths = new int[BUFFERS];
    private final Burst burst = new Burst(3);
    private int label;

    /// How far a correct device would be: the used index, or a position in the packed ring.
    private int used;

    Run(ByteBuffer input) {
      this.input = input;
      int settings = input.get();
      format = (settings & 1) != 0 ? RingFormat.PACKED : RingFormat.SPLIT;
      indirect = (settings & 4) != 0;
      ring = format.ring(SIZE, RING);
      IndirectTables tables = indirect ? new IndirectTables(TABLES, 0x1000, BUFFERS) : null;
      long features =
          ((settings & 2) != 0 ? Feature.EVENT_IDX.mask() : 0)
              | ((settings & 8) != 0 ? Feature.IN_ORDER.mask() : 0);
      driver = format.driver(ring, features, tables);
    }

    void run() {
      while (input.remaining() >= 2) {
        RingFault before = driver.fault();
        step(input.get() & 7, input.get() & 0xff);
        require(before == RingFault.NONE || driver.fault() == before, "a broken ring works again");
        int entries = given.stream().mapToInt(Given::entries).sum();
        require(driver.free() == SIZE - entries, "free " + driver.free());
        require(driver.outstanding() == given.size(), "outstanding " + driver.outstanding());
      }
      int[] left = given.stream().mapToInt(Given::label).toArray();
      require(Arrays.equals(left, driver.outstandingTokens()), "not what is left");
    }

    private void step(int what, int with) {
      switch (what) {
        case 0 -> add(1 + (with & 3), with >> 2 & 3, 1 + (with >> 4));
        case 1 -> {
          driver.publish();
          driver.kickNeeded();
        }
        case 2 -> poll();
        case 3 -> pollTogether();
        case 4 -> {
          driver.arm();
          driver.disarm();
        }
        case 5, 6 -> giveBack(with);
        default -> scribble(with);
      }
    }

    private void add(int buffers, int readable, int length) {
      int reads = Math.min(readable, buffers);
      Arrays.fill(lengths, length);
      int free = driver.free();
      int entries = indirect && buffers > 1 ? 1 : buffers;
      int head = driver.add(addresses, lengths, reads, buffers - reads, label);
      require((head == DriverQueue.FULL) == (free < entries), "full with " + free + " free");
      if (head >= 0) {
        given.add(new Given(label++, head, entries, (buffers - reads) * length));
      }
    }

    private void poll() {
      int result = driver.poll();
      require((result == DriverQueue.BROKEN) == (driver.fault() != RingFault.NONE), "fault");
      if (result == DriverQueue.TAKEN) {
        Given one = back(driver.usedToken(), driver.usedWritten());
        require(one.head == driver.usedHead(), "another head");
      }
    }

    private void pollTogether() {
      boolean broken = driver.fault() != RingFault.NONE;
      int count = driver.poll(burst, burst.most());
      require(!broken || count == 0, "chains out of a broken ring");
      for (int i = 0; i < count; i++) {
        back(burst.head(i), burst.length(i));
      }
    }

    private Given back(int label, int written) {
      Given one =
          given.stream()
              .filter(each -> each.label == label)
              .findFirst()
              .orElseThrow(() -> new AssertionError("a chain that the device does not have"));
      require(written >= 0 && written <= one.room, "too many bytes");
      given.remove(one);
      return one;
    }

    /// Gives one chain back as a device should, but for its name and its length.
    private void giveBack(int with) {
      int id = with & 15;
      long written = with >> 4;
      if (format == RingFormat.SPLIT) {
        long at = SplitRing.RING + (long) SplitRing.USED_BYTES * (used & (SIZE - 1));
        ring.deviceArea().set(SplitRing.U64_UNALIGNED, at, written << 32 | id);
        used++;
        SplitRing.u16Release(ring.deviceArea(), SplitRing.IDX, used);
      } else {
        long word = PackedRing.used(used, SIZE) | PackedRing.WRITE | (long) id << 32 | written;
        RING.set(SplitRing.U64, 16L * PackedRing.entry(used, SIZE) + 8, word);
        int entries =
            given.stream()
                .filter(one -> one.head == id)
                .mapToInt(Given::entries)
                .findFirst()
                .orElse(1);
        used = PackedRing.after(used, entries, SIZE);
      }
    }

    private void scribble(int where) {
      if (input.remaining() >= 2) {
        RING.set(SplitRing.U16, 2L * where, input.getShort());
      }
    }
  }

  private static void require(boolean holds, String what) {
    if (!holds) {
      throw new AssertionError(what);
    }
  }
}
