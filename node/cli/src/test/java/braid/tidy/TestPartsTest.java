package braid.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.TestTag;
import org.junit.platform.launcher.tagexpression.TagExpression;

/// Every test belongs to a part of `dev.d/parts.txt`, and the manual says truly when each promise
/// is proved.
class TestPartsTest {
  private static final Path ROOT = Checkout.ROOT;
  private static final List<Part> PARTS = new ArrayList<>();
  private static final List<TestClass> CLASSES = new ArrayList<>();

  private record Part(String name, String modules, String expression) {
    boolean runs(String group, List<TestTag> tags) {
      return (modules.equals("all") || modules.equals(group))
          && TagExpression.parseFrom(expression)
              .tagExpressionOrThrow(IllegalArgumentException::new)
              .evaluate(tags);
    }
  }

  private record TestClass(String name, String source) {
    boolean hasProof() {
      return source.contains("@Tag(\"proof\")");
    }

    /// The sign after its name in the table of promises.
    String mark() {
      List<String> tags = find("(?m)^@Tag\\(\"(.*)\"\\)", source);
      if (tags.contains("long")) {
        return "*";
      }
      return tags.contains("extended") && !hasProof() ? "†" : "";
    }
  }

  @BeforeAll
  static void readTree() throws IOException {
    for (String line : find("(?m)^([a-z].*)", read("dev.d/parts.txt"))) {
      String[] columns = (line + " ").split(" +", 3);
      PARTS.add(new Part(columns[0], columns[1], columns[2]));
    }
    for (Path module : Checkout.modules()) {
      try (Stream<Path> files = Files.walk(module.resolve("src"))) {
        for (Path file :
            files.filter(path -> path.toString().matches(".*/src/test/java/.*\\.java")).toList()) {
          CLASSES.add(
              new TestClass(
                  file.getFileName().toString().replace(".java", ""), Files.readString(file)));
        }
      }
    }
  }

  private static String read(String file) throws IOException {
    return Files.readString(ROOT.resolve(file));
  }

  private static List<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }

  private static List<String> tagsOfParts() {
    return PARTS.stream()
        .flatMap(part -> find("(\\w+)", part.expression).stream())
        .distinct()
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"guests", "others"})
  void everyCombinationOfTagsHasAPartAndCiRunsAllThatAreNotLongOnce(String group) {
    List<TestTag> all = tagsOfParts().stream().map(TestTag::create).toList();
    for (int subset : IntStream.range(0, 1 << all.size()).toArray()) {
      List<TestTag> tags =
          all.stream().filter(tag -> (subset >> all.indexOf(tag) & 1) == 1).toList();
      List<String> parts =
          PARTS.stream().filter(part -> part.runs(group, tags)).map(Part::name).toList();
      assertThat(parts).as("the parts for %s", tags).isNotEmpty();
      if (!tags.contains(TestTag.create("long"))) {
        assertThat(parts).as("the parts for %s", tags).singleElement().isIn("default", "extended");
      }
    }
  }

  @Test
  void everyPartHasItsFunctionAndEveryTagIsKnown() throws IOException {
    assertThat(find("(?m)^part_(\\S+)\\(\\)", read("dev.d/parts.sh")))
        .containsAll(PARTS.stream().map(Part::name).toList());
    List<String> known = new ArrayList<>(tagsOfParts());
    known.addAll(List.of("real", "sockets", "boringssl"));
    // A tag that no test has would let a part pass without running anything.
    assertThat(
            CLASSES.stream()
                .flatMap(test -> find("@Tag\\(\"(.*?)\"\\)", test.source).stream())
                .distinct())
        .containsExactlyInAnyOrderElementsOf(known);
  }

  @Test
  void theWorkflowRunsEveryPartForAPushOrOnItsSchedule() throws IOException {
    List<String> run = new ArrayList<>(find("test --part (\\w+)", read(".ci/run")));
    String scheduled = find("part: \\[(.*)]", read(".github/workflows/ci.yml")).getFirst();
    run.addAll(List.of(scheduled.split(", ")));
    // This part imitates the workflow.
    run.add("workflow");

    assertThat(run).containsExactlyElementsOf(PARTS.stream().map(Part::name).toList());
  }

  @Test
  void everyClassWithTestsHasANameThatSurefireSelects() {
    assertThat(CLASSES)
        .filteredOn(test ->
            !find("(?m)^ +@((Parameterized|Repeated|Fuzz)?Test(Factory)?)\\b", test.source)
                .isEmpty())
        .filteredOn(test -> !test.source.contains("abstract class " + test.name))
        .extracting(TestClass::name)
        .isNotEmpty()
        .filteredOn(name -> !name.endsWith("Test"))
        .isEmpty();
  }

  @Test
  void theTableOfPromisesAgreesWithTheTags() throws IOException {
    String table = find("(?s)## Promises(.*?)\n## ", read("docs/testing.md")).getFirst();
    List<String> marked =
        CLASSES.stream().map(test -> "`" + test.name + "`" + test.mark()).toList();
    List<String> named = find("(`\\w+Test`[*†]?)", table);
    assertThat(named).filteredOn(name -> !marked.contains(name)).as("wrongly marked").isEmpty();
    assertThat(CLASSES)
        .filteredOn(TestClass::hasProof)
        .extracting(test -> "`" + test.name + "`")
        .isNotEmpty()
        .isSubsetOf(named);
  }
}
