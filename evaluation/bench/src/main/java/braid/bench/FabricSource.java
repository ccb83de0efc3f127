package braid.bench;

import braid.fabric.FabricPort;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Pump;
import java.lang.foreign.Arena;
import org.HdrHistogram.Histogram;

/// Uses another node's NIC: sends frames of one size as long as there is room, or one at a time
/// that must come back.
final class FabricSource implements Pump {
  /// EtherType for experiments (IEEE 802): the far end sends such a frame back. Its next byte is 1
  /// when the far worker shall not sleep from now on.
  static final int PING = 0x88b5;

  static final int POLL_AT = 14;

  private static final int FRAME_BYTES = Frame.HEADER_BYTES + Frame.BYTES_MAX;
  private static final int SMALL_BYTES = 2048;
  private static final int PING_BYTES = 64;
  private static final int LOAD_BYTES = 1514;
  private static final int DIGITS = 3;
  private static final long SECOND = 1_000_000_000;

  private final FabricPort port;
  private final FramePool large;
  private final FramePool small;
  private final Frame[] batch = new Frame[64];
  private int size;
  private long sent;

  private boolean pinging;
  private boolean polls;

  /// The far worker may sleep again, and does not know yet.
  private boolean lastWord;

  private int load;
  private long began;
  private long loaded;
  private long pingAt;
  private Histogram times = new Histogram(DIGITS);

  private boolean connected;
  private long changedAt;

  FabricSource(FabricPort port, Arena arena) {
    this.port = port;
    this.large = pool(arena, 64, FRAME_BYTES);
    this.small = pool(arena, 4096, SMALL_BYTES);
  }

  private static FramePool pool(Arena arena, int frames, int bytes) {
    return new FramePool(arena.allocate(FramePool.bytesFor(frames, bytes), 64), bytes, 0);
  }

  private FramePool pool() {
    return size + Frame.HEADER_BYTES > SMALL_BYTES ? large : small;
  }

  /// Sends frames of so many bytes from now on, none for 0.
  void size(int bytes) {
    size = bytes;
  }

  /// Frames that the far NIC has taken, the time, and the last round trip of a small record.
  long[] mark() {
    return new long[] {sent - port.inFlight(), Clock.SYSTEM.nanos(), port.roundTripNanos()};
  }

  /// 1 while there is a connection, and since when it is so.
  long[] state() {
    return new long[] {connected ? 1 : 0, changedAt};
  }

  /// Begins to send single frames, each when the last one is back.
  ///
  /// @param poll no worker sleeps meanwhile
  /// @param rate other frames per second
  void ping(boolean poll, int rate) {
    times = new Histogram(DIGITS);
    pinging = true;
    polls = poll;
    load = rate;
    loaded = 0;
    began = Clock.SYSTEM.nanos();
    pingAt = 0;
  }

  /// Ends that: [RoundTrips#line].
  String pinged() {
    pinging = false;
    polls = false;
    lastWord = true;
    return RoundTrips.line(times);
  }

  /// Puts a frame at the beginning of the batch.
  private void put(int bytes, boolean ping) {
    Frame frame = small.take();
    if (frame == null) {
      throw new AssertionError("more frames on the way than there are");
    }
    frame.plainHeader();
    frame.headLength(bytes);
    frame.put16(12, ping ? PING : 0x0800);
    frame.put8(POLL_AT, polls ? 1 : 0);
    batch[0] = frame;
  }

  private int pings() {
    long now = Clock.SYSTEM.nanos();
    int moved = 0;
    long due = (now - began) * load / SECOND;
    while (loaded < due && port.room() > 1 && small.available() > 1) {
      put(LOAD_BYTES, false);
      port.send(batch, 1);
      loaded++;
      moved++;
    }
    if (pingAt == 0 && port.room() > 0) {
      put(PING_BYTES, true);
      pingAt = Clock.SYSTEM.nanos();
      port.send(batch, 1);
      moved++;
    }
    return moved;
  }

  private int receive() {
    int got = port.receive(batch, batch.length);
    for (int i = 0; i < got; i++) {
      if (pinging && pingAt != 0 && batch[i].u16(12) == PING) {
        times.recordValue(Clock.SYSTEM.nanos() - pingAt);
        pingAt = 0;
      }
      batch[i].release();
    }
    if (port.connected() != connected) {
      connected = !connected;
      changedAt = System.nanoTime();
    }
    return got;
  }

  @Override
  public int pump() {
    int moved = receive();
    if (lastWord && port.room() > 0) {
      put(PING_BYTES, true);
      port.send(batch, 1);
      lastWord = false;
    }
    moved += pinging ? pings() : flood();
    port.flush();
    return polls ? Math.max(1, moved) : moved;
  }

  private int flood() {
    FramePool pool = pool();
    int count = size == 0 ? 0 : Math.min(batch.length, Math.min(port.room(), pool.available()));
    for (int i = 0; i < count; i++) {
      Frame frame = pool.take();
      if (frame == null) {
        throw new AssertionError("the pool said it had one");
      }
      frame.plainHeader();
      frame.headLength(size);
      frame.put16(12, 0x0800);
      batch[i] = frame;
    }
    if (count > 0) {
      port.send(batch, count);
      sent += count;
    }
    return count;
  }

  @Override
  public boolean arm() {
    return port.arm() || lastWord || (size > 0 && port.room() > 0 && pool().available() > 0);
  }

  @Override
  public long deadline() {
    long next = pinging && load > 0 ? began + (loaded + 1) * SECOND / load : Long.MAX_VALUE;
    return Math.min(next, port.deadline());
  }
}
