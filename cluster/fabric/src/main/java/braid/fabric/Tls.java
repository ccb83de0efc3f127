package braid.fabric;

import braid.pki.NodeIdentity;
import braid.pki.SubjectNames;
import braid.pki.TlsFiles;
import braid.port.Clock;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.time.Instant;
import java.util.Set;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;

/// TLS 1.3 with certificates on both sides: by Netty's BoringSSL, or by the JDK where that does not
/// load (docs/decisions/0016). The JDK judges the certificates for both.
///
/// Names are not checked by HTTPS rules but by ours: the node's name, exactly, is a DNS SAN or the
/// CN; only [SocketPump] and [FabricSessions] know which one to expect.
///
/// @param client for connections that we make
/// @param server for connections that were made to us: the peer must show a certificate
record Tls(SslContext client, SslContext server) {
  /// Reads and checks the files.
  ///
  /// @param node whose certificate it must be
  /// @throws braid.pki.PkiException naming the file
  static Tls of(TlsFiles files, String node) {
    Instant now = Instant.ofEpochSecond(0, Clock.sinceEpoch().nanos());
    return of(NodeIdentity.load(files, node, now));
  }

  static Tls of(NodeIdentity identity) {
    KeyManagerFactory keys = identity.keyManager();
    // A refusal becomes an event of the connection, reported by its owner.
    TrustManager trust = identity.trustManager(_ -> {});
    return new Tls(
        context(SslContextBuilder.forClient().keyManager(keys), trust),
        context(SslContextBuilder.forServer(keys).clientAuth(ClientAuth.REQUIRE), trust));
  }

  private static SslContext context(SslContextBuilder builder, TrustManager trust) {
    try {
      return builder
          .trustManager(trust)
          .protocols("TLSv1.3")
          .endpointIdentificationAlgorithm(null)
          .build();
    } catch (SSLException e) {
      throw new FabricException(
          "fabric: TLS does not take this node's certificate: "
              + Refusal.root(e)
              + ". Issue another; see 'braid certs --help'",
          e);
    }
  }

  /// The names in the peer's certificate, none if it has none.
  static Set<String> names(SSLSession session) {
    return SubjectNames.peer(session).map(SubjectNames::all).orElse(Set.of());
  }
}
