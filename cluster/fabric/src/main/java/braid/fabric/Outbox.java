package braid.fabric;

import braid.port.LinkState;
import braid.port.Memory;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The small records of one end: written when the byte ring has room, merged while it has none.
///
/// While the worker is busy anyway, an ACK waits a little to acknowledge more frames at once: each
/// ACK costs the I/O threads of both nodes a TLS record and a system call. Beside a frame it costs
/// neither, so it then leaves at once. The worker's.
final class Outbox {
  /// How long an ACK may wait while there is other work.
  private static final long ANSWER_NANOS = 50_000;

  private static final int SMALL = Records.HEADER_BYTES + Long.BYTES;
  private static final int ACK = Records.HEADER_BYTES + Records.ACK_BYTES;

  private final MemorySegment scratch =
      Arena.ofAuto().allocate(Records.HEADER_BYTES + Records.HELLO_MAX, Long.BYTES);
  private final long at = scratch.address();
  private LinkState status = LinkState.DOWN;
  private boolean statusDue;
  private boolean leavingDue;
  private boolean pingDue;
  private boolean pongDue;
  private long pong;
  private long roundTrip;
  private long answerAt = Long.MAX_VALUE;

  /// Somebody waits for the answer to a ping.
  private @Nullable CompletableFuture<Long> asked;

  Outbox() {}

  /// A connection begins with a greeting that contains everything; records that were due are
  /// dropped.
  void hello(ByteRing to, Hello hello) {
    to.put(at, hello.write(at));
    statusDue = false;
    pingDue = false;
    pongDue = false;
    answerAt = Long.MAX_VALUE;
  }

  /// Sends the state of the NIC behind us.
  void status(LinkState link) {
    status = link;
    statusDue = true;
  }

  /// Announces the end of the session.
  void leaving() {
    leavingDue = true;
  }

  void ping() {
    pingDue = true;
  }

  /// Pings for somebody who waits for the time.
  CompletableFuture<Long> ask() {
    CompletableFuture<Long> answer = asked == null ? new CompletableFuture<>() : asked;
    asked = answer;
    pingDue = true;
    return answer;
  }

  /// The peer has answered a ping.
  ///
  /// @param sent when that was written, as the peer says
  void answered(long sent, long now) {
    roundTrip = Math.max(0, now - sent);
    CompletableFuture<Long> answer = asked;
    asked = null;
    if (answer != null) {
      answer.complete(roundTrip);
    }
  }

  /// How long the last ping took there and back, nanoseconds.
  long roundTrip() {
    return roundTrip;
  }

  void pong(long value) {
    pong = value;
    pongDue = true;
  }

  void bye(ByteRing to, Goodbye bye) {
    int bytes = bye.write(at);
    if (to.free() >= bytes) {
      to.put(at, bytes);
    }
  }

  /// Writes the records that are due.
  void flush(ByteRing to, Receiver receiver, long now) {
    if (receiver.answerDue()) {
      if (to.unpublished() || receiver.answerUrgent() || now >= answerAt) {
        answer(to, receiver);
      } else if (answerAt == Long.MAX_VALUE) {
        answerAt = now + ANSWER_NANOS;
      }
    }
    if (statusDue) {
      long carrier = status.up() ? 1 : 0;
      statusDue = !put(to, Records.STATUS, carrier | (long) status.speedMbps() << 32);
    }
    if (leavingDue) {
      leavingDue = !put(to, Records.STATUS, (long) Records.LEAVING << 32);
    }
    if (pingDue) {
      pingDue = !put(to, Records.PING, now);
    }
    if (pongDue) {
      pongDue = !put(to, Records.PONG, pong);
    }
  }

  /// Writes an ACK, if there is something to acknowledge.
  void answer(ByteRing to, Receiver receiver) {
    if (receiver.answerDue() && to.free() >= ACK) {
      receiver.answer(at);
      to.put(at, ACK);
      answerAt = Long.MAX_VALUE;
    }
  }

  /// When [#flush] has something to write without a new event.
  long deadline() {
    return answerAt;
  }

  private boolean put(ByteRing to, int type, long body) {
    if (to.free() < SMALL) {
      return false;
    }
    Memory.putInt(at, type);
    Memory.putInt(at + Records.LENGTH, Long.BYTES);
    Memory.putLong(at + Records.HEADER_BYTES, body);
    to.put(at, SMALL);
    return true;
  }
}
