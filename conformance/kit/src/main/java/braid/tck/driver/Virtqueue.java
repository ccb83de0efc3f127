package braid.tck.driver;

import braid.tck.report.RuleViolation;
import braid.tck.wire.Hex;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A virtqueue as its driver sees it. Whatever the device writes is checked: a buffer comes back
/// once, and no longer than it was.
///
/// With IN_ORDER a device may return several buffers at once by naming the last (2.7.9, 2.8.8);
/// they are told one by one here.
///
/// One thread.
public abstract sealed class Virtqueue permits SplitVirtqueue, PackedVirtqueue {
  /// A piece of a buffer.
  ///
  /// @param offset   in the driver's memory
  /// @param length   bytes
  /// @param writable by the device; otherwise it reads
  public record Piece(long offset, int length, boolean writable) {}

  /// A buffer that came back.
  ///
  /// @param id      what [#offer] returned
  /// @param written bytes; all that are writable when the device named only a later buffer
  /// @param pieces  of it
  public record Used(int id, long written, List<Piece> pieces) {}

  /// A buffer that the device has, with its indirect table if there is one.
  private record Offered(List<Piece> pieces, @Nullable Piece table) {}

  /// What the device wrote.
  record Entry(int id, long written) {}

  /// Flag of a descriptor: another follows.
  static final int NEXT = 1;

  /// Flag of a descriptor: the device writes.
  static final int WRITE = 2;

  /// Flag of a descriptor: it refers to a table.
  static final int INDIRECT = 4;

  private static final long PAGE = 4096;

  private static final VarHandle U16 = ValueLayout.JAVA_SHORT.varHandle();

  final DriverMemory memory;
  final int size;

  /// Of the ring, in memory.
  final long at;

  /// Offsets in memory of the driver area and the device area, each on pages of its own.
  final long driverArea;

  final long deviceArea;

  /// Descriptors and ids are not taken in ascending order.
  boolean scattered;

  final boolean eventIndex;
  private final boolean inOrder;

  /// A copy of what the driver wrote before the device area.
  private final MemorySegment written;

  private final Map<Integer, Offered> offered = new HashMap<>();
  private final ArrayDeque<Integer> order = new ArrayDeque<>();
  private final ArrayDeque<Used> back = new ArrayDeque<>();

  Virtqueue(DriverMemory memory, long at, int size, boolean eventIndex, boolean inOrder) {
    this.memory = memory;
    this.at = at;
    this.size = size;
    this.eventIndex = eventIndex;
    this.inOrder = inOrder;
    driverArea = at + wholePages(16L * size);
    deviceArea = driverArea + wholePages(6 + 2L * size);
    written = MemorySegment.ofArray(new byte[(int) (deviceArea - at)]);
    memory.at(at, deviceArea + 6 + 8L * size - at).fill((byte) 0);
  }

  private static long wholePages(long bytes) {
    return Math.ceilDiv(bytes, PAGE) * PAGE;
  }

  /// Takes descriptors and ids in descending order from now on; not allowed with IN_ORDER.
  final void scatter() {
    scattered = true;
  }

  /// Offers a buffer, which the device sees after [#publish].
  ///
  /// @return its id
  final int offer(List<Piece> pieces, BufferLayout layout) {
    int direct = Math.min(layout.direct(), pieces.size());
    int indirect = pieces.size() - direct;
    long table = indirect == 0 ? 0 : memory.takeTable(indirect);
    table(table, pieces.subList(direct, pieces.size()));
    int id = place(pieces.subList(0, direct), table, indirect, layout.tableFlags());
    offered.put(
        id, new Offered(pieces, indirect == 0 ? null : new Piece(table, 16 * indirect, false)));
    order.add(id);
    return id;
  }

  /// Moves an empty ring to a position, as it is in a guest that was migrated.
  ///
  /// @param buffers how many buffers of one descriptor have passed through the ring
  abstract void startAt(int buffers);

  /// The inverse of [#startAt], as far as the ring's position tells.
  abstract int passed();

  /// Writes an indirect table.
  abstract void table(long table, List<Piece> pieces);

  /// Descriptors of the ring that are not in use.
  abstract int free();

  /// Writes the descriptors of a buffer.
  ///
  /// @param table of an indirect table, when `entries` is not 0
  /// @return the buffer's id
  abstract int place(List<Piece> direct, long table, int entries, int flags);

