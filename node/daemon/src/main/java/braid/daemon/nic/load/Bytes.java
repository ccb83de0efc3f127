package braid.daemon.nic.load;

import braid.port.PortCounters;

/// Two byte counts: of the traffic that comes in from a link, and of that which goes out.
record Bytes(long in, long out) {
  static final Bytes NONE = new Bytes(0, 0);

  /// Reads a port that receives from the link.
  static Bytes of(PortCounters counters) {
    return new Bytes(counters.rxBytes.get(), counters.txBytes.get());
  }

  /// Reads an interface; both counts are negative if that fails.
  static Bytes of(LinkFacts facts, String link) {
    return new Bytes(facts.counter(link, "rx_bytes"), facts.counter(link, "tx_bytes"));
  }

  /// Returns the growth since an earlier reading, which is never negative.
  Bytes since(Bytes before) {
    return new Bytes(Math.max(0, in - before.in), Math.max(0, out - before.out));
  }

  boolean known() {
    return in >= 0 && out >= 0;
  }

  /// Returns bits per second.
  static long rate(long bytes, long nanos) {
    return (long) (bytes * 8e9 / nanos);
  }
}
