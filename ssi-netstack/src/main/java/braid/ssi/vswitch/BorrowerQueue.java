package braid.ssi.vswitch;

import braid.port.Counter;
import braid.port.Frame;
import braid.port.Port;
import braid.port.hold.CopyPool;
import braid.port.hold.HoldLimit;
import org.jspecify.annotations.Nullable;

/// The frames that have left a lender's switch, and wait for the session to another node.
///
/// They wait in a [FairQueue] and not in the session's window, which is a FIFO. So the borrower's
/// guests share a full link equally, and a ping does not wait behind a download. The limits are
/// those of the default window.
///
/// **Thread**: the worker's. Times are nanoseconds on its clock.
final class BorrowerQueue {
  private static final int FRAMES_MAX = 4096;

  /// Enough for a session to connect again.
  private static final long EXPIRY_NANOS = 1_000_000_000;

  private final FairQueue queue = new FairQueue();
  private final FairQueue.Sender guests = FairQueue.Sender.inbound();
  private final Bottleneck session;
  private final HoldLimit hold;
  private final Counter expired;

  /// @param session takes the frames, and counts those that are dropped here
  /// @param copies  for frames that wait beyond the [HoldLimit]
  BorrowerQueue(Port session, CopyPool copies) {
    this.session = new Bottleneck(session);
    this.hold = HoldLimit.ofReceiver(copies);
    this.expired = session.counters().shared("tx_drop_expired");
  }

  /// Becomes the holder of the frames. When the queue or its share of the copies is full, the
  /// largest backlog makes room, so that a flood costs other guests and flows nothing.
  void add(Frame[] frames, int count, long now) {
    for (int i = 0; i < count; i++) {
      Frame queued = admit(frames[i]);
      while (queued == null && queue.size() > 0) {
        session.dropped.add(queue.dropFromLargest(guests));
        queued = admit(frames[i]);
      }
      if (queued == null) {
        session.dropped.add(1);
        frames[i].release();
      } else {
        queue.add(queued, guests, now);
      }
    }
  }

  /// Returns the frame or its copy, or null if there is no room and the caller still holds it.
  private @Nullable Frame admit(Frame frame) {
    if (queue.size() >= FRAMES_MAX) {
      return null;
    }
    return hold.lagging() ? hold.unshare(frame, queue.size()) : frame;
  }

  /// Gives as many frames as the session has room for, and applies the limits to the others.
  int take(Frame[] into, int max, long now) {
    if (queue.size() == 0) {
      return 0;
    }
    int count = queue.take(into, max, session.room(now), session.delayDrops(now), now);
    while (queue.size() > 0 && now - queue.oldestSince() >= EXPIRY_NANOS) {
      expired.add(1);
      queue.oldest().release();
    }
    boolean lagged = hold.lagging();
    long delay = queue.size() == 0 ? 0 : now - queue.oldestSince();
    if (hold.update(queue.size(), delay, count > 0, now) && !lagged) {
      queue.unshare(hold, session.dropped);
    }
    return count;
  }

  /// Whether [#take] would give a frame.
  boolean ready(long now) {
    return queue.size() > 0 && session.room(now) > 0;
  }

  /// When [#take] is due although the session has no room.
  long deadline() {
    if (queue.size() == 0) {
      return Long.MAX_VALUE;
    }
    return hold.lagging() ? queue.oldestSince() + EXPIRY_NANOS : hold.deadline(queue.oldestSince());
  }

  /// Drops all frames, because the session has ended.
  void discard() {
    expired.add(queue.size());
    while (queue.size() > 0) {
      queue.oldest().release();
    }
  }
}