  /// Shows the device what was offered.
  public abstract void publish();

  /// Whether the device wants to be notified of what was published last.
  public abstract boolean kickWanted();

  /// Says whether the device shall notify.
  public abstract void calls(boolean wanted);

  /// With EVENT_IDX: the device shall notify when `count` more buffers are used.
  ///
  /// @param entries descriptors that each of them takes in the ring
  abstract void callAfter(int count, int entries);

  /// What the device has written next, null for nothing.
  abstract @Nullable Entry read();

  /// Goes past a buffer in the ring: its descriptors are free again.
  abstract void skip(int id);

  /// The value of SET_VRING_BASE from which the device goes on.
  public abstract long base();

  /// Describes a change in the parts that only the driver writes, or returns the empty string.
  public final String changeInDriversPart() {
    long from = this instanceof PackedVirtqueue ? driverArea : at;
    byte[] wanted = written.asSlice(from - at).toArray(ValueLayout.JAVA_BYTE);
    byte[] now = memory.read(from, wanted.length);
    return Arrays.equals(wanted, now)
        ? ""
        : "the driver's part changed: " + Hex.difference(wanted, now);
  }

  /// Offsets of the three parts, in the order of SET_VRING_ADDR: descriptors, used ring or device
  /// area, available ring or driver area.
  final long[] parts() {
    return new long[] {at, deviceArea, driverArea};
  }

  /// A copy of all three parts.
  public final byte[] snapshot() {
    return memory.read(at, (int) (deviceArea + 6 + 8L * size - at));
  }

  /// Offset of the first descriptor in memory.
  public final long where() {
    return at;
  }

  /// Buffers that the device has.
  public final int outstanding() {
    return offered.size() + back.size();
  }

  /// Whether [#take] would find a buffer.
  final boolean hasUsed() {
    return !back.isEmpty() || read() != null;
  }

  /// Takes the next buffer that came back.
  ///
  /// @return null when there is none
  /// @throws RuleViolation when the device returned what it never got, or said that it wrote more than
  /// fits
  public final @Nullable Used take() {
    if (!back.isEmpty()) {
      return back.poll();
    }
    Entry entry = read();
    if (entry == null) {
      return null;
    }
    if (!offered.containsKey(entry.id)) {
      throw new RuleViolation(
          "the device used id %d at position 0x%x, which is none of the %d buffers that it has"
              .formatted(entry.id, base(), offered.size()));
    }
    if (inOrder) {
      while (order.getFirst() != entry.id) {
        back.add(finish(order.remove(), -1));
      }
    }
    order.remove((Integer) entry.id);
    back.add(finish(entry.id, entry.written));
    return back.poll();
  }

  private Used finish(int id, long written) {
    skip(id);
    Offered buffer = RuleViolation.missing(offered.remove(id), "a buffer that the device has");
    long room = 0;
    for (Piece piece : buffer.pieces) {
      room += piece.writable ? piece.length : 0;
      memory.release(piece.offset, piece.length);
    }
    if (buffer.table != null) {
      memory.release(buffer.table.offset, buffer.table.length);
    }
    // Drivers ignore the length of a buffer that is only read, so only one test judges it.
    if (room > 0 && written > room) {
      throw new RuleViolation("a used length of " + written + " for " + room + " writable bytes");
    }
    return new Used(id, written < 0 ? room : written, buffer.pieces);
  }

  /// Reads what the device writes.
  final int get(long where) {
    return Short.toUnsignedInt((short) U16.getAcquire(memory.at(where, 2), 0L));
  }

  /// Writes a field, after all that was written before.
  final void u16(long where, int value) {
    U16.setRelease(memory.at(where, 2), 0L, (short) value);
    if (where >= at && where < deviceArea) {
      written.set(ValueLayout.JAVA_SHORT_UNALIGNED, where - at, (short) value);
    }
  }

  final void descriptor(long where, long address, int length) {
    MemorySegment to = memory.at(where, 16);
    to.set(ValueLayout.JAVA_LONG_UNALIGNED, 0, address);
    to.set(ValueLayout.JAVA_INT_UNALIGNED, 8, length);
    if (where >= at && where < deviceArea) {
      MemorySegment.copy(to, 0, written, where - at, 12);
    }
  }
}
