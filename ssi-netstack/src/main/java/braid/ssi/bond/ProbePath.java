package braid.ssi.bond;

import braid.port.Port;
import braid.ssi.monitor.EarlyLoss;
import braid.ssi.monitor.Mep;

/// Follows probes to a target, to tell a silent target from a process on the way that waits for a
/// processor: another node, or our own, whose probes need some turns to reach its NIC.
///
/// The node completes a probe when its NIC has taken it. The target's silence counts when two were
/// completed, the second of them sent a while after the first was: the target had that time for its
/// answer, and the node has run since, so the answer would be here. That is an order of events, and
/// holds however late any process is. Time is an argument; one thread.
final class ProbePath {
  private static final int PROOFS = 2;

  private final Port port;
  private final long interval;

  /// The silence that the rest is about: when its first probe was sent.
  private long since = Long.MIN_VALUE;

  /// A probe is on its way, which had this number among the port's frames.
  private boolean follows;

  private long number;

  /// How many were followed to the node's NIC, and when the last of them was there.
  private int reached;

  private long reachedAt;

  /// @param port     to the node
  /// @param interval between two probes
  ProbePath(Port port, long interval) {
    this.port = port;
    this.interval = interval;
  }

  /// A probe was sent.
  ///
  /// @param asked when the first one without an answer was sent, here and below
  void probed(long asked, long now) {
    if (asked != since) {
      since = asked;
      follows = false;
      reached = 0;
    }
    // The target has the time between two probes for its answer, so the third is the second proof.
    boolean proves = reached == 0 || now >= reachedAt + EarlyLoss.hurryNanos(interval);
    if (!follows && reached < PROOFS && proves) {
      follows = true;
      number = port.counters().txFrames.get();
    }
  }

  /// The port has had its turn.
  void look(long now) {
    if (follows && port.counters().txFrames.get() - port.pending() >= number) {
      follows = false;
      reached++;
      reachedAt = now;
    }
  }

  /// From when on the target's silence counts, as far as is known now.
  ///
  /// @param viaNode another process, which has a continuity check, passes the probes on. That check
  ///                decides whether the process hangs. Without one only the probes can show that a
  ///                NIC is stuck, so it is hardly waited for
  long silenceCounts(long asked, boolean viaNode) {
    // A node that passes nothing on for as long as one that hangs is as bad as a silent target.
    long latest = asked + (viaNode ? Mep.HUNG_NANOS : interval / 2);
    return asked == since && reached == PROOFS ? Math.min(reachedAt, latest) : latest;
  }
}
