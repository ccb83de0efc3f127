package braid.cli.operator;

import picocli.CommandLine;
import tools.jackson.databind.node.ObjectNode;

/// The option `--save` of changes that otherwise last until the next reload.
final class SaveOption {
  @CommandLine.Option(
      names = "--save",
      description = "Keep the change through reloads and restarts.")
  private boolean save;

  /// Asks for a change, and prints `sentence`. The note goes to standard error, so that standard
  /// output stays what programs read.
  void change(Operator operator, String operation, ObjectNode args, String sentence) {
    operator.done(
        operator.ask(operation, args.put("save", save)), save ? sentence + "\nsaved" : sentence);
    if (!save && !operator.json()) {
      operator.err().println("note: this lasts until the next reload or restart; --save keeps it");
      operator.err().flush();
    }
  }
}
