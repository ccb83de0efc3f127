package braid.daemon.nic.queues;

import braid.daemon.runtime.NodeWorker;
import braid.nic.UplinkPort;
import braid.port.Cable;
import braid.port.Worker;
import braid.port.pipe.FrameChannel;

/// A queue of an interface other than the first, on its worker.
///
/// **Thread**: the control thread; `channel` is the first worker's.
record WorkerQueue(NodeWorker worker, UplinkPort port, FrameChannel channel, Cable cable) {
  static WorkerQueue of(NodeWorker worker, UplinkPort port, Worker first) {
    FrameChannel channel = new FrameChannel(port, worker.worker()::wake, first::wake);
    return new WorkerQueue(worker, port, channel, new Cable(port, channel.other()));
  }

  /// Lets its worker serve it soon; any thread.
  void begin() {
    worker
        .worker()
        .submit(() -> {
          worker.worker().add(channel.other().returns());
          worker.worker().add(cable);
        });
  }

  /// Sends what it was given, and closes the port.
  void close() {
    worker.run(() -> {
      worker.worker().remove(cable);
      worker.worker().remove(channel.other().returns());
      while (channel.other().waiting() && cable.pump() > 0) {
        worker.ring().poll();
      }
      port.close();
      channel.other().discard();
    });
  }
}
