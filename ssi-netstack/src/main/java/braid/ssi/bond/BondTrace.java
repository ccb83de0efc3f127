package braid.ssi.bond;

import java.util.List;

/// Where a [Bond] would send a frame, and why: the answer of [Bond#ask].
///
/// @param rule    what decides
/// @param members names of those that get it: one, in mode broadcast all in use; none when it is
///                dropped
/// @param waits   it waits for room there first
public record BondTrace(SendingRule rule, List<String> members, boolean waits) {
  /// Copies the list.
  public BondTrace {
    members = List.copyOf(members);
  }

  static BondTrace dropped(SendingRule rule) {
    return new BondTrace(rule, List.of(), false);
  }
}
