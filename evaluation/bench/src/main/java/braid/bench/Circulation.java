package braid.bench;

import braid.port.Cable;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.Pump;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import org.HdrHistogram.Histogram;

/// Sends frames through a port behind which they are returned, and sends again what comes back.
///
/// With one frame under way it takes the time of each round trip.
///
/// **Thread**: the worker's, except [#frames].
final class Circulation implements Pump {
  /// Two local addresses, and IEEE 802's type for local experiments.
  private static final byte[] HEADER = HexFormat.of().parseHex("02000000000202000000000188b5");

  private static final int DIGITS = 3;

  private final Port port;
  private final FramePool pool;
  private final Frame[] batch = new Frame[Cable.BATCH];
  private final Counter frames = new Counter("frames");
  private final Histogram nanos = new Histogram(DIGITS);
  private boolean running;
  private boolean timed;
  private long sent;

  /// @param port that is up
  /// @param pool for the first frames
  Circulation(Port port, FramePool pool) {
    this.port = port;
    this.pool = pool;
    nanos.setAutoResize(true);
  }

  /// Starts.
  ///
  /// @param bytes of each frame
  /// @param count frames under way
  void begin(int bytes, int count) {
    running = true;
    timed = count == 1;
    nanos.reset();
    for (int i = 0; i < count; i++) {
      Frame frame = Objects.requireNonNull(pool.take(), "all earlier frames came back");
      frame.write(Arrays.copyOf(HEADER, bytes));
      batch[0] = frame;
      port.send(batch, 1);
    }
    sent = System.nanoTime();
    port.flush();
  }

  /// Lets frames that come back go.
  void end() {
    running = false;
  }

  /// Frames that came back so far; any thread.
  long frames() {
    return frames.get();
  }

  /// The times of round trips since the start, ns.
  Histogram nanos() {
    return nanos;
  }

  @Override
  public int pump() {
    int count = port.receive(batch, Math.min(Cable.BATCH, port.room()));
    if (count > 0) {
      if (timed) {
        long now = System.nanoTime();
        nanos.recordValue(now - sent);
        sent = now;
      }
      if (running) {
        port.send(batch, count);
      } else {
        Frame.release(batch, 0, count);
      }
      frames.add(count);
    }
    port.flush();
    return count;
  }

  @Override
  public boolean arm() {
    return port.arm();
  }

  @Override
  public long deadline() {
    return port.deadline();
  }
}
