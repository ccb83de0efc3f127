package braid.ssi.station;

import org.jspecify.annotations.Nullable;

/// Which station last stated an IP address as its own, in ARP or neighbour discovery. Receive
/// balancing and `braid trace` need it; a failover announces no IP address.
///
/// An address is two halves of an IPv6 address; IPv4 addresses are mapped (RFC 4291, 2.5.5.2).
final class IpBindings {
  /// Most addresses of one port; further ones replace its own in turn.
  static final int PORT_QUOTA = 256;

  /// Reused.
  static final class Binding {
    /// [Station#key] of the holder; 0 while unused.
    long station;

    long high;
    long low;
    private long hash;
  }

  private final long seed;
  private final LongMap<Binding> byAddress;

  IpBindings(long seed) {
    this.seed = seed;
    this.byAddress = new LongMap<>(seed);
  }

  /// 64 seeded bits stand for segment and address; a collision would only lose a binding.
  private long hash(int segment, long high, long low) {
    return LongMap.mix(LongMap.mix(LongMap.mix(seed ^ segment) ^ high) ^ low);
  }

  /// The key of the station that has the address, 0 when none has.
  long holder(int segment, long high, long low) {
    Binding binding = byAddress.get(hash(segment, high, low));
    return binding != null && binding.high == high && binding.low == low ? binding.station : 0;
  }

  void bind(PortStations port, Station station, long high, long low) {
    if (holder(station.segment(), high, low) == station.key) {
      return;
    }
    unbind(station.segment(), high, low);
    if (port.bindings.size() < PORT_QUOTA) {
      port.bindings.add(new Binding());
    }
    Binding binding = port.bindings.get(port.nextBinding);
    port.nextBinding = (port.nextBinding + 1) % PORT_QUOTA;
    release(binding);
    binding.station = station.key;
    binding.high = high;
    binding.low = low;
    binding.hash = hash(station.segment(), high, low);
    byAddress.put(binding.hash, binding);
  }

  void unbind(int segment, long high, long low) {
    release(byAddress.get(hash(segment, high, low)));
  }

  void clear(PortStations port) {
    for (Binding binding : port.bindings) {
      release(binding);
    }
    port.bindings.clear();
    port.nextBinding = 0;
  }

  private void release(@Nullable Binding binding) {
    if (binding != null && binding.station != 0) {
      byAddress.remove(binding.hash);
      binding.station = 0;
    }
  }
}
