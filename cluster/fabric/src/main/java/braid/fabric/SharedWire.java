package braid.fabric;

import braid.fabric.shm.LanePair;
import braid.port.Clock;
import braid.port.Memory;
import braid.port.Worker;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Carries the bytes of a [Connection] through memory that both nodes map.
///
/// **Theory of operation.** It has the part that otherwise an I/O thread has, but on the worker
/// itself: bytes move in the worker's turn, and at once when the session has written some. While
/// both workers look at their rings, no system call is needed; an end that is about to sleep asks
/// the other one to wake it.
///
/// The TCP connection over which the two ends agreed on the memory stays open beside it. Its end is
/// this one's end, and a byte on it can wake the peer.
///
/// **Trust.** Bytes are copied out of the memory before a session looks at them, so a session never
/// sees them change. Whatever the peer does to the memory ends this connection at most.
///
/// **Thread**: the worker's; [#over] any.
final class SharedWire implements WorkerWire {
  /// What lies beside the lanes.
  ///
  /// @param wakePeer   ends the sleep of the peer's worker
  /// @param wakeWorker ends that of ours; any thread
  /// @param close      ends the TCP connection, and frees our lane
  /// @param gone       says why the memory cannot be accessed any more
  /// @param alarm      how the peer ends our sleep through the memory; null when it sends a byte
  record Surroundings(
      Runnable wakePeer,
      Runnable wakeWorker,
      Runnable close,
      Supplier<String> gone,
      @Nullable MemoryAlarm alarm) {}

  private final Connection connection;
  private final LanePair lanes;
  private final Surroundings around;
  private final Clock clock;
  private volatile @Nullable CloseReason gone;
  private boolean armed;
  private boolean ended;
  private long leaveBy = Long.MAX_VALUE;

  SharedWire(Connection connection, LanePair lanes, Surroundings around, Clock clock) {
    this.connection = connection;
    this.lanes = lanes;
    this.around = around;
    this.clock = clock;
  }

  @Override
  public void begin() {
    connection.share(this::called);
  }

  @Override
  public void over(CloseReason why) {
    gone = why;
    around.wakeWorker.run();
  }

  /// The peer wakes us by a byte; any thread.
  void rung() {
    around.wakeWorker.run();
  }

  @Override
  public boolean ended() {
    return ended;
  }

  /// The session has written something, has made room, or ends the connection.
  private void called() {
    connection.look();
    if (!ended && !connection.aborted()) {
      guarded(false);
    }
  }

  @Override
  public boolean turn() {
    CloseReason why = gone; // before the look at the memory: all bytes were published before
    if (connection.aborted()) {
      end(CloseReason.GIVEN_UP);
      return true;
    }
    connection.awake();
    boolean moved = guarded(true);
    if (ended) {
      return true;
    }
    if (why != null && !moved) {
      end(why);
      return true;
    }
    return moved;
  }

  private void leave() {
    if (leaveBy == Long.MAX_VALUE) {
      leaveBy = clock.nanos() + Connection.FAREWELL_NANOS;
    }
    boolean said = connection.outgoing().readable() == 0 && lanes.allTaken();
    if (said || clock.nanos() >= leaveBy) {
      end(CloseReason.GIVEN_UP);
    }
  }

  private boolean guarded(boolean incoming) {
    Worker.settle();
    try {
      if (incoming && armed) {
        armed = false;
        lanes.awake();
      }
      boolean came = incoming && in();
      boolean moved = out() || came;
      if (incoming && connection.hangingUp()) {
        leave();
      }
      Memory.settle();
      String fault = lanes.fault();
      if (fault != null) {
        end(
            new CloseReason(
                FabricEvent.Kind.MISBEHAVED, "broke the rules of the shared memory: " + fault));
      }
      return moved;
    } catch (InternalError _) {
      lost();
      return true;
    }
  }

  /// The memory is gone.
  private void lost() {
    end(new CloseReason(FabricEvent.Kind.LOST, around.gone.get()));
  }

  private boolean in() {
    if (lanes.readable() == 0 || !take(connection.incoming())) {
      return false;
    }
    lanes.free();
    connection.arrived();
    if (lanes.sleeper(LanePair.FOR_ROOM)) {
      around.wakePeer.run();
    }
    return true;
  }

  /// Copies what is there. The session sees nothing of it unless all of it was the peer's.
  private boolean take(ByteRing to) {
    long mark = to.mark();
    boolean whole = false;
    try {
      int moved = 0;
      for (int part = part(to); part > 0; part = part(to)) {
        lanes.take(to.putAddress(), part);
        to.advance(part);
        moved += part;
      }
      Memory.settle();
      whole = lanes.intact();
      return whole && moved > 0;
    } finally {
      if (!whole) {
        to.reset(mark);
      }
    }
  }

  private int part(ByteRing to) {
    return Math.min(lanes.readable(), to.contiguousFree());
  }

  private boolean out() {
    boolean moved = put();
    if (armed && connection.outgoing().readable() > 0) {
      // The last words before the sleep: they did not fit, and the peer must say when they do.
      lanes.sleep(LanePair.FOR_BYTES | LanePair.FOR_ROOM);
      moved |= put();
    }
    return moved;
  }

  private boolean put() {
    ByteRing from = connection.outgoing();
    int moved = 0;
    int part = Math.min(from.contiguousReadable(), lanes.room());
    while (part > 0) {
      lanes.put(from.takeAddress(), part);
      from.consume(part);
      moved += part;
      part = Math.min(from.contiguousReadable(), lanes.room());
    }
    if (moved == 0) {
      return false;
    }
    lanes.publish();
    connection.departed();
    if (lanes.sleeper(LanePair.FOR_BYTES)) {
      around.wakePeer.run();
    }
    return true;
  }

  /// Asks the peer to wake the worker.
  @Override
  public boolean arm() {
    Worker.settle();
    try {
      armed = true;
      int news = lanes.farNews(); // before we say that we sleep
      boolean waits = connection.outgoing().readable() > 0 || connection.hangingUp();
      lanes.sleep(waits ? LanePair.FOR_BYTES | LanePair.FOR_ROOM : LanePair.FOR_BYTES);
      boolean more =
          (lanes.readable() > 0 && connection.incoming().free() > 0)
              || (connection.outgoing().readable() > 0 && lanes.room() > 0)
              || lanes.fault() != null
              || gone != null
              || connection.aborted()
              || (connection.hangingUp() && lanes.allTaken());
      Memory.settle();
      return more || (around.alarm != null && !around.alarm.set(lanes.farNewsAddress(), news));
    } catch (InternalError _) {
      lost();
      return true;
    }
  }

  @Override
  public long deadline() {
    return leaveBy;
  }

  @Override
  public void end(CloseReason why) {
    if (!ended) {
      ended = true;
      connection.ended(why);
      if (around.alarm != null) {
        around.alarm.close();
      }
      around.close.run();
    }
  }
}
