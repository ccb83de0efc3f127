package braid.ssi.bond;

/// What decides on which member a [Bond] sends a frame.
public enum SendingRule {
  /// No member is usable: it is dropped.
  NO_MEMBER,
  /// It is of a protocol that the bond itself speaks, which a host must not: it is dropped.
  CONTROL,
  /// The active member carries it.
  ACTIVE,
  /// All members in use get a copy.
  BROADCAST,
  /// The members take turns.
  ROUND_ROBIN,
  /// A member at random.
  RANDOM,
  /// It tells a station of the LAN a host's MAC: the member to which that station is to send.
  CLIENT,
  /// A hash of its headers names the member.
  HASH,
  /// Its flow is on a member, and stays there until it has a gap.
  FLOW_STAYS,
  /// Its flow may leave its member now, and goes to the one that is the best for it.
  FLOW_MOVES,
  /// Its flow is new, and goes to the member that is the best for it.
  FLOW_BEGINS,
  /// The bond pools, and has placed its flow on another member than the active one.
  FLOW_POOLED
}
