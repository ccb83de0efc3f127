package braid.host;

import braid.port.offload.Checksum;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/// The Internet checksum of a frame in native memory.
@State(Scope.Thread)
public class ChecksumBenchmark {
  /// Length of the frame.
  @Param({"60", "1500", "65000"})
  public int bytes;

  private final MemorySegment frame = Arena.ofAuto().allocate(65_536, 64).fill((byte) 0x5a);

  /// The whole frame.
  @Benchmark
  public short checksum() {
    return Checksum.finish(Checksum.sum(frame.address(), bytes));
  }
}
