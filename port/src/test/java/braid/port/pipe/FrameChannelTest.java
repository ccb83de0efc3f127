package braid.port.pipe;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Cable;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.ParkWaiter;
import braid.port.Port;
import braid.port.PortCounters;
import braid.port.Worker;
import braid.port.flow.MultiQueuePort;
import braid.port.wrap.ThroughPort;
import com.sun.management.ThreadMXBean;
import java.lang.foreign.Arena;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Numbered frames of 64 flows go to three workers that sleep at once, and come back.
class FrameChannelTest {
  private static final int FLOWS = 64;
  private static final int FRAMES = 100_000;

  private final Worker first = new Worker("first", Clock.SYSTEM, new ParkWaiter(), 0);
  private final List<Worker> workers = new ArrayList<>(List.of(first));
  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(2048, 64), 64), 64, 0);
  private final int[] last = new int[FLOWS];
  private int sent;
  private int wanted;
  private int inOrder;

  /// Gives back what it is sent.
  private static Port mirror() {
    PipePort pipe = new PipePort("mirror", "inside", 32);
    return new ThroughPort(pipe) {
      @Override
      public int receive(Frame[] into, int max) {
        return pipe.far().receive(into, max);
      }

      @Override
      public boolean arm() {
        return pipe.far().arm();
      }
    };
  }

  private final class Queues extends MultiQueuePort {
    Queues() {
      super(mirror(), new PortCounters());
      for (int i = 1; i < 4; i++) {
        Worker worker = new Worker("queue" + i, Clock.SYSTEM, new ParkWaiter(), 0);
        Port port = mirror();
        FrameChannel channel = new FrameChannel(port, worker::wake, first::wake);
        worker.add(new Cable(port, channel.other()));
        worker.add(channel.other().returns());
        first.add(channel.returns());
        add(i, channel);
        workers.add(worker);
      }
      spread(_ -> true);
    }
  }

  private final class Traffic extends ThroughPort {
    Traffic() {
      super(mirror());
    }

    @Override
    public int receive(Frame[] into, int max) {
      int count = Math.min(max, wanted - sent);
      for (int i = 0; i < count; i++) {
        into[i] = pool.take();
        into[i].headLength(18);
        into[i].putMac(Ethernet.SOURCE, ++sent % FLOWS);
        into[i].put16(Ethernet.TYPE, Ethernet.TYPE_IPV4);
        into[i].put32(14, sent);
      }
      return count;
    }

    @Override
    public void send(Frame[] frames, int count) {
      for (int i = 0; i < count; i++) {
        int number = frames[i].i32(14);
        inOrder += number > last[number % FLOWS] ? 1 : 0;
        last[number % FLOWS] = number;
      }
      Frame.release(frames, 0, count);
      if (inOrder == wanted) {
        done.release();
      }
    }
  }

  private final Semaphore done = new Semaphore(0);

  @AfterEach
  void end() {
    workers.forEach(Worker::close);
  }

  private long allocatedAfterMoreFrames() throws InterruptedException {
    first.run(() -> wanted += FRAMES);
    assertThat(done.tryAcquire(1, TimeUnit.MINUTES))
        .as("all arrive in order, with no wake-up lost")
        .isTrue();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    return workers.stream()
        .mapToLong(worker -> worker.call(threads::getCurrentThreadAllocatedBytes))
        .sum();
  }

  @Test
  void flowsKeepTheirOrderAndNothingIsAllocatedForAFrame() throws InterruptedException {
    Queues queues = new Queues();
    first.add(new Cable(new Traffic(), queues));
    workers.forEach(Worker::start);

    long warm = allocatedAfterMoreFrames();

    assertThat(allocatedAfterMoreFrames() - warm).isLessThan(FRAMES);
    assertThat(queues.counters().all())
        .filteredOn(counter -> counter.name().startsWith("tx_queue_"))
        .hasSize(4)
        .allMatch(counter -> counter.get() > 0);
  }
}
