package braid.ssi.bond;

import braid.port.Frame;
import java.util.ArrayList;
import java.util.List;

/// Frames taken back from members that died, which the others have had no room for yet. They wait
/// here, in their order, before anything newer: a dead member may have held more than the next one
/// takes at once.
///
/// It is empty except for a moment after a failure, and allocates only then.
final class ResendQueue {
  private List<Frame> frames = new ArrayList<>();
  private List<Frame> older = new ArrayList<>();
  private int first;
  private long movedAt;

  ResendQueue() {}

  int size() {
    return frames.size() - first;
  }

  /// Another member died: the frames taken back from it ([#insert]) are older than the waiting
  /// ones.
  void begin(long now) {
    older = new ArrayList<>();
    movedAt = size() == 0 ? now : movedAt;
  }

  /// Takes a frame that was taken back from the dead member.
  ///
  /// @return false when there are too many
  boolean insert(Frame frame) {
    if (older.size() + size() == BondLimits.BACKLOG) {
      return false;
    }
    older.add(frame);
    return true;
  }

  /// All of its frames are here.
  void end() {
    if (!older.isEmpty()) {
      older.addAll(frames.subList(first, frames.size()));
      frames = older;
      first = 0;
      older = new ArrayList<>();
    }
  }

  /// Takes a frame that is newer than the waiting ones.
  ///
  /// @return false when there are too many
  boolean append(Frame frame) {
    if (size() == BondLimits.BACKLOG) {
      return false;
    }
    frames.add(frame);
    return true;
  }

  /// The oldest, while there is one.
  Frame first() {
    return frames.get(first);
  }

  /// The oldest is on its way.
  void removeFirst(long now) {
    first++;
    movedAt = now;
    clear();
  }

  private void clear() {
    if (first == frames.size()) {
      frames.clear();
      first = 0;
    }
  }

  /// When the frames have waited too long, [Long#MAX_VALUE] when none waits.
  long deadline() {
    return size() == 0 ? Long.MAX_VALUE : movedAt + BondLimits.BACKLOG_NANOS;
  }

  /// Releases everything.
  ///
  /// @return how many there were
  int drop() {
    int count = size();
    while (first < frames.size()) {
      frames.get(first++).release();
    }
    clear();
    return count;
  }
}
