package braid.nic;

import braid.port.LinkState;
import braid.port.Port;

/// A port to the wire that owns what its frames go through.
///
/// **Thread**: a [Port]'s; [#close] also any after the worker's end. **Ownership**: the memory of
/// received frames is the caller's and must stay as long as some are [#outstanding].
public interface UplinkPort extends Port, AutoCloseable {
  /// Sets the carrier of the NIC.
  void setLink(LinkState state);

  /// It was closed, or its interface deleted: no frame passes any more.
  boolean gone();

  /// Received frames that are still held.
  int outstanding();

  /// Sends what was accepted and gives the interface back. Frames that were received stay usable,
  /// and those that are sent are dropped.
  @Override
  void close();

  /// The worker has the port from now on; on the worker, once.
  default void begin() {}

  /// Ends what takes too long for the worker, after [#close]; on another thread.
  default void giveBack() {}
}
