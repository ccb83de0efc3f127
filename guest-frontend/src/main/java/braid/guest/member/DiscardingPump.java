package braid.guest.member;

import braid.port.Cable;
import braid.port.Frame;
import braid.port.Port;
import braid.port.Pump;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Runs ports that have no user yet, so that their checks get answers, and drops their frames.
///
/// **Thread**: the worker's.
public final class DiscardingPump implements Pump {
  private final Frame[] batch = new Frame[Cable.BATCH];
  private final CountDownLatch reached = new CountDownLatch(1);
  private final Port[] ports;
  private final BooleanSupplier goal;

  private DiscardingPump(List<Port> ports, BooleanSupplier goal) {
    this.ports = ports.toArray(Port[]::new);
    this.goal = goal;
  }

  /// Runs the ports until a goal is reached, the time is over or the caller is interrupted; a
  /// control thread.
  ///
  /// @param goal is asked on the worker
  public static void runUntil(
      DeviceWorker worker, List<Port> ports, BooleanSupplier goal, Duration timeout) {
    DiscardingPump pump = new DiscardingPump(ports, goal);
    worker.run(() -> worker.worker().add(pump));
    try {
      pump.reached.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      worker.worker().submit(() -> worker.worker().remove(pump));
    }
  }

  @Override
  public int pump() {
    int moved = 0;
    for (Port port : ports) {
      int count = port.receive(batch, batch.length);
      Frame.release(batch, 0, count);
      port.flush();
      moved += count;
    }
    if (goal.getAsBoolean()) {
      reached.countDown();
    }
    return moved;
  }

  @Override
  public boolean arm() {
    boolean waiting = false;
    for (Port port : ports) {
      waiting |= port.arm();
    }
    return waiting;
  }

  @Override
  public long deadline() {
    long at = Long.MAX_VALUE;
    for (Port port : ports) {
      at = Math.min(at, port.deadline());
    }
    return at;
  }
}
