package braid.ssi.bond;

import braid.port.Frame;
import braid.port.FramePool;
import braid.port.FrameSource;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Copies of frames that go out on several members at once.
///
/// A copy has a head of its own and shares the rest with the original, which is kept until the last
/// copy has come back: so 64 KiB to three members cost only three heads, and each port holds a
/// frame of its own.
final class BroadcastCopies {
  private final Copy[] free;
  private final Original[] freeOriginals;
  private final Copy[] all;
  private final int headMax;
  private int freeCount;
  private int freeOriginalCount;
  private boolean closed;

  /// Borrows `count` frames from `pool` until [#close].
  ///
  /// @throws IllegalArgumentException when the pool has too few left
  BroadcastCopies(FramePool pool, int count) {
    if (pool.available() < count) {
      throw new IllegalArgumentException(
          "the control pool has "
              + pool.available()
              + " frames left, mode broadcast needs "
              + count
              + ": make it larger");
    }
    all = new Copy[count];
    for (int i = 0; i < count; i++) {
      Frame lent = pool.take();
      if (lent == null) {
        throw new AssertionError("a pool with " + count + " frames gave " + i);
      }
      all[i] = new Copy(lent);
    }
    free = all.clone();
    headMax = Math.min(Frame.HEAD_BYTES, all[0].frame.headCapacity());
    freeCount = count;
    freeOriginals = new Original[count];
    for (int i = 0; i < count; i++) {
      freeOriginals[i] = new Original();
    }
    freeOriginalCount = count;
  }

  /// One frame that was copied. Reused.
  private final class Original {
    private @Nullable Frame frame;
    private int copies;

    /// Copies that were not taken back from a dead member: they have left, or still may.
    private int chances;

    private void back() {
      Frame whole = frame;
      if (--copies == 0) {
        frame = null;
        freeOriginals[freeOriginalCount++] = this;
        if (whole != null) {
          whole.release();
        }
      }
    }
  }

  /// One copy, and who gets it back. Reused.
  private final class Copy implements FrameSource {
    private final Frame lent;
    private final Frame frame;
    private @Nullable Original original;

    private Copy(Frame lent) {
      this.lent = lent;
      int capacity = lent.headCapacity() + Frame.HEADER_BYTES;
      this.frame = new Frame(this, lent.base(), capacity, Frame.PIECES_MAX);
    }

    @Override
    public void reclaim(Frame back) {
      Original whole = original;
      original = null;
      free[freeCount++] = this;
      if (whole != null) {
        whole.back();
      }
      returnWhenAllAreBack();
    }
  }

  /// Queues a copy of `frame` on each member, and keeps it until the last is back.
  ///
  /// @return false, and nothing done, when there are not enough copies left or the frame has too
  ///     many pieces
  boolean send(Frame frame, MembersInUse inUse, long now) {
    int count = inUse.size();
    int own = Math.min(frame.headLength(), headMax);
    if (!enough(frame, count)) {
      return false;
    }
    Original original = freeOriginals[--freeOriginalCount];
    original.frame = frame;
    original.copies = count;
    original.chances = count;
    for (int i = 0; i < count; i++) {
      Copy copy = free[--freeCount];
      copy.original = original;
      copy.frame.open(0).share(frame, own);
      inUse.get(i).out().queue(copy.frame, now);
    }
    return true;
  }

  /// `frame` can be copied for `count` members.
  boolean enough(Frame frame, int count) {
    int pieces = frame.pieces() + (headMax < frame.headLength() ? 1 : 0);
    return freeCount >= count && pieces <= Frame.PIECES_MAX;
  }

  /// What is to be sent again for a frame that was taken back from a dead member.
  ///
  /// @return the frame itself if it is no copy. A copy is released: then null, or the original if
  ///     all of its copies were taken back
  static @Nullable Frame recalled(Frame frame) {
    if (!(frame.source() instanceof Copy copy)) {
      return frame;
    }
    Original original = Objects.requireNonNull(copy.original);
    Frame whole = null;
    if (--original.chances == 0) {
      whole = original.frame;
      original.frame = null;
    }
    frame.release();
    return whole;
  }

  /// Gives the memory back as soon as no device holds any of it.
  void close() {
    closed = true;
    returnWhenAllAreBack();
  }

  private void returnWhenAllAreBack() {
    if (closed && freeCount == all.length) {
      closed = false;
      freeCount = 0;
      for (Copy copy : all) {
        copy.lent.release();
      }
    }
  }
}
