package braid.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// `./dev sim --help` prints a file, so that it needs no build.
class SimHelpTest {
  @Test
  void theFileIsTheProgramsHelp() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classPath = System.getProperty("java.class.path");
    Path printed = Path.of("target", "sim.txt").toAbsolutePath();
    Process program =
        new ProcessBuilder(java, "-cp", classPath, Sim.class.getName(), "--help")
            .redirectOutput(printed.toFile())
            .start();

    assertThat(program.waitFor()).isZero();
    assertThat(Path.of("../../dev.d/help", "sim.txt"))
        .as("the help has changed, so copy %s to dev.d/help", printed)
        .hasSameTextualContentAs(printed);
  }
}
