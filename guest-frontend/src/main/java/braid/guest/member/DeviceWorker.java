package braid.guest.member;

import braid.kernel.uring.IoUring;
import braid.port.Worker;

/// The worker that owns the devices' ports, as a control thread uses it. Once the worker has ended,
/// commands run on the caller's thread, so that the devices can still be closed.
///
/// @param ring in which the worker sleeps
public record DeviceWorker(Worker worker, IoUring ring) {
  /// Runs a command on the worker, and waits for it. An interrupt is kept for later, because the
  /// command would run all the same.
  public void run(Runnable command) {
    call(() -> {
      command.run();
      return true;
    });
  }

  /// The same with a result.
  public <T> T call(Worker.Question<T, RuntimeException> question) {
    try {
      return worker.ended() ? question.ask() : worker.callUninterruptibly(question);
    } catch (Worker.EndedException _) {
      return question.ask();
    }
  }
}
