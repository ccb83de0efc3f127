package braid.guest.ssi;

import braid.port.Cable;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Port;
import braid.port.Pump;
import braid.port.Worker;
import braid.port.wire.VlanTag;
import braid.port.wrap.ThroughPort;
import java.util.Objects;

/// The bond as a program gets it. A call that would corrupt the rings throws, a frame that no
/// device may send is counted, and [#keeper] makes the calls that the program's pump leaves out.
///
/// **Thread**: the worker's, except for [#mtu].
final class ProgramPort extends ThroughPort {
  static final String DROP_SHORT = "tx_drop_short";
  static final String DROP_LONG = "tx_drop_exceeds_mtu";
  static final String DROP_UNREAD = "rx_drop_unread";

  /// How long frames wait for a program that does not call [#receive]. The bond checks its members
  /// and fails over only in that call.
  private static final long UNREAD_NANOS = 1_000_000_000;

  private static final String PORT = "the stack's port";

  private final Worker worker;
  private final Clock clock;
  private final Counter dropShort;
  private final Counter dropLong;
  private final Counter dropUnread;
  private final Keeper keeper = new Keeper();
  private volatile int mtu = Frame.BYTES_MAX;

  /// The calls of [#receive], and those of them that had room.
  private long calls;

  private long callsWithRoom;
  private boolean armed;
  private boolean unflushed;

  ProgramPort(Port bond, Worker worker) {
    super(bond);
    this.worker = worker;
    this.clock = worker.clock();
    this.dropShort = bond.counters().shared(DROP_SHORT);
    this.dropLong = bond.counters().shared(DROP_LONG);
    this.dropUnread = bond.counters().shared(DROP_UNREAD);
  }

  /// Sets the most bytes of payload in a frame that is not to be segmented; any thread.
  void mtu(int bytes) {
    mtu = bytes;
  }

  /// The pump that is to run for as long as the stack is open.
  Pump keeper() {
    return keeper;
  }

  /// A number that grows for as long as somebody takes the received frames.
  long reads() {
    return callsWithRoom + keeper.reads;
  }

  @Override
  public int receive(Frame[] into, int max) {
    worker.checkThread(PORT);
    Objects.checkFromIndexSize(0, max, into.length);
    calls++;
    callsWithRoom += Integer.signum(max);
    unflushed = true;
    return inner().receive(into, max);
  }

  @Override
  public void send(Frame[] frames, int count) {
    worker.checkThread(PORT);
    Objects.checkFromIndexSize(0, count, frames.length);
    int payloadMax = mtu;
    boolean usual = true;
    for (int i = 0; i < count; i++) {
      if (!frames[i].held()) {
        throw new IllegalStateException(
            "frame " + i + " of this batch was released, or sent before. Take a new one");
      }
      int payload = frames[i].length() - Ethernet.HEADER_BYTES;
      usual &= payload >= 0 && payload <= payloadMax;
    }
    unflushed = true;
    inner().send(frames, usual ? count : keepFitting(frames, count, payloadMax));
  }

  /// These do not throw, because a forwarder passes on what others have made.
  private int keepFitting(Frame[] frames, int count, int payloadMax) {
    int kept = 0;
    for (int i = 0; i < count; i++) {
      Frame frame = frames[i];
      if (frame.length() < Ethernet.HEADER_BYTES) {
        dropShort.add(1);
        frame.release();
      } else if (frame.gsoType() == 0 && frame.length() - VlanTag.payload(frame) > payloadMax) {
        dropLong.add(1);
        frame.release();
      } else {
        frames[kept++] = frame;
      }
    }
    return kept;
  }

  @Override
  public void flush() {
    worker.checkThread(PORT);
    unflushed = false;
    inner().flush();
  }

  @Override
  public boolean arm() {
    worker.checkThread(PORT);
    armed = true;
    return inner().arm();
  }

  private final class Keeper implements Pump {
    private static final long READING = Long.MAX_VALUE;

    private final Frame[] batch = new Frame[Cable.BATCH];
    private long reads;
    private long callsAtTurn;
    private long callsAtSleep;
    private long callsWithRoomAtSleep;

    /// When it begins to discard. It counts from a turn without a call, so a pause of the whole
    /// worker costs no frame.
    private long discardsAt = READING;

    private boolean discards;
    private boolean served;

    @Override
    public int pump() {
      long now = clock.nanos();
      discardsAt = calls != callsAtTurn ? READING : Math.min(discardsAt, now + UNREAD_NANOS);
      callsAtTurn = calls;
      discards = now >= discardsAt;
      int count = 0;
      if (discards) {
        reads++;
        count = inner().receive(batch, batch.length);
        Frame.release(batch, 0, count);
        dropUnread.add(count);
      }
      if (discards || unflushed) {
        flush();
      }
      return count;
    }

    /// A wake-up or a deadline that nobody serves would keep the worker from sleeping.
    @Override
    public boolean arm() {
      if (unflushed) {
        flush();
      }
      boolean forgotten = !armed && callsWithRoom != callsWithRoomAtSleep;
      served = discards || calls != callsAtSleep;
      armed = false;
      callsAtSleep = calls;
      callsWithRoomAtSleep = callsWithRoom;
      return (discards || forgotten) && inner().arm();
    }

    @Override
    public long deadline() {
      return served ? inner().deadline() : discardsAt;
    }
  }
}
