package braid.vm.interactive;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.text.ShellWord;
import braid.vm.Child;
import braid.vm.GuestFiles;
import braid.vm.JavaProcess;
import braid.vm.Testbed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `./dev vm --run` with images that do not boot in the usual way.
@Tag("real")
@Tag("long")
@Tag("debian")
class OwnImageTest {
  /// Leaves only a UEFI loader under the name in `$2`, and neither bash nor sudo.
  private static final String AS_INSTALLED =
      """
      cp --sparse=always "$0" "$1"
      head -c 440 /dev/zero | dd of="$1" conv=notrunc status=none
      mmd -i "$1@@4M" ::EFI/debian
      mmove -i "$1@@4M" ::EFI/BOOT/BOOTX64.EFI "::EFI/debian/$2"
      for program in bash sudo; do debugfs -w -R "rm /usr/bin/$program" "$1?offset=33554432"; done
      """;

  @TempDir Path target;

  private record Run(int status, String output) {}

  @Test
  void anInstalledUefiDiskWithoutBashBootsShowsItsProgressAndHasALogin() throws IOException {
    String script =
        """
        vm exec guest -- su tester -c 'echo "logged in as $(id -un)"'
        vm exec guest -- cat /etc/doas.conf
        vm exec guest -- getent hosts pc1
        """;

    Run run = run(script, "--disk", installedDisk("grubx64.efi"));

    assertThat(run.output)
        .contains("logged in as tester", "permit nopass tester", "10.77.0.21")
        .containsPattern("Still waiting: The guest's (kernel|services|cloud-init)")
        .doesNotContain("boot loader");
    assertThat(run.status).isZero();
  }

  @Test
  void aUefiDiskWithAnUnknownLoaderGetsTheCauseAndARemedy() throws IOException {
    Run run = run("", "--disk", installedDisk("unknown.efi"));

    assertThat(run.output).contains("no boot entries", "grub-install --removable");
    assertThat(run.status).isEqualTo(1);
  }

  /// The real panic cannot be provoked, so this guest prints its message in each boot.
  @Test
  void thePanicAboutTheTimerIsFollowedByFurtherBoots() throws IOException {
    String panic = "echo Kernel panic - not syncing: timer doesn\\'t work; /bin/sleep 600";

    Run run = run("", "--append", "rdinit=/bin/sh -- -c \"" + panic + "\"");

    assertThat(run.output.lines().filter(line -> line.contains("boots again"))).hasSize(4);
    assertThat(run.output).contains("Add no_timer_check").doesNotContain("cloud-init", "loader");
    assertThat(run.status).isEqualTo(1);
  }

  private String installedDisk(String loader) {
    String disk = target.resolve("disk.img").toString();
    String image = GuestFiles.here().debian("cloud.img").toString();
    Testbed.run(List.of("sh", "-ec", AS_INSTALLED, image, disk, loader));
    return disk;
  }

  private Run run(String lines, String... options) throws IOException {
    List<String> jvm = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1"));
    if (System.getProperty("braid.app") != null) {
      jvm.add("-Dbraid.app=" + System.getProperty("braid.app"));
    }
    List<String> vm = JavaProcess.line(VmScriptTest.Main.class, jvm, target.toString());
    Path script = target.resolve("script");
    Files.writeString(
        script, "#!/bin/sh -e\nvm() { " + ShellWord.line(vm) + " \"$@\" </dev/null; }\n" + lines);
    Files.setAttribute(script, "unix:mode", 0755);
    List<String> command = new ArrayList<>(vm);
    command.addAll(List.of("--wiring", "namespaces", "--run", script.toString()));
    command.addAll(List.of(options));
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "own-image"))) {
      Child child = testbed.start(target.getFileName().toString(), null, command);
      int status = child.awaitExit(Duration.ofMinutes(20));
      return new Run(status, String.join("\n", child.console().lines()));
    }
  }
}
