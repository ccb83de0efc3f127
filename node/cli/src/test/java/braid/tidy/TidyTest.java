package braid.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Keeps the rules of CONTRIBUTING.md, and shows that each of them can be broken.
class TidyTest {
  /// Two classes may have one name when no reader ever has both before them.
  private static final List<String> SAME_NAME = List.of();

  private static final String DOC = "/// A class.\n";

  @Test
  void everySourceFileIsTidy() throws IOException {
    Map<String, String> texts = new TreeMap<>();
    Set<String> excepted = new TreeSet<>();
    for (Map.Entry<String, Path> file : sources().entrySet()) {
      texts.put(file.getKey(), Files.readString(file.getValue()));
    }
    assertThat(Tidy.check(texts, excepted)).as("rules: CONTRIBUTING.md").isEmpty();
    assertThat(excepted).as("exceptions that are needed").isEqualTo(Tidy.exceptions());
  }

  @Test
  void oneNameIsOneClass() throws IOException {
    Map<String, List<String>> byName = new TreeMap<>();
    sources().keySet().stream()
        .filter(path -> path.contains("/src/main/") && !path.endsWith("-info.java"))
        .forEach(path ->
            byName.computeIfAbsent(path.replaceAll(".*/", ""), _ -> new ArrayList<>()).add(path));
    byName.values().removeIf(paths -> paths.size() == 1);
    SAME_NAME.forEach(name -> byName.remove(name + ".java"));
    assertThat(byName).as("main classes of one name: rename one of them").isEmpty();
  }

  @Test
  void everyMainClassIsUsed() throws IOException {
    Map<String, String> texts = new TreeMap<>();
    for (Map.Entry<String, Path> file : sources().entrySet()) {
      if (file.getKey().contains("/src/main/")) {
        texts.put(file.getKey(), Files.readString(file.getValue()));
      }
    }
    String guides =
        Files.readString(Checkout.file("docs/library.md"))
            + Files.readString(Checkout.file("docs/test-vms.md"));

    assertThat(DeadFiles.among(texts, guides))
        .as("classes that no main code uses: delete them, or move them to the tests")
        .isEmpty();
  }

  @Test
  void aClassThatIsOnlyImportedOrMentionedIsDead() {
    Map<String, String> texts =
        Map.of(
            "a/Start.java",
                "import a.Dead;\n/// [Dead]\nclass Start { void main() { new Used(); } }",
            "a/Used.java", "class Used {}",
            "a/Taught.java", "class Taught {}",
            "a/Dead.java", "class Dead { Dead next; }");

    assertThat(DeadFiles.among(texts, "Make a `Taught`.")).containsExactly("a/Dead.java");
  }

