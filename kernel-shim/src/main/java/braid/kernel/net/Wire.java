package braid.kernel.net;

import java.util.List;

/// What frames go through between this process and an interface: a file, or the rings of a socket.
public interface Wire extends AutoCloseable {
  /// Name of the interface.
  String name();

  /// This and the further queues of the interface that were opened with it. Each is used by a
  /// thread of its own, and closed by itself.
  default List<? extends Wire> queues() {
    return List.of(this);
  }

  /// Gives it back; what other programs had of the interface before, they have again.
  @Override
  void close();
}
