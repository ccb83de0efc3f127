package braid.fabric;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.pki.NodeIdentity;
import braid.pki.PkiException;
import braid.pki.TlsFiles;
import braid.port.Clock;
import braid.port.ParkWaiter;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.uring.IoUring;
import io.netty.handler.ssl.OpenSsl;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Two nodes over loopback, with TLS.
class FabricTest {
  @TempDir Path directory;
  private Pki pki;

  @BeforeEach
  void authority() {
    pki = new Pki(directory, "braid");
  }

  private TestNode node(String name, boolean listens) {
    return new TestNode(name, pki.issue(name), TransportKind.AUTO, listens);
  }

  /// The worker has tests of its own: [SocketWireTest].
  @ParameterizedTest
  @EnumSource(names = "WORKER", mode = EnumSource.Mode.EXCLUDE)
  void framesCrossBothWaysOnEveryTransport(TransportKind transport) {
    try (TestNode b = new TestNode("b", pki.issue("b"), transport, true).serve();
        TestNode a = new TestNode("a", pki.issue("a"), transport, false)) {
      TestNode.Plug plug = a.connect(b);
      a.awaitConnected(plug);
      a.events.clear(); // a slow first handshake is repeated
      assertThat(a.worker.call(() -> plug.port().link().speedMbps())).isEqualTo(10_000);
      TestNode.exchange(a, b, plug, 5000);
      if (transport != TransportKind.AUTO) {
        assertThat(a.fabric.transport()).isEqualTo(transport);
      }
      assertThat(a.events).isEmpty();
    }
  }

  @Test
  void autoTakesTheWorkerWhereProcessorsAreFewAndElseTheBestThatIsThere() {
    TransportKind second = Epoll.isAvailable() ? TransportKind.EPOLL : TransportKind.NIO;
    TransportKind best = IoUring.isAvailable() ? TransportKind.IO_URING : second;
    assertThat(Transport.choose(TransportKind.AUTO, null, 3)).isEqualTo(TransportKind.WORKER);
    assertThat(Transport.choose(TransportKind.AUTO, null, 4)).isEqualTo(best);
    assertThat(Transport.choose(TransportKind.AUTO, "no BoringSSL", 2)).isEqualTo(best);
    assertThat(Transport.choose(TransportKind.WORKER, null, 64)).isEqualTo(TransportKind.WORKER);
  }

  @Test
  void whatKeepsTheWorkerFromCarryingIsNamed() {
    WorkerSide parked = new WorkerSide(Clock.SYSTEM, new ParkWaiter(), _ -> {});
    assertThatThrownBy(
            () -> Transport.choose(TransportKind.WORKER, SocketHandover.obstacle(parked), 2))
        .isInstanceOf(FabricException.class)
        .hasMessageContaining(OpenSsl.isAvailable() ? "no io_uring" : "BoringSSL does not load")
        .hasMessageContaining("Use auto");
  }

  @Test
  void aNodeThatEndsSaysGoodbyeAndIsFoundAgain() {
    try (TestNode a = node("a", false)) {
      InetSocketAddress address;
      TestNode.Plug plug;
      try (TestNode b = node("b", true).serve()) {
        address = b.fabric.address();
        plug = a.connect(b);
        a.awaitConnected(plug);
      }
      assertThat(a.awaitEvent(FabricEvent.Kind.PEER_CLOSED).detail()).contains("node b shuts down");
      assertThat(a.awaitEvent(FabricEvent.Kind.UNREACHABLE).detail())
          .contains("does braid run there");
      assertThat(a.worker.call(() -> plug.port().link().up())).isFalse();
      assertThat(address.getPort()).isPositive();
    }
  }

  @Test
  void severalUsersShareANic() {
    try (TestNode b = node("b", true).serve();
        TestNode a = node("a", false);
        TestNode c = node("c", false)) {
      TestNode.Plug one = a.connect("bond0", "b", "n0", b.fabric.address());
      TestNode.Plug two = a.connect("bond1", "b", "n0", b.fabric.address());
      TestNode.Plug three = c.connect("bond0", "b", "n0", b.fabric.address());
      a.awaitConnected(one);
      a.awaitConnected(two);
      c.awaitConnected(three);
      assertThat(b.worker.call(() -> b.fabric.sessions("n0").size())).isEqualTo(3);
      a.worker.run(() -> two.port().close("not needed"));
      TestNode.eventually(() -> b.closed.contains("not needed"));
      assertThat(a.connected(one)).isTrue();
    }
  }

  /// The certificate that a node shows to a new connection.
  private Certificate shown(TestNode node) throws Exception {
    try (SSLSocket socket = TlsSocket.to(node.fabric.address(), pki.issue("x"), "TLSv1.3")) {
      socket.startHandshake();
      return socket.getSession().getPeerCertificates()[0];
    }
  }

  @Test
  void aNewCertificateIsForNewConnectionsAndTheOthersLoseNothing() throws Exception {
    NodeIdentity renewed = NodeIdentity.load(pki.issue("b"), Instant.now());
    try (TestNode b = node("b", true).serve();
        TestNode a = node("a", false)) {
      TestNode.Plug plug = a.connect(b);
      a.awaitConnected(plug);
      TestNode.Plug session = b.session();
      assertThat(shown(b)).isNotEqualTo(renewed.chain().getFirst());
      List<Integer> there = new ArrayList<>();
      int[] next = {0};
      TestNode.eventually(() -> {
        next[0] = a.send(plug, next[0], 5000, 1500);
        there.addAll(b.take(session));
        if (there.size() > 1000) {
          b.fabric.renew(renewed);
        }
        return there.size() == 5000;
      });
      assertThat(there).isEqualTo(Lab.numbers(0, 5000));
      assertThat(shown(b)).isEqualTo(renewed.chain().getFirst());
      TestNode.Plug later = a.connect("bond1", "b", "n0", b.fabric.address());
      a.awaitConnected(later);
      assertThat(a.connected(plug)).isTrue();
      assertThat(a.eventsOnceConnected())
          .extracting(FabricEvent::kind)
          .containsExactly(FabricEvent.Kind.CONNECTED, FabricEvent.Kind.CONNECTED);
    }
  }

  @Test
  void anAddressThatIsTakenIsNamed() {
    try (TestNode b = node("b", true)) {
      FabricSettings settings = FabricSettings.of("c", pki.issue("c"), b.fabric.address());
      assertThatThrownBy(() ->
              Fabric.open(settings, b.worker, new ParkWaiter(), new java.util.Random(1), e -> {}))
          .isInstanceOf(FabricException.class)
          .hasMessageContaining("cannot listen at")
          .hasMessageContaining(Integer.toString(b.fabric.address().getPort()));
    }
  }

  @Test
  void aCertificateOfAnotherNodeIsNamed() {
    TlsFiles files = pki.issue("a");
    assertThatThrownBy(() -> Tls.of(files, "b"))
        .isInstanceOf(PkiException.class)
        .hasMessageContaining("is for a, this node is b")
        .hasMessageContaining(files.certificate().toString());
  }
}