  @Test
  void onlyWhatTheGuidesTeachIsExportedToAll() throws IOException {
    Pattern export = Pattern.compile("exports (\\S+);");
    List<String> exported = new ArrayList<>();
    for (Path module : Checkout.modules()) {
      Path descriptor = module.resolve("src/main/java/module-info.java");
      if (Files.exists(descriptor)) {
        export
            .matcher(Files.readString(descriptor))
            .results()
            .forEach(it -> exported.add(it.group(1)));
      }
    }
    Stream<String> library =
        Files.readString(Checkout.file("docs/library.md"))
            .lines()
            .filter(line -> line.startsWith("| `braid."))
            .flatMap(line -> Stream.of(line.split("\\|")[1].replaceAll("[` ]", "").split(",")));

    assertThat(exported)
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(library, Stream.of("braid.vm", "braid.vm.cluster")).toList());
  }

  /// The system calls and what they return belong together; in a package of their own they are not
  /// exported to other modules.
  private static final Set<String> KNOWN_CYCLE = Set.of("braid.kernel", "braid.kernel.sys");

  @Test
  void packagesDependOnEachOtherInOneDirection() throws IOException {
    PackageGraph graph = new PackageGraph();
    for (Map.Entry<String, Path> file : sources().entrySet()) {
      if (file.getKey().contains("/src/main/")) {
        graph.add(Files.readString(file.getValue()));
      }
    }
    assertThat(graph.cycles())
        .as("packages that need each other: move what both need into one of them")
        .containsExactly(KNOWN_CYCLE);
  }

  @Test
  void eachSubjectOfTheDaemonUsesOnlyThoseThatTheArchitectureListsBeforeIt() throws IOException {
    PackageGraph graph = new PackageGraph();
    for (Map.Entry<String, Path> file : sources().entrySet()) {
      if (file.getKey().matches("node/daemon/src/main/java/braid/daemon/\\w+/.*")) {
        graph.add(Files.readString(file.getValue()));
      }
    }
    List<String> listed =
        Files.readString(Checkout.file("ARCHITECTURE.md"))
            .lines()
            .dropWhile(line -> !line.startsWith("| subject |"))
            .skip(2)
            .takeWhile(line -> line.startsWith("|"))
            .map(line -> line.split("`", -1)[1])
            .toList();

    Map<String, Set<String>> subjects = graph.subjectsOf("braid.daemon");

    assertThat(subjects).containsOnlyKeys(listed);
    subjects.forEach((subject, used) ->
        assertThat(listed.subList(0, listed.indexOf(subject))).as(subject).containsAll(used));
  }

  @Test
  void packagesThatNeedEachOtherAreFound() {
    PackageGraph graph = new PackageGraph();
    graph.add("package braid.a;\nimport braid.b.B;\n");
    graph.add("package braid.b;\nimport static braid.c.C.D;\n");
    graph.add("package braid.d;\nimport braid.a.A;\n");
    assertThat(graph.cycles()).isEmpty();
    graph.add("package braid.c;\nimport braid.a.A;\n");
    assertThat(graph.cycles()).containsExactly(Set.of("braid.a", "braid.b", "braid.c"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("broken")
  void aBrokenRuleIsFoundAndTheRemedyIsSaid(String rule, String text, String told)
      throws IOException {
    assertThat(
            Tidy.check(Map.of("port/src/main/java/braid/port/Planted.java", text), new TreeSet<>()))
        .singleElement()
        .asString()
        .startsWith("port/src/main/java/braid/port/Planted.java:")
        .contains(told);
  }

  static Stream<Arguments> broken() {
    String full = "  /// " + "a word and ".repeat(8) + "\n";
    return Stream.of(
        Arguments.of(
            "long method", in("  void go() {" + "\n".repeat(61) + "  }\n"), "60 are allowed"),
        Arguments.of("clock", in(method("long a = System.nanoTime();")), "from a Clock"),
        Arguments.of("sleep", in(method("Thread.sleep(5);")), "calls Thread.sleep"),
        Arguments.of("chance", in(method("Object a = new Random();")), "RandomGenerator"),
        Arguments.of(
            "unbounded memory",
            in(method("segment.reinterpret(Long.MAX_VALUE);")),
            "braid.port.Memory"),
        Arguments.of("no comment", "package braid.port;\n\nclass Planted {}\n", "has no comment"),
        Arguments.of(
            "torn comment",
            in(full + "  /// few words\n  /// and it goes on here.\n  int a;\n"),
            "wrap the paragraph"),
        Arguments.of(
            "comment that lost a stroke",
            in("  /// Few words that\n  // go\n  /// on here.\n  int a;\n"),
            "wrap the paragraph"),
        Arguments.of("version", in("  /// VIRTIO 1." + "2, 2.7\n  int a;\n"), "cite VIRTIO 1.3"),
        Arguments.of(
            "name", "package braid.port;\n\n" + DOC + "class PortManager {}\n", "says nothing"),
        Arguments.of(
            "default over types",
            in(method("switch (one) { case Up up -> {} default -> {} }")),
            "name each type"));
  }

  private static String in(String members) {
    return "package braid.port;\n\n" + DOC + "class Planted {\n" + members + "}\n";
  }

  private static String method(String statement) {
    return "  void go() {\n    " + statement + "\n  }\n";
  }

  /// Hand-written sources by their path in the checkout.
  private static Map<String, Path> sources() throws IOException {
    Path root = Checkout.ROOT;
    Map<String, Path> files = new TreeMap<>();
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            String name = folder.getFileName().toString();
            boolean skipped =
                name.equals("target") || name.equals("jextract") || name.startsWith(".");
            return skipped && !folder.equals(root)
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (file.toString().endsWith(".java")) {
              files.put(root.relativize(file).toString(), file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    assertThat(files).hasSizeGreaterThan(500);
    return files;
  }
}
