package braid.tck.driver;

import braid.tck.report.RuleViolation;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A packed virtqueue (VIRTIO 2.8).
///
/// ```
///  descriptors, 16 bytes: addr u64, len u32, id u16, flags u16 (AVAIL bit 7, USED bit 15)
///  driver area, device area: desc u16 (bit 15: wrap), flags u16 (0 notify, 1 do not,
///         2 at desc)
/// ```
public final class PackedVirtqueue extends Virtqueue {

  private static final int AVAIL = 1 << 7;
  private static final int USED = 1 << 15;
  private static final int WRAP = 1 << 15;

  /// Only the last descriptor of a list has the id; a device must not look at the others'.
  private static final int NO_ID = 0x5a5a;

  /// A descriptor whose flags the device has not seen yet.
  private record Head(long where, int flags) {}

  private final BitSet ids = new BitSet();
  private final Map<Integer, Integer> counts = new HashMap<>();
  private final List<Head> heads = new ArrayList<>();
  private int available;
  private boolean availableWrap = true;
  private int used;
  private boolean usedWrap = true;
  private int free;
  private int before;
  private int published;

  PackedVirtqueue(DriverMemory memory, long at, int size, boolean eventIndex, boolean inOrder) {
    super(memory, at, size, eventIndex, inOrder);
    free = size;
  }

  @Override
  int passed() {
    return used + (usedWrap ? 0 : size);
  }

  @Override
  void startAt(int buffers) {
    available = Math.floorMod(buffers, size);
    availableWrap = Math.floorMod(buffers, 2 * size) < size;
    used = available;
    usedWrap = availableWrap;
    // Each descriptor was used, in this lap or in the last one.
    for (int i = 0; i < size; i++) {
      u16(at + 16L * i + 14, (i < used) == usedWrap ? AVAIL | USED : 0);
    }
  }

  @Override
  void table(long table, List<Piece> pieces) {
    long where = table;
    for (Piece piece : pieces) {
      descriptor(where, memory.guest(piece.offset()), piece.length());
      u16(where + 14, piece.writable() ? WRITE : 0);
      where += 16;
    }
  }

  @Override
  int free() {
    return free;
  }

  @Override
  int place(List<Piece> direct, long table, int entries, int flags) {
    int count = direct.size() + (entries > 0 ? 1 : 0);
    if (count > free) {
      throw new IllegalStateException("the ring is full");
    }
    int id = scattered ? ids.previousClearBit(size - 1) : ids.nextClearBit(0);
    ids.set(id);
    counts.put(id, count);
    free -= count;
    for (int i = 0; i < count; i++) {
      long where = at + 16L * available;
      int own;
      if (i < direct.size()) {
        Piece piece = direct.get(i);
        descriptor(where, memory.guest(piece.offset()), piece.length());
        own = piece.writable() ? WRITE : 0;
      } else {
        descriptor(where, memory.guest(table), 16 * entries);
        own = INDIRECT | flags;
      }
      boolean last = i == count - 1;
      u16(where + 12, last ? id : NO_ID);
      own |= (last ? 0 : NEXT) | (availableWrap ? AVAIL : USED);
      if (i == 0) {
        heads.add(new Head(where, own));
      } else {
        u16(where + 14, own);
      }
      available++;
      if (available == size) {
        available = 0;
        availableWrap = !availableWrap;
      }
    }
    published += count;
    return id;
  }

  @Override
  public void publish() {
    // The first comes last, so that the device sees the whole batch at once.
    for (Head head : heads.reversed()) {
      u16(head.where + 14, head.flags);
    }
    heads.clear();
    VarHandle.fullFence();
    before = published;
    published = 0;
  }

  @Override
  public boolean kickWanted() {
    int flags = get(deviceArea + 2);
    if (flags != 2) {
      return flags == 0;
    }
    int desc = get(deviceArea);
    int event = desc & ~WRAP;
    if ((desc & WRAP) != 0 != availableWrap) {
      event -= size;
    }
    return available - event - 1 >= 0 && available - event - 1 < before;
  }

  @Override
  public void calls(boolean wanted) {
    u16(driverArea + 2, wanted ? 0 : 1);
    VarHandle.fullFence();
  }

  @Override
  void callAfter(int count, int entries) {
    int desc = used + (count - 1) * entries;
    boolean wrap = usedWrap;
    if (desc >= size) {
      desc -= size;
      wrap = !wrap;
    }
    u16(driverArea, desc | (wrap ? WRAP : 0));
    u16(driverArea + 2, 2);
    VarHandle.fullFence();
  }

  @Override
  @Nullable Entry read() {
    long where = at + 16L * used;
    int flags = get(where + 14);
    boolean isAvailable = (flags & AVAIL) != 0;
    boolean isUsed = (flags & USED) != 0;
    if (isAvailable != isUsed || isUsed != usedWrap) {
      return null;
    }
    // Without the flag nothing was written, and the length means nothing (2.8.4).
    long length = Integer.toUnsignedLong(memory.at(where + 8, 4).get(ValueLayout.JAVA_INT, 0));
    return new Entry(get(where + 12), (flags & WRITE) == 0 ? 0 : length);
  }

  @Override
  void skip(int id) {
    int count = RuleViolation.missing(counts.remove(id), "a buffer that the device has");
    ids.clear(id);
    free += count;
    used += count;
    if (used >= size) {
      used -= size;
      usedWrap = !usedWrap;
    }
  }

  /// Field flags of the device area: 0, 1 or 2.
  public int deviceFlags() {
    return get(deviceArea + 2);
  }

  @Override
  public long base() {
    long both = (long) used | (usedWrap ? WRAP : 0);
    return both | both << 16;
  }
}
