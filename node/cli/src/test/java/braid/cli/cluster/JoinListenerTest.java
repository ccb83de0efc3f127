package braid.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.cli.cluster.JoinListener.Host;
import braid.cli.cluster.JoinListener.Joined;
import braid.cli.cluster.JoinMessages.Request;
import braid.cli.cluster.JoinMessages.Welcome;
import braid.control.RefusedException;
import braid.daemon.config.HostPort;
import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.JoinToken;
import braid.pki.NodeIdentity;
import braid.pki.PemFiles;
import braid.pki.Revocations;
import braid.pki.SigningRequest;
import braid.pki.TlsFiles;
import braid.pki.Validity;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Hosts that join, and what else connects to the port.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class JoinListenerTest {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Duration LIFE = Duration.ofMinutes(1);
  private static final Map<String, HostPort> MEMBERS =
      Map.of("alpha", new HostPort("10.0.0.1", 7441));

  @TempDir Path folder;
  private Identity authority;
  private JoinListener listener;

  @BeforeEach
  void open() {
    authority = Certificates.authority("lab", Validity.days(Instant.now(), 1000), RANDOM);
    listener = listener(authority);
  }

  private JoinListener listener(Identity authority) {
    return JoinListener.open(
        new Host(
            authority,
            () -> List.of(authority.certificate()),
            folder,
            "lab",
            MEMBERS,
            Revocations.NONE),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        LIFE,
        InstantSource.system());
  }

  @AfterEach
  void close() {
    listener.close();
  }

  private static JoinCall call(JoinToken token) {
    return JoinCall.open(token, token.at(), InstantSource.system());
  }

  private static Welcome join(JoinToken token, String node) {
    try (JoinCall call = call(token)) {
      Welcome welcome =
          call.ask(new Request(token.secret(), node, SigningRequest.make(node, RANDOM).request()));
      call.confirm();
      return welcome;
    }
  }

  private static void refused(Runnable attempt, String... parts) {
    assertThatThrownBy(attempt::run)
        .isInstanceOf(RefusedException.class)
        .message()
        .contains(parts)
        .doesNotContain("\n", "Exception", "java.");
  }

  @Test
  void aHostGetsACertificateForItsOwnKeyAndTheClustersSettings() throws Exception {
    SigningRequest own = SigningRequest.make("beta", RANDOM);
    try (JoinCall call = call(listener.token())) {
      assertThat(call.localAddress()).isEqualTo(InetAddress.getLoopbackAddress());
      Welcome welcome = call.ask(new Request(listener.token().secret(), "beta", own.request()));
      assertThat(welcome.authorities()).containsExactly(authority.certificate());
      assertThat(welcome.cluster()).isEqualTo("lab");
      assertThat(welcome.members()).isEqualTo(MEMBERS);
      Path there = folder.resolve("there");
      PemFiles.write(there, "beta", new Identity(welcome.certificate(), own.key()), false);
      PemFiles.write(there.resolve("ca.pem"), welcome.authorities().getFirst(), false);
      assertThat(NodeIdentity.load(TlsFiles.in(there, "beta"), Instant.now()).node())
          .isEqualTo("beta");
      call.confirm();
    }
    assertThat(listener.await(LIFE)).isEqualTo(new Joined("beta", "127.0.0.1", true));
    assertThat(folder.resolve("beta.pem")).exists();
    assertThat(folder.resolve("beta.key")).doesNotExist();
  }

  @Test
  void aHostGetsNothingButCertificatesAndSettings() throws IOException {
    Welcome welcome = join(listener.token(), "beta");
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    JoinMessages.answer(new DataOutputStream(answer), welcome);
    BigInteger secret = ((ECPrivateKey) authority.key()).getS();
    assertThat(HexFormat.of().formatHex(answer.toByteArray())).doesNotContain(secret.toString(16));
    assertThat(welcome.certificate().getBasicConstraints()).as("it cannot sign").isNegative();
  }

  @Test
  void aTokenWorksOnce() throws Exception {
    join(listener.token(), "beta");
    listener.await(LIFE);
    refused(
        () -> join(listener.token(), "gamma"), "another host has joined with this token", "token");
    assertThat(folder.resolve("gamma.pem")).doesNotExist();
    listener.close();
    // The kernel may still let one in while the port closes.
    await()
        .untilAsserted(() ->
            refused(
                () -> join(listener.token(), "gamma"),
                "nobody waits at localhost port " + listener.token().at().getPort(),
                "the token was used, or has expired. Run 'braid cluster token' there again"));
  }

  @Test
  void ofTwoJoinsAtOnceOneIsLetIn() throws Exception {
    try (ExecutorService hosts = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Boolean>> joined = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        String node = "node-" + i;
        Callable<Boolean> host =
            () -> {
              try {
                join(listener.token(), node);
                return true;
              } catch (RefusedException e) {
                assertThat(e).hasMessageContaining("another host has joined with this token");
                return false;
              }
            };
        joined.add(hosts.submit(host));
      }
      int count = 0;
      for (Future<Boolean> one : joined) {
        count += one.get() ? 1 : 0;
      }
      assertThat(count).isEqualTo(1);
    }
    try (var issued = Files.list(folder)) {
      assertThat(issued).containsExactly(folder.resolve(listener.await(LIFE).node() + ".pem"));
    }
  }

  @Test
  void aTakenNameIsRefusedAndTheTokenStaysGood() {
    PemFiles.write(folder.resolve("beta.pem"), authority.certificate(), false);
    refused(
        () -> join(listener.token(), "beta"),
        "node 'beta': is in the cluster already. Give this host another name with --node",
        folder.resolve("beta.pem").toString());
    refused(() -> join(listener.token(), "alpha"), "node 'alpha': is in the cluster already");
    assertThat(join(listener.token(), "gamma").cluster()).isEqualTo("lab");
  }

  @Test
  void aHostThatDoesNotSayThatItIsDoneIsToldAndItsNameIsFree() throws Exception {
    try (JoinCall call = call(listener.token())) {
      call.ask(
          new Request(
              listener.token().secret(), "beta", SigningRequest.make("beta", RANDOM).request()));
    }
    assertThat(listener.await(LIFE)).isEqualTo(new Joined("beta", "127.0.0.1", false));
    assertThat(folder.resolve("beta.pem")).doesNotExist();
    refused(() -> join(listener.token(), "beta"), "another host has joined with this token");
  }

  @Test
  void anExpiredTokenIsToldOnItsHost() {
    assertThatThrownBy(() -> listener.await(Duration.ofMillis(1)))
        .isInstanceOf(RefusedException.class)
        .hasMessage("no host has joined, and the token has expired. Make a new one");
  }

  @Test
  void anotherClustersHostAndANodeThatPretendsAreNotTrusted() {
    Identity other = Certificates.authority("lab", Validity.days(Instant.now(), 1000), RANDOM);
    try (JoinListener wrong = listener(other)) {
      refused(
          () -> JoinCall.open(listener.token(), wrong.token().at(), InstantSource.system()),
          "is not where the token comes from: it is of another cluster than the token");
    }
  }

  @Test
  void anOldTokenOfTheSameClusterIsTold() {
    try (JoinListener newer = listener(authority)) {
      JoinToken old =
          new JoinToken(newer.token().at(), newer.token().authority(), listener.token().secret());
      refused(() -> join(old, "beta"), "this token is an old one");
      assertThat(join(newer.token(), "beta").cluster()).isEqualTo("lab");
    }
  }

  @Test
  void clocksThatDifferAreToldBeforeTheTokenIsUsed() {
    for (int minutes : new int[] {-40, 40}) {
      InstantSource wrong = () -> Instant.now().plus(Duration.ofMinutes(minutes));
      refused(
          () -> JoinCall.open(listener.token(), listener.token().at(), wrong),
          "the clocks differ: here it is ",
          "timedatectl");
    }
    assertThat(join(listener.token(), "beta").cluster()).isEqualTo("lab");
  }

  @Test
  void whatIsNoBraidIsTold() throws IOException {
    try (ServerSocket web = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual()
          .start(() -> {
            try (Socket one = web.accept()) {
              one.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(UTF_8));
              one.getInputStream().readAllBytes();
            } catch (IOException _) {
              // The test has ended.
            }
          });
      refused(
          () ->
              JoinCall.open(
                  listener.token(),
                  (InetSocketAddress) web.getLocalSocketAddress(),
                  InstantSource.system()),
          "is not 'braid cluster token'");
    }
  }

  @Test
  void whoGuessesVoidsTheTokenAndIsTold() {
    JoinToken token = listener.token();
    JoinToken guess = new JoinToken(token.at(), token.authority(), "00".repeat(16));
    for (int i = 0; i < JoinListener.WRONG_MAX; i++) {
      refused(() -> join(guess, "beta"), "old one");
    }
    assertThatThrownBy(() -> listener.await(LIFE))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining(
            "void after 20 attempts with a wrong secret, the last one from 127.0.0.1");
    refused(() -> join(token, "beta"), "this token is void");
  }

  @Test
  @Tag("long")
  void aSlowHostMayPauseBeforeItsRequest() throws InterruptedException {
    JoinToken token = listener.token();
    SigningRequest own = SigningRequest.make("beta", RANDOM);
    try (JoinCall call = call(token)) {
      Thread.sleep(Duration.ofSeconds(11));
      assertThat(call.ask(new Request(token.secret(), "beta", own.request())).cluster())
          .isEqualTo("lab");
    }
  }

  @Test
  void anyBytesAndSilentConnectionsDoNotKeepAHostOut() throws IOException {
    long seed = RANDOM.nextLong();
    Random bytes = new Random(seed);
    List<Socket> hostile = new ArrayList<>();
    try {
      for (int i = 0; i < 5 * JoinListener.OPEN_MAX; i++) {
        Socket one = new Socket();
        one.connect(listener.token().at());
        hostile.add(one);
        byte[] rubbish = new byte[bytes.nextInt(4) * 700];
        bytes.nextBytes(rubbish);
        if (i % 3 == 0 && rubbish.length > 4) {
          System.arraycopy(new byte[] {22, 3, 1, 63, -1}, 0, rubbish, 0, 5); // a TLS record's start
        }
        try {
          one.getOutputStream().write(rubbish);
        } catch (IOException _) {
          // It was thrown out.
        }
      }
      assertThat(join(listener.token(), "beta").cluster()).as("seed %d", seed).isEqualTo("lab");
      // The first ones had to make room.
      await().until(() -> closed(hostile.get(1)));
    } finally {
      for (Socket one : hostile) {
        one.close();
      }
    }
  }

  private static boolean closed(Socket socket) {
    try {
      socket.setSoTimeout(100);
      return socket.getInputStream().read() < 0;
    } catch (java.net.SocketTimeoutException _) {
      return false;
    } catch (IOException _) {
      return true;
    }
  }
}
