package braid.virtio.ring;

import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/// The memory of a packed virtqueue.
///
/// ```
///  descriptor ring, aligned 16         driver event suppression,      device event suppression,
///  written by both                     aligned 4, by the driver       aligned 4, by the device
///  n x { 0 addr  u64                   0 entry u15, wrap counter u1   the same: when to kick
///        8 len   u32                   2 flags u16: 0 always,
///       12 id    u16                     1 never, 2 at that entry:
///       14 flags u16 }                   when to call
/// ```
/// Little-endian (VIRTIO 2.8.13, 2.8.14). A descriptor is *available* when its flag AVAIL is the
/// driver's wrap counter and USED is not, and *used* when both are the device's wrap counter. The
/// counters start at 1 and turn at the end of the ring.
///
/// A **position** counts two laps, 0 to 2 * size - 1: it is the entry and the wrap counter in one
/// number, 1 in the first lap and 0 in the second.
///
/// @param size     entries, 1 to [braid.virtio.SpecLimits#QUEUE_SIZE_MAX]
/// @param desc     descriptor ring
/// @param driver   the driver's event suppression
/// @param device   the device's event suppression
/// @param original what this is a copy of; null when driver and device share this memory
public record PackedRing(
    int size,
    MemorySegment desc,
    MemorySegment driver,
    MemorySegment device,
    @Nullable CopiedPackedRing original)
    implements RingAreas {
  /// Alignment of the descriptor ring (2.8.10.1).
  static final int DESC_ALIGN = 16;

  /// Alignment of the event suppressions (2.8.10.1).
  static final int EVENT_ALIGN = 4;

  /// Bytes of an event suppression.
  static final int EVENT_BYTES = 4;

  /// Descriptor flags, where they are in the second word: the list goes on.
  static final long NEXT = 1L << 48;

  /// The device writes; of a used descriptor: it has written.
  static final long WRITE = 1L << 49;

  /// The buffer is a table of descriptors.
  static final long INDIRECT = 1L << 50;

  /// Equals the driver's wrap counter when it is available.
  static final long AVAIL = 1L << 55;

  /// Equals the device's wrap counter when it is used.
  static final long USED = 1L << 63;

  /// What tells a chain of one plain descriptor from others.
  static final long KIND = NEXT | WRITE | INDIRECT | AVAIL | USED;

  /// The id in a descriptor's second word.
  static final long ID = 0xffffL << 32;

  private static final int ALWAYS = 0;
  private static final int NEVER = 1;
  private static final int AT_ENTRY = 2;
  private static final int WRAP_BIT = 0x8000;

  /// Checks sizes and alignments, so that no access to the ring can fail later.
  public PackedRing {
    if (!RingFormat.PACKED.validSize(size)) {
      throw new IllegalArgumentException("queue size " + size + " is not 1 to 32768");
    }
    SplitRing.require(desc, "descriptor ring", 16L * size, DESC_ALIGN);
    SplitRing.require(driver, "driver event suppression", EVENT_BYTES, EVENT_ALIGN);
    SplitRing.require(device, "device event suppression", EVENT_BYTES, EVENT_ALIGN);
  }

  /// A ring in memory that driver and device share.
  public PackedRing(int size, MemorySegment desc, MemorySegment driver, MemorySegment device) {
    this(size, desc, driver, device, null);
  }

  @Override
  public RingFormat format() {
    return RingFormat.PACKED;
  }

  @Override
  public MemorySegment descriptorArea() {
    return desc;
  }

  @Override
  public MemorySegment driverArea() {
    return driver;
  }

  @Override
  public MemorySegment deviceArea() {
    return device;
  }

  @Override
  public boolean copied() {
    return original != null;
  }

  /// The entry of a position.
  static int entry(int position, int size) {
    return position < size ? position : position - size;
  }

  /// The position `entries` further on.
  static int after(int position, int entries, int size) {
    int sum = position + entries;
    return sum < 2 * size ? sum : sum - 2 * size;
  }

  /// How many entries lie from one position to another.
  static int distance(int from, int to, int size) {
    int far = to - from;
    return far < 0 ? far + 2 * size : far;
  }

  /// A position as it is told the peer: the entry, and the wrap counter in bit 15.
  static int encodePosition(int position, int size) {
    return position < size ? position | WRAP_BIT : position - size;
  }

  /// The position that was told.
  static int position(int told, int size) {
    return (told & WRAP_BIT) != 0 ? told & ~WRAP_BIT : told + size;
  }

  /// The flags AVAIL and USED of a descriptor that is available at a position.
  static long available(int position, int size) {
    return position < size ? AVAIL : USED;
  }

  /// The flags AVAIL and USED of a descriptor that is used at a position.
  static long used(int position, int size) {
    return position < size ? AVAIL | USED : 0;
  }

  /// Asks the peer for a notification.
  ///
  /// @param own      our event suppression
  /// @param position when the entry there changes; without EVENT_IDX at any change
  static void ask(MemorySegment own, boolean eventIdx, int position, int size) {
    int word = eventIdx ? encodePosition(position, size) | AT_ENTRY << 16 : ALWAYS;
    VarHandle.releaseFence();
    own.set(SplitRing.U32, 0, word);
  }

  /// Asks for no notifications.
  static void askNot(MemorySegment own) {
    own.set(SplitRing.U32, 0, NEVER << 16);
  }

  /// The peer wants to know that entries have changed.
  ///
  /// @param theirs its event suppression, read once
  /// @param before our position when we decided last
  /// @param now    our position, another one
  static boolean wanted(MemorySegment theirs, boolean eventIdx, int before, int now, int size) {
    int word = theirs.get(SplitRing.U32, 0);
    int flags = word >>> 16 & 3;
    int told = word & 0xffff;
    if (flags != AT_ENTRY || !eventIdx || (told & ~WRAP_BIT) >= size) {
      return flags != NEVER;
    }
    int event = position(told, size);
    return distance(before, event, size) < distance(before, now, size);
  }
}
