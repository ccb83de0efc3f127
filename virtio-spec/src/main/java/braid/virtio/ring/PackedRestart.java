package braid.virtio.ring;

import braid.virtio.Feature;
import java.lang.foreign.MemorySegment;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// Finds out where the device of a packed ring stood when it died.
///
/// A front-end could not ask it. It then gives the last base that it knows, or that of a ring that
/// was never used: QEMU entry 0 with the wrap counter 1, user-mode Linux with 0. A base is believed
/// if the ring looks as if a device had stopped there. Otherwise the ring tells.
///
/// **Theory of operation.** USED of an entry is the wrap counter of the lap in which it was used
/// last, also when the driver has offered it again since. So a position is *done* when USED of its
/// entry is the wrap counter there. On the circle of two laps one lap is done and the other is not,
/// and the device stood where the one ends and the other begins.
///
/// A device that died while it showed several entries had written all but the first, see
/// [PackedDeviceQueue]: that one is a *hole*, still offered, and the next one is used. The driver
/// has not seen that, so nothing of it can be offered again. The first was done, too; only its
/// length is lost.
///
/// All that holds if the device wrote every entry, as a node does. Others *skip* entries of lists
/// of descriptors, and of batches with IN_ORDER, which then look as if they were still offered. The
/// id in the used descriptor before them shows that they are not.
final class PackedRestart {
  private final PackedRing ring;
  private final int size;
  private final MemorySegment desc;
  private final boolean inOrder;

  /// The base is that of a ring that was never used.
  private final boolean initial;

  /// Where what is done ends, and a hole; -1 for none, or several.
  private final int end;

  private final int hole;

  private PackedRestart(PackedRing ring, boolean inOrder, boolean initial) {
    this.ring = ring;
    this.size = ring.size();
    this.desc = ring.desc();
    this.inOrder = inOrder;
    this.initial = initial;
    this.end = only(at -> done(before(at)) && !done(at));
    this.hole = only(this::hole);
  }

  /// Where to go on with a ring whose front-end gave `base`.
  ///
  /// @return the same, unless the ring shows that it is wrong
  static int base(PackedRing ring, int base, long features) {
    if (!RingFormat.PACKED.validBase(ring.size(), base)) {
      return base; // for the queue to refuse
    }
    boolean inOrder = Feature.IN_ORDER.in(features);
    boolean initial = base == 0 || base == RingFormat.PACKED.firstBase;
    PackedRestart restart = new PackedRestart(ring, inOrder, initial);
    int told = PackedRing.position(base, ring.size());
    // A driver with INDIRECT_DESC makes no lists, so without IN_ORDER nothing is ever skipped.
    boolean died = initial && !inOrder && Feature.INDIRECT_DESC.in(features) && restart.hole >= 0;
    if (restart.beginsAt(told) || (!died && restart.stoppedAt(told))) {
      return base;
    }
    int position = restart.hole >= 0 ? restart.closeHole() : restart.end;
    return position >= 0 ? PackedRing.encodePosition(position, ring.size()) : base;
  }

  private int only(IntPredicate test) {
    int[] found = IntStream.range(0, 2 * size).filter(test).limit(2).toArray();
    return found.length == 1 ? found[0] : -1;
  }

  private int before(int position) {
    return PackedRing.after(position, 2 * size - 1, size);
  }

  private long word(int position) {
    return desc.get(SplitRing.U64, 16L * PackedRing.entry(position, size) + 8);
  }

  private long flags(int position) {
    return word(position) & (PackedRing.AVAIL | PackedRing.USED);
  }

  private boolean done(int position) {
    return (flags(position) & PackedRing.USED) != 0 == position < size;
  }

  private boolean offered(int position) {
    return flags(position) == PackedRing.available(position, size);
  }

  private boolean shown(int position) {
    return flags(position) == PackedRing.used(position, size);
  }

  private boolean hole(int position) {
    return offered(position) && shown(PackedRing.after(position, 1, size));
  }

  /// The ring is new, and its driver has chosen to begin elsewhere than usual.
  private boolean beginsAt(int position) {
    long previous = 16L * PackedRing.entry(before(position), size);
    boolean blank = word(before(position)) == 0 && desc.get(SplitRing.U64, previous) == 0;
    return blank && position != 0 && (!initial || offered(position));
  }

  /// The ring looks as if a device had used everything before that position, and nothing else.
  private boolean stoppedAt(int position) {
    int last = before(position);
    if (shown(position) || hole(position)) {
      return false;
    }
    if (done(last)) {
      // A driver that has offered the last entry again has filled the whole ring.
      return shown(last) || offered(position);
    }
    return offered(last) && skipped(last);
  }

  /// The entries up to `last` look offered, but can be the rest of a list or of a batch.
  private boolean skipped(int last) {
    boolean list = (word(last) & PackedRing.NEXT) == 0;
    boolean batch = inOrder && list;
    int at = last;
    for (int i = 0; i < size && offered(at); i++) {
      list &= at == last || (word(at) & PackedRing.NEXT) != 0;
      batch &= (word(at) & PackedRing.WRITE) == 0;
      at = before(at);
    }
    if (!shown(at)) {
      // The driver has overwritten the used descriptor.
      return !initial && (list || batch);
    }
    // Drivers use an id again at once, so in a ring without other gaps this may be a new buffer.
    boolean likely = batch || (list && (!initial || end < 0));
    return likely && (word(at) & PackedRing.ID) == (word(last) & PackedRing.ID);
  }

  /// Shows the entry in the hole.
  ///
  /// @return the first position behind it that is not shown
  private int closeHole() {
    int entry = PackedRing.entry(hole, size);
    int position = PackedRing.after(hole, 1, size);
    // The id of a list need not be in its first entry.
    long id = word((word(hole) & PackedRing.NEXT) == 0 ? hole : position) & PackedRing.ID;
    for (int i = 1; i < size && shown(position); i++) {
      position = PackedRing.after(position, 1, size);
    }
    desc.set(SplitRing.U64, 16L * entry + 8, id | PackedRing.used(hole, size));
    CopiedPackedRing original = ring.original();
    if (original != null) {
      original.show(entry);
    }
    return position;
  }
}
