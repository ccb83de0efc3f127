package braid.sim.segment;

import java.util.Locale;

/// The classes of sites in which the oracle exempts a host from a property for a time. Each has a
/// ceiling, so that no change can widen it unnoticed. docs/testing.md lists the same classes.
enum Excuse {
  /// No port that works has a witness: no other NIC, and no known LAN host that answers it.
  NO_WITNESS(6.0),
  /// A host has booted with a port that does not work, and neither a common gateway nor the memory
  /// of another node shows which LAN that port belongs to.
  UNKNOWN_LAN(0.1),
  /// The ports are isolated, and the gateway does not answer the port in question.
  ISOLATED_WITHOUT_GATEWAY(2.0),
  /// Frames are lost between the only two NICs, and no LAN host answers both.
  LOSS_AT_EITHER_END(0.5),
  /// A host relies on a lender with a firewall, which it has not been able to check since its boot.
  UNCHECKED_LENDER(0.7),
  /// A guest answers in the place of a gateway that is away, as a backup router would.
  IMITATED_GATEWAY(0.02),
  /// A host is cut off from the gateway by a split of the LAN, and cannot know it.
  UNSEEN_SPLIT(1.0),
  /// A full queue hides the loss of a cable, or a NIC without peers sends too few probes for it.
  UNMEASURED_LOSS(0.7),
  /// A host's traffic uses a port that flaps, or such a port is its only standby.
  FLAPPING_PORT(3.5),
  /// A host has left a working uplink, which it had reason to doubt.
  DOUBTED_UPLINK(1.8),
  /// The return takes up to ten minutes, because a port has lost frames on and off.
  RELAPSE(0.1);

  /// The largest share of the generated sites that may need this excuse.
  final double ceilingPercent;

  Excuse(double ceilingPercent) {
    this.ceilingPercent = ceilingPercent;
  }

  /// How many of so many sites may need it. Three standard deviations allow for a small sample.
  long allowed(long sites) {
    double expected = sites * ceilingPercent / 100;
    return (long) Math.ceil(expected + 3 * Math.sqrt(expected));
  }

  /// Its name in the manual.
  String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
