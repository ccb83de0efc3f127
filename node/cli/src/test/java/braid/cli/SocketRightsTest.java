package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.control.ControlServer;
import braid.control.TestNode;
import braid.control.health.Condition;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.SocketSpec;
import braid.daemon.host.SocketReach;
import braid.kernel.socket.SocketAccess;
import braid.kernel.socket.SocketFolder;
import braid.kernel.socket.UnixListener;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Who can connect to the sockets that a node makes: no other user, whatever the umask is; and who
/// may connect gets there.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("real")
class SocketRightsTest {
  /// Tries every socket in a directory, again and again, as `nobody`; prints those that let it in.
  private static final String INTRUDER =
      """
      use Socket; $| = 1; print "ready\\n";
      while (!-e "$ARGV[0]/stop") {
        for my $file (glob("$ARGV[0]/* $ARGV[0]/.[a-z0-9]* $ARGV[0]/.[a-z0-9]*/*")) {
          socket(my $s, AF_UNIX, SOCK_STREAM, 0);
          print "in by $file\\n" if connect($s, pack_sockaddr_un($file));
        }
      }
      """;

  private static final int ROUNDS = 300;

  @TempDir Path dir;

  private int umask;

  @BeforeEach
  void open() throws IOException {
    Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
    umask = umask(0);
  }

  @AfterEach
  void restore() {
    umask(umask);
  }

