package braid.daemon.runtime;

import braid.daemon.host.Rings;
import braid.host.GuestPool;
import braid.kernel.sys.DeferredCloses;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Worker;

/// A worker of a running node, with what its ports share: the io_uring that it waits in, and memory
/// for guests.
///
/// **Thread**: any, but what is said to be the worker's.
public final class NodeWorker implements AutoCloseable {
  private static final int RING_OPERATIONS = 4096;

  private final IoUring ring = Rings.open(RING_OPERATIONS);
  private final GuestPool guests;
  private final Worker worker;

  /// A worker that has not started.
  ///
  /// @param name       of its thread
  /// @param spinMicros how long it looks again before it sleeps
  /// @param guests     memory for its guests
  public NodeWorker(String name, int spinMicros, GuestPool guests) {
    this.guests = guests;
    this.worker = new Worker(name, Clock.SYSTEM, ring, spinMicros * 1_000L);
  }

  public IoUring ring() {
    return ring;
  }

  GuestPool guests() {
    return guests;
  }

  public Worker worker() {
    return worker;
  }

  /// Its time, for its ports.
  public Clock clock() {
    return worker.clock();
  }

  /// Does something on the worker and waits until it is done; never called by another worker. When
  /// the worker has ended its ports are anybody's, and it is done here.
  ///
  /// Descriptors that the action closes go back to the kernel on the calling thread, before this
  /// returns, because that may wait for the kernel's configuration lock or for a NIC.
  public <X extends Exception> void run(Worker.Command<X> action) throws X {
    call(() -> {
      action.run();
      return true;
    });
  }

  /// Asks something of the worker, or of its ports when it has ended.
  <T, X extends Exception> T call(Worker.Question<T, X> question) throws X {
    try (DeferredCloses closes = new DeferredCloses()) {
      return worker.call(() -> {
        closes.begin();
        try {
          return question.ask();
        } finally {
          closes.end();
        }
      });
    } catch (Worker.EndedException _) {
      return question.ask();
    }
  }

  @Override
  public void close() {
    worker.close();
  }
}
