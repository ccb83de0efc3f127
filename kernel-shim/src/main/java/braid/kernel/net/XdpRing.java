package braid.kernel.net;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.util.Objects;

/// One of the four rings that an AF_XDP socket shares with the kernel.
///
/// A ring has one writer and one reader. Each counts the entries that it is done with in an index
/// of 32 bits that wraps, and publishes it after its accesses to them. The entries between the two
/// indexes are the reader's, the others the writer's; seen from either side, some are *ours*.
///
/// One thread.
public final class XdpRing {
  private static final VarHandle INT = ValueLayout.JAVA_INT.varHandle();

  private final MemorySegment memory;
  private final long own;
  private final long theirs;
  private final long flags;
  private final long entries;
  private final int entryBytes;
  private final int size;

  /// How many entries are ours while both indexes are equal: all for a writer, none for a reader.
  private final int lead;

  private int index;

  /// A ring that the kernel has mapped, before its first use.
  ///
  /// @param memory     of the ring
  /// @param at         offsets of its parts
  /// @param size       number of entries, a power of two
  /// @param entryBytes bytes of each
  /// @param writer     we fill the entries and the kernel reads them
  XdpRing(MemorySegment memory, Offsets at, int size, int entryBytes, boolean writer) {
    this.memory = memory;
    this.own = writer ? at.producer : at.consumer;
    this.theirs = writer ? at.consumer : at.producer;
    this.flags = at.flags;
    this.entries = memory.address() + at.entries;
    this.entryBytes = entryBytes;
    this.size = size;
    this.lead = writer ? size : 0;
    this.index = (int) INT.getAcquire(memory, own);
  }

  /// Where the parts of a ring lie in its [Mapping], in bytes.
  record Offsets(long producer, long consumer, long entries, long flags) {}

  /// How many entries are ours now. An index of the kernel that cannot be gives 0.
  public int ours() {
    int count = (int) INT.getAcquire(memory, theirs) + lead - index;
    return count < 0 || count > size ? 0 : count;
  }

  /// Number of entries.
  public int size() {
    return size;
  }

  /// Native address of the entry `i` behind the first of ours, from 0 on and less than [#ours].
  ///
  /// @throws IndexOutOfBoundsException when `i` is negative or not less than [#size]
  public long entry(int i) {
    Objects.checkIndex(i, size);
    return entries + (long) ((index + i) & (size - 1)) * entryBytes;
  }

  /// Gives the first `count` of our entries to the kernel.
  ///
  /// @throws IndexOutOfBoundsException when `count` is negative or exceeds [#size]
  public void pass(int count) {
    Objects.checkFromIndexSize(0, count, size);
    index += count;
    INT.setRelease(memory, own, index);
  }

  /// The kernel's flags of this ring, XDP_RING_*.
  int flags() {
    return (int) INT.getAcquire(memory, flags);
  }
}
