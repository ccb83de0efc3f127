package braid.guest.ssi;

import braid.port.Frame;
import braid.port.Port;
import braid.port.Worker;
import braid.port.wrap.ThroughPort;

/// Refuses the calls that move frames on any thread but the worker's, where they would corrupt the
/// rings.
final class WorkerOnlyPort extends ThroughPort {
  private final Worker worker;

  WorkerOnlyPort(Port inner, Worker worker) {
    super(inner);
    this.worker = worker;
  }

  private void checkThread() {
    if (!worker.owns()) {
      throw new IllegalStateException(
          "only the stack's worker may use its port. Call it from a Pump, or through Worker.run");
    }
  }

  @Override
  public int receive(Frame[] into, int max) {
    checkThread();
    return inner().receive(into, max);
  }

  @Override
  public void send(Frame[] frames, int count) {
    checkThread();
    inner().send(frames, count);
  }

  @Override
  public void flush() {
    checkThread();
    inner().flush();
  }

  @Override
  public boolean arm() {
    checkThread();
    return inner().arm();
  }
}
