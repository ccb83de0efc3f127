package braid.ssi.beacon;

import braid.port.Frame;

/// The host's network interface, as a [BeaconMonitor] uses it: its send queue, and its counters.
/// These cover all traffic, also that which the kernel forwards without the node.
///
/// **Thread**: the worker. No method may block or allocate.
public interface HostInterface {
  /// Puts a frame without pieces into the send queue. The frame stays the caller's.
  ///
  /// @return false if the queue has dropped it
  boolean send(Frame frame);

  /// How much of what [#send] has accepted is still in the host, in any unit of size.
  long queued();

  /// Begins a reading of the counters. Only one is under way at a time. It may have to wait for the
  /// NIC, so another thread takes it, and then wakes the worker.
  void readCounters();

  /// Whether that reading is complete. The three counters have its values until the next begins.
  boolean countersRead();

  /// The bytes that have arrived so far, beacons included. It stays 0 if they cannot be counted.
  long receivedBytes();

  /// The frames of [#receivedBytes].
  long receivedFrames();

  /// The bytes that have left the send queue so far.
  long sentBytes();
}
