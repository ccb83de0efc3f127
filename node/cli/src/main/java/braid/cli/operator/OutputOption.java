package braid.cli.operator;

import braid.control.NodeView;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;

/// The option `-o` of all commands that print a result, and where they print it.
public class OutputOption {
  /// How to print.
  enum Output {
    /// For people: aligned columns.
    TABLE,
    /// For programs: one object.
    JSON;

    /// As people write it.
    @Override
    public String toString() {
      return NodeView.word(this);
    }
  }

  @Spec(Target.MIXEE)
  private @Nullable CommandSpec spec;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      description = "How to print: table (default) or json.")
  private Output output = Output.TABLE;

  /// As a table, until picocli has read the arguments.
  public OutputOption() {}

  /// Programs read it.
  public final boolean json() {
    return output == Output.JSON;
  }

  final PrintWriter out() {
    return spec == null
        ? new PrintWriter(System.out, true, StandardCharsets.UTF_8)
        : spec.commandLine().getOut();
  }

  final PrintWriter err() {
    return spec == null
        ? new PrintWriter(System.err, true, StandardCharsets.UTF_8)
        : spec.commandLine().getErr();
  }

  /// Prints lines; `text` may end with a line end or not.
  public final void print(String text) {
    PrintWriter out = out();
    out.print(text.endsWith("\n") || text.isEmpty() ? text : text + "\n");
    out.flush();
  }
}
