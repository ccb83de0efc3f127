package braid.ssi.plan;

import java.util.List;

/// Everything that a node's plan depends on.
///
/// @param others the NICs of the other nodes
public record NodeFacts(List<OwnNic> own, List<NicFacts> others, List<BondFacts> bonds) {}
