package braid.vm.interactive;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import braid.port.text.ShellWord;
import braid.vm.Child;
import braid.vm.GuestFiles;
import braid.vm.Testbed;
import braid.vm.debian.DebianPackage;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// `./dev vm --disk` with an image like Debian's genericcloud, as an ordinary user runs it. The
/// user's scripts are in `vm-cloud.sh`.
@Tag("real")
@Tag("long")
@Tag("debian")
class CloudGuestTest {
  private static final Path IMAGE = GuestFiles.here().debian("cloud.img");
  private static final int BOOT_CODE_BYTES = 440;

  /// Root's home is closed to others. In this mount namespace it has only the checkout and the
  /// cache, if they are there. The TUN device gets the mode that udev gives it.
  private static final String AS_ORDINARY_USER =
      """
      exec 3<"$CHECKOUT" 4<"$BRAID_CACHE"
      mount -t tmpfs -o mode=755 home "$HOME"
      mkdir -p "$CHECKOUT" "$BRAID_CACHE"
      mount --no-canonicalize --bind /proc/self/fd/3 "$CHECKOUT"
      mount --no-canonicalize --bind /proc/self/fd/4 "$BRAID_CACHE"
      mount -t tmpfs net /dev/net
      mknod -m 666 /dev/net/tun c 10 200
      chown -hR 65534 "$TARGET"
      cd "$CHECKOUT"
      HOME=$TARGET exec setpriv --reuid=65534 --regid=65534 --clear-groups "$@" 3<&- 4<&-
      """;

  /// The user's build directory. After a failure it stays, with the cluster's logs.
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path target;

  private Testbed testbed;
  private Path disk;
  private Path deb;

  private record Run(int status, String output) {}

  @BeforeEach
  void prepare(TestInfo test) throws IOException {
    String name = test.getTestMethod().orElseThrow().getName();
    testbed = Testbed.open(Path.of("target", "logs", "cloud-guest", name));
    Files.createSymbolicLink(target.resolve("app"), Checkout.ROOT.resolve("target/app"));
    deb = Files.copy(DebianPackage.file(), target.resolve("braid_1.deb"));
    // An unchanged disk proves nothing unless the user may write it.
    disk = target.resolve("cloud.img");
    Testbed.run(List.of("cp", "--sparse=always", IMAGE.toString(), disk.toString()));
  }

  @AfterEach
  void close() throws IOException {
    // JUnit would warn about a link that leaves its directory.
    Files.delete(target.resolve("app"));
    testbed.close();
  }

  @Test
  void theFrontEndFollowsAPulledCable() throws IOException {
    Run run = run("one_device", "--front-end");

    assertThat(run.output).contains("all checks hold", "alpha's bond all: lan -> ");
    assertThat(run.status).isZero();
    assertThat(Files.mismatch(disk, IMAGE)).as("the first changed byte").isEqualTo(-1);
  }

  @Test
  void theFrontEndHasADeviceForEachNicAfterARebootAndAFailingScriptFailsTheCommand() {
    Run run = run("per_nic", "--front-end", "--per-nic");

    assertThat(run.output).contains("all checks hold");
    assertThat(run.status).as("the script's own status").isEqualTo(42);
  }

  @Test
  void anImageWithOnlyAUefiLoaderTakesCommandsAndALogin() throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(disk.toFile(), "rw")) {
      file.write(new byte[BOOT_CODE_BYTES]);
    }

    Run run = run("takes_commands");

    assertThat(run.output).contains("all checks hold", "Log in as tester");
    assertThat(run.status).isZero();
  }

  @Test
  void anImageWithoutCloudInitIsRefused() {
    String rootFileSystem = disk + "?offset=" + (32 << 20);
    String request = "write /dev/null /etc/cloud/cloud-init.disabled";
    Testbed.run(List.of("debugfs", "-w", "-R", request, rootFileSystem));

    assertRefused(run("true"), "no cloud-init in it has read the NoCloud seed");
  }

  @Test
  void aFailedInstallationShowsWhatDpkgSaid() throws IOException {
    Files.writeString(deb, "This is no package.");

    assertRefused(run("true", "--front-end"), "could not be installed", "dpkg-deb: error");
  }

  private static void assertRefused(Run run, String... cause) {
    assertThat(run.output).contains(cause).doesNotContain("all checks hold");
    assertThat(run.status).isEqualTo(1);
  }

  /// @param function of the script
  private Run run(String function, String... options) {
    // This class path is that of ./dev. The test's own has files that only root may read.
    Path built = Checkout.ROOT.resolve("test-vms/target");
    List<String> vm =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Dbraid.app=" + target.resolve("app"),
            "-cp",
            built.resolve("classes") + ":" + built.resolve("dependency/*"),
            VmCommand.class.getName());
    List<String> command = new ArrayList<>(List.of("env", "VM=" + ShellWord.line(vm)));
    command.addAll(List.of("CASE=" + function, "TARGET=" + target, "CHECKOUT=" + Checkout.ROOT));
    command.add("BRAID_CACHE=" + GuestFiles.here().cache());
    command.addAll(List.of("unshare", "--mount", "sh", "-ec", AS_ORDINARY_USER, "sh"));
    command.addAll(vm);
    command.addAll(List.of("--cluster", "--wiring", "namespaces", "--disk", disk.toString()));
    command.addAll(List.of("--run", Checkout.ROOT + "/test-vms/src/test/sh/vm-cloud.sh"));
    command.addAll(List.of(options));
    Child child = testbed.start("vm", null, command);
    int status = child.awaitExit(Duration.ofMinutes(30));
    return new Run(status, String.join("\n", child.console().lines()));
  }
}
