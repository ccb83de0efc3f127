package braid.sim.segment;

import braid.port.Clock;
import braid.port.Frame;
import braid.sim.segment.SwitchedLans.Jack;
import braid.ssi.beacon.HostInterface;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/// The interface on a switch port, with that port's queue and counters.
final class JackInterface implements HostInterface {
  /// Its driver updates the counters only so often; 0 for at once.
  long updateNanos;

  /// The time that a reading of the counters takes.
  long readNanos;

  private final Jack jack;
  private final Clock clock;
  private final LongConsumer wakeAfter;
  private final Predicate<byte[]> output;
  private long updatedAt = SiteOracle.NEVER;
  private long readAt;
  private long receivedBytes;
  private long receivedFrames;
  private long sentBytes;

  /// @param output sends a frame, and tells whether the port's queue has accepted it
  /// @param wakeAfter gives the monitor a turn after so many nanoseconds
  JackInterface(Jack jack, Clock clock, Predicate<byte[]> output, LongConsumer wakeAfter) {
    this.wakeAfter = wakeAfter;
    this.jack = jack;
    this.clock = clock;
    this.output = output;
  }

  @Override
  public boolean send(Frame frame) {
    return output.test(frame.toBytes());
  }

  @Override
  public long queued() {
    return jack.queued;
  }

  @Override
  public long receivedBytes() {
    return receivedBytes;
  }

  @Override
  public long receivedFrames() {
    return receivedFrames;
  }

  @Override
  public long sentBytes() {
    return sentBytes;
  }

  @Override
  public boolean countersRead() {
    return clock.nanos() >= readAt;
  }

  @Override
  public void readCounters() {
    readAt = clock.nanos() + readNanos;
    if (readNanos > 0) {
      wakeAfter.accept(readNanos);
    }
    if (clock.nanos() - updatedAt >= updateNanos) {
      updatedAt = clock.nanos();
      receivedBytes = jack.receivedBytes;
      receivedFrames = jack.receivedFrames;
      sentBytes = jack.sentBytes;
    }
  }
}
