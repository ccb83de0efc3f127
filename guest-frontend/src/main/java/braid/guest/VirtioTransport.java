package braid.guest;

import braid.kernel.uring.IoUring;
import braid.virtio.net.NetConfig;
import braid.virtio.ring.RingAreas;

/// How a driver reaches its device: PCI registers ([VirtioPciTransport]) or vhost-user messages
/// ([VhostUserTransport]). The methods follow VIRTIO 1.3, chapters 2 and 4.
///
/// **Calls** come only from [VirtioNetPort], and never from two threads at a time: first the
/// control thread that opens the port, then its worker.
///
/// **Addresses** are native; the transport translates them for the device.
///
/// **Errors**: [braid.kernel.LinuxException] or [TransportException] from set-up calls. A device
/// that is gone reads as status [#GONE].
public interface VirtioTransport extends AutoCloseable {
  /// The result of [#status] when the device is gone (PCI reads all ones).
  int GONE = 0xff;

  /// Events of the device, on the worker.
  interface Events {
    /// A queue has used buffers.
    void used();

    /// The configuration or the device status changed.
    void changed();
  }

  /// For logs: PCI address or socket path.
  String name();

  /// Feature bits that the device offers (VIRTIO 1.3, 2.2).
  long deviceFeatures();

  /// Feature bits without which this transport is not safe to use; the driver gives up without
  /// them.
  long requiredFeatures();

  /// Sends the features that the driver accepts (VIRTIO 1.3, 2.2).
  void driverFeatures(long features);

  /// Device status (VIRTIO 1.3, 2.1), [#GONE] when there is no device.
  int status();

  /// Writes the device status; bits are only added, see [#reset] (VIRTIO 1.3, 2.1.1).
  void status(int bits);

  /// Resets the device. Once it is not [#busy], it accesses no memory.
  void reset();

  /// Whether the device has yet to appear, or to carry out the last [#reset], DRIVER_OK or
  /// [#close]. That may never end. Ask again at each [Events#changed], and now and then.
  default boolean busy() {
    return false;
  }

  /// Waits for the last [#reset], DRIVER_OK or [#close]; never on the worker.
  ///
  /// @throws TransportException when the device refuses, or does not answer in time
  default void awaitIdle() {}

  /// Why the device cannot be reached, with the remedy; empty when it can. Any thread.
  default String problem() {
    return "";
  }

  /// Most entries the device takes for a queue, 0 when it has no such queue.
  int queueSizeMax(int queue);

  /// Sets the place of a queue and enables it.
  ///
  /// @param queue 0 receive, 1 transmit; with the features for them, further pairs and the control
  ///     queue follow (VIRTIO 1.3, 5.1.2)
  /// @param ring  in DMA memory, empty
  void queue(int queue, RingAreas ring);

  /// Notifies the device of new buffers in a queue (VIRTIO 1.3, 2.9).
  void notifyQueue(int queue);

  /// The device's configuration, consistent in itself (VIRTIO 1.3, 2.5.1).
  NetConfig config();

  /// A native address in DMA memory as the device sees it: one addition.
  long deviceAddress(long address);

  /// Sends the device's events to `events`, on the thread of `ring`; call it once.
  void watch(IoUring ring, Events events);

  /// Stops the events and releases the device. On the worker, or when it has ended.
  @Override
  void close();
}
