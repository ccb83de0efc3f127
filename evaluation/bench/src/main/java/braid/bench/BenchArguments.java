package braid.bench;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/// The options that a benchmark was given. Their defaults depend on the benchmark and on `--quick`,
/// so the caller names them when it asks. Of a repeated option the last counts.
///
/// **Errors**: [IllegalArgumentException], which names the option.
public final class BenchArguments {
  private final ParseResult parsed;

  /// @param options the names that are allowed; those with a value end in `=`
  public BenchArguments(List<String> args, String... options) {
    CommandSpec command = CommandSpec.create();
    for (String option : options) {
      OptionSpec.Builder spec = OptionSpec.builder(option.replace("=", ""));
      command.addOption((option.endsWith("=") ? spec.type(String[].class) : spec).build());
    }
    try {
      parsed =
          new CommandLine(command)
              .setOverwrittenOptionsAllowed(true)
              .parseArgs(args.toArray(String[]::new));
    } catch (ParameterException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /// Whether the option was given.
  public boolean has(String option) {
    return parsed.hasMatchedOption(option);
  }

  List<String> all(String option) {
    return List.of(parsed.matchedOptionValue(option, new String[0]));
  }

  /// The option's value, if it was given.
  public Optional<String> value(String option) {
    return all(option).reversed().stream().findFirst();
  }

  /// The file of `--json`; null for none.
  @Nullable Path json() {
    return value("--json").map(Path::of).orElse(null);
  }

  /// The items between the commas of a value.
  <T> List<T> list(String option, List<T> usual, Function<String, T> item) {
    return value(option)
        .map(list -> Stream.of(list.split(",", -1)).map(item).toList())
        .orElse(usual);
  }

  int integer(String option, int usual, int least, int most) {
    return (int) number(option, usual, least, most);
  }

  double number(String option, double usual, double least, double most) {
    return value(option).map(text -> within(option, text, least, most)).orElse(usual);
  }

  static double within(String option, String text, double least, double most) {
    try {
      double number = Double.parseDouble(text);
      if (number >= least && number <= most) {
        return number;
      }
    } catch (NumberFormatException _) {
      // The message below has the valid range.
    }
    throw new IllegalArgumentException(
        String.format(
            Locale.ROOT, "%s wants a number from %s to %s, not %s", option, least, most, text));
  }
}
