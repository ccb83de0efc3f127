package braid.directory;

import braid.pki.NodeIdentity;
import braid.pki.RefusedPeer;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jgroups.util.DefaultSocketFactory;

/// JGroups' sockets with TLS 1.3 and certificates on both sides. Each new connection shows the
/// certificate that is this node's at that moment.
///
/// **Thread**: any.
final class TlsSockets extends DefaultSocketFactory {
  /// How long the other end may take for its part of the beginning.
  static final int HANDSHAKE_MILLIS = 1000;

  private final Consumer<RefusedPeer> refused;
  private volatile SSLContext context;

  /// @param identity this node's certificates
  /// @param refused  called for each peer with a wrong certificate
  TlsSockets(NodeIdentity identity, Consumer<RefusedPeer> refused) {
    this.refused = refused;
    this.context = identity.sslContext(refused);
  }

  /// Other certificates for connections made from now on.
  void renew(NodeIdentity identity) {
    // A new context: an old one would resume sessions, in which no certificates are shown.
    context = identity.sslContext(refused);
  }

  /// With the present certificates.
  SSLContext context() {
    return context;
  }

  @Override
  public Socket createSocket(String service) throws IOException {
    SSLSocket made = (SSLSocket) context.getSocketFactory().createSocket();
    limitHandshake(made);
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
    socket.addHandshakeCompletedListener(
        event -> {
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
        return secure;
      } catch (IOException e) {
        plain.close();
        throw e;
      }
    }
  }
}
