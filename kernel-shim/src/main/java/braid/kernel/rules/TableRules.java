package braid.kernel.rules;

import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Collects the rules of one table for a [ChainComparison]. Of a rule that treats all pairs alike it
/// keeps only the effect, so that a large table fits into the node's heap. One thread.
final class TableRules {
  /// The most rules of one table that tell an uplink from its standby port.
  static final int DIFFERENT_MAX = 4096;

  private final List<PortIdentity.Pair> pairs;
  private final Map<String, List<PortRule>> chains = new LinkedHashMap<>();
  private int different;

  TableRules(List<PortIdentity.Pair> pairs) {
    this.pairs = pairs;
  }

  /// Appends a rule to a chain, and returns whether it tells two ports apart.
  ///
  /// @throws LinuxException E2BIG beyond [#DIFFERENT_MAX]
  boolean add(String chain, PortRule rule) {
    boolean differs = pairs.stream().anyMatch(rule::differs);
    if (differs && ++different > DIFFERENT_MAX) {
      throw LinuxException.because(
          "netfilter", Sys.E2BIG(), "more than " + DIFFERENT_MAX + " of them name the uplink");
    }
    chains
        .computeIfAbsent(chain, _ -> new ArrayList<>())
        .add(differs ? rule : PortRule.untested(rule.effect()));
    return differs;
  }

  Map<String, List<PortRule>> chains() {
    return chains;
  }
}
