package braid.bench;

import braid.port.Cable;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.pipe.PipePort;
import braid.port.time.SimClock;
import braid.ssi.BondMode;
import braid.ssi.bond.Bond;
import braid.ssi.bond.BondConfig;
import braid.ssi.bond.MemberConfig;
import braid.ssi.monitor.Carrier;
import braid.ssi.wire.LocalAddresses;
import java.lang.foreign.Arena;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/// Frames from port to port in memory: by a cable, and through a bond that picks a member for each.
public class PortBenchmark {
  private static final int BATCH = 64;
  private static final long HOST = 0x0200_0000_0001L;

  /// Frames of 64 TCP flows; released ones come back to the pool.
  @State(Scope.Thread)
  public static class Frames {
    private final FramePool pool =
        new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(BATCH, 192), 64), 192, 0);
    private final Frame[] batch = new Frame[BATCH];

    private void take() {
      for (int i = 0; i < BATCH; i++) {
        Frame frame = pool.take();
        Ethernet.write(frame, 60, 0x0200_0000_0002L, HOST, 0x0800);
        frame.put16(14, 0x4500);
        frame.put16(22, 0x4006);
        frame.put32(26, 0x0a00_0001);
        frame.put32(30, 0x0a00_0002);
        frame.put32(34, (30_000 + i) << 16 | 443);
        batch[i] = frame;
      }
    }

    private int release(PipePort from) {
      int count = from.receive(batch, BATCH);
      Frame.release(batch, 0, count);
      return count;
    }
  }

  /// A cable between two pipes.
  @State(Scope.Thread)
  public static class Joined {
    private final PipePort a = new PipePort("a", "far-a", BATCH);
    private final PipePort b = new PipePort("b", "far-b", BATCH);
    private final Cable cable = new Cable(a, b);
  }

  /// A bond of four members.
  @State(Scope.Thread)
  public static class Bonded {
    /// How members are chosen.
    @Param({"ACTIVE_BACKUP", "BALANCE_XOR", "FLOWLET"})
    public BondMode mode;

    private final FramePool control =
        new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(512, 192), 64), 192, 0);
    private final PipePort[] members = new PipePort[4];
    private final SimClock clock = new SimClock(1_000_000_000);
    private Bond bond;

    /// All members are up.
    @Setup
    public void open() {
      BondConfig config =
          BondConfig.DEFAULT
              .withMode(mode)
              .withMonitors(Carrier.ONLY)
              .withHold(0, 0, 0)
              .withAnnouncements(0, 1_000_000);
      bond = new Bond("b", LocalAddresses.of(HOST), config, control, clock, _ -> {});
      for (int i = 0; i < members.length; i++) {
        members[i] = new PipePort("m" + i, "far" + i, 2 * BATCH);
        bond.add(members[i], new MemberConfig("m" + i, 0x0200_0000_0010L + i, 0, 0));
      }
      bond.receive(new Frame[1], 1);
    }
  }

  /// Filling in the frames and releasing them: part of the other two.
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public int framesAlone(Frames frames) {
    frames.take();
    Frame.release(frames.batch, 0, BATCH);
    return BATCH;
  }

  /// Through a cable.
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public int cable(Frames frames, Joined joined) {
    frames.take();
    joined.a.far().send(frames.batch, BATCH);
    joined.cable.pump();
    return all(frames.release(joined.b.far()));
  }

  /// Through a bond.
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public int bond(Frames frames, Bonded bonded) {
    frames.take();
    bonded.clock.advance(1_000);
    bonded.bond.send(frames.batch, BATCH);
    bonded.bond.flush();
    int count = 0;
    for (PipePort member : bonded.members) {
      count += frames.release(member.far());
    }
    return all(count);
  }

  private static int all(int count) {
    if (count != BATCH) {
      throw new AssertionError(count + " frames arrived");
    }
    return count;
  }
}
