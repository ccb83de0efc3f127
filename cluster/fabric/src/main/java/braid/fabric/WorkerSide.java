package braid.fabric;

import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Waiter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What an I/O thread needs to make a [WorkerWire] for the worker.
///
/// @param clock  the worker's
/// @param waiter where it sleeps
/// @param begin  gives a wire to it; any thread
record WorkerSide(Clock clock, Waiter waiter, Consumer<WorkerWire> begin) {
  /// The waiter, if it is an io_uring.
  @Nullable IoUring ring() {
    return waiter instanceof IoUring ring ? ring : null;
  }
}
