package braid.sim.segment;

import java.util.Locale;

/// One fault of a [Site]. It lasts 60 s.
///
/// @param target   the index of the host, PC or switch that its kind names
/// @param amount   see [Kind]
/// @param atMillis when it begins, after the site has settled
record SiteFault(Kind kind, int target, int amount, int atMillis) {
  static final long LASTS_NANOS = 60 * SegmentWorld.SECOND;

  /// What a fault's target is.
  enum Target {
    HOST,
    PC,
    SWITCH,
    LAN
  }

  /// What happens. The faults of a host's port concern its first NIC.
  enum Kind {
    CABLE(Target.HOST, "the cable of %s is pulled"),
    /// The carrier is back after `amount` seconds, and spanning tree blocks the port until the end.
    CABLE_THEN_BLOCKED(Target.HOST, "the cable of %s is out for %d s, then its port is blocked"),
    SILENT(Target.HOST, "the port of %s falls silent"),
    SENDS_NOTHING(Target.HOST, "the port of %s drops what the host sends"),
    RECEIVES_NOTHING(Target.HOST, "the port of %s delivers nothing"),
    LOSS(Target.HOST, "the cable of %s loses %d %% each way"),
    FLAPPING(Target.HOST, "the port of %s falls silent and recovers every %d ms"),
    /// The queue fills only while the host's traffic uses the port.
    SATURATED(Target.HOST, "the traffic of %s fills its uplink's queue of %d ms"),
    /// The host is off for `amount` seconds, and boots into whatever other faults there are.
    REBOOT(Target.HOST, "host %s is off for %d s, and boots"),
    /// For `amount` milliseconds once a second.
    LATE_PROCESS(Target.HOST, "the node of %s stalls for %d ms each second"),
    /// It answers for the gateway in every other second, and floods ARP.
    HOSTILE_GUEST(Target.HOST, "a guest of %s claims to be the gateway, and floods ARP"),
    HUNG_SWITCH(Target.SWITCH, "switch %s hangs"),
    /// Its ports have no carrier for `amount` seconds, and are blocked until the end.
    REBOOTING_SWITCH(Target.SWITCH, "switch %s reboots in %d s, then blocks its ports"),
    /// The same for a host's switch, except that it forwards at once for this host and a server.
    /// The server sends no broadcasts, so only the host's ARP cache knows it.
    EARLY_PORT(
        Target.HOST, "the switch of %s reboots in %d s, then forwards only for it and a server"),
    SPLIT(Target.LAN, "the link between the switches is cut"),
    GATEWAY_DOWN(Target.LAN, "the gateway is down"),
    PC_DOWN(Target.PC, "PC %s is off");

    final Target target;
    private final String text;

    Kind(Target target, String text) {
      this.target = target;
      this.text = text;
    }
  }

  /// A fault without an amount that begins at once.
  static SiteFault of(Kind kind, int target) {
    return new SiteFault(kind, target, 0, 0);
  }

  @Override
  public String toString() {
    String name = kind.target == Target.HOST ? Site.hostName(target) : String.valueOf(target + 1);
    return String.format(Locale.ROOT, "at %.3f s: ", atMillis / 1000.0)
        + String.format(Locale.ROOT, kind.text, name, amount);
  }
}
