package braid.guest;

import braid.kernel.uring.IoUring;
import braid.port.Port;
import java.util.List;

/// A port whose device this process drives itself.
///
/// **Thread**: a [Port]'s, which is a control thread's until the worker has it.
public interface DriverPort extends Port, AutoCloseable {
  /// Lets interrupts wake the worker and report link changes; on the worker, once.
  ///
  /// @param ring where the worker waits
  void watch(IoUring ring);

  /// Lets the device read memory of others in place, instead of what it could before. It may still
  /// have frames that lie in what goes ([#reads]).
  void lend(List<DmaMapping> all);

  /// The device has a frame that lies there. Looks at all of its frames: control path.
  boolean reads(DmaMapping range);

  /// The work on frames that the device can do; any thread.
  Offloads offloads();

  /// Receive buffers in frames that are held: 0 when everything came back.
  int heldBuffers();

  /// Stops the device, and takes its frames back as soon as it cannot read them any more; on the
  /// worker, or when it has ended.
  @Override
  void close();
}
