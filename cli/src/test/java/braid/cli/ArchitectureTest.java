package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The bindings of the kernel are those of x86-64.
@Tag("real")
class ArchitectureTest {
  @Test
  void anotherProcessorIsRefusedInOneLine() throws Exception {
    Process braid =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Dos.arch=aarch64",
                "-cp",
                System.getProperty("java.class.path"),
                Braid.class.getName(),
                "node",
                "--help")
            .redirectErrorStream(true)
            .start();
    assertThat(braid.inputReader().lines())
        .containsExactly("braid: runs only on x86-64, and this Java runtime is for aarch64");
    assertThat(braid.waitFor()).isEqualTo(2);
  }
}
