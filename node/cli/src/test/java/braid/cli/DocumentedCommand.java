package braid.cli;

import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A command as the documentation shows it, to be pasted into a shell.
///
/// Code blocks without a language, or in `sh`, are commands, a line each; where lines begin with
/// `$ `, the others are what these print. What is none has a language: `text`, `yaml`.
///
/// @param page its path in the checkout
/// @param text without its comment; several lines joined by `\` are one
record DocumentedCommand(String page, String text) {
  private static final Path ROOT = Checkout.ROOT;
  private static final String FENCE = "```";
  private static final Set<String> SHELL = Set.of("", "sh");
  private static final Set<String> OTHER = Set.of("text", "yaml", "ini", "xml", "java", "diff");
  private static final Pattern COMMENT = Pattern.compile("(^| +)#.*");
  private static final Pattern MENTION = Pattern.compile("`((?:braid|\\./dev) [^`]+)`");

  /// The pages that people read, in the order in which they meet them.
  static List<Path> pages() throws IOException {
    try (Stream<Path> docs = Files.list(ROOT.resolve("docs"))) {
      return Stream.concat(
              Stream.of("README.md", "SECURITY.md", "CONTRIBUTING.md", "examples/README.md")
                  .map(ROOT::resolve),
              docs.filter(file -> file.toString().endsWith(".md")).sorted())
          .toList();
    }
  }

  /// All commands in code blocks, in order.
  static List<DocumentedCommand> all() throws IOException {
    List<DocumentedCommand> all = new ArrayList<>();
    for (Path page : pages()) {
      String name = ROOT.relativize(page).toString();
      for (String block : blocks(name, Files.readString(page).replace("\\\n", " "))) {
        boolean screen = block.lines().anyMatch(line -> line.startsWith("$ "));
        block
            .lines()
            .filter(line -> !screen || line.startsWith("$ "))
            .map(line -> COMMENT.matcher(screen ? line.substring(2) : line).replaceFirst(""))
            .filter(line -> !line.isBlank())
            .forEach(line -> all.add(new DocumentedCommand(name, line.strip())));
      }
    }
    return all;
  }

  /// The headings of a page that have a code block with commands before the next heading.
  static List<String> headingsWithCommands(String page) throws IOException {
    return Stream.of(Files.readString(ROOT.resolve(page)).split("(?m)^#{2,} "))
        .filter(section -> !blocks(page, section).isEmpty())
        .map(section -> section.substring(0, section.indexOf('\n')))
        .toList();
  }

  /// Those in the middle of a sentence, which may lack arguments.
  static List<DocumentedCommand> mentions() throws IOException {
    List<DocumentedCommand> all = new ArrayList<>();
    for (Path page : pages()) {
      String name = ROOT.relativize(page).toString();
      MENTION
          .matcher(Files.readString(page).replaceAll("\\s+", " "))
          .results()
          .forEach(found -> all.add(new DocumentedCommand(name, found.group(1))));
    }
    return all;
  }

  private static List<String> blocks(String page, String text) {
    List<String> blocks = new ArrayList<>();
    String[] parts = ("\n" + text).split("\n" + FENCE, -1);
    for (int i = 1; i < parts.length; i += 2) {
      int end = parts[i].indexOf('\n');
      String language = parts[i].substring(0, end);
      if (SHELL.contains(language)) {
        blocks.add(parts[i].substring(end + 1));
      } else if (!OTHER.contains(language)) {
        throw new AssertionError(page + ": a block in " + language + ", of which nobody knows");
      }
    }
    return blocks;
  }

  @Override
  public String toString() {
    return page + ": " + text;
  }
}
