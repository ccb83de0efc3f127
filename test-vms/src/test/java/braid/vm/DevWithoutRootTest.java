package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What `./dev` tells an ordinary user. The part `rootless` builds and runs as such a user.
@Tag("real")
@Tag("extended")
class DevWithoutRootTest {
  @TempDir Path checkout;

  @BeforeEach
  void copyTheScriptToAMachineWithoutPackages() throws IOException {
    Testbed.run(List.of("cp", "-r", "../dev", "../dev.d", "../pom.xml", checkout.toString()));
    program("dpkg-query", "exit 1");
    program("mvn", "echo Apache Maven 3.10.0");
    program("sudo", "echo \"sudo got: $*\"; exit 1");
  }

  @Test
  void oneCommandInstallsThePackagesOfTheBuildAndOfTheGuests() {
    String output = asUser("./dev demo");

    assertThat(output.lines().filter(line -> line.contains("apt-get install")))
        .singleElement()
        .asString()
        .contains(" gcc ", " qemu-system-x86 ", " squashfs-tools ");
    assertThat(output).doesNotContain("Run it now?", "sudo got").endsWith("exit 1\n");
  }

  @Test
  void onATerminalSudoRunsOnlyAfterAYes() {
    String demo = " | script -qec './dev demo' /dev/null";

    assertThat(asUser("echo y" + demo))
        .contains("sudo got: sh -c apt-get update && apt-get install");
    assertThat(asUser("echo" + demo)).contains("Run it now?").doesNotContain("sudo got");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"demo migrate", "conformance all", "conformance driver:dpdk", "test --all"})
  void whatNeedsRootSaysSoFirst(String arguments) {
    assertThat(asUser("./dev " + arguments))
        .containsPattern("^\\[dev] error: .* needs? root")
        .endsWith("exit 1\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"cache", "cache/guest", "target", "node/cli/target/classes"})
  void aDirectoryOfAnotherUserIsNamedWithTheRemedy(String name) throws IOException {
    Path directory = Files.createDirectories(checkout.resolve(name));
    Files.setAttribute(directory, "unix:uid", 65534);
    Files.setAttribute(directory, "unix:mode", 0755);

    assertThat(asUser("./dev demo"))
        .contains(directory + " belongs to", "chown -R")
        .endsWith("exit 1\n");
  }

  @Test
  void forbiddenUserNamespacesGetARemedyWithoutSysctl() {
    assertThat(asUser("unshare --user ./dev demo --wiring namespaces"))
        .contains("may not use user namespaces", "remedy:")
        .doesNotContain("sysctl")
        .endsWith("exit 1\n");
  }

  @Test
  void theLastLinesOfATestRunSayWhatWasLeftOut() throws IOException {
    program("dpkg-query", "echo installed");
    // This file is sourced last.
    Files.writeString(checkout.resolve("dev.d/doctor.sh"), "run_part() { echo part $1; }");

    assertThat(asUser("./dev test"))
        .containsSubsequence("part unprivileged", "Left out", "this user is not root", "0 failed")
        .endsWith("exit 0\n");
  }

  private void program(String name, String script) throws IOException {
    Path file = Files.createDirectories(checkout.resolve("bin")).resolve(name);
    Files.setAttribute(Files.writeString(file, "#!/bin/sh\n" + script + "\n"), "unix:mode", 0755);
  }

  /// Returns the script's output, and in the last line its exit status.
  private String asUser(String script) {
    List<String> command = new ArrayList<>(SandboxTest.AS_USER);
    command.addAll(
        List.of(
            "env",
            "--chdir=" + checkout,
            "PATH=" + checkout + "/bin:/usr/bin:/bin",
            "BRAID_CACHE=" + checkout + "/cache",
            "JAVA_HOME=" + System.getProperty("java.home"),
            "sh",
            "-c",
            script + "; echo exit $?"));
    return Testbed.run(command);
  }
}
