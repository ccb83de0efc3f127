package braid.tck.driver;

import braid.tck.wire.Packet;
import org.jspecify.annotations.Nullable;

/// Where frames enter and leave the device under test: a driver, or a TAP. One thread.
public sealed interface TrafficEndpoint extends AutoCloseable permits NetDriver, TapEndpoint {
  /// Its address, as a number whose highest byte comes first.
  long mac();

  /// Whether it can use all of these virtio features.
  boolean has(long features);

  /// Queues a packet for the device.
  void send(Packet packet);

  /// Waits until all that was sent has left this endpoint.
  void sent();

  /// Takes the next packet, or returns null when there is none.
  @Nullable Arrival receive();

  @Override
  void close();
}
