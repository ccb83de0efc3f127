package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the documentation refers to exists: files, headings and tests. The site's build checks no
/// anchors, and runs only with `./dev test --all`.
class DocumentedLinksTest {
  private static final Path ROOT = Checkout.ROOT;
  private static final Path DOCS = ROOT.resolve("docs");
  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^```.*?^```$");
  private static final Pattern LINK = Pattern.compile("\\]\\((?!https?:)([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
  private static final Pattern TEST_NAME = Pattern.compile("`([A-Z]\\w+Test)`");

  @Test
  void everyLinkLeadsToAFileAndAHeading() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : pages()) {
      brokenLinks(page).forEach(link -> broken.add(page + ": " + link));
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void aBrokenLinkIsFound(@TempDir Path folder) throws IOException {
    Path page =
        Files.writeString(
            folder.resolve("a.md"),
            """
            ## `tap`: a TAP (802.1Q)
            [1](#tap-a-tap-8021q) [2](a.md) [3](b.md) [4](a.md#comment) ![5](c.png)
            ```
            # comment
            ```
            """);
    assertThat(brokenLinks(page)).containsExactly("b.md", "a.md#comment", "c.png");
  }

  @Test
  void everyPageIsInTheReadmeAndInTheSitesMenu() throws IOException {
    String readme = Files.readString(ROOT.resolve("README.md"));
    String menu = Files.readString(ROOT.resolve("mkdocs.yml"));
    for (Path page : markdownIn(DOCS)) {
      assertThat(readme).contains("](docs/" + page.getFileName() + ")");
      assertThat(menu).contains(": " + page.getFileName() + "\n");
    }
  }

  @Test
  void everyTestThatIsNamedExists() throws IOException {
    Set<String> files =
        Checkout.modules().stream()
            .map(module -> module.resolve("src/test/java"))
            .filter(Files::isDirectory)
            .flatMap(DocumentedLinksTest::fileNamesBelow)
            .collect(Collectors.toSet());
    for (Path page : pages()) {
      assertThat(matches(TEST_NAME, prose(page)))
          .as("tests named in %s", page)
          .allMatch(name -> files.contains(name + ".java"));
    }
  }

  private static Stream<String> fileNamesBelow(Path folder) {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.map(file -> file.getFileName().toString()).toList().stream();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static List<String> brokenLinks(Path page) throws IOException {
    List<String> broken = new ArrayList<>();
    for (String link : matches(LINK, prose(page))) {
      String[] parts = link.split("#", 2);
      Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
      if (!Files.exists(target) || (parts.length == 2 && !anchors(target).contains(parts[1]))) {
        broken.add(link);
      }
    }
    return broken;
  }

  /// As GitHub makes them of the headings.
  private static List<String> anchors(Path page) throws IOException {
    return matches(HEADING, prose(page)).stream()
        .map(text -> text.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-'))
        .toList();
  }

  private static String prose(Path page) throws IOException {
    return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
  }

  private static List<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(found -> found.group(1)).toList();
  }

  private static List<Path> pages() throws IOException {
    List<Path> pages = new ArrayList<>();
    for (Path folder : List.of(ROOT, DOCS, DOCS.resolve("appendix"), DOCS.resolve("decisions"))) {
      pages.addAll(markdownIn(folder));
    }
    Stream.concat(Checkout.modules().stream(), Stream.of(ROOT.resolve("examples")))
        .map(folder -> folder.resolve("README.md"))
        .filter(Files::exists)
        .forEach(pages::add);
    return pages;
  }

  private static List<Path> markdownIn(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".md")).sorted().toList();
    }
  }
}
