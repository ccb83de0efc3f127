package braid.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// The manual page of a command, in the macros of man(7), with the words of its `--help`. Pure.
final class ManPage {
  private final StringBuilder out = new StringBuilder();

  private ManPage() {}

  /// The page's name, as `man` finds it: `braid-bond-set`.
  static String name(CommandSpec command) {
    return command.qualifiedName("-");
  }

  /// The whole page.
  ///
  /// @param version of the program
  static String of(CommandSpec command, String version) {
    ManPage page = new ManPage();
    page.write(command, version);
    return page.out.toString();
  }

  private void write(CommandSpec command, String version) {
    String[] description = command.usageMessage().description();
    String name = name(command);
    line(".TH " + name.toUpperCase(Locale.ROOT) + " 1 \"\" \"" + version + "\" Braid");
    // Neither words nor lines are torn to fill the width: options should be found by a search.
    line(".nh");
    line(".ad l");
    line(".SH NAME");
    line(escaped(name) + " \\- " + escaped(description[0].replaceFirst("\\.$", "")));
    line(".SH SYNOPSIS");
    line(".B " + escaped(command.qualifiedName()));
    line(synopsis(command));
    line(".SH DESCRIPTION");
    Stream.of(description).forEach(this::paragraph);
    subcommands(command);
    options(command);
    footer(command.usageMessage().footer());
    if (command.parent() != null) {
      line(".SH SEE ALSO");
      line(".BR " + escaped(name(command.parent())) + " (1)");
    }
  }

  private static String synopsis(CommandSpec command) {
    List<String> words = new ArrayList<>(List.of("[\\fIOPTION\\fR]..."));
    if (!command.subcommands().isEmpty()) {
      words.add("\\fICOMMAND\\fR");
    }
    for (PositionalParamSpec each : command.positionalParameters()) {
      String word = "\\fI" + escaped(each.paramLabel()) + "\\fR";
      words.add(each.required() ? word : "[" + word + "]");
    }
    return String.join(" ", words);
  }

  private void subcommands(CommandSpec command) {
    List<CommandSpec> below =
        command.subcommands().values().stream()
            .map(CommandLine::getCommandSpec)
            .filter(each -> !each.usageMessage().hidden() && !each.name().equals("help"))
            .toList();
    if (!below.isEmpty()) {
      line(".SH COMMANDS");
    }
    for (CommandSpec each : below) {
      line(".TP");
      line(".BR " + escaped(name(each)) + " (1)");
      paragraph(each.usageMessage().description()[0]);
    }
  }

  private void options(CommandSpec command) {
    line(".SH OPTIONS");
    for (PositionalParamSpec each : command.positionalParameters()) {
      line(".TP");
      line(".I " + escaped(each.paramLabel()));
      paragraph(String.join(" ", each.description()));
    }
    for (OptionSpec each : command.options()) {
      if (!each.hidden()) {
        line(".TP");
        String names =
            Stream.of(each.names())
                .map(name -> "\\fB" + escaped(name) + "\\fR")
                .collect(Collectors.joining(", "));
        String label = each.arity().max() == 0 ? "" : "=\\fI" + escaped(each.paramLabel()) + "\\fR";
        line(names + label);
        paragraph(String.join(" ", each.description()));
      }
    }
  }

  /// What is indented stays as it is; a line before it with a colon is its headline.
  private void footer(String... lines) {
    boolean asIs = false;
    for (String text : String.join("\n", lines).split("\n", -1)) {
      boolean example = text.startsWith("  ");
      if (example != asIs) {
        line(example ? ".nf" : ".fi");
        asIs = example;
      }
      if (text.matches("Examples?:")) {
        line(".SH EXAMPLES");
      } else if (text.isEmpty()) {
        line(".PP");
      } else {
        line(escaped(text));
      }
    }
    if (asIs) {
      line(".fi");
    }
  }

  private void paragraph(String text) {
    line(text.isEmpty() ? ".PP" : escaped(text));
  }

  private void line(String text) {
    out.append(text).append('\n');
  }

  /// Text in which no character has a meaning of its own.
  private static String escaped(String text) {
    String plain = text.replace("\\", "\\e").replace("-", "\\-");
    return plain.startsWith(".") || plain.startsWith("'") ? "\\&" + plain : plain;
  }
}
