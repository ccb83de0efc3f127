package braid.ssi.monitor;

import braid.port.Counter;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.PortCounters;
import java.lang.foreign.Arena;
import org.jspecify.annotations.Nullable;

/// Loads the way to another node with as much as the traffic that is about to take it.
///
/// **Why.** A node that has just started answers checks, but its code is not compiled and TCP's
/// window is small. Traffic that moved there at once would wait, or overflow its queues.
///
/// **Theory of operation.** Time passes in periods. What the bond carried in one, the busier way,
/// is sent in the next as [Loopback] messages of the same mean length, evenly spread. The far
/// [MepPort] returns them, so they take the way of data in both directions and never reach a LAN.
/// The path *keeps up* when nine tenths came back in a period.
///
/// The trial must not fill a slow path, because the checks wait in the same queue. So few messages
/// are on their way at a time: one at first, one more with each prompt reply, one less with each
/// late one. A far end that returns none  gets one a period, and is not judged.
///
/// **Thread**: the bond's; time is an argument. Memory is taken once, for the first message.
public final class LoadTrial {
  /// How long a member that does not keep up is waited for, after its hold time: its path may
  /// simply be slower than the traffic.
  public static final long PATIENCE_NANOS = 5_000_000_000L;

  private static final long PERIOD_NANOS = 100_000_000;
  private static final long STEP_NANOS = 1_000_000;
  private static final long MICRO = 1000;

  /// A reply that took so much longer than the quickest has waited in a queue.
  private static final int QUEUED_MICROS = 3000;

  private static final int WINDOW_MAX = 64;

  /// Fewer frames in a period are no load.
  private static final int FRAMES_MIN = 50;

  /// Shorter ones would come back as control frames, which overtake data.
  private static final int BYTES_MIN = Frame.HEAD_BYTES + 64;

  private static final int OWN_BYTES = Frame.HEADER_BYTES + Loopback.HEAD_BYTES;

  private final Port port;
  private final long source;
  private final int level;
  private final MaId maid;
  private final PortCounters bond;
  private final Counter counted;
  private final Frame[] one = new Frame[1];
  private @Nullable FramePool pool;

  private boolean running;
  private boolean lags;
  private int window;
  private int quickest;
  private long nextStep;

  // The present period: the bond's counters at its beginning, and the messages.
  private long began;
  private long txFrames;
  private long txBytes;
  private long rxFrames;
  private long rxBytes;
  private int length;
  private long wanted;
  private long sent;
  private long returned;
  private int open;

  /// A trial that does not run.
  ///
  /// @param port    to the node
  /// @param source  MAC of the messages
  /// @param config  of the continuity check with that node
  /// @param bond    the traffic
  /// @param counted counts the messages
  public LoadTrial(Port port, long source, Continuity config, PortCounters bond, Counter counted) {
    this.port = port;
    this.source = source;
    this.level = config.level();
    this.maid = new MaId(config.maid());
    this.bond = bond;
    this.counted = counted;
  }

  /// Begins or goes on: sends the messages that are due.
  ///
  /// @param sharers members among which the traffic is to be divided, at least 1
  public void run(int sharers, long now) {
    if (!running) {
      running = true;
      window = 1;
      quickest = Integer.MAX_VALUE;
      open = 0;
      wanted = 0;
      begin(now);
    } else if (now - began >= PERIOD_NANOS) {
      lags = quickest != Integer.MAX_VALUE && returned * 10 < wanted * 9;
      open = returned == 0 ? 0 : open; // they are lost
      plan(sharers, now - began);
      begin(now);
    }
    send(wanted * (now - began) / PERIOD_NANOS, now);
    nextStep = sent < wanted ? now + STEP_NANOS : began + PERIOD_NANOS;
  }

  private void plan(int sharers, long nanos) {
    long out = bond.txBytes.get() - txBytes;
    long in = bond.rxBytes.get() - rxBytes;
    long bytes = Math.max(out, in);
    long frames = out >= in ? bond.txFrames.get() - txFrames : bond.rxFrames.get() - rxFrames;
    length = Math.clamp(bytes / Math.max(1, frames), BYTES_MIN, Loopback.BYTES_MAX);
    long share = Math.max(frames, bytes / length) * PERIOD_NANOS / nanos / sharers;
    wanted = share < FRAMES_MIN ? 0 : share;
  }

  private void begin(long now) {
    began = now;
    txFrames = bond.txFrames.get();
    txBytes = bond.txBytes.get();
    rxFrames = bond.rxFrames.get();
    rxBytes = bond.rxBytes.get();
    sent = 0;
    returned = 0;
  }

  private void send(long due, long now) {
    while (sent < due && open < window && port.room() > ProbeFrames.CONTROL_ROOM) {
      Frame frame = pool().take();
      if (frame == null) {
        return;
      }
      Loopback.write(frame, length, source, level, maid, (int) (now / MICRO));
      one[0] = frame;
      port.send(one, 1);
      counted.add(1);
      sent++;
      open++;
    }
  }

  private FramePool pool() {
    if (pool == null) {
      // A frame is completed one round trip after its reply.
      long bytes = FramePool.bytesFor(2 * WINDOW_MAX, OWN_BYTES);
      pool = new FramePool(Arena.ofAuto().allocate(bytes, 64), OWN_BYTES, 1);
    }
    return pool;
  }

  /// Takes note of a frame that the continuity check claims ([Mep#claims]).
  ///
  /// @return false when it is no reply
  public boolean heard(Frame frame, long now) {
    if (!Loopback.reply(frame)) {
      return false;
    }
    int micros = Math.max(0, (int) (now / MICRO) - Loopback.transaction(frame));
    quickest = Math.min(quickest, micros);
    window = Math.clamp(window + (micros - quickest < QUEUED_MICROS ? 1L : -1L), 1, WINDOW_MAX);
    open = Math.max(0, open - 1);
    returned++;
    return true;
  }

  /// Ends it, if it runs.
  public void stop() {
    running = false;
    lags = false;
  }

  /// The path did not keep up in the last period.
  public boolean lags() {
    return lags;
  }

  /// When [#run] has something to do with no reply coming, [Long#MAX_VALUE] for never.
  public long deadline() {
    return running ? nextStep : Long.MAX_VALUE;
  }
}
