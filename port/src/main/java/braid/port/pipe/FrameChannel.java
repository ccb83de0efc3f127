package braid.port.pipe;

import braid.port.Cable;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.FrameSource;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.PortCounters;
import braid.port.Pump;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One of two ends through which frames change threads by reference. A frame that the other worker
/// releases comes back, and is released here; so its maker is called by its own thread only.
///
/// The frames must not lie in a guest's memory, which only its worker may touch ([ThreadPipe]).
/// An end that is about to sleep says so and looks at its rings once more; the other writes to the
/// rings and then looks whether to wake it. All four accesses are volatile.
///
/// **Thread**: each end's worker, which pumps its [#returns] beside its cable. No allocation.
public final class FrameChannel implements Port {
  private static final int FRAMES = 256;

  /// A frame that the other end has.
  private final class Loan implements FrameSource {
    private @Nullable Frame frame;
    private FrameSource maker = this;
    private int footprint;

    /// On the other end's thread.
    @Override
    public void reclaim(Frame back) {
      other.outstanding--;
      other.releases.put(this);
    }
  }

  private final Port port;
  private final Runnable wake;
  private final PortCounters counters = new PortCounters();
  private final Counter dropFull = counters.counter("tx_drop_full");
  private final SpscRing<Loan> sent = new SpscRing<>(FRAMES);
  private final SpscRing<Loan> released = new SpscRing<>(FRAMES);
  private final SpscRing.Writer<Loan> out = new SpscRing.Writer<>(sent);
  private final SpscRing.Writer<Loan> releases = new SpscRing.Writer<>(released);
  private final Loan[] free = new Loan[FRAMES];
  private final Pump returns = new Returns();
  private final boolean besidePort;
  private final FrameChannel other;
  private final SpscRing.Reader<Loan> in;
  private final SpscRing.Reader<Loan> back;
  private int freeCount = FRAMES;
  private int outstanding;
  private int bytesOut;
  private int byteLimit = Integer.MAX_VALUE;
  private volatile boolean awaitsFrames;
  private volatile boolean awaitsReturns;

  /// The end that stands for `port` on another worker than its own.
  ///
  /// @param port     is to get a cable to the [#other] end
  /// @param wakeOwner wakes its worker
  /// @param wakeUser wakes the worker of this end
  public FrameChannel(Port port, Runnable wakeOwner, Runnable wakeUser) {
    this(port, wakeUser, wakeOwner, null);
  }

  private FrameChannel(Port port, Runnable wake, Runnable wakeOther, @Nullable FrameChannel first) {
    this.port = port;
    this.wake = wake;
    this.besidePort = first != null;
    Arrays.setAll(free, _ -> new Loan());
    this.other =
        first == null
            ? new FrameChannel(port, /* wake= */ wakeOther, /* wakeOther= */ wake, this)
            : first;
    this.in = new SpscRing.Reader<>(other.sent);
    this.back = new SpscRing.Reader<>(other.released);
  }

  /// The other end.
  public FrameChannel other() {
    return other;
  }

  /// Exchanges released frames with the other end.
  public Pump returns() {
    return returns;
  }

  /// Sets its [#byteRoom] while it is empty.
  public void limit(int bytes) {
    byteLimit = bytes;
  }

  /// Frames that it gave and that are still held.
  public int outstanding() {
    return outstanding;
  }

  /// Frames wait to be received.
  public boolean waiting() {
    return in.waiting() > 0;
  }

  /// Releases them, and returns all released ones.
  public void discard() {
    while (waiting()) {
      releases.put(in.take());
    }
    flush();
  }

  private int budget() {
    return besidePort ? port.byteRoom() : Integer.MAX_VALUE;
  }

  @Override
  public int receive(Frame[] into, int max) {
    if (awaitsFrames) {
      awaitsFrames = false;
    }
    int count = 0;
    int budget = budget();
    while (count < max && budget > 0 && waiting()) {
      Loan loan = in.take();
      budget -= loan.footprint;
      into[count++] = Objects.requireNonNull(loan.frame);
    }
    outstanding += count;
    return count;
  }

  @Override
  public void send(Frame[] frames, int count) {
    int fitting = Math.min(count, freeCount);
    for (int i = 0; i < fitting; i++) {
      Frame frame = frames[i];
      Loan loan = free[--freeCount];
      loan.frame = frame;
      loan.maker = frame.source();
      loan.footprint = frame.footprint();
      bytesOut += loan.footprint;
      frame.returnTo(loan);
      out.put(loan);
    }
    dropFull.add(count - fitting);
    Frame.release(frames, fitting, count);
  }

  @Override
  public int room() {
    return freeCount;
  }

  @Override
  public int byteRoom() {
    return byteLimit - bytesOut;
  }

  @Override
  public int pending() {
    return FRAMES - freeCount;
  }

  @Override
  public void flush() {
    boolean frames = out.publish();
    boolean returned = releases.publish();
    if ((frames && other.awaitsFrames) || (returned && other.awaitsReturns)) {
      other.wake.run();
    }
  }

  @Override
  public boolean arm() {
    awaitsFrames = true;
    return waiting() && budget() > 0;
  }

  @Override
  public LinkState link() {
    return LinkState.UP;
  }

  @Override
  public String name() {
    return port.name();
  }

  @Override
  public PortCounters counters() {
    return counters;
  }

  private final class Returns implements Pump {
    @Override
    public int pump() {
      if (awaitsReturns) {
        awaitsReturns = false;
      }
      flush();
      int count = 0;
      for (; back.waiting() > 0; count++) {
        Loan loan = back.take();
        Frame frame = Objects.requireNonNull(loan.frame);
        frame.returnTo(loan.maker);
        loan.frame = null;
        loan.maker = loan;
        bytesOut -= loan.footprint;
        free[freeCount++] = loan;
        frame.release();
      }
      return count;
    }

    @Override
    public boolean arm() {
      flush();
      // A port needs its receive buffers only when they run short.
      awaitsReturns = pending() > (besidePort ? Cable.BATCH : 0);
      return back.waiting() > 0;
    }

    @Override
    public long deadline() {
      return Long.MAX_VALUE;
    }
  }
}
