package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;

import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.NodeIdentity;
import braid.pki.PemFiles;
import braid.pki.TlsFiles;
import braid.pki.Validity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import javax.net.ssl.SSLServerSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The messages to an operator about a missing member, over real sockets with real certificates.
class MemberProbeTest {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Duration DAY = Duration.ofDays(1);
  private static final Endpoint HERE = new Endpoint("127.0.0.1", 7441);

  @TempDir Path folder;

  private final Instant now = Instant.now();
  private final Identity ca = authority();
  private final Identity other = authority();

  private Identity authority() {
    return Certificates.authority("braid", Validity.days(now, 30), RANDOM);
  }

  private NodeIdentity identity(Identity authority, String node, Instant from, Instant until) {
    Path files = folder.resolve(node + Math.abs(RANDOM.nextInt()));
    Identity issued = Certificates.issue(authority, node, new Validity(from, until), RANDOM);
    PemFiles.write(files, node, issued, false);
    PemFiles.write(PemFiles.certificate(files, PemFiles.AUTHORITY), authority.certificate(), true);
    return NodeIdentity.load(TlsFiles.in(files, node), from.plusSeconds(1));
  }

  private NodeIdentity good(String node) {
    return identity(ca, node, now.minus(DAY), now.plus(DAY));
  }

  private static SSLServerSocket listening(NodeIdentity as) throws IOException {
    SSLServerSocket server =
        (SSLServerSocket)
            as.sslContext(_ -> {})
                .getServerSocketFactory()
                .createServerSocket(0, 8, InetAddress.getLoopbackAddress());
    server.setNeedClientAuth(true);
    serve(server, socket -> socket.getInputStream().read());
    return server;
  }

  @FunctionalInterface
  private interface Service {
    int serve(Socket socket) throws IOException;
  }

  private static void serve(ServerSocket server, Service service) {
    Thread.ofVirtual()
        .start(() -> {
          try (Socket socket = server.accept()) {
            service.serve(socket);
          } catch (IOException _) {
            // What the other end makes of it is the test.
          }
        });
  }

  private String ask(NodeIdentity theirs) throws IOException {
    try (SSLServerSocket server = listening(theirs)) {
      return ask(server, good("a"));
    }
  }

  private static String ask(ServerSocket server, NodeIdentity ours) {
    return ask(new Endpoint("127.0.0.1", server.getLocalPort()), ours);
  }

  private static String ask(Endpoint at, NodeIdentity ours) {
    return said(new MemberProbe(HERE, ours).ask("b", at));
  }

  private static String said(@Nullable String answer) {
    return answer == null ? "well" : answer;
  }

  @Test
  void oneThatAnswersAsItShouldIsWell() throws IOException {
    assertThat(ask(good("b"))).isEqualTo("well");
  }

  @Test
  void certificatesAreNamedWithWhatIsWrongAndTheRemedy() throws IOException {
    assertThat(ask(identity(other, "b", now.minus(DAY), now.plus(DAY))))
        .startsWith("its certificate is of another CA than this node's. Issue");
    assertThat(ask(identity(ca, "b", now.minus(DAY.multipliedBy(3)), now.minus(DAY))))
        .startsWith("its certificate expired at ")
        .contains(". Issue a new one");
    assertThat(ask(identity(ca, "b", now.plus(DAY), now.plus(DAY.multipliedBy(3)))))
        .startsWith("its certificate is valid only from ")
        .contains("clocks is wrong");
    assertThat(ask(good("c"))).contains(" is node c. Correct the addresses");
  }

  @Test
  void whoRefusesOursIsTold() throws IOException {
    Path files = folder.resolve("a-of-another-ca");
    PemFiles.write(
        files, "a", Certificates.issue(other, "a", Validity.days(now, 2), RANDOM), false);
    Path authorities = PemFiles.certificate(files, PemFiles.AUTHORITY);
    PemFiles.write(authorities, ca.certificate(), true);
    String ours = Files.readString(authorities);
    PemFiles.write(authorities, other.certificate(), true);
    Files.writeString(authorities, ours + Files.readString(authorities));
    NodeIdentity a = NodeIdentity.load(TlsFiles.in(files, "a"), now);
    try (SSLServerSocket server = listening(good("b"))) {
      assertThat(ask(server, a))
          .startsWith("it refuses this node's certificate")
          .contains("Its log says why");
    }
  }

  @Test
  void whatIsNoNodeOfBraidIsSaid() throws IOException {
    assertThat(
            asked(socket -> {
              socket.getOutputStream().write("SSH-2.0-OpenSSH_9.2\r\n".getBytes());
              return socket.getInputStream().read();
            }))
        .contains("is not a node of braid. Correct the port in 'members'");
    assertThat(asked(socket -> socket.getInputStream().readAllBytes().length))
        .contains("sends nothing. See whether braid hangs there");
  }

  private String asked(Service service) throws IOException {
    try (ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      serve(server, service);
      return ask(server, good("a"));
    }
  }

  @Test
  void aClosedPortAndANameThatNobodyHasAreSaid() throws IOException {
    Endpoint closed = Cluster.freePort();
    assertThat(ask(closed, good("a")))
        .isEqualTo(
            "nobody listens at "
                + closed
                + ". Start braid there, or correct its address in 'members' of the directory");
    assertThat(ask(new Endpoint("beta.invalid", 7441), good("a")))
        .startsWith("no host is called 'beta.invalid'. Correct its address in 'members'");
  }
}