  /// Of the whole process.
  private static int umask(int mask) {
    Linker linker = Linker.nativeLinker();
    MethodHandle call =
        linker.downcallHandle(
            linker.defaultLookup().find("umask").orElseThrow(),
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    try {
      return (int) call.invokeExact(mask);
    } catch (Throwable e) {
      throw new AssertionError(e);
    }
  }

  private static GroupPrincipal group(String name) throws IOException {
    return FileSystems.getDefault()
        .getUserPrincipalLookupService()
        .lookupPrincipalByGroupName(name);
  }

  private static String rights(Path path) throws IOException {
    PosixFileAttributes file = Files.readAttributes(path, PosixFileAttributes.class);
    return file.owner()
        + ":"
        + file.group()
        + " "
        + PosixFilePermissions.toString(file.permissions());
  }

  private interface Making {
    void once(Path path) throws IOException;
  }

  /// The sockets that a user who is neither the owner nor in the group got into.
  private List<String> intrusions(Making making) throws Exception {
    Process intruder =
        new ProcessBuilder(
                "setpriv",
                "--reuid=65534",
                "--regid=65534",
                "--clear-groups",
                "perl",
                "-e",
                INTRUDER,
                dir.toString())
            .redirectErrorStream(true)
            .start();
    try (var said = intruder.inputReader(StandardCharsets.UTF_8)) {
      assertThat(said.readLine()).isEqualTo("ready");
      for (int i = 0; i < ROUNDS; i++) {
        making.once(dir.resolve("guest.sock"));
      }
      Files.createFile(dir.resolve("stop"));
      return said.lines().toList();
    } finally {
      intruder.destroyForcibly();
    }
  }

  @Test
  void nobodyElseGetsInWhileAGuestsSocketIsMade() throws Exception {
    SocketAccess access = new SocketAccess(null, group("daemon"), false, 0660);
    assertThat(intrusions(path -> UnixListener.listen(path, access).close())).isEmpty();
    SocketAccess all = new SocketAccess(null, null, false, 0666);
    Files.delete(dir.resolve("stop"));
    assertThat(intrusions(path -> UnixListener.listen(path, all).close()))
        .as("the intruder is awake")
        .isNotEmpty();
  }

  @Test
  void nobodyElseGetsInWhileTheControlSocketIsMade() throws Exception {
    try (TestNode node = new TestNode()) {
      assertThat(intrusions(path -> ControlServer.open(path, node).close())).isEmpty();
    }
  }

  @Test
  void aSocketHasOwnerGroupAndModeAsConfigured() throws IOException {
    Path path = dir.resolve("s");
    GuestSpec guest =
        GuestSpec.option(
            "vm1=" + path + ",nic=a0,socket-owner=nobody,socket-group=daemon,socket-mode=600");
    try (UnixListener _ = UnixListener.listen(path, guest.access().resolve(guest, "here"))) {
      assertThat(rights(path)).isEqualTo("nobody:daemon rw-------");
    }
    GuestSpec numbers = GuestSpec.option("vm1=" + path + ",nic=a0,socket-group=12345");
    try (UnixListener _ = UnixListener.listen(path, numbers.access().resolve(numbers, "here"))) {
      assertThat(rights(path)).isEqualTo("root:12345 rw-rw----");
    }
  }

  @Test
  void withoutConfigurationItIsForTheGroupOfLibvirtsQemuWhereThereIsOne() throws IOException {
    Path path = dir.resolve("s");
    List<String> groups = Files.readAllLines(Path.of("/etc/group"));
    String usual =
        SocketSpec.GROUPS.stream()
            .filter(name -> groups.stream().anyMatch(line -> line.startsWith(name + ":")))
            .findFirst()
            .orElse("root");
    GuestSpec guest = GuestSpec.option("vm1=" + path + ",nic=a0");
    try (UnixListener _ = UnixListener.listen(path, guest.access().resolve(guest, "here"))) {
      assertThat(rights(path)).isEqualTo("root:" + usual + " rw-rw----");
    }
  }

  @Test
  void directoriesAreOpenForGuestsAndShutForOperatorsUnderAnyUmask() throws IOException {
    for (int mask : new int[] {0, 022, 077}) {
      umask(mask);
      Path run = dir.resolve("run" + mask);
      SocketFolder.shut(run.resolve("control/node.sock"));
      SocketFolder.open(run.resolve("vm1.sock"));
      assertThat(rights(run)).isEqualTo("root:root rwxr-xr-x");
      assertThat(rights(run.resolve("control"))).isEqualTo("root:root rwxr-x---");
    }
    Path there = Files.createDirectory(dir.resolve("there"));
    Files.setPosixFilePermissions(there, PosixFilePermissions.fromString("rwx--x---"));
    SocketFolder.open(there.resolve("s"));
    assertThat(rights(there)).as("not ours to change").isEqualTo("root:root rwx--x---");
    Files.createFile(dir.resolve("file"));
    assertThatThrownBy(() -> SocketFolder.open(dir.resolve("file/s")))
        .isInstanceOf(IOException.class);
  }

  @Test
  void aDirectoryThatTheGroupCannotEnterIsSaidWithItsRemedy() throws IOException {
    Path shut = Files.createDirectory(dir.resolve("shut"));
    Path socket = Files.createDirectory(shut.resolve("in")).resolve("s");
    SocketSpec daemons = new SocketSpec(null, "daemon", 0660);
    SocketAccess access = new SocketAccess(null, group("daemon"), false, 0660);
    Files.setPosixFilePermissions(shut, PosixFilePermissions.fromString("rwxr-x---"));
    assertThat(SocketReach.of(socket, daemons, access).closed().map(Condition::line))
        .contains(
            "group daemon may connect to guests' sockets in %s but not enter %s. Put the sockets where it can, as in /run/braid, or 'chmod o+x %s'"
                .formatted(socket.getParent(), shut, shut));
    Files.setPosixFilePermissions(shut, PosixFilePermissions.fromString("rwx-----x"));
    assertThat(SocketReach.of(socket, daemons, access).closed()).isEmpty();
    SocketAccess roots = new SocketAccess(null, group("root"), false, 0660);
    assertThat(SocketReach.of(socket, new SocketSpec(null, "root", 0660), roots).closed())
        .as("the directory's group has fewer rights than others")
        .isPresent();
    assertThat(SocketReach.of(socket, SocketSpec.DEFAULT, SocketAccess.OWN).closed())
        .as("QEMU may be run by root")
        .isEmpty();
  }
}
