package braid.port.pipe;

import braid.port.Cable;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.FrameSource;
import braid.port.LinkState;
import braid.port.Memory;
import braid.port.Port;
import braid.port.PortCounters;
import braid.port.Pump;
import braid.port.wake.WakeSource;
import java.lang.foreign.MemorySegment;

/// Gives a port of one worker to another worker by copies; a [FrameChannel] makes none.
///
/// **Theory of operation.**
/// ```
///   inner port ── Cable ── near end ══ frames ══► far end ── a Cable of the other worker
///                                   ◄═ frames ══
///   └─────── its worker ──────────┘              └──────── the other worker ──────────┘
/// ```
/// Each direction has frames of its own. The sending worker copies into one of them; to the
/// receiving worker it is a frame like any other, and its release sends it back through a ring of
/// returns. So each of the four rings has one writer and one reader, and the inner port's memory, a
/// guest's above all, is touched by its own worker only.
///
/// An end that is about to sleep says what it waits for ([End#waitsFor]) and then looks at its
/// rings once more; the other end writes to the rings and then looks whether to wake it. All four
/// accesses are volatile, so one of the two sees the other.
///
/// Frames that the other worker was given cannot be taken back: [Port#recall] gives none.
///
/// **Thread**: as a [Pump], the inner port's worker; [#port] is the other worker's.
public final class ThreadPipe implements Pump {
  private static final int FRAME_BYTES = Frame.HEADER_BYTES + Frame.BYTES_MAX;

  /// Bytes whose copy takes as long as everything else that is done for a frame, roughly.
  private static final int FRAME_BYTES_OF_WORK = 2048;

  private static final int STRIDE = (FRAME_BYTES + 63) & ~63;

  /// Referred to so that the collector leaves it alone as long as there is a frame in it.
  @SuppressWarnings({"unused", "FieldCanBeLocal"})
  private final MemorySegment memory;

  private final String name;
  private final PortCounters counters;
  private final End near;
  private final End far;
  private final Runnable wakeOther;

  /// By the inner port's worker, whichever that is.
  private final Counter work = new Counter("work");

  private Port inner;
  private Cable cable;

  /// Wakes the worker that has the inner port now.
  private volatile Runnable wakeInner;

  /// The inner port's, for the other worker.
  private volatile LinkState link;

  /// A pipe with nothing in it. Its memory is used as far as frames are long and many.
  ///
  /// @param inner     port of the worker that will pump this
  /// @param memory    for copies, [#bytesFor] of how many there may be each way; kept as long as
  ///                  somebody refers to a frame in it
  /// @param wakeInner wakes the inner port's worker; any thread
  /// @param wakeOther wakes the other one
  public ThreadPipe(Port inner, MemorySegment memory, Runnable wakeInner, Runnable wakeOther) {
    int frames = Math.toIntExact(memory.byteSize() / (2 * STRIDE));
    if (Integer.bitCount(frames) != 1) {
      throw new IllegalArgumentException(frames + " frames each way, not a power of two");
    }
    this.inner = inner;
    this.link = inner.link();
    this.name = inner.name();
    this.counters = inner.counters();
    this.memory = memory;
    this.wakeInner = wakeInner;
    this.wakeOther = wakeOther;
    SpscRing<Frame> inward = new SpscRing<>(frames);
    SpscRing<Frame> inwardBack = new SpscRing<>(frames);
    SpscRing<Frame> outward = new SpscRing<>(frames);
    SpscRing<Frame> outwardBack = new SpscRing<>(frames);
    near = new End(outward, outwardBack, inward, inwardBack, lost(inner), wakeOther);
    Counter lost = counters.shared("tx_drop_pipe_full");
    far = new End(inward, inwardBack, outward, outwardBack, lost, () -> this.wakeInner.run());
    near.join(far, memory.asSlice(0, memory.byteSize() / 2));
    far.join(near, memory.asSlice(memory.byteSize() / 2));
    cable = new Cable(inner, near);
  }

  private static Counter lost(Port inner) {
    return inner.counters().shared("rx_drop_pipe_full");
  }

  /// Goes on with another inner port, of another worker: frames that are in the pipe stay there.
  /// Call it while no worker pumps this, and let only the new one pump it afterwards.
  ///
  /// @param next its frames are the same guest's
  /// @param wake wakes its worker; any thread
  public void move(Port next, Runnable wake) {
    inner = next;
    cable = new Cable(next, near);
    near.dropFull = lost(next);
    wakeInner = wake;
  }

  /// Bytes for `frames` each way, a power of two.
  public static long bytesFor(int frames) {
    return 2L * frames * STRIDE;
  }

  /// How much was copied so far, for comparison: a frame counts one more for every
  /// [#FRAME_BYTES_OF_WORK]. Any thread.
  public long work() {
    return work.get();
  }

  /// The inner port as the other worker has it: with its name, its counters and its link.
  public Port port() {
    return far;
  }

  /// Lets the node's own modules put this pump to sleep; the inner port has a source of its own.
  @SuppressWarnings("exports")
  public WakeSource wakeSource() {
    return near;
  }

  /// Throws away what waits for the inner port; its worker, when this is not pumped any more.
  public void drainNear() {
    near.drain();
  }

