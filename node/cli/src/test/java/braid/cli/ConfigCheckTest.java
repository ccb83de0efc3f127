package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.ControlServer;
import braid.control.TestNode;
import braid.daemon.config.MacAddresses;
import braid.directory.FileDirectory;
import braid.kernel.socket.UnixListener;
import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.PemFiles;
import braid.pki.Validity;
import braid.port.Clock;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `braid config check` sees what a node would stumble over: place, what it means and the remedy in
/// one line, exit code 2; and prints "good" when all is well.
@Tag("real")
class ConfigCheckTest {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Instant NOW = Instant.now();

  @TempDir Path dir;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private Identity authority;

  @BeforeEach
  void certificates() {
    authority = Certificates.authority("lab", Validity.days(NOW, 10), RANDOM);
    PemFiles.write(dir, PemFiles.AUTHORITY, authority, false);
    issue("alpha", NOW);
    issue("beta", NOW);
  }

  private void issue(String node, Instant from) {
    Identity issued = Certificates.issue(authority, node, Validity.days(from, 5), RANDOM);
    PemFiles.write(dir, node, issued, true);
  }

  private int check(String text) throws IOException {
    // A node that answers at the machine's default control socket would change what is checked.
    String own = text.contains(";control:") ? text : text + ";control: control.sock";
    Path file = Files.writeString(dir.resolve("braid.yaml"), own.replace(';', '\n'));
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    return Braid.commandLine("config")
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute("config", "check", file.toString());
  }

  private void good(String text) throws IOException {
    assertThat(check(text)).as("%s", err).isZero();
    assertThat(out.toString()).contains("good");
  }

  private void refused(String text, String... parts) throws IOException {
    assertThat(check(text)).isEqualTo(2);
    assertThat(err.toString().lines()).hasSize(1);
    assertThat(err.toString()).startsWith("braid: " + dir.resolve("braid.yaml")).contains(parts);
    assertThat(err.toString()).doesNotContain("Exception").doesNotContain("java.");
    assertThat(out.toString()).isEmpty();
  }

  private static String guest(String more) {
    return "node: alpha;nics:;  a0: {tap: brd-nosuch0"
        + more
        + "};guests:;  vm1: {socket: s, nic: a0}";
  }

  private static String fabric(String files) {
    return guest("") + ";directory: {path: d};fabric: {listen: '127.0.0.1:0', " + files + "}";
  }

