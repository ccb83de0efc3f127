package braid.directory;

import braid.pki.NodeIdentity;
import braid.pki.RefusedPeer;
import braid.pki.Revocations;
import braid.pki.SubjectNames;
import braid.port.thread.Threads;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jgroups.util.DefaultSocketFactory;
import org.jgroups.util.Util;

/// JGroups' sockets with TLS 1.3 and certificates on both sides. Each new connection shows the
/// certificate that is this node's at that moment. Connections of removed nodes are refused, or
/// closed.
///
/// **Thread**: any.
final class TlsSockets extends DefaultSocketFactory {
  /// How long the other end may take for its part of the beginning.
  static final int HANDSHAKE_MILLIS = 1000;

  private final Consumer<RefusedPeer> refused;
  private volatile NodeIdentity identity;
  private volatile SSLContext context;

  /// The peers' certificates, by connection.
  private final Map<SSLSocket, X509Certificate> peers =
      Collections.synchronizedMap(new WeakHashMap<>());

  /// By node, the start of the validity of the newest certificate that it has shown.
  private final Map<String, Instant> newest = new ConcurrentHashMap<>();

  /// @param identity this node's certificates
  /// @param refused  called for each peer with a wrong certificate
  TlsSockets(NodeIdentity identity, Consumer<RefusedPeer> refused) {
    this.refused = refused;
    this.identity = identity;
    this.context = identity.sslContext(refused);
    note(identity.chain().getFirst());
  }

  /// Other certificates for connections made from now on.
  synchronized void renew(NodeIdentity next) {
    use(next.refusing(identity.revocations()));
    note(next.chain().getFirst());
  }

  /// Refuses these certificates in connections made from now on.
  synchronized void refuse(Revocations revocations) {
    use(identity.refusing(revocations));
  }

  private void use(NodeIdentity next) {
    identity = next;
    // A new context: an old one would resume sessions, in which no certificates are shown.
    context = next.sslContext(refused);
  }

  /// This node's own certificate is among the refused ones.
  boolean revoked() {
    NodeIdentity own = identity;
    return own.revocations().covers(own.chain().getFirst());
  }

  /// Closes the open connections of refused certificates.
  void disconnectRevoked() {
    Map<SSLSocket, X509Certificate> open = new HashMap<>();
    peers.forEach(open::put);
    open.forEach(this::closeIfRevoked);
  }

  /// A handshake is over.
  void secured(SSLSocket socket) {
    SubjectNames.peer(socket.getSession())
        .ifPresent(peer -> {
          note(peer);
          peers.put(socket, peer);
          closeIfRevoked(socket, peer); // since the handshake began
        });
  }

  private void note(X509Certificate certificate) {
    Instant from = certificate.getNotBefore().toInstant();
    for (String name : SubjectNames.all(certificate)) {
      newest.merge(name, from, BinaryOperator.maxBy(Comparator.<Instant>naturalOrder()));
    }
  }

  /// When the validity of a node's newest known certificate begins; [Instant#MIN] for none.
  Instant newest(String node) {
    return newest.getOrDefault(node, Instant.MIN);
  }

  private void closeIfRevoked(SSLSocket socket, X509Certificate peer) {
    if (identity.revocations().covers(peer)) {
      // Closing waits for a writer, which may wait for the peer.
      Threads.task("braid-directory-disconnect", () -> Util.close(socket));
    }
  }

  /// With the present certificates.
  SSLContext context() {
    return context;
  }

  @Override
  public Socket createSocket(String service) throws IOException {
    SSLSocket made = (SSLSocket) context.getSocketFactory().createSocket();
    limitHandshake(made);
    made.addHandshakeCompletedListener(event -> secured(event.getSocket()));
    return made;
  }

  @Override
  public ServerSocket createServerSocket(String service) throws IOException {
    return new Listener();
  }

  /// The kernel accepts connections for a hanging process. Without a limit the handshake would
  /// block the thread for good.
  private static void limitHandshake(SSLSocket socket) throws IOException {
    socket.setSoTimeout(HANDSHAKE_MILLIS);
    socket.addHandshakeCompletedListener(event -> {
      try {
        event.getSocket().setSoTimeout(0);
      } catch (IOException _) {
        // Closed already; the reader will notice.
      }
    });
  }

  /// The JDK's own one would keep its first certificate.
  private final class Listener extends ServerSocket {
    Listener() throws IOException {}

    @Override
    public Socket accept() throws IOException {
      Socket plain = super.accept();
      try {
        SSLSocket secure =
            (SSLSocket) context.getSocketFactory().createSocket(plain, null, plain.getPort(), true);
        SSLParameters parameters = new SSLParameters();
        parameters.setProtocols(new String[] {"TLSv1.3"});
        parameters.setNeedClientAuth(true);
        secure.setUseClientMode(false);
        secure.setSSLParameters(parameters);
        secure.addHandshakeCompletedListener(event -> secured(event.getSocket()));
        return secure;
      } catch (IOException e) {
        plain.close();
        throw e;
      }
    }
  }
}
