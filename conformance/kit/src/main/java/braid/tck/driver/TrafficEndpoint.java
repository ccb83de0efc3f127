package braid.tck.driver;

import braid.tck.wire.Packet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where frames enter and leave the device under test: a driver, or a TAP. One thread.
public sealed interface TrafficEndpoint extends AutoCloseable
    permits NetDriver, TapEndpoint, GatewayEndpoint {
  /// Its address, as a number whose highest byte comes first.
  long mac();

  /// Whether it can use all of these virtio features.
  boolean has(long features);

  /// Queues a packet for the device.
  void send(Packet packet);

  /// Queues packets so that the device finds them all at once, where that is possible. They must
  /// fit into a driver's ring.
  default void sendTogether(List<Packet> packets) {
    packets.forEach(this::send);
  }

  /// Waits until all that was sent has left this endpoint.
  void sent();

  /// Takes the next packet, or returns null when there is none.
  @Nullable Arrival receive();

  @Override
  void close();
}
