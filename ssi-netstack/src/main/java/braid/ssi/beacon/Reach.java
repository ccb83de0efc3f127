package braid.ssi.beacon;

/// Whether the LAN answers through a NIC. The first row that applies decides.
///
/// | evidence | state |
/// |---|---|
/// | no carrier, or none has answered since it came back | SILENT, unless it was UNCONFIRMED |
/// | the LAN host is lost, and a peer is too or none answers | SILENT, if it has a segment |
/// | no LAN host is known, and two or more peers are all lost | SILENT |
/// | no LAN host is known, and the only peer is lost | UNCONFIRMED: either port may be at fault |
/// | nothing has ever answered, not even the default gateway | SILENT |
/// | no witness is left, and the default gateway does not answer | UNCONFIRMED |
/// | a witness has answered | CONFIRMED |
/// | otherwise | UNCONFIRMED |
public enum Reach {
  UNCONFIRMED,
  CONFIRMED,
  SILENT
}
