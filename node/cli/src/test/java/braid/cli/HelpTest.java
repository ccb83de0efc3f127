package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The help of every command: what a person reads is whole sentences, wrapped once, with the units
/// that the numbers have.
@Tag("extended")
class HelpTest {
  private static final int COLUMNS = 100;
  private static final Set<String> UNITS = Set.of("MICROSECONDS", "MS", "SECONDS", "BYTES", "N");
  private static final CommandLine BRAID = Braid.commandLine();

  static List<String> commands() {
    List<String> names = new ArrayList<>(List.of(""));
    collect(BRAID, "", names);
    return names;
  }

  private static void collect(CommandLine command, String prefix, List<String> names) {
    command
        .getSubcommands()
        .forEach((name, sub) -> {
          // picocli's own
          if (!name.equals("help")) {
            names.add(prefix + name);
            collect(sub, prefix + name + " ", names);
          }
        });
  }

  private static CommandLine command(String names) {
    CommandLine command = BRAID;
    for (String name : names.isEmpty() ? new String[0] : names.split(" ")) {
      command = command.getSubcommands().get(name);
    }
    return command;
  }

  private static String text(String... parts) {
    return String.join(" ", parts).replaceAll("\\s+", " ").strip();
  }

  @Test
  void allCommandsAreLookedAt() {
    assertThat(commands())
        .contains(
            "", "node", "guest", "status", "bond set", "nic drain", "config check", "certs issue")
        .hasSizeGreaterThan(20);
  }

  @Test
  void eachCommandIsListedUnderOneTask() {
    CommandLine braid = Braid.commandLine();
    assertThat(CommandsByTask.TASKS.stream().flatMap(task -> task.commands().stream()))
        .containsExactlyInAnyOrderElementsOf(
            braid.getSubcommands().keySet().stream()
                .filter(name -> !command(name).getCommandSpec().usageMessage().hidden())
                .toList());
    assertThat(braid.getUsageMessage(Ansi.OFF))
        .containsSubsequence("Protect a Linux bridge:\n  protect ", "First commands to try:");
  }

  @ParameterizedTest
  @MethodSource("commands")
  void theFirstLineIsOneSentence(String name) {
    String[] description = command(name).getCommandSpec().usageMessage().description();
    assertThat(description).isNotEmpty();
    assertThat(description[0])
        .matches("[A-Z][^.]*(\\.[^ ][^.]*)*\\.")
        .hasSizeLessThanOrEqualTo(COLUMNS);
    // Further elements are paragraphs, which the help wraps.
    assertThat(Arrays.stream(description).skip(1).filter(line -> !line.isEmpty()))
        .allMatch(line -> line.endsWith(".") && Character.isUpperCase(firstLetter(line)));
  }

  private static char firstLetter(String line) {
    return line.startsWith("'") ? 'X' : line.charAt(0);
  }

  @ParameterizedTest
  @MethodSource("commands")
  void eachSubcommandIsListedWithItsWholeSentence(String name) {
    CommandLine command = command(name);
    String help = text(command.getUsageMessage(Ansi.OFF));
    command
        .getSubcommands()
        .forEach((sub, line) -> {
          if (!line.getCommandSpec().usageMessage().hidden() && !sub.equals("help")) {
            assertThat(help)
                .contains(text(sub, line.getCommandSpec().usageMessage().description()[0]));
          }
        });
  }

  @ParameterizedTest
  @MethodSource("commands")
  void noLineIsTooLongOrWrappedTwice(String name) {
    String help = command(name).getUsageMessage(Ansi.OFF);
    assertThat(help.lines()).allMatch(line -> line.length() <= COLUMNS);
    for (ArgSpec argument : arguments(name)) {
      assertThat(argument.description()).as(argument.toString()).hasSize(1);
      assertThat(argument.description()[0]).doesNotContain("\n").doesNotContain("%n");
      assertThat(text(help)).contains(text(argument.renderedDescription()));
    }
  }

  @ParameterizedTest
  @MethodSource("commands")
  void eachOptionSaysWhatItIs(String name) {
    for (ArgSpec argument : arguments(name)) {
      String text = text(argument.renderedDescription());
      assertThat(text)
          .as("%s of braid %s", argument, name)
          .endsWith(".")
          .matches("[A-Z'].*")
          .hasSizeGreaterThan(10);
      if (Stream.of(int.class, Integer.class, long.class, Long.class)
          .anyMatch(type -> type == argument.type())) {
        assertThat(argument.paramLabel()).as("unit of %s", argument).isIn(UNITS);
        assertThat(text).as("default of %s", argument).contains("efault");
      }
    }
  }

  private static List<ArgSpec> arguments(String name) {
    var spec = command(name).getCommandSpec();
    return Stream.concat(
            spec.options().stream().filter(option -> !standard(option)),
            spec.positionalParameters().stream())
        .collect(Collectors.toList());
  }

  private static boolean standard(OptionSpec option) {
    return option.usageHelp() || option.versionHelp() || option.hidden();
  }

  /// As a shell takes it: comments, pipes and files are not the command's.
  @ParameterizedTest
  @MethodSource("commands")
  void examplesWorkWhenPasted(String name) {
    String footer =
        String.join("\n", command(name).getCommandSpec().usageMessage().footer())
            .replace("\\\n", " ");
    footer
        .lines()
        .filter(line -> line.startsWith("  braid "))
        .map(line -> line.replaceFirst(" #.*", ""))
        .flatMap(line -> Arrays.stream(line.split(" \\| | && | >")))
        .map(String::strip)
        .filter(part -> part.startsWith("braid "))
        .forEach(part -> {
          String[] words =
              DocumentedCommandsTest.programs(part).getFirst().stream()
                  .skip(1)
                  .toArray(String[]::new);
          assertThatCode(() -> Braid.commandLine().parseArgs(words))
              .as(part)
              .doesNotThrowAnyException();
        });
  }

  @Test
  void keysOfAnOptionHaveTheirUnits() {
    String help = text(command("node").getUsageMessage(Ansi.OFF));
    assertThat(help)
        .contains("window=KIB")
        .contains("speed=MBITS (Mbit/s")
        .contains("rate=MBITS (Mbit/s)")
        .contains("mtu=BYTES")
        .contains("drop=PERCENT")
        .doesNotContain("window=FRAMES");
  }
}
