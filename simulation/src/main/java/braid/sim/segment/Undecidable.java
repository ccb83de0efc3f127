package braid.sim.segment;

/// The classes of sites in which no evidence shows a working path. There, `status` must warn and
/// nothing may flap. docs/limits.md lists the same classes.
enum Undecidable {
  /// No port that works has a witness: no other NIC, and no known LAN host that answers it.
  NO_WITNESS,
  /// A host has booted with a port that does not work, and neither a common gateway nor the memory
  /// of another node shows which LAN that port belongs to.
  UNKNOWN_LAN,
  /// The ports are isolated, and the gateway does not answer the port in question.
  ISOLATED_WITHOUT_GATEWAY,
  /// Frames are lost between the only two NICs, and no LAN host answers both.
  LOSS_AT_EITHER_END,
  /// A host has booted with a broken uplink, so it could not check which lender has a firewall.
  UNCHECKED_LENDER,
  /// The LAN is split and its gateway is down, while a guest on one side answers in its place, as a
  /// backup router would.
  IMITATED_GATEWAY
}
