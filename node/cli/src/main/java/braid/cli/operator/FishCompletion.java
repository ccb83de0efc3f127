package braid.cli.operator;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/// The completion script for fish, which picocli does not make. Pure.
final class FishCompletion {
  private static final String SEEN = "__fish_seen_subcommand_from ";

  private final StringBuilder out = new StringBuilder();
  private final String program;

  private FishCompletion(String program) {
    this.program = program;
  }

  /// A line for each command and each option.
  static String of(String program, CommandLine root) {
    FishCompletion script = new FishCompletion(program);
    script.out.append("complete -c ").append(program).append(" -f\n");
    script.commands(root, List.of());
    return script.out.toString();
  }

  private void commands(CommandLine command, List<String> path) {
    Map<String, CommandLine> below =
        command.getSubcommands().entrySet().stream()
            .filter(each -> !each.getValue().getCommandSpec().usageMessage().hidden())
            .filter(each -> !each.getKey().equals("help"))
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    String here = path.stream().map(SEEN::concat).collect(Collectors.joining("; and "));
    String names = below.keySet().stream().sorted().collect(Collectors.joining(" "));
    String open = path.isEmpty() ? "__fish_use_subcommand" : here + "; and not " + SEEN + names;
    below.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .forEach(each -> {
          String[] text = each.getValue().getCommandSpec().usageMessage().description();
          line(open, "-a " + each.getKey(), text.length == 0 ? "" : text[0]);
        });
    String there = path.isEmpty() ? open : here;
    command.getCommandSpec().options().stream()
        .filter(option -> !option.hidden())
        .forEach(option -> line(there, words(option), text(option)));
    if (command.getCommandSpec().positionalParameters().stream()
        .anyMatch(parameter -> parameter.type() == Path.class)) {
      line(here, "-F", "");
    }
    below.forEach((name, next) -> {
      List<String> longer = new ArrayList<>(path);
      longer.add(name);
      commands(next, longer);
    });
  }

  private static String words(OptionSpec option) {
    List<String> words = new ArrayList<>();
    for (String name : option.names()) {
      words.add(name.startsWith("--") ? "-l " + name.substring(2) : "-s " + name.substring(1));
    }
    if (option.completionCandidates() != null) {
      words.add("-xa '" + String.join(" ", option.completionCandidates()) + "'");
    } else if (option.arity().max() > 0) {
      // Its value follows, which may be a file.
      words.add("-rF");
    }
    return String.join(" ", words);
  }

  private static String text(OptionSpec option) {
    return String.join(" ", option.description()).replaceFirst("[.;:] .*", "");
  }

  private void line(String condition, String what, String text) {
    out.append("complete -c %s -n '%s' %s".formatted(program, condition, what));
    if (!text.isEmpty()) {
      out.append(" -d '")
          .append(text.replaceFirst("\\.$", "").replace("\\", "\\\\").replace("'", "\\'"))
          .append('\'');
    }
    out.append('\n');
  }
}
