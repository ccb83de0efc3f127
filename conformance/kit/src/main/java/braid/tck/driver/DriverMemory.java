package braid.tck.driver;

import braid.kernel.Fd;
import braid.kernel.Mapping;
import braid.kernel.MemFd;
import braid.tck.report.RuleViolation;
import braid.tck.wire.PayloadBytes;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.zip.CRC32;

/// The guest's memory: one file, given to the device as two regions with a hole between them in the
/// guest's addresses.
///
/// ```
///  file   0 rings, 1 MiB each | 6 MiB buffers | 16 MiB second region | 32 MiB end
///  guest  the same + GUEST, second region + GUEST + HOLE      front-end: the same + USER
/// ```
/// Buffers are allocated round-robin in one region, so a released one keeps its content for a
/// while. Guard bytes follow each. One thread.
public final class DriverMemory implements AutoCloseable {
  /// All of it.
  static final long BYTES = 32 << 20;

  /// Room for a ring.
  static final long RING = 1 << 20;

  private static final long BUFFERS = 6 * RING;
  private static final long HALF = BYTES / 2;
  private static final long GUEST = 0x4000_0000L;
  private static final long USER = 0x6000_0000_0000L;
  private static final long HOLE = 1L << 32;
  private static final int ALIGNMENT = 64;
  private static final long GUARD = 0x6b5a_4938_2716_a5c3L;

  private final MemFd file = MemFd.create("braid-tck-driver", BYTES);
  private final Mapping mapping = file.map();
  private final BitSet allocated = new BitSet();
  private long start = BUFFERS;
  private long end = HALF;
  private long next = BUFFERS;

  DriverMemory() {}

  /// Takes room for a buffer, of zeros.
  ///
  /// @return its offset
  public long take(int bytes) {
    int blocks = blocks(bytes);
    int laps = 0;
    while (laps < 2) {
      int first = allocated.nextClearBit((int) (next / ALIGNMENT));
      long at = (long) first * ALIGNMENT;
      next = at + (long) blocks * ALIGNMENT;
      if (next > end) {
        next = start;
        laps++;
      } else if (allocated.get(first, first + blocks).isEmpty()) {
        allocated.set(first, first + blocks);
        at(at, bytes).fill((byte) 0);
        mapping.segment().set(ValueLayout.JAVA_LONG_UNALIGNED, at + bytes, GUARD);
        return at;
      }
    }
    throw new IllegalStateException("the kit's guest memory has no room for " + bytes + " bytes");
  }

  private static int blocks(int bytes) {
    return Math.ceilDiv(bytes + Long.BYTES, ALIGNMENT);
  }

  /// Releases what [#take] returned.
  ///
  /// @throws RuleViolation when the device wrote beyond its end
  void release(long offset, int bytes) {
    if (mapping.segment().get(ValueLayout.JAVA_LONG_UNALIGNED, offset + bytes) != GUARD) {
      throw new RuleViolation(
          "the device wrote beyond the end of a descriptor of " + bytes + " bytes");
    }
    int first = (int) (offset / ALIGNMENT);
    allocated.clear(first, first + blocks(bytes));
  }

  /// Allocates from now on in the second region, which lies above 4 GiB and has an offset in the
  /// file.
  public void useSecondRegion() {
    start = HALF;
    end = BYTES;
    next = start;
  }

  /// A checksum of the rings and of the buffers that are in use.
  public long checksum() {
    CRC32 sum = new CRC32();
    for (long at = 0; at < Math.max(BUFFERS, (long) allocated.length() * ALIGNMENT); at += RING) {
      sum.update(read(at, (int) RING));
    }
    return sum.getValue();
  }

  /// A part of it.
  public MemorySegment at(long offset, long bytes) {
    return mapping.segment().asSlice(offset, bytes);
  }

  /// A part of it, copied.
  public byte[] read(long offset, int bytes) {
    return at(offset, bytes).toArray(ValueLayout.JAVA_BYTE);
  }

  /// Writes bytes.
  public void write(long offset, byte[] bytes) {
    at(offset, bytes.length).copyFrom(MemorySegment.ofArray(bytes));
  }

  /// The guest's address of an offset.
  public long guest(long offset) {
    return GUEST + offset + (offset < HALF ? 0 : HOLE);
  }

  /// The front-end's address of an offset.
  public long user(long offset) {
    return USER + offset;
  }

  /// The offset behind a guest's address; for IOTLB misses.
  ///
  /// @return -1 when there is no memory
  long offset(long guest) {
    long offset = guest - GUEST;
    if (offset >= HALF + HOLE) {
      offset -= HOLE;
    } else if (offset >= HALF) {
      return -1;
    }
    return offset >= 0 && offset < BYTES ? offset : -1;
  }

  /// Payload of SET_MEM_TABLE.
  byte[] table() {
    PayloadBytes table = new PayloadBytes().u32(2).u32(0);
    for (long at = 0; at < BYTES; at += HALF) {
      table.u64(guest(at)).u64(HALF).u64(user(at)).u64(at);
    }
    return table.done();
  }

  /// Payloads of ADD_MEM_REG or REM_MEM_REG, one for each region.
  public List<byte[]> regions() {
    List<byte[]> regions = new ArrayList<>();
    for (long at = 0; at < BYTES; at += HALF) {
      regions.add(new PayloadBytes().u64(0).u64(guest(at)).u64(HALF).u64(user(at)).u64(at).done());
    }
    return regions;
  }

  /// The file, for each region.
  public List<Fd> files() {
    return List.of(file.fd(), file.fd());
  }

  @Override
  public void close() {
    mapping.close();
    file.close();
  }
}
