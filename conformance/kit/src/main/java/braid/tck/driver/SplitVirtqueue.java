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

/// A split virtqueue (VIRTIO 2.7).
///
/// ```
///  descriptors, 16 bytes: addr u64, len u32, flags u16, next u16
///  available: flags u16, idx u16, ring u16[size], used_event u16
///  used: flags u16, idx u16, ring {id u32, len u32}[size], avail_event u16
/// ```
public final class SplitVirtqueue extends Virtqueue {

  private final BitSet taken = new BitSet();
  private final Map<Integer, List<Integer>> chains = new HashMap<>();
  private int free;
  private int nextFree;
  private int available;
  private int shown;
  private int before;
  private int used;

  SplitVirtqueue(DriverMemory memory, long at, int size, boolean eventIndex, boolean inOrder) {
    super(memory, at, size, eventIndex, inOrder);
    free = size;
  }

  @Override
  int passed() {
    return used;
  }

  @Override
  void startAt(int buffers) {
    int index = buffers & 0xffff;
    available = index;
    shown = index;
    used = index;
    nextFree = index % size;
    u16(driverArea + 2, index);
    u16(deviceArea + 2, index);
    u16(deviceArea + 4 + 8L * size, index);
  }

  @Override
  int free() {
    return free;
  }

  @Override
  void table(long table, List<Piece> pieces) {
    int index = 0;
    for (Piece piece : pieces) {
      int next = following(index, pieces.size());
      long where = table + 16L * index;
      descriptor(where, memory.guest(piece.offset()), piece.length());
      u16(where + 12, (piece.writable() ? WRITE : 0) | (next == 0 ? 0 : NEXT));
      u16(where + 14, next);
      index = next;
    }
  }

  private int following(int index, int count) {
    return Math.floorMod(index + (scattered ? -1 : 1), count);
  }

  private int allocate(List<Integer> chain) {
    for (int tries = 0; taken.get(nextFree); tries++) {
      if (tries == size) {
        throw new IllegalStateException("the ring is full");
      }
      nextFree = following(nextFree, size);
    }
    int index = nextFree;
    taken.set(index);
    chain.add(index);
    free--;
    nextFree = following(nextFree, size);
    return index;
  }

  @Override
  int place(List<Piece> direct, long table, int entries, int flags) {
    List<Integer> chain = new ArrayList<>();
    int head = allocate(chain);
    int index = head;
    for (int i = 0; i < direct.size(); i++) {
      boolean last = i == direct.size() - 1 && entries == 0;
      int next = last ? 0 : allocate(chain);
      Piece piece = direct.get(i);
      long where = at + 16L * index;
      descriptor(where, memory.guest(piece.offset()), piece.length());
      u16(where + 12, (piece.writable() ? WRITE : 0) | (last ? 0 : NEXT));
      u16(where + 14, next);
      index = next;
    }
    if (entries > 0) {
      descriptor(at + 16L * index, memory.guest(table), 16 * entries);
      u16(at + 16L * index + 12, INDIRECT | flags);
      u16(at + 16L * index + 14, 0);
    }
    chains.put(head, chain);
    u16(driverArea + 4 + 2L * (available % size), head);
    available = available + 1 & 0xffff;
    return head;
  }

  @Override
  public void publish() {
    u16(driverArea + 2, available);
    VarHandle.fullFence();
    before = shown;
    shown = available;
  }

  @Override
  public boolean kickWanted() {
    if (!eventIndex) {
      return (get(deviceArea) & 1) == 0;
    }
    int event = get(deviceArea + 4 + 8L * size);
    return (shown - event - 1 & 0xffff) < (shown - before & 0xffff);
  }

  @Override
  public void calls(boolean wanted) {
    if (eventIndex) {
      // Half a round away is as good as never.
      u16(driverArea + 4 + 2L * size, wanted ? used : used + 0x8000);
    } else {
      u16(driverArea, wanted ? 0 : 1);
    }
    VarHandle.fullFence();
  }

  @Override
  void callAfter(int count, int entries) {
    u16(driverArea + 4 + 2L * size, used + count - 1);
    VarHandle.fullFence();
  }

  @Override
  @Nullable Entry read() {
    if (get(deviceArea + 2) == used) {
      return null;
    }
    long where = deviceArea + 4 + 8L * (used % size);
    return new Entry(
        memory.at(where, 4).get(ValueLayout.JAVA_INT, 0),
        Integer.toUnsignedLong(memory.at(where + 4, 4).get(ValueLayout.JAVA_INT, 0)));
  }

  @Override
  void skip(int id) {
    List<Integer> chain = RuleViolation.missing(chains.remove(id), "a buffer that the device has");
    chain.forEach(taken::clear);
    free += chain.size();
    used = used + 1 & 0xffff;
  }

  /// Field flags of the used ring.
  public int usedFlags() {
    return get(deviceArea);
  }

  /// Writes used_event, which counts only with EVENT_IDX.
  public void usedEvent(int value) {
    u16(driverArea + 4 + 2L * size, value);
  }

  /// Writes flags of the available ring.
  public void availableFlags(int value) {
    u16(driverArea, value);
  }

  @Override
  public long base() {
    return used;
  }
}
