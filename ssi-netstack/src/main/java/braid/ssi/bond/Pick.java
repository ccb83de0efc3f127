package braid.ssi.bond;

/// The member that a [Steering] would choose, and by which rule.
record Pick(Member member, SendingRule rule) {}
