package braid.ssi.ip;

import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.ssi.wire.Macs;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Sends packets to their next hops, and keeps them while a MAC address is being resolved. The times
/// are those of Linux.
final class NextHops {
  private static final long CONFIRMED_NANOS = 30_000_000_000L;
  private static final long RETRY_NANOS = 1_000_000_000;
  private static final int REQUESTS = 3;
  private static final long SWEEP_NANOS = 20_000_000;
  private static final int WAITING_MAX = 256;

  private static final class Waiting {
    final Ip hop = new Ip();
    @Nullable Frame frame;
    long until;
  }

  private final IpOutput out;
  private final Routes routes;
  private final NeighbourMessageWriter writer;
  private final NeighbourCache cache;
  private final Clock clock;

  /// A ring in which a new packet replaces the oldest, so stations that never answer keep no other
  /// from being resolved.
  private final Waiting[] waiting;

  private int oldest;
  private long sweepAt = Long.MAX_VALUE;

  /// @param frames in the pool, half of which may wait
  NextHops(
      IpOutput out,
      Routes routes,
      NeighbourMessageWriter writer,
      Clock clock,
      int frames,
      long seed) {
    this.out = out;
    this.routes = routes;
    this.writer = writer;
    this.clock = clock;
    this.cache = new NeighbourCache(seed);
    this.waiting = new Waiting[Math.min(WAITING_MAX, frames / 2)];
    Arrays.setAll(waiting, _ -> new Waiting());
  }

  /// Sends a packet whose headers are written.
  void send(Frame frame, Ip to) {
    Ip hop = routes.nextHop(to);
    if (to.multicast() || routes.broadcast(to)) {
      out.send(frame, to.multicast() ? to.groupMac() : Ethernet.BROADCAST);
    } else if (hop == null) {
      out.counters.noRoute.add(1);
      frame.release();
    } else {
      sendOnLink(frame, hop);
    }
  }

  void sendOnLink(Frame frame, Ip hop) {
    long mac = resolve(hop);
    if (mac != 0) {
      out.send(frame, mac);
    } else {
      keep(frame, hop);
    }
  }

  /// Returns the MAC address, or 0, and asks for it if that is due. An old one stays in use until
  /// three requests have had no answer.
  private long resolve(Ip hop) {
    long now = clock.nanos();
    NeighbourCache.Entry entry = cache.findOrAdd(hop);
    boolean doubtful = entry.mac == 0 || now - entry.confirmedAt >= CONFIRMED_NANOS;
    if (doubtful && (entry.asked == 0 || now - entry.askedAt >= RETRY_NANOS)) {
      entry.mac = entry.asked == REQUESTS ? 0 : entry.mac;
      entry.asked = Math.min(entry.asked + 1, REQUESTS);
      entry.askedAt = now;
      writer.request(hop, entry.mac);
    }
    return entry.mac;
  }

  private void keep(Frame frame, Ip hop) {
    Waiting slot = waiting[oldest];
    oldest = (oldest + 1) % waiting.length;
    drop(slot);
    slot.frame = frame;
    slot.hop.set(hop);
    slot.until = clock.nanos() + REQUESTS * RETRY_NANOS;
    sweepAt = Math.min(sweepAt, clock.nanos() + SWEEP_NANOS);
  }

  private void drop(Waiting slot) {
    if (slot.frame != null) {
      out.counters.unresolved.add(1);
      slot.frame.release();
      slot.frame = null;
    }
  }

  /// The known MAC address of a station, or 0.
  long known(Ip station) {
    NeighbourCache.Entry entry = cache.find(station);
    return entry == null ? 0 : entry.mac;
  }

  /// Notes what a station has said of itself.
  ///
  /// @param add whether it gets an entry if it has none
  void learn(Ip station, long mac, boolean add) {
    if (!Macs.station(mac) || !routes.neighbour(station)) {
      return;
    }
    NeighbourCache.Entry entry = add ? cache.findOrAdd(station) : cache.find(station);
    if (entry != null) {
      boolean awaited = entry.mac == 0 && entry.asked > 0;
      entry.mac = mac;
      entry.asked = 0;
      entry.confirmedAt = clock.nanos();
      if (awaited) {
        sweep();
      }
    }
  }

  long deadline() {
    return sweepAt;
  }

  /// Sends the packets whose next hop is known now, repeats requests, and drops what is too old.
  void sweep() {
    long now = clock.nanos();
    sweepAt = Long.MAX_VALUE;
    for (int i = 0; i < waiting.length; i++) {
      Waiting slot = waiting[(oldest + i) % waiting.length];
      Frame frame = slot.frame;
      if (frame == null || now >= slot.until) {
        drop(slot);
        continue;
      }
      long mac = resolve(slot.hop);
      if (mac != 0 && out.hasRoom()) {
        slot.frame = null;
        out.send(frame, mac);
      } else {
        sweepAt = now + SWEEP_NANOS;
      }
    }
  }

  void close() {
    Arrays.stream(waiting).forEach(this::drop);
  }
}
