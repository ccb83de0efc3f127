package braid.cli.operator;

import braid.control.Json;
import braid.control.NodeView;
import braid.control.health.Kind;
import braid.port.text.PlainText;
import java.util.List;
import java.util.stream.Collectors;

/// The warnings of `braid protect` and `braid drill` about what does not fail over with a bridge.
final class UnprotectedInterfaces {
  private UnprotectedInterfaces() {}

  /// Asks the node.
  ///
  /// @return a line for each interface, each with its line break
  static String warnings(Operator operator, List<String> bridges) {
    return Json.read(NodeView.Status.class, operator.ask("status", Json.object()))
        .conditions()
        .stream()
        .filter(condition -> condition.kind().equals(Kind.INTERFACE_UNPROTECTED.text()))
        .filter(condition -> bridges.contains(condition.subject().split("/", 2)[0]))
        .map(condition -> "warning: " + PlainText.of(condition.line()) + "\n")
        .collect(Collectors.joining());
  }
}
