package braid.ssi.monitor;

import braid.port.Frame;

/// Chooses the sender address of the ARP probes to one target through one NIC.
///
/// A request from 0.0.0.0 is an address conflict to a host that is checking that address before it
/// takes it (RFC 5227, 2.1.1), as many do at start. So probes come from a reserved link-local
/// address. Some routers, and Linux with `rp_filter` or `arp_ignore`, ignore a sender outside their
/// subnet, but answer 0.0.0.0. That is used only while the target is known to have its address:
///
/// | the target | sender |
/// |---|---|
/// | recently answered a link-local sender on any NIC | link-local |
/// | was recently heard checking its address | link-local |
/// | is answering | the one that it answered |
/// | is silent, but has just sent ARP from its address | link-local, then 0.0.0.0 once |
/// | was never heard, after 3 s of listening | 0.0.0.0 once, on one NIC |
/// | otherwise | link-local |
///
/// No I/O; time is an argument, in nanoseconds.
final class ArpSender {
  /// Longer than a whole address check of RFC 5227.
  private static final long RECENT_NANOS = 10_000_000_000L;

  /// Longer than the pause between two probes of such a check.
  private static final long LISTEN_NANOS = 3_000_000_000L;

  private final ArpProbe probe;
  private final TargetEvidence evidence;
  private final long freshNanos;
  private long silentSince;

  /// Only later evidence allows another probe from 0.0.0.0.
  private long spentAt;

  private boolean linkLocalTried;
  private boolean answersZero;

  /// @param slowest the longest time between two probes
  ArpSender(ArpProbe probe, TargetEvidence evidence, long slowest) {
    this.probe = probe;
    this.evidence = evidence;
    this.freshNanos = 3 * Math.max(slowest, PeriodicCheck.BUSY_NANOS);
  }

  /// The target is lost, or has not been probed yet.
  void silent(long now) {
    silentSince = now;
    spentAt = now;
    linkLocalTried = false;
    answersZero = false;
  }

  /// Reads an ARP frame from the LAN.
  ///
  /// @param answer it answers our probe
  void heard(Frame frame, boolean answer, long now) {
    if (probe.fromHost(frame)) {
      evidence.mac = probe.host(frame);
      evidence.confirmedAt = now;
      evidence.checkingAt = TargetEvidence.NEVER;
    } else if (probe.checksAddress(frame)
        && (evidence.mac == 0 || evidence.mac == probe.host(frame))) {
      evidence.checkingAt = now;
    }
    if (answer) {
      answersZero = !ArpProbe.linkLocal(ArpProbe.targetIp(frame));
      evidence.linkLocalAt = answersZero ? evidence.linkLocalAt : now;
    }
  }

  /// Whether the next probe comes from 0.0.0.0.
  ///
  /// @param hearing this or another target of the bond answers through the NIC
  boolean zero(boolean hearing, long now) {
    if (now - Math.max(evidence.linkLocalAt, evidence.checkingAt) < RECENT_NANOS) {
      return false;
    }
    boolean fresh = now - evidence.confirmedAt < freshNanos;
    if (hearing && answersZero && fresh) {
      return true;
    }
    if (fresh && evidence.confirmedAt > spentAt) {
      linkLocalTried = !linkLocalTried;
      spentAt = linkLocalTried ? spentAt : now;
      return !linkLocalTried;
    }
    linkLocalTried = false;
    boolean first =
        !evidence.tried
            && evidence.confirmedAt == TargetEvidence.NEVER
            && now - silentSince >= LISTEN_NANOS;
    evidence.tried |= first;
    return first;
  }
}
