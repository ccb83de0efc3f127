package braid.cli.operator;

import braid.control.NodeView;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `braid completion`.
@Command(
    name = "completion",
    mixinStandardHelpOptions = true,
    description = "Prints a script that completes braid's commands and options in a shell.",
    footer = {
      "",
      "Examples:",
      "  source <(braid completion)                  # in bash, and in zsh after its compinit",
      "  braid completion --shell fish | source",
      "",
      "The Debian package brings these scripts along."
    })
public final class CompletionCommand implements Runnable {
  private static final String PROGRAM = "braid";

  /// Shells that can complete.
  enum Shell {
    /// Also for zsh, whose bashcompinit it uses.
    BASH,
    /// A file for its `fpath`.
    ZSH,
    FISH;

    /// As people write it.
    @Override
    public String toString() {
      return NodeView.word(this);
    }
  }

  /// A builtin of bash that picocli's functions call, and that zsh lacks. The alias that picocli
  /// makes for it does not count in functions that zsh loads by itself.
  private static final String COMPOPT = "[ -z \"$ZSH_VERSION\" ] || function compopt { :; }\n";

  @Option(
      names = "--shell",
      paramLabel = "SHELL",
      description =
          "The shell, 'bash', 'zsh' (a file _braid for its fpath) or 'fish'; default bash.")
  private Shell shell = Shell.BASH;

  @Spec private @Nullable CommandSpec spec;

  /// Made by picocli.
  public CompletionCommand() {}

  @Override
  public void run() {
    if (spec != null) {
      PrintWriter out = spec.commandLine().getOut();
      CommandLine root = spec.root().commandLine();
      out.print(
          switch (shell) {
            case BASH -> bash(root);
            case ZSH ->
                "#compdef braid\n" + bash(root) + "_bash_complete -o default -F _complete_braid\n";
            case FISH -> FishCompletion.of(PROGRAM, root);
          });
      out.flush();
    }
  }

  private static String bash(CommandLine root) {
    return AutoComplete.bash(PROGRAM, root) + "\n" + COMPOPT;
  }
}
