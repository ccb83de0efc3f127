package braid.fabric;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps the further sessions of a dialling port: as many as it has workers and the peer offers.
///
/// **Thread**: the first worker's.
final class QueueDialer {
  private final FabricPort owner;
  private final IntFunction<FabricPort> dial;

  /// By queue. A closed one stays until its memory is free for the next.
  private final @Nullable FabricPort[] ports;

  private List<FabricPath> paths = List.of();

  /// @param queues wanted, with the first
  /// @param dial   makes the port of that number
  QueueDialer(FabricPort owner, int queues, IntFunction<FabricPort> dial) {
    this.owner = owner;
    this.dial = dial;
    this.ports = new FabricPort[queues];
  }

  void turn() {
    int offered = owner.session().queuesOffered();
    for (int i = 1; i < ports.length && owner.connected(); i++) {
      FabricPort port = ports[i];
      if (i < offered && (port == null || (port.closed() && port.outstanding() == 0))) {
        FabricPort made = dial.apply(i);
        ports[i] = made;
        if (!paths.isEmpty()) {
          made.paths(paths);
        }
        owner.queue(i, made);
      } else if (i >= offered && port != null && !port.closed()) {
        owner.queue(i, null);
        port.close("the queue is no longer offered");
      }
    }
  }

  void paths(List<FabricPath> offered) {
    paths = offered;
    all().forEach(port -> port.paths(offered));
  }

  Stream<FabricPort> all() {
    return Arrays.stream(ports).flatMap(Stream::ofNullable);
  }
}
