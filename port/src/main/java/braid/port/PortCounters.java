package braid.port;

import java.util.List;

/// What went through a port. `rx` is what [Port#receive] gave, `tx` what [Port#send] took and did
/// not drop; bytes are frame bytes without the virtio_net_hdr.
public final class PortCounters {
  private volatile List<Counter> all = List.of();

  /// Frames that the port gave.
  public final Counter rxFrames = counter("rx_frames");

  /// Bytes that the port gave.
  public final Counter rxBytes = counter("rx_bytes");

  /// Frames that the port took.
  public final Counter txFrames = counter("tx_frames");

  /// Bytes that the port took.
  public final Counter txBytes = counter("tx_bytes");

  /// Counters at 0.
  public PortCounters() {}

  /// Adds a counter of the port's own, once, when the port is made.
  ///
  /// @param name snake case; drops start with `rx_drop_` or `tx_drop_` and name the reason
  public synchronized Counter counter(String name) {
    Counter counter = new Counter(name);
    Counter[] more = all.toArray(new Counter[all.size() + 1]);
    more[all.size()] = counter;
    all = List.of(more);
    return counter;
  }

  /// The counter of that name, made when there is none: for ports of one thread that count
  /// together.
  public Counter shared(String name) {
    return all.stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseGet(() -> counter(name));
  }

  /// From now on what the part of a port that another thread has counts is counted here too.
  ///
  /// @param part made as this was, with the same counters
  public void include(PortCounters part) {
    part.all.forEach(each -> shared(each.name()).include(each));
  }

  /// All counters in the order they were made; any thread.
  public List<Counter> all() {
    return all;
  }

  @Override
  public String toString() {
    return all.toString();
  }
}
