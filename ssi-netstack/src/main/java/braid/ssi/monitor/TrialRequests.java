package braid.ssi.monitor;

import braid.port.Ethernet;
import braid.port.Frame;
import java.util.Arrays;

/// Limits the ARP requests with which all bonds together try their aliases on one port.
///
/// A bond marks its requests until one of its own clients has followed an alias. The port passes
/// two of those in a second, unless a client of the same VLAN has lately answered to an alias,
/// which shows that the switch does not inspect ARP there. To a bond, a request that is held back
/// looks like one that the switch has dropped, so it repeats it, and then tries more rarely.
///
/// **Thread**: the worker. Times are nanoseconds.
public final class TrialRequests {
  /// More than half a second, because queues on the way to the switch bring frames closer together.
  public static final long GAP_NANOS = 550_000_000;

  /// How long an answer to an alias lifts the limit.
  public static final long LIFTED_NANOS = 10_000_000_000L;

  private static final int VLANS = 4096;

  private final long[] liftedUntil = new long[VLANS];
  private long freeAt = Long.MIN_VALUE;

  /// The last alias that was stated on the wire, 0 if it has had its answer.
  private long alias;

  TrialRequests() {
    Arrays.fill(liftedUntil, Long.MIN_VALUE);
  }

  /// Whether a frame with this [ArpProbe#mark] is limited here.
  static boolean counts(int mark) {
    return mark == ArpProbe.STATES_ALIAS || mark == ArpProbe.STATES_OWN;
  }

  /// Returns whether such a request may go on the wire, and counts it if so.
  boolean admits(Frame request, long now) {
    if (now >= liftedUntil[ProbeVlan.vlan(request)]) {
      if (now < freeAt) {
        return false;
      }
      freeAt = now + GAP_NANOS;
    }
    if (ArpProbe.mark(request) == ArpProbe.STATES_ALIAS) {
      alias = ArpProbe.senderMac(request);
    }
    return true;
  }

  /// Whether an ARP reply may lift the limit.
  boolean awaitsReply() {
    return alias != 0;
  }

  /// Notes an ARP reply from the LAN.
  void replied(Frame reply, long now) {
    if (awaitsReply() && reply.mac(Ethernet.DESTINATION) == alias) {
      liftedUntil[ProbeVlan.vlan(reply)] = now + LIFTED_NANOS;
      alias = 0;
    }
  }
}
