package braid.cli.operator;

import braid.cli.operator.Table.Mood;
import braid.control.NodeView;
import java.util.List;

/// The parts of `braid status` about paths. Each begins with an empty line, or is empty. Pure.
final class PathScreens {
  private PathScreens() {}

  /// Which single failure would cut each bond off.
  static String singleFailures(List<NodeView.Bond> bonds) {
    Table table = new Table("BOND", "CUT OFF BY", "");
    for (NodeView.Bond bond : bonds) {
      if (bond.redundant()) {
        table.row().cell(bond.name()).cell("no single link or node", Mood.GOOD).cell("");
      }
      for (NodeView.SingleFailure failure : bond.singleFailures()) {
        String what = "a failure of " + failure.kind() + " " + failure.name();
        table.row().cell(bond.name()).cell(what, Mood.BAD).cell(failure.text());
      }
    }
    boolean known =
        bonds.stream().anyMatch(bond -> bond.redundant() || !bond.singleFailures().isEmpty());
    return known ? "\n" + table : "";
  }

  /// All paths, if some member has a choice; otherwise the table of nodes has their addresses.
  static String paths(List<NodeView.Bond> bonds) {
    Table table = new Table("PATH TO", "ADDRESS", "LINK", "USE", "REASON");
    for (NodeView.Bond bond : bonds) {
      for (NodeView.Path path : bond.paths()) {
        table
            .row()
            .cell(path.member() + " (" + bond.name() + ")")
            .cell(path.address())
            .cell(path.link().isEmpty() ? "-" : path.link())
            .cell(path.use(), path.reason().isEmpty() ? Mood.PLAIN : Mood.BAD)
            .cell(path.reason());
      }
    }
    return bonds.stream().anyMatch(PathScreens::hasChoice) ? "\n" + table : "";
  }

  private static boolean hasChoice(NodeView.Bond bond) {
    return bond.paths().stream().map(NodeView.Path::member).distinct().count()
        < bond.paths().size();
  }
}