  /// Throws away what waits for the other worker; that worker, when it does not use [#port] now.
  public void drainFar() {
    far.drain();
  }

  @Override
  public int pump() {
    LinkState now = inner.link();
    if (!now.equals(link)) {
      link = now;
      far.onWork.run();
      wakeOther.run();
    }
    int moved = cable.pump();
    if (moved > 0) {
      work.add(moved + near.bytes / FRAME_BYTES_OF_WORK);
      near.bytes = 0;
    }
    return moved;
  }

  @Override
  public boolean arm() {
    return cable.arm();
  }

  @Override
  public long deadline() {
    return cable.deadline();
  }

  @Override
  public String toString() {
    return "ThreadPipe[" + name + "]";
  }

  /// What one of the two workers has of the pipe. Frames that it receives come back to it when they
  /// are released, and it sends them home.
  private final class End implements Port, FrameSource, WakeSource {
    private static final int NOTHING = 0;
    private static final int FRAMES = 1;
    private static final int FRAMES_AND_ROOM = 2;

    private final SpscRing.Writer<Frame> out;
    private final SpscRing.Reader<Frame> outBack;
    private final SpscRing.Reader<Frame> in;
    private final SpscRing.Writer<Frame> inBack;
    private Counter dropFull;
    private final Runnable wakeOther;
    private final Frame[] free;
    private int freeCount;
    private boolean armed;
    private volatile Runnable onWork = () -> {};

    /// Frames that it gave and that are not released. Only a flush returns them.
    private int outstanding;

    /// That went through it since [ThreadPipe#work] was counted.
    private long bytes;

    /// What its worker is to be woken for.
    private volatile int waitsFor = NOTHING;

    @SuppressWarnings("NullAway.Init") // by join()
    private End other;

    End(
        SpscRing<Frame> out,
        SpscRing<Frame> outBack,
        SpscRing<Frame> in,
        SpscRing<Frame> inBack,
        Counter dropFull,
        Runnable wakeOther) {
      this.out = new SpscRing.Writer<>(out);
      this.outBack = new SpscRing.Reader<>(outBack);
      this.in = new SpscRing.Reader<>(in);
      this.inBack = new SpscRing.Writer<>(inBack);
      this.dropFull = dropFull;
      this.wakeOther = wakeOther;
      this.free = new Frame[out.size()];
    }

    /// @param memory for the frames that this end sends
    void join(End end, MemorySegment memory) {
      other = end;
      for (int i = 0; i < free.length; i++) {
        MemorySegment own = memory.asSlice((long) i * STRIDE, FRAME_BYTES);
        free[i] = new Frame(end, own.address(), FRAME_BYTES, 0);
      }
      freeCount = free.length;
    }

    @Override
    public int receive(Frame[] into, int max) {
      if (armed) {
        armed = false;
        waitsFor = NOTHING;
      }
      int count = Math.min(max, in.waiting());
      for (int i = 0; i < count; i++) {
        into[i] = in.take();
        bytes += into[i].length();
      }
      outstanding += count;
      return count;
    }

    @Override
    public void reclaim(Frame frame) {
      outstanding--;
      inBack.put(frame);
    }

    /// Frames that are out slow the pipe down, and this end cannot see what waits before it.
    @Override
    public boolean blocked() {
      return outstanding > 0;
    }

    /// The frames of the near end are all for the inner port.
    @Override
    public boolean shared() {
      return this != near;
    }

    @Override
    public void onWork(Runnable wake) {
      onWork = wake;
    }

    @Override
    public boolean idle() {
      return outstanding == 0 && in.waiting() == 0 && room() > 0;
    }

    @Override
    public void send(Frame[] frames, int count) {
      int done = 0;
      try {
        while (done < count) {
          Frame frame = frames[done];
          if (room() == 0) {
            dropFull.add(1);
          } else {
            Frame copy = free[freeCount - 1];
            frame.copyTo(copy.base());
            Memory.settle();
            freeCount--;
            copy.open(0).headLength(frame.length());
            bytes += frame.length();
            out.put(copy);
          }
          done++;
          frame.release();
        }
      } finally {
        // The frame's memory went away while it was copied.
        while (done < count) {
          frames[done++].release();
        }
      }
    }

    @Override
    public int room() {
      for (int i = outBack.waiting(); i > 0; i--) {
        free[freeCount++] = outBack.take();
      }
      return freeCount;
    }

    @Override
    public void flush() {
      boolean frames = out.publish();
      boolean returns = inBack.publish();
      if (frames || returns) {
        int wanted = other.waitsFor;
        if ((frames && wanted != NOTHING) || (returns && wanted == FRAMES_AND_ROOM)) {
          other.onWork.run();
          wakeOther.run();
        }
      }
    }

    @Override
    public boolean arm() {
      // What was released since the last batch.
      flush();
      armed = true;
      waitsFor = room() == 0 ? FRAMES_AND_ROOM : FRAMES;
      return in.waiting() > 0;
    }

    void drain() {
      while (in.waiting() > 0) {
        outstanding++;
        in.take().release();
      }
      flush();
    }

    @Override
    public int pending() {
      return free.length - room();
    }

    @Override
    public LinkState link() {
      return link;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public PortCounters counters() {
      return counters;
    }
  }
}
