package braid.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `./dev VERB --help` prints a file, so that it needs no build. This module has the programs
/// behind most verbs on its class path.
class HelpFilesTest {
  @ParameterizedTest
  @CsvSource({
    "bench.txt, braid.bench.Bench, ring",
    "bench-all.txt, braid.bench.all.BenchAll, --help",
    "conformance.txt, braid.vm.conformance.Judgement, --help",
    "soak.txt, braid.tck.hostile.Soak, --help",
    "soak-cluster.txt, braid.vm.demo.ClusterSoak, --help"
  })
  void theFileIsTheProgramsHelp(String file, String main, String first) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classPath = System.getProperty("java.class.path");
    Path printed = Path.of("target", file).toAbsolutePath();
    Process program =
        new ProcessBuilder(java, "-cp", classPath, main, first, "--help")
            .redirectOutput(printed.toFile())
            .start();

    assertThat(program.waitFor()).isZero();
    assertThat(Path.of("../../dev.d/help", file))
        .as("the help has changed, so copy %s to dev.d/help", printed)
        .hasSameTextualContentAs(printed);
  }
}
