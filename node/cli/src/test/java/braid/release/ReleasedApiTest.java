package braid.release;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A program written against a release still compiles and links. [RecordRelease] says how the
/// baseline is made for the next release.
class ReleasedApiTest {
  private static final String ADDITIONS = "node/cli/src/test/resources/released/additions.txt";
  private static final String MODULE = "module braid.m { exports braid.m; }";
  private static final String TYPES =
      """
      package braid.m;
      public class Api {
        public static int count(java.util.List<String> of) { return 0; }
        public void run() {}
        public record Spec(String name) {}
        public interface Listener { void changed(); }
        public enum Mode { ON, OFF }
      }
      """;

  @TempDir Path directory;

  @Test
  void everyReleasedTypeAndMemberIsStillThereAndEachAdditionIsListed() throws IOException {
    Baseline now = PublicApi.of(Checkout.ROOT);
    for (Release release : Release.all()) {
      Baseline released = Baseline.read(release.file("api.txt"));
      assertThat(released.subjects()).hasSizeGreaterThan(400);

      assertThat(PublicApi.breaks(released, now))
          .as("add and deprecate; never rename or remove what %s has", release)
          .isEmpty();
    }
    Baseline latest = Baseline.read(Release.all().getLast().file("api.txt"));
    assertThat(PublicApi.additions(latest, now))
        .as("what is exported stays for good: hide it, or list it in %s", ADDITIONS)
        .containsExactlyInAnyOrderElementsOf(
            Files.readAllLines(Checkout.file(ADDITIONS)).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList());
  }

  @Test
  void aNewTypeIsAnAdditionOnlyIfItIsPublic() throws IOException {
    String more = TYPES.replace("public enum", "public class New {} class Hidden {} public enum");

    assertThat(PublicApi.additions(api(MODULE, TYPES), api(MODULE, more)))
        .containsExactly("braid.m.Api.New");
  }

  @Test
  void aNewExportIsAnAdditionUnlessItNamesItsModules() throws IOException {
    String more = MODULE.replace("}", "exports braid.n; exports braid.o to other; }");

    assertThat(PublicApi.additions(api(MODULE, TYPES), api(more, TYPES)))
        .containsExactly("braid.n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          public void run() {} | ''                                | Api: run() void
          public void run      | void run                          | Api: run() void
          public void run      | public final void run             | overridable run()
          run()                | run() throws Exception            | Api: run() void
          static int           | static long                       | static count(List<String>) int
          List<String>         | List<Integer>                     | static count(List<String>) int
          public class         | public final class                | Api: is extensible
          public class         | public abstract class             | Api: is instantiable
          String name          | String name, int size             | Spec: new(String)
          void changed();      | void changed(); void gone();      | must implement gone()
          ON, OFF              | ON                                | static OFF Api.Mode
          exports braid.m;     | exports braid.m to other;         | exports braid.m
          """)
  void aBreakIsFound(String before, String after, String finding) throws IOException {
    assertThat(breaksOf(before, after)).anyMatch(line -> line.endsWith(finding));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          String name) {}  | String name, int size) { public Spec(String name) { this(name, 0); } }
          void changed();  | void changed(); default void gone() {}
          void changed();  | default void changed() {}
          ON, OFF          | ON, OFF, AUTO
          exports braid.m; | exports braid.m; exports braid.n to other;
          """)
  void anAdditionIsNoBreak(String before, String after) throws IOException {
    assertThat(breaksOf(before, after)).isEmpty();
  }

  private List<String> breaksOf(String before, String after) throws IOException {
    assertThat(MODULE + TYPES).contains(before);
    Baseline released = api(MODULE, TYPES);
    return PublicApi.breaks(
        released, api(MODULE.replace(before, after), TYPES.replace(before, after)));
  }

  private Baseline api(String module, String types) throws IOException {
    Path sources = directory.resolve("m/src/main/java");
    Files.writeString(
        Files.createDirectories(sources.resolve("braid/m")).resolve("Api.java"), types);
    Files.writeString(sources.resolve("module-info.java"), module);
    Files.writeString(directory.resolve("pom.xml"), "<module>m</module>");
    return PublicApi.of(directory);
  }
}
