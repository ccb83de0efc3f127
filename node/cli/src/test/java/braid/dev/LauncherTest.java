package braid.dev;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What the start script of `braid` gives to Java.
class LauncherTest {
  @TempDir Path home;

  @BeforeEach
  void writeRuntime() throws IOException {
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25\"");
    Files.createDirectory(home.resolve("bin"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"LANG=", "LC_ALL=C", "LANG=xx_XX.UTF-8", "LANG=C.UTF-8 LC_TIME=xx_XX"})
  void pathsAreInUtf8WhereTheLocaleWouldAllowOnlyAscii(String locale) throws IOException {
    String java = System.getProperty("java.home") + "/bin/java";

    assertThat(launch("exec '" + java + "' -XshowSettings:properties -version", "export " + locale))
        .contains("sun.jnu.encoding = UTF-8");
  }

  @ParameterizedTest
  @CsvSource({
    "node --config /etc/braid/guest.yaml, 2, QEMU, tsc hpet acpi_pm, true",
    "node --config /etc/braid/guest.yaml, 2, QEMU, kvm-clock tsc acpi_pm, false",
    "node --config /etc/braid/guest.yaml, 2, Dell Inc., tsc hpet acpi_pm, false",
    "node --config /etc/braid/guest.yaml, 1, Dell Inc., tsc hpet acpi_pm, true",
    "node, 2, QEMU, tsc hpet acpi_pm, true",
    "guest, 2, QEMU, tsc hpet acpi_pm, true",
    "node, 1, QEMU, tsc hpet acpi_pm, false",
    "node, 2, QEMU, kvm-clock tsc acpi_pm, false",
    "node, 2, Dell Inc., tsc hpet acpi_pm, false"
  })
  void c1CompilesAloneWhereC2WouldHarm(
      String command, int processors, String vendor, String clocks, boolean alone)
      throws IOException {
    Files.writeString(home.resolve("sys_vendor"), vendor);
    Files.writeString(home.resolve("available_clocksource"), clocks);

    String options =
        launch(
            "echo \"$@\"",
            """
            nproc() { echo %d; }
            grep() { case $3 in /sys/*) set -- "$1" "$2" "${3##*/}" ;; esac; command grep "$@"; }
            set -- %s
            """
                .formatted(processors, command));

    assertThat(options.contains("-Dbraid.front-end=true")).isEqualTo(command.endsWith(".yaml"));
    assertThat(options.contains("-XX:TieredStopAtLevel=1")).isEqualTo(alone);
  }

  /// Runs the launcher after some commands, with a script in place of Java.
  private String launch(String java, String before) throws IOException {
    Files.setAttribute(
        Files.writeString(home.resolve("bin/java"), "#!/bin/sh\n" + java), "unix:mode", 0755);
    String script = before + "\nBRAID_JAVA=$PWD; . \"$0\"";
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", script, Checkout.file("dev.d/braid").toString());
    shell.environment().keySet().removeIf(name -> name.matches("LANG|LC_.*"));
    try (var output =
        shell.directory(home.toFile()).redirectErrorStream(true).start().inputReader()) {
      return output.readAllAsString();
    }
  }
}
