package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.EventFd;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The bindings of the kernel are those of x86-64.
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

  @Test
  void theLibraryRefusesAnotherProcessorAtItsFirstSystemCall() throws Exception {
    List<String> command = BraidJvm.command(List.of("-Dos.arch=aarch64"));
    command.set(command.size() - 1, LibraryUser.class.getName());
    Process user = new ProcessBuilder(command).redirectErrorStream(true).start();
    assertThat(user.inputReader().lines().toList())
        .first()
        .asString()
        .endsWith("only on Linux on x86-64, and this Java runtime is for Linux on aarch64");
    assertThat(user.waitFor()).isEqualTo(1);
  }

  /// A program that uses the library.
  static final class LibraryUser {
    static void main() {
      EventFd.create().close();
    }
  }
}
