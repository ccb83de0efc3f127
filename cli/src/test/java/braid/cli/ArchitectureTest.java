package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The bindings of the kernel are those of x86-64.
@Tag("real")
class ArchitectureTest {
  @Test
  void anotherProcessorIsRefusedInOneLine() throws Exception {
    Process braid =
        new ProcessBuilder(BraidJvm.command(List.of("-Dos.arch=aarch64"), "node", "--help"))
            .redirectErrorStream(true)
            .start();
    assertThat(braid.inputReader().lines())
        .containsExactly("braid: runs only on x86-64, and this Java runtime is for aarch64");
    assertThat(braid.waitFor()).isEqualTo(2);
  }
}
