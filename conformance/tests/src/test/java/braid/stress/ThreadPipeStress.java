package braid.stress;

import braid.port.Frame;
import braid.port.Memory;
import braid.port.Port;
import braid.port.pipe.PipePort;
import braid.port.pipe.ThreadPipe;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressMeta;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.III_Result;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/// A port's own worker and another one at the two ends of a [ThreadPipe].
public class ThreadPipeStress {
  /// A pipe for one frame each way, and a port with two frames for the other worker.
  static class Pipe {
    private static final int LENGTH = 60;
    private static final int SPAN = 256;
    private static final int PIPES = 1 << 16;

    /// Of all pipes, each 256 bytes further on: none uses more than the beginning of a frame's
    /// place, and so many are never at work at once.
    private static final MemorySegment COPIES =
        Arena.global().allocate((long) PIPES * SPAN + ThreadPipe.bytesFor(1), 64);

    private static final MemorySegment ORIGINALS = Arena.global().allocate((long) PIPES * SPAN, 64);

    private static int pipes;

    private final int number = ++pipes;
    private final PipePort inner = new PipePort("inner", "guest", 2);
    private final ThreadPipe pipe;
    private final Port port;
    private final Frame[] ours = new Frame[1];
    private final Frame[] others = new Frame[1];
    private boolean innerWoken;
    private boolean otherWoken;

    Pipe() {
      long place = (long) (number % PIPES) * SPAN;
      pipe =
          new ThreadPipe(
              inner,
              COPIES.asSlice(place, ThreadPipe.bytesFor(1)),
              () -> innerWoken = true,
              () -> otherWoken = true);
      port = pipe.port();
      ours[0] = new Frame(_ -> {}, ORIGINALS.address() + place, SPAN, 0);
      Memory.putInt(ours[0].open(0).head(), number);
      ours[0].headLength(LENGTH);
      inner.far().send(ours, 1);
    }

    /// The inner port's worker moves what it can.
    ///
    /// @return it wakes the other one
    final boolean pump() {
      pipe.pump();
      return otherWoken;
    }

    /// The inner port's worker goes to sleep.
    final boolean innerStays() {
      return pipe.arm();
    }

    /// The other worker goes to sleep.
    final boolean otherStays() {
      return port.arm();
    }

    /// The other worker looks for a frame, and into it.
    final void take(III_Result seen) {
      seen.r1 = port.receive(others, 1);
      if (seen.r1 == 1) {
        seen.r2 = others[0].length();
        seen.r3 = Memory.getInt(others[0].head()) == number ? 1 : 0;
      }
    }

    /// The other worker has the only frame, and another one waits for its place.
    final void fill() {
      pipe.pump();
      port.receive(others, 1);
      ours[0].open(0).headLength(LENGTH);
      inner.far().send(ours, 1);
      pipe.pump();
    }

    /// The other worker gives the frame back.
    ///
    /// @return it wakes the inner port's
    final boolean release() {
      others[0].release();
      port.flush();
      return innerWoken;
    }
  }

  /// A frame goes to the other worker.
  @JCStressTest
  @JCStressMeta(BufferSeen.class)
  @State
  public static class Frames extends Pipe {
    @Actor
    public void inner() {
      pump();
    }

    @Actor
    public void other(III_Result seen) {
      take(seen);
    }
  }

  /// The other worker sleeps when a frame comes.
  @JCStressTest
  @JCStressMeta(WakeUp.class)
  @State
  public static class FrameComes extends Pipe {
    @Actor
    public void inner(ZZ_Result result) {
      result.r1 = pump();
    }

    @Actor
    public void other(ZZ_Result result) {
      result.r2 = otherStays();
    }
  }

  /// The inner port's worker sleeps, with a frame that has no room, when one comes back.
  @JCStressTest
  @JCStressMeta(WakeUp.class)
  @State
  public static class RoomComes extends Pipe {
    /// Made by jcstress.
    public RoomComes() {
      fill();
    }

    @Actor
    public void other(ZZ_Result result) {
      result.r1 = release();
    }

    @Actor
    public void inner(ZZ_Result result) {
      result.r2 = innerStays();
    }
  }
}
