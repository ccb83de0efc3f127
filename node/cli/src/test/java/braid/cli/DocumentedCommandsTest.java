package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/// Every command in the documentation is one that there is, with options and values that it takes.
/// [DocumentedCommandsRunTest] runs them.
class DocumentedCommandsTest {
  /// What a shell starts: not the words behind them.
  private static final Pattern BETWEEN = Pattern.compile("[$<]\\(|\\)| \\| | && ");

  private static final Pattern WORD = Pattern.compile("'([^']*)'|\"([^\"]*)\"|(\\S+)");
  private static final Pattern SECTION = Pattern.compile("section\\(\\s*\"(.*?)\"\\)");
  private static final Pattern VERB = Pattern.compile("(?m)^verb_(\\w+)\\(\\)");

  private static final CommandLine BRAID = Braid.commandLine();

  static List<DocumentedCommand> commands() throws IOException {
    return DocumentedCommand.all();
  }

  static List<DocumentedCommand> mentions() throws IOException {
    return DocumentedCommand.mentions();
  }

  @ParameterizedTest
  @MethodSource("commands")
  void aCommandInABlockIsWhole(DocumentedCommand command) throws IOException {
    for (List<String> words : programs(command.text())) {
      check(words, false);
    }
  }

  @ParameterizedTest
  @MethodSource("mentions")
  void oneInASentenceIsRightAsFarAsItGoes(DocumentedCommand command) throws IOException {
    for (List<String> words : programs(command.text())) {
      check(words, true);
    }
  }

  @Test
  void aWrongOneIsFound() {
    for (String wrong :
        List.of(
            "braid statsu",
            "braid status --sockte x",
            "braid events -n many",
            "braid bond set-active bond0",
            "braid config check a.yaml && braid relaod",
            "qm set \"$(braid guest-config vm1 --formt qemu)\"",
            "./dev tset")) {
      assertThatThrownBy(
              () -> {
                for (List<String> words : programs(wrong)) {
                  check(words, false);
                }
              })
          .as(wrong)
          .isInstanceOfAny(CommandLine.ParameterException.class, AssertionError.class);
    }
  }

  @Test
  void eachExceptionFromRunningThemIsNeeded() throws IOException {
    List<DocumentedCommand> all = DocumentedCommand.all();
    assertThat(all).hasSizeGreaterThan(60);
    for (RunElsewhere one : RunElsewhere.ALL) {
      assertThat(all).as("%s", one).anyMatch(one::matches);
      if (!one.test().isEmpty()) {
        assertThat(Checkout.file(one.test())).isRegularFile();
      }
    }
  }

  /// The test that runs them is long, so this one notices a diagram without the language `text`, or
  /// another program's command that [RunElsewhere] lacks.
  @Test
  void thoseThatAreRunOnOneHostUseBraid() throws IOException {
    assertThat(DocumentedCommand.all())
        .filteredOn(one -> RunElsewhere.of(one).isEmpty())
        .isNotEmpty()
        .allMatch(one -> one.text().contains("braid"));
  }

  @Test
  void thoseOfTheReadmeAreAllRun() throws IOException {
    assertThat(DocumentedCommand.all())
        .filteredOn(one -> one.page().equals("README.md"))
        .isNotEmpty()
        .noneMatch(one -> RunElsewhere.of(one).filter(by -> by.test().isEmpty()).isPresent());
  }

  /// That test runs all commands of the sections that it names. It is long, so this one notices a
  /// new section or a changed heading in its place.
  @Test
  void packageTestFollowsEachSectionOfTheQuickStartThatHasCommands() throws IOException {
    String test =
        Files.readString(Checkout.file("test-vms/src/test/java/braid/vm/PackageTest.java"));

    assertThat(DocumentedCommand.headingsWithCommands("docs/start.md"))
        .isNotEmpty()
        .hasSameElementsAs(SECTION.matcher(test).results().map(call -> call.group(1)).toList());
  }

  /// A table cannot hold a code block, so its commands must be those that another page has in one.
  @Test
  void thoseInTheReadmesSentencesAndTablesAreRunToo() throws IOException {
    List<String> run =
        DocumentedCommand.all().stream()
            .filter(one -> RunElsewhere.of(one).filter(by -> by.test().isEmpty()).isEmpty())
            .map(DocumentedCommand::text)
            .toList();
    assertThat(DocumentedCommand.mentions())
        .filteredOn(one -> one.page().equals("README.md") && one.text().startsWith("braid "))
        .isNotEmpty()
        .allMatch(one -> run.contains(one.text()));
  }

  /// The programs that a line starts, word by word.
  static List<List<String>> programs(String line) {
    List<List<String>> programs = new ArrayList<>();
    for (String part : BETWEEN.split(line)) {
      programs.add(
          WORD.matcher(part)
              .results()
              .map(DocumentedCommandsTest::unquoted)
              .collect(Collectors.toList()));
    }
    return programs;
  }

  private static String unquoted(MatchResult word) {
    return word.group(1) != null
        ? word.group(1)
        : word.group(2) != null ? word.group(2) : word.group(3);
  }

  private static void check(List<String> words, boolean maybeIncomplete) throws IOException {
    String program = words.isEmpty() ? "" : words.getFirst();
    if (program.equals("./dev")) {
      String script = Files.readString(Checkout.file("dev"));
      Set<String> verbs =
          VERB.matcher(script).results().map(verb -> verb.group(1)).collect(Collectors.toSet());
      verbs.add("help");
      // The script of one verb lies elsewhere.
      verbs.add("doctor");
      assertThat(verbs).contains(words.get(1));
    } else if (program.endsWith("braid")) {
      try {
        BRAID.parseArgs(words.subList(1, words.size()).toArray(String[]::new));
      } catch (CommandLine.MissingParameterException missing) {
        if (!maybeIncomplete) {
          throw missing;
        }
      }
    }
  }
}
