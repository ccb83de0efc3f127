package braid.tck.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/// A fault that is planted in a program's source.
///
/// @param source  the file
/// @param name    of its class
/// @param changes pieces that stand there once, and what they become
/// @param breaks  rules whose tests have to find it
/// @param tests   of a device: the tests that have to find it, without their ring format and queue;
///                if there are none, any test of those rules may
/// @param packed  it is in what packed rings need
record Mutant(
    Path source,
    String name,
    List<List<String>> changes,
    List<String> breaks,
    List<String> tests,
    boolean packed) {
  /// Changes of a class of the reference device.
  ///
  /// @param changes each piece, followed by what it becomes
  static Mutant ofReference(String in, String... changes) {
    List<List<String>> pairs = Stream.of(changes).gather(Gatherers.windowFixed(2)).toList();
    return one(
        Map.of("module", "conformance/kit", "package", "braid.tck.device"),
        Map.of("in", in, "change", pairs, "tests", List.of(in)));
  }

  /// Reads a list of them from a file beside this class.
  static List<Mutant> read(String file) throws IOException {
    try (InputStream in = Mutant.class.getResourceAsStream(file)) {
      Load load = new Load(LoadSettings.builder().setLabel(file).build());
      Map<?, ?> all = (Map<?, ?>) load.loadFromInputStream(in);
      List<Mutant> mutants = new ArrayList<>();
      for (Object each : (List<?>) all.get("mutants")) {
        mutants.add(one(all, (Map<?, ?>) each));
      }
      return mutants;
    }
  }

  /// As [#read], but only those that the property `braid.faults`, a regular expression, finds. It
  /// is applied to the name of each, and to its number in the file, such as `#007`.
  static Stream<Mutant> chosen(String file) throws IOException {
    Pattern only = Pattern.compile(System.getProperty("braid.faults", ""));
    List<Mutant> all = read(file);
    return IntStream.range(0, all.size())
        .filter(i ->
            only.matcher("#%03d".formatted(i)).find() || only.matcher(all.get(i).toString()).find())
        .mapToObj(all::get);
  }

  private static Mutant one(Map<?, ?> all, Map<?, ?> own) {
    String module = text(own.containsKey("module") ? own.get("module") : all.get("module"));
    String pack = text(own.containsKey("package") ? own.get("package") : all.get("package"));
    String name = pack + "." + own.get("in");
    Path source = Path.of("../..", module, "src/main/java", name.replace('.', '/') + ".java");
    List<List<String>> changes = new ArrayList<>();
    for (Object change : (List<?>) own.get("change")) {
      changes.add(((List<?>) change).stream().map(Mutant::text).toList());
    }
    return new Mutant(
        source,
        name,
        changes,
        texts(own.get("breaks")),
        texts(own.get("tests")),
        own.containsKey("packed"));
  }

  private static List<String> texts(Object list) {
    return list == null ? List.of() : ((List<?>) list).stream().map(Mutant::text).toList();
  }

  private static String text(Object value) {
    return String.valueOf(value);
  }

  /// Starts a program with the fault.
  ///
  /// @param starter starts it, with two sockets
  /// @param program names of packages that are the program's
  @SuppressWarnings("unchecked")
  BiFunction<Path, Path, AutoCloseable> in(
      Class<? extends BiFunction<Path, Path, AutoCloseable>> starter, String... program)
      throws ReflectiveOperationException, IOException {
    MutantLoader loader =
        new MutantLoader(
            this,
            each ->
                each.startsWith(starter.getName())
                    || Stream.of(program).anyMatch(own -> each.startsWith(own + ".")));
    return (BiFunction<Path, Path, AutoCloseable>)
        loader.loadClass(starter.getName()).getConstructor().newInstance();
  }

  /// The source with the fault.
  String mutated() throws IOException {
    String text = Files.readString(source);
    for (List<String> change : changes) {
      String piece = change.getFirst();
      assertThat(text.split(java.util.regex.Pattern.quote(piece), -1))
          .as("%s has to have this once: %s", source, piece)
          .hasSize(2);
      text = text.replace(piece, change.getLast());
    }
    return text;
  }

  @Override
  public String toString() {
    return (breaks.isEmpty() ? tests : breaks).getFirst()
        + " – "
        + name.replaceAll(".*\\.", "")
        + ": "
        + changes.getFirst().getLast().strip();
  }
}
