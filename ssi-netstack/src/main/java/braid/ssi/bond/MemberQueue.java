package braid.ssi.bond;

import braid.port.Counter;
import braid.port.Frame;
import braid.port.Port;
import braid.ssi.monitor.ProbeFrames;
import braid.ssi.placement.Placement;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The queue to one member: frames collected for one call of its port, and its load. The bond's
/// worker only.
///
/// In hashing modes, and for flows that must not move, a member gets frames even when its port has
/// no room: a few wait here, as in a queue of the kernel. So a member that hangs costs no frame
/// until it is found dead; then its frames go to other members.
final class MemberQueue {
  private static final double MBIT = 1e6;

  private final Port port;
  private final Counter dropFull;
  private final Load load = new Load();
  private final Frame[] frames = new Frame[BondLimits.BATCH];
  private final @Nullable Frame[] held = new Frame[BondLimits.HELD];
  private int firstHeld;
  private int heldCount;
  private int queued;
  private int spare;
  private int weight = 1;
  private long lastSent = Long.MIN_VALUE / 2;
  private int sent;

  /// For how long frames have waited for the port, since [#takeWaitedNanos].
  private long waitedNanos;

  private long notedAt;

  /// @param dropFull counts frames that are dropped because too many wait already
  MemberQueue(Port port, Counter dropFull) {
    this.port = port;
    this.dropFull = dropFull;
  }

  /// Asks the port for its room, before each batch; waiting frames come first.
  void begin() {
    for (int i = look(); i > 0; i--) {
      push(takeHeld());
    }
  }

  /// Notes before a batch whether frames have waited ever since the last one.
  void noteWaiting(long now) {
    if (heldCount > 0 || port.pending() > 0) {
      waitedNanos += Math.min(now - notedAt, Placement.PERIOD_NANOS / 2);
    }
    notedAt = now;
  }

  /// Returns for how long frames have waited since the last call.
  long takeWaitedNanos() {
    long waited = waitedNanos;
    waitedNanos = 0;
    return waited;
  }

  /// Makes [#spare] what it will be in the next batch.
  ///
  /// @return how many waiting frames have room then
  int look() {
    int room = port.room();
    int fitting = Math.min(heldCount, Math.max(0, room - ProbeFrames.CONTROL_ROOM));
    spare = heldCount > fitting ? 0 : room - fitting;
    return fitting;
  }

  /// Frames that the port would take besides those queued.
  int spare() {
    return spare;
  }

  /// Takes a frame for [#post].
  void queue(Frame frame, long now) {
    load.sent(frame.length(), now);
    lastSent = now;
    sent++;
    if (spare > 0) {
      spare--;
      push(frame);
    } else if (heldCount < held.length) {
      held[(firstHeld + heldCount++) % held.length] = frame;
    } else {
      sent--;
      dropFull.add(1);
      frame.release();
    }
  }

  /// Takes the frames from `from` to before `to`, which have so many bytes.
  void queue(Frame[] run, int from, int to, long bytes, long now) {
    int count = to - from;
    if (count > spare || count > frames.length - queued) {
      for (int i = from; i < to; i++) {
        queue(run[i], now);
      }
      return;
    }
    load.sent(bytes, now);
    lastSent = now;
    sent += count;
    spare -= count;
    System.arraycopy(run, from, frames, queued, count);
    queued += count;
  }

  private void push(Frame frame) {
    if (queued == frames.length) {
      post();
    }
    frames[queued++] = frame;
  }

  /// Frames that wait for room.
  int held() {
    return heldCount;
  }

  /// Takes out the frame that has waited longest, while there is one; the caller holds it then.
  Frame takeHeld() {
    Frame frame = Objects.requireNonNull(held[firstHeld]);
    held[firstHeld] = null;
    firstHeld = (firstHeld + 1) % held.length;
    heldCount--;
    return frame;
  }

  /// Sends the queued frames to the port.
  void post() {
    if (queued > 0) {
      int count = queued;
      queued = 0;
      port.send(frames, count);
    }
  }

  /// Frames ever queued, modulo 2^32.
  int sent() {
    return sent;
  }

  /// The device has completed the first `count` frames queued here.
  boolean completed(int count) {
    return sent - queued - port.sinceOldestPending() - heldCount - count >= 0;
  }

  Load load() {
    return load;
  }

  long lastSent() {
    return lastSent;
  }

  /// Its weight relative to the other members when flows are placed; at least 1.
  int weight() {
    return weight;
  }

  void weight(int other) {
    weight = other;
  }

  /// Share of its speed that is used, 0 when the speed is not known.
  double utilisation(long now) {
    int speed = port.link().speedMbps();
    return speed == 0 ? 0 : load.rate(now) / (speed * MBIT);
  }
}
