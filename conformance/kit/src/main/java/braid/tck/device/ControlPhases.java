package braid.tck.device;

import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.wire.Bits;
import java.util.stream.IntStream;

/// Uses a driver's further queue pairs and changes the device's configuration. Each phase returns
/// if the driver has passed, and throws [RuleViolation] or [NotApplicable] otherwise.
record ControlPhases(JudgedLink link, ProbeTraffic traffic) {
  private static final int QUIET_ANNOUNCEMENTS = 6;

  /// Gives the pings to each pair in turn on which the driver has asked to receive.
  void eachPair() {
    int[] pairs = link.locked(this::receivingPairs, new int[0]);
    if (pairs.length < 2) {
      throw new NotApplicable("the driver uses one queue pair");
    }
    RingPhases rings = new RingPhases(link, traffic);
    for (int pair : pairs) {
      link.card.forcePair(pair);
      try {
        rings.ordinary();
        rings.suppressedNotifications();
      } catch (RuleViolation e) {
        throw new RuleViolation("on pair " + pair + ": " + e.getMessage());
      } finally {
        link.card.forcePair(-1);
      }
    }
  }

  /// A front-end that keeps the control queue enables the rings that its driver has asked for.
  private int[] receivingPairs(BackEnd session) {
    if ((session.features & Bits.CTRL_VQ) != 0 || (session.features & Bits.MQ) == 0) {
      return link.card.receivingPairs();
    }
    return IntStream.range(0, NetCard.PAIRS)
        .filter(
            pair -> session.queues.get(2 * pair).started && session.queues.get(2 * pair).enabled)
        .toArray();
  }

  private void change(long features, String name, Runnable change) {
    BackEnd open = link.session();
    if (open == null || !open.canChange(features)) {
      throw new NotApplicable(
          "it needs " + name + ", and a front-end that passes configuration changes on");
    }
    open.change(change);
  }

  void speed() {
    change(Bits.SPEED_DUPLEX, "SPEED_DUPLEX", link.card::slowDown);
    if (!traffic.await(link.card::speedWasRead, traffic.stallMillis)) {
      throw new RuleViolation("bytes 12 to 16 of the configuration were not read again");
    }
  }

  void announcement() {
    int before = link.host.announced();
    boolean acknowledged = requestAnnouncement();
    if (!traffic.await(() -> link.host.announced() > before, traffic.stallMillis)) {
      throw new RuleViolation("no ARP about the guest's own address");
    }
    // Acknowledgements are the only commands that a device can provoke, so they serve to test the
    // suppression of notifications on the control queue.
    link.conduct.quiet = true;
    for (int i = 0; acknowledged && i < QUIET_ANNOUNCEMENTS; i++) {
      traffic.ping(ProbeTraffic.SMALL);
      acknowledged = requestAnnouncement();
    }
  }

  private boolean requestAnnouncement() {
    change(Bits.GUEST_ANNOUNCE | Bits.STATUS, "GUEST_ANNOUNCE", link.card::announce);
    boolean acknowledged = traffic.await(() -> !link.card.announcing(), traffic.stallMillis);
    link.watch.see(
        DriverRule.AN_ANNOUNCEMENT_IS_ACKNOWLEDGED, acknowledged, () -> "no ANNOUNCE_ACK");
    return acknowledged;
  }
}
