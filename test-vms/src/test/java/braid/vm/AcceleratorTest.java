package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The trial boot that decides about KVM, with scripts in place of QEMU.
class AcceleratorTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"echo failed to set MSR; exit 134", "exec sleep 60", "exit 0"})
  void aKvmThatAbortsOrHangsOrResetsIsNotUsed(String script) throws IOException {
    assertThat(Accelerator.tryKvm(qemu(script), Path.of("vmlinux"), Duration.ofSeconds(1)))
        .isEqualTo(Accelerator.EMULATION);
  }

  @Test
  void aKvmThatBootsOnlyOneProcessorIsNotUsed() throws IOException {
    Path qemu = qemu("case $* in *'-smp 2'*) ;; *) echo Unable to mount root fs ;; esac");

    assertThat(Accelerator.tryKvm(qemu, Path.of("vmlinux"), Guest.BOOT))
        .isEqualTo(Accelerator.EMULATION);
  }

  @Test
  void onlyAKvmGuestsFailureNamesTheVariable() {
    TestbedException silent = new TestbedException("no line");

    assertThat(Accelerator.KVM.explain(silent)).hasMessageContainingAll("no line", "BRAID_KVM=off");
    assertThat(Accelerator.EMULATION.explain(silent)).isSameAs(silent);
  }

  /// The real QEMU gets all arguments but the first two, which ask for KVM.
  @Test
  @Tag("real")
  @Tag("sockets")
  @Tag("extended")
  void aKernelThatBootsPassesTheTrial() throws IOException {
    GuestFiles files = GuestFiles.here();
    Path qemu = qemu("shift 2; exec '" + files.qemu10() + "' -accel tcg \"$@\"");

    assertThat(Accelerator.tryKvm(qemu, files.kernel(), Guest.BOOT)).isEqualTo(Accelerator.KVM);
  }

  private Path qemu(String script) throws IOException {
    Path file = Files.writeString(directory.resolve("qemu"), "#!/bin/sh\n" + script + "\n");
    return Files.setAttribute(file, "unix:mode", 0755);
  }
}
