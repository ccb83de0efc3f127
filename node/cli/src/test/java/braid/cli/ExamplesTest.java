package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.config.NodeYaml;
import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The configurations that people copy are right: those in examples/, the one in the package, and
/// the ones in the first pages of the docs.
class ExamplesTest {
  private static final Path ROOT = Checkout.ROOT;

  static List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(ROOT.resolve("examples"))) {
      return Stream.concat(
              all.filter(file -> file.toString().endsWith(".yaml")),
              Stream.of(ROOT.resolve("packaging/debian/braid.yaml")))
          .toList();
    }
  }

  /// `auto` needs a host with a default route.
  private static String anywhere(String yaml) {
    return yaml.replace("packet: auto", "packet: eth0");
  }

  @ParameterizedTest
  @MethodSource("files")
  void eachIsTakenAsItStands(Path file, @TempDir Path folder) throws IOException {
    Path copy = Files.writeString(folder.resolve("braid.yaml"), anywhere(Files.readString(file)));
    assertThat(NodeYaml.read(copy).guests()).isNotEmpty();
  }

  @Test
  void soAreThoseOfTheFirstPage(@TempDir Path folder) throws IOException {
    String page = Files.readString(ROOT.resolve("docs/start.md"));
    String[] blocks = page.split("```yaml\n", -1);
    assertThat(blocks).hasSizeGreaterThan(1);
    for (int i = 1; i < blocks.length; i++) {
      String yaml = anywhere(blocks[i].substring(0, blocks[i].indexOf("```")));
      Path copy = Files.writeString(folder.resolve("braid.yaml"), yaml);
      assertThat(NodeYaml.read(copy).guests()).as("block %d", i).isNotEmpty();
    }
  }
}
