package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.NEVER;
import static braid.ssi.beacon.Schedule.SECOND;

import java.util.List;

/// The LAN hosts that a NIC's own host talks to. A NIC that has lost all witnesses asks them in
/// turn, because a switch that reboots may forward to one of them long before any witness is back.
/// Unlike [Candidates] they are asked again and again, since the port may still be blocked.
///
/// **Thread**: the worker. Nothing is allocated.
final class Contacts {
  private List<Integer> cached = List.of();
  private int next;
  private int resolved;
  private int asked;
  private long askedAt = NEVER;

  /// Sets [BeaconSettings.Host#contacts].
  void cached(List<Integer> addresses) {
    next = addresses.equals(cached) ? next : 0;
    cached = addresses;
  }

  /// The host has got an ARP reply from this address, which is therefore asked next.
  void resolved(int address) {
    resolved = address;
  }

  /// The address to ask now, or 0. There is one a second, and none before `earliest`.
  int take(Schedule turn, long earliest) {
    if ((resolved == 0 && cached.isEmpty()) || !turn.due(Math.max(askedAt + SECOND, earliest))) {
      return 0;
    }
    if (resolved == 0) {
      asked = cached.get(next);
      next = (next + 1) % cached.size();
    } else {
      asked = resolved;
      resolved = 0;
    }
    askedAt = turn.now();
    return asked;
  }

  /// Whether a reply from this address answers the last request.
  boolean awaits(int address, long now) {
    return address == asked && now - askedAt <= Candidates.REPLY_NANOS;
  }

  long askedAt() {
    return askedAt;
  }
}
