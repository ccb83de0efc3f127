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
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import java.util.zip.CRC32;

/// The guest's memory: one file, given to the device as two regions with a hole between them in the
/// guest's addresses, or as eight with the same hole.
///
/// ```
///  file   0 rings, 1 MiB each | 6 MiB buffers | 16 MiB second region | 32 MiB end
///  guest  the same + GUEST, second region + GUEST + HOLE      front-end: the same + USER
/// ```
/// Buffers are allocated round-robin, so a released one keeps its content for a while. Guard bytes
/// follow each. One thread.
public final class DriverMemory implements AutoCloseable {
  /// Where buffers lie.
  public enum Placement {
    /// In the first of two regions.
    LOW,
    /// In the second, which lies above 4 GiB and has an offset in the file.
    HIGH,
    /// In eight regions in turn. Their front-end addresses and their table are in reverse order.
    SPREAD,
    /// The same, and some of the buffers that are offered by [#across], and of their tables, begin
    /// in one region and end in the next.
    ACROSS
  }

  /// A range of the file from which buffers are allocated.
  private static final class Area {
    final long start;
    final long end;
    long next;

    Area(long start, long end) {
      this.start = start;
      this.end = end;
      next = start;
    }
  }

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

  /// Room on each side of a border for what lies across it.
  private static final long MARGIN = 16 << 10;

  private static final List<Long> BUFFER_BORDERS = mebibytes(10, 14, 24);
  private static final List<Long> TABLE_BORDERS = mebibytes(8, 12, 20);

  private final MemFd file = MemFd.create("braid-tck-driver", BYTES);
  private final Mapping mapping = file.map();
  private final BitSet allocated = new BitSet();
  private final List<Area> areas = new ArrayList<>();
  private final Placement placement;
  private final boolean unaligned;

  /// The offsets at which regions begin, and the end of the last.
  private final List<Long> borders;

  private int turn;
  private boolean crossing;

  DriverMemory(Placement placement, boolean unaligned) {
    this.placement = placement;
    this.unaligned = unaligned;
    boolean two = placement == Placement.LOW || placement == Placement.HIGH;
    borders = two ? List.of(0L, HALF, BYTES) : mebibytes(0, 8, 10, 12, 14, 16, 20, 24, 32);
    if (two) {
      areas.add(placement == Placement.LOW ? new Area(BUFFERS, HALF) : new Area(HALF, BYTES));
    }
    for (int i = 0; !two && i < borders.size() - 1; i++) {
      areas.add(new Area(Math.max(BUFFERS, borders.get(i)) + MARGIN, borders.get(i + 1) - MARGIN));
    }
  }

  private static List<Long> mebibytes(long... counts) {
    return LongStream.of(counts).map(count -> count << 20).boxed().toList();
  }

  /// Makes an offer that may lie across borders. Those are few, so they are kept for the buffers
  /// that a session judges: a probe or an idle ring would hold them in vain.
  void across(Runnable offer) {
    crossing = placement == Placement.ACROSS;
    try {
      offer.run();
    } finally {
      crossing = false;
    }
  }

  /// Takes room for a buffer, of zeros.
  ///
  /// @return its offset
  public long take(int bytes) {
    return take(bytes, unaligned ? 1 : 0, BUFFER_BORDERS, Math.min(bytes / 4 * 2, 24));
  }

  /// Takes room for an indirect table, whose descriptors stay aligned.
  long takeTable(int descriptors) {
    return take(16 * descriptors, 0, TABLE_BORDERS, 16 * (descriptors / 2));
  }

  /// @param before how many bytes lie before a border, if one of `crossable` is free
  private long take(int bytes, int skew, List<Long> crossable, int before) {
    if (crossing && before > 0 && bytes < MARGIN / 2) {
      for (long border : crossable) {
        if (claim(border - before, bytes)) {
          return border - before;
        }
      }
    }
    Area area = areas.get(turn++ % areas.size());
    int laps = 0;
    while (laps < 2) {
      long at = (long) allocated.nextClearBit((int) (area.next / ALIGNMENT)) * ALIGNMENT + skew;
      area.next = (long) blockAfter(at, bytes) * ALIGNMENT;
      if (area.next > area.end) {
        area.next = area.start;
        laps++;
      } else if (claim(at, bytes)) {
        return at;
      }
    }
    throw new IllegalStateException("the kit's guest memory has no room for " + bytes + " bytes");
  }

  private boolean claim(long at, int bytes) {
    int first = (int) (at / ALIGNMENT);
    if (!allocated.get(first, blockAfter(at, bytes)).isEmpty()) {
      return false;
    }
    allocated.set(first, blockAfter(at, bytes));
    at(at, bytes).fill((byte) 0);
    mapping.segment().set(ValueLayout.JAVA_LONG_UNALIGNED, at + bytes, GUARD);
    return true;
  }

  private static int blockAfter(long at, int bytes) {
    return (int) Math.ceilDiv(at + bytes + Long.BYTES, ALIGNMENT);
  }

  /// Releases what [#take] returned.
  ///
  /// @throws RuleViolation when the device wrote beyond its end
  void release(long offset, int bytes) {
    if (mapping.segment().get(ValueLayout.JAVA_LONG_UNALIGNED, offset + bytes) != GUARD) {
      throw new RuleViolation(
          "the device wrote beyond the end of a descriptor of " + bytes + " bytes");
    }
    allocated.clear((int) (offset / ALIGNMENT), blockAfter(offset, bytes));
  }

  /// Allocates from now on in the second region, which lies above 4 GiB and has an offset in the
  /// file.
  public void useSecondRegion() {
    areas.clear();
    areas.add(new Area(HALF, BYTES));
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
    long later = borders.stream().filter(border -> border > offset).count();
    return USER + offset + (areas.size() == 1 ? 0 : 2 * BYTES * later);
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
    PayloadBytes table = new PayloadBytes().u32(borders.size() - 1).u32(0);
    descriptions().forEach(table::raw);
    return table.done();
  }

  private List<byte[]> descriptions() {
    List<byte[]> all = new ArrayList<>();
    for (int i = 0; i < borders.size() - 1; i++) {
      long at = borders.get(i);
      long bytes = borders.get(i + 1) - at;
      all.add(new PayloadBytes().u64(guest(at)).u64(bytes).u64(user(at)).u64(at).done());
    }
    return areas.size() == 1 ? all : all.reversed();
  }

  /// Payloads of ADD_MEM_REG or REM_MEM_REG, one for each region.
  public List<byte[]> regions() {
    return descriptions().stream().map(each -> new PayloadBytes().u64(0).raw(each).done()).toList();
  }

  /// The file, for each region.
  public List<Fd> files() {
    return Collections.nCopies(borders.size() - 1, file.fd());
  }

  @Override
  public void close() {
    mapping.close();
    file.close();
  }
}
