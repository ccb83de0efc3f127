package braid.fabric;

import io.netty.channel.WriteBufferWaterMark;

/// How many encrypted bytes may wait for a socket: what it lately took in a millisecond, as Linux's
/// byte queue limits do it for a NIC. A continuity check waits behind them, so they must be few on
/// a slow network; on a fast one the cipher would then stand still after each piece.
///
/// No I/O; time is an argument. **Thread**: the one that writes to the socket.
final class SendQueueLimit {
  /// Below a piece: after a whole one nothing is encrypted until it has left.
  static final int LEAST = SocketPump.PIECE / 2;

  private static final int MOST = 2 * SocketPump.PIECE;

  private static final long WAIT_NANOS = 1_000_000;

  /// The rate is taken over so long that the bytes which only filled the queues count little.
  private static final long PERIOD_NANOS = 10 * WAIT_NANOS;

  private int limit = LEAST;
  private long since;
  private long bytes;

  SendQueueLimit(long now) {
    since = now;
  }

  /// The limit.
  int bytes() {
    return limit;
  }

  /// The same for a channel.
  WriteBufferWaterMark waterMark() {
    return new WriteBufferWaterMark(limit / 2, limit);
  }

  /// Counts bytes that are handed to the socket.
  ///
  /// @return true when the limit has changed
  boolean count(int more, long now) {
    bytes += more;
    long elapsed = now - since;
    if (elapsed < PERIOD_NANOS) {
      return false;
    }
    int before = limit;
    limit = Math.clamp(Long.highestOneBit(bytes * WAIT_NANOS / elapsed), LEAST, MOST);
    since = now;
    bytes = 0;
    return limit != before;
  }
}
