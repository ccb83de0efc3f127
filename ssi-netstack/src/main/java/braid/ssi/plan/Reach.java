package braid.ssi.plan;

/// Whether the LAN answers through a NIC. It follows from the NIC's [PlanRule].
public enum Reach {
  /// There is no evidence either way.
  UNCONFIRMED,
  /// Another NIC or a LAN host answers.
  CONFIRMED,
  /// The evidence points at this NIC's port.
  SILENT
}
