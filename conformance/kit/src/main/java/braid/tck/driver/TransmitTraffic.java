package braid.tck.driver;

import braid.tck.driver.FrameMix.Transfer;
import braid.tck.driver.Virtqueue.Used;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Frames in a transmit queue, which are compared at the far end if there is one.
public final class TransmitTraffic extends QueueTraffic {
  private final @Nullable Ends ends;
  private final long peer;
  private final ArrayDeque<Transfer> expected = new ArrayDeque<>();

  /// A frame that was sent on the disabled ring, and must never arrive.
  private byte @Nullable [] discarded;

  /// The burst is so long that the network may drop some of it.
  private boolean lossy;

  /// The test is about where a frame lies. A device that misreads that still returns the buffer.
  private boolean contentMatters;

  private TransmitTraffic(NetDriver driver, @Nullable Ends ends, long peer, int pair) {
    super(driver, driver.tx(pair));
    this.ends = ends;
    this.peer = peer;
    driver.sendOn(pair);
  }

  static TransmitTraffic open(Subject subject, Setup setup, int pair) {
    Ends ends = null;
    try {
      if (Ends.possible(subject)) {
        ends = join(subject, setup, far -> Ends.forSending(subject, setup, far));
      }
    } catch (RuleViolation e) {
      // An echo also fails if only receiving is at fault. The ring can still be judged.
      if (!Ends.echoes(subject)) {
        throw e;
      }
    }
    NetDriver driver =
        ends == null
            ? NetDriver.attach(subject, setup.style(setup.style().enabled()))
            : ends.near();
    return new TransmitTraffic(driver, ends, subject.peer(), pair);
  }

  @Override
  public void offer() {
    Transfer frame = ends == null ? Transfer.unchanged(frame(frameBytes())) : nextFrame(ends, true);
    byte[] bytes = frame.packet().bytes();
    DriverMemory memory = driver.memory;
    memory.across(() -> offered.put(queue().offer(layout.readable(memory, bytes), layout), bytes));
    if (ends != null && !lossy) {
      expected.add(frame);
    }
  }

  /// Sends a frame while the ring is disabled, and waits until the device has returned its buffer.
  /// Later traffic fails if the frame arrives.
  public void sendDiscarded(int bytes) {
    discarded = frame(bytes);
    driver.send(Packet.of(discarded));
    driver.sent();
  }

  /// A frame that would reach the far end, if there is one.
  private byte[] frame(int bytes) {
    return ends == null ? TestFrames.plain(peer, driver.mac(), bytes, bytes) : ends.outward(bytes);
  }

  @Override
  public @Nullable Ends ends() {
    return ends;
  }

  @Override
  boolean reap() {
    Used used = queue().take();
    if (used != null) {
      returned(used, 0);
    }
    return used != null;
  }

  @Override
  int inTransit() {
    if (ends == null) {
      // A device that answers or echoes may stop sending while its receive queue is empty.
      driver.receive();
      return 0;
    }
    for (int i = 0; i < BURST; i++) {
      Arrival arrival = ends.poll(ends.far());
      if (arrival == null) {
        break;
      }
      if (Arrays.equals(discarded, arrival.packet().frame())) {
        throw new RuleViolation(
            "the device passed on a frame from the disabled ring, which it has to throw away");
      }
      if (!lossy) {
        RuleViolation.unless(!expected.isEmpty(), "each frame once", arrival.packet());
        if (expected.getFirst().completes().test(arrival.packet())) {
          expected.remove();
        }
      }
    }
    return expected.size();
  }

  @Override
  public void fullRing() {
    lossy = queue().free() / entries() > BURST;
    super.fullRing();
    if (lossy && ends != null) {
      ends.flushOutward();
    }
    lossy = false;
  }

  @Override
  void awaitLink() {
    if (ends != null) {
      ends.flushOutward();
    }
  }

  @Override
  public void layout(BufferLayout next) {
    super.layout(next);
    contentMatters = true;
  }

  @Override
  public void conclude() {
    super.conclude();
    if (contentMatters && ends == null) {
      throw new NotApplicable("the buffers came back, but no far end shows their frames");
    }
  }

  @Override
  public void close() {
    if (ends == null) {
      super.close();
    } else {
      ends.close();
    }
  }
}
