package braid.guest;

import braid.port.Memory;
import braid.virtio.ring.DriverQueue;
import braid.virtio.ring.RingFault;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The driver's end of the control queue. The device has one command at a time, and nothing here
/// waits for its answer: the worker polls for it, and the queue's interrupt wakes the worker.
///
/// A command has no timeout. A device that does not answer may be hanging, and [VirtioNetPort] must
/// not reset such a device.
///
/// **Thread**: as [VirtioNetPort].
final class ControlRing {
  /// Bytes of DMA memory for a command and its answer.
  static final int BUFFER_BYTES = ControlCommand.BYTES_MAX + 1;

  /// What [#poll] found.
  enum Answer {
    /// The device still has the command.
    NONE,
    OK,
    REFUSED,
    /// The device broke the ring.
    BROKEN
  }

  private static final byte ACK_OK = 0;
  private static final byte ACK_ERR = 1;

  private final DriverQueue queue;
  private final VirtioTransport transport;
  private final int index;
  private final long buffer;
  private final long ack;
  private @Nullable ControlCommand last;

  /// @param queue  empty
  /// @param index  of the queue in the device
  /// @param buffer native address of [#BUFFER_BYTES] of DMA memory
  ControlRing(DriverQueue queue, VirtioTransport transport, int index, long buffer) {
    this.queue = queue;
    this.transport = transport;
    this.index = index;
    this.buffer = buffer;
    this.ack = buffer + ControlCommand.BYTES_MAX;
  }

  /// The command that was submitted last.
  ControlCommand command() {
    return Objects.requireNonNull(last);
  }

  /// Gives a command to a device that has none.
  void submit(ControlCommand command) {
    byte[] bytes = command.bytes();
    Memory.write(bytes, 0, buffer, bytes.length);
    // A device that returns the command without an answer has not carried it out.
    Memory.putByte(ack, ACK_ERR);
    long[] addresses = {transport.deviceAddress(buffer), transport.deviceAddress(ack)};
    int head = queue.add(addresses, new int[] {bytes.length, 1}, 1, 1, 0);
    assert head != DriverQueue.FULL || queue.fault() != RingFault.NONE : "the ring was empty";
    last = command;
    queue.publish();
    if (queue.kickNeeded()) {
      transport.notifyQueue(index);
    }
  }

  /// Takes the answer to the last command, if it has come.
  Answer poll() {
    int found = queue.poll();
    if (found != DriverQueue.TAKEN) {
      return found == DriverQueue.EMPTY ? Answer.NONE : Answer.BROKEN;
    }
    return Memory.getByte(ack) == ACK_OK ? Answer.OK : Answer.REFUSED;
  }

  /// Asks for an interrupt when the answer comes.
  ///
  /// @return true when it has come already
  boolean arm() {
    return queue.arm();
  }

  /// Why the ring is broken.
  RingFault fault() {
    return queue.fault();
  }
}