  @Test
  void certificatesBesideTheFileAreFoundAndGood() throws IOException {
    good(fabric("ca: ca.pem, cert: alpha.pem, key: alpha.key"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ca: ca.pem, cert: none.pem, key: alpha.key | none.pem: no such file. Correct the path",
        "ca: none.pem, cert: alpha.pem, key: alpha.key | none.pem: no such file",
        "ca: ca.pem, cert: alpha.pem, key: none.key | none.key: no such file",
        "ca: ca.pem, cert: alpha.pem, key: beta.key | the key does not belong to",
        "ca: ca.pem, cert: beta.pem, key: beta.key | the certificate is for beta, this node is"
            + " alpha",
        "ca: ca.pem, cert: ca.pem, key: ca.key | of the authority 'lab', not of a node",
        "ca: ca.pem, cert: old.pem, key: old.key | the certificate expired at",
        "ca: ca.pem, cert: young.pem, key: young.key | the certificate is valid only from",
        "ca: other.pem, cert: alpha.pem, key: alpha.key | no authority of",
        "ca: ca.pem, cert: '.', key: alpha.key | cannot be read: it is a directory",
        "ca: ca.pem, cert: braid.yaml, key: alpha.key | holds no certificate",
        "ca: ca.pem, cert: alpha.pem, key: open.key | everybody on this machine can read this key",
      })
  void certificatesThatCannotBeUsed(String files, String message) throws IOException {
    Identity other = Certificates.authority("other", Validity.days(NOW, 10), RANDOM);
    PemFiles.write(dir.resolve("other.pem"), other.certificate(), true);
    Identity old =
        Certificates.authority("lab", Validity.days(NOW.minus(Duration.ofDays(20)), 60), RANDOM);
    PemFiles.write(
        dir,
        "old",
        Certificates.issue(old, "alpha", Validity.days(NOW.minus(Duration.ofDays(19)), 5), RANDOM),
        true);
    PemFiles.write(
        dir,
        "young",
        Certificates.issue(old, "alpha", Validity.days(NOW.plus(Duration.ofDays(9)), 5), RANDOM),
        true);
    Path open = Files.copy(dir.resolve("alpha.key"), dir.resolve("open.key"));
    Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rw-r--r--"));
    refused(fabric(files), "braid.yaml:7: ", message);
  }

  @Test
  void addressesThatThisMachineDoesNotHaveOrThatAreTaken() throws IOException {
    String files = "ca: ca.pem, cert: alpha.pem, key: alpha.key";
    refused(
        fabric(files).replace("127.0.0.1:0", "192.0.2.1:7440"),
        "fabric cannot listen at 192.0.2.1:7440: this machine does not have that address");
    refused(guest("") + ";metrics: nohost.invalid:9440", ":6: no host is called 'nohost.invalid'");
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String at = "127.0.0.1:" + taken.getLocalPort();
      refused(
          guest("") + ";metrics: " + at, ":6: metrics cannot listen at " + at + ": it is in use");
      // Of a node that runs it may be its own.
      Path control = dir.resolve("c");
      try (TestNode node = new TestNode();
          ControlServer _ = ControlServer.open(control, node)) {
        String mine = guest("").replace("alpha", "node-a") + ";control: c;metrics: " + at;
        good(mine);
        refused(mine.replace("node-a", "node-b"), "it is in use");
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "brd-nosuch0 | lo | :3: the TAP of nic 'a0' is lo, an interface that is not a TAP",
        "brd-nosuch0} | brd-nosuch0, bridge: lo} | :3: the bridge of nic 'a0' is lo, which exists"
            + " and is not a bridge",
        "brd-nosuch0} | brd-nosuch0, bridge: br, uplink: nosuch7} | :3: the uplink of nic 'a0' is"
            + " nosuch7, and there is no such interface",
        "brd-nosuch0} | brd-nosuch0, bridge: br, uplink: lo} | :3: the uplink of nic 'a0' is lo,"
            + " which is the loopback",
        "tap: brd-nosuch0 | packet: nosuch7 | :3: the uplink of nic 'a0' is nosuch7, and there is",
        "tap: brd-nosuch0 | macvtap: nosuch7 | :3: the uplink of nic 'a0' is nosuch7, and there is",
        "tap: brd-nosuch0 | packet: lo | :3: the uplink of nic 'a0' is lo, which is the loopback",
      })
  void interfacesThatCannotBeUsed(String before, String after, String message) throws IOException {
    refused(guest("").replace(before, after), message);
  }

  @Test
  void usersAndGroupsThatThisMachineDoesNotHave() throws IOException {
    refused(
        guest("").replace("socket: s", "socket: s, socket-group: qemus"),
        ":5: 'socket-group' of guest vm1 is 'qemus', and this machine has no such group. 'getent"
            + " group'");
    refused(
        guest("").replace("socket: s", "socket: s, socket-owner: qemus"),
        ":5: 'socket-owner' of guest vm1 is 'qemus', and this machine has no such user. 'getent"
            + " passwd'");
  }

  @Test
  void aDirectoryThatTheGuestsGroupCannotEnterIsAWarning() throws IOException {
    String text = guest("").replace("socket: s", "socket: s, socket-group: daemon");
    good(text);
    assertThat(out.toString())
        .contains("warning: group daemon may connect to guests' sockets in " + dir)
        .contains("'chmod o+x " + dir + "'");
    Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwx--x--x"));
    good(text);
    assertThat(out.toString()).doesNotContain("warning");
  }

  @Test
  void placesOfFilesThatCannotBeUsed() throws IOException {
    Files.writeString(dir.resolve("file"), "x");
    refused(
        guest("").replace("socket: s", "socket: file/s"),
        ":5: the directory of the socket of guest vm1 is " + dir.resolve("file"),
        "is a file, not a directory");
    refused(
        guest("").replace("socket: s", "socket: file"),
        "where a file is that is not a socket. Remove");
    refused(guest("").replace("nic: a0", "nic: a0, pcap: none/x"), "where no file can be written");
    refused(guest("") + ";directory: {path: file}", ":6: 'path' of the directory is", "Choose");
    refused(guest("") + ";control: file", ":6: the control socket is", "not a socket");
    try (ServerSocketChannel other = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      other.bind(UnixDomainSocketAddress.of(dir.resolve("s")));
      refused(guest(""), ":5: the socket of guest vm1 is", "where another process answers. End");
    }
    // What a dead node left is no obstacle.
    good(guest(""));
  }

  /// After kill -9 a standby may start before all sockets of the old node are closed.
  @Test
  void aSocketThatIsJustBeingClosedIsNoObstacle() throws IOException {
    UnixListener last = UnixListener.listen(dir.resolve("s"));
    CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS).execute(last::close);
    good(guest(""));
  }

  @Test
  void anAddressThatAnotherNodesGuestHas() throws IOException {
    String text =
        guest("").replace("nic: a0", "nic: a0, mac: 02:00:00:00:00:01") + ";directory: {path: d}";
    good(text);
    try (FileDirectory beta = FileDirectory.open(dir.resolve("d"), "beta", Clock.sinceEpoch())) {
      assertThat(beta.claim(0x02_00_00_00_00_01L).join().node()).isEqualTo("beta");
      refused(
          text,
          ":5: guest vm1 would be kept off the network: its MAC 02:00:00:00:00:01 belongs to a"
              + " guest of node beta. Give one of the two another 'mac'");
      beta.release(0x02_00_00_00_00_01L).join();
      good(text);
      // The same guest's name on two nodes is no conflict.
      assertThat(beta.claim(MacAddresses.ofGuest("beta", "vm1")).join().node()).isEqualTo("beta");
      good(guest("") + ";directory: {path: d}");
    }
  }
}
