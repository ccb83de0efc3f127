package braid.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import java.lang.foreign.GroupLayout;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemoryLayout.PathElement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The committed bindings against what the C compiler makes of the same headers: every constant,
/// every struct's size, every member's offset and size. The list is the generator's own.
class LayoutTest {
  private static final Path BINDINGS = Path.of("bindings");
  private static final String PACKAGE = "braid.kernel.jextract.";

  /// Later kernels give these members a use and a new name. The offsets of the other members and
  /// the struct's size still check the room that they take.
  private static final Pattern RESERVED = Pattern.compile("(\\w*_)?(resv|reserved|pad)\\d?");

  /// Expression in C, value in Java.
  private final Map<String, Long> ours = new TreeMap<>();

  @Test
  @Tag("real")
  void bindingsSayWhatTheCompilerSays(@TempDir Path work) throws Exception {
    for (String line : Files.readAllLines(BINDINGS.resolve("includes.args"))) {
      String[] words = line.split(" ", -1);
      if (words[0].equals("--include-constant")) {
        constant(words[1]);
      } else if (words[0].equals("--include-struct")) {
        struct(words[1]);
      }
    }
    assertThat(ours).hasSizeGreaterThan(300);
    List<String> headers = List.of("\"" + BINDINGS.resolve("sys.h").toAbsolutePath() + "\"");
    List<String> prints = ours.keySet().stream().map(e -> CompilerProbe.print(e, e)).toList();
    Map<String, Long> compilers = CompilerProbe.values(work, headers, prints);
    assertSoftly(softly ->
        ours.forEach((c, java) -> softly.assertThat(java).as(c).isEqualTo(compilers.get(c))));
  }

  private void constant(String name) throws ReflectiveOperationException {
    Number value = (Number) Class.forName(PACKAGE + "Sys").getMethod(name).invoke(null);
    // jextract gives an unsigned int of C as an int with the same bits.
    String asInt = "sizeof(%1$s) > 4 ? (long long)(%1$s) : (int)(%1$s)".formatted(name);
    ours.put(value instanceof Integer ? asInt : name, value.longValue());
  }

  private void struct(String name) throws ReflectiveOperationException {
    GroupLayout layout =
        (GroupLayout) Class.forName(PACKAGE + name).getMethod("layout").invoke(null);
    String size = "sizeof(struct " + name + ")";
    // The caller states the size of VFIO's structs in `argsz`, so later kernels may append to them.
    if (layout.memberLayouts().getFirst().name().equals(Optional.of("argsz"))) {
      ours.put(size + " < " + layout.byteSize(), 0L);
    } else {
      ours.put(size, layout.byteSize());
    }
    members("struct " + name, layout, "", 0);
  }

  /// Members of anonymous structs and unions are reached in C as if they were the parent's.
  private void members(String type, GroupLayout group, String prefix, long base) {
    for (MemoryLayout member : group.memberLayouts()) {
      if (member.name().isEmpty() || RESERVED.matcher(member.name().get()).matches()) {
        continue;
      }
      String name = member.name().get();
      long offset = base + group.byteOffset(PathElement.groupElement(name));
      boolean anonymous = name.startsWith("$anon");
      if (!anonymous) {
        String path = prefix + name;
        ours.put("offsetof(" + type + ", " + path + ")", offset);
        if (member.byteSize() > 0) {
          ours.put("sizeof(((" + type + "*)0)->" + path + ")", member.byteSize());
        }
      }
      if (member instanceof GroupLayout inner) {
        members(type, inner, anonymous ? prefix : prefix + name + ".", offset);
      }
    }
  }
}
