package braid.ssi.bond;

import java.util.List;

/// Where a [Bond] would send a frame, and why: the answer of [Bond#ask].
///
/// @param rule    what decides
/// @param members names of those that get it: one, in mode broadcast all in use; none when it is
///                dropped
/// @param waits   it waits for room there first
public record BondPassage(SendingRule rule, List<String> members, boolean waits) {
  /// Copies the list.
  public BondPassage {
    members = List.copyOf(members);
  }

  static BondPassage dropped(SendingRule rule) {
    return new BondPassage(rule, List.of(), false);
  }
}
