package braid.directory;

import braid.pki.NodeIdentity;
import braid.pki.SubjectNames;
import braid.port.text.Failures;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.cert.X509Certificate;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// Finds out why a member is not in the group: connects to its configured address, as the group
/// would, and reports the result. To the other end this looks like an abandoned connection. Any
/// thread, several at once.
public final class MemberProbe {
  private static final int CONNECT_MILLIS = 1000;
  private static final int HANDSHAKE_MILLIS = 2000;

  /// Less than the second after which the other end would log a warning.
  private static final int ANSWER_MILLIS = 700;

  private static final String[] TLS = {"TLSv1.3"};
  private static final String REFUSES = "it refuses this node's certificate";
  private static final String OTHER_CA = "its certificate is of another CA";
  private static final String MEMBERS = "in 'members' of the directory";

  private final Endpoint from;
  private final @Nullable NodeIdentity identity;

  /// @param from     this node's own end, whose address is used
  /// @param identity this node's certificates; null: no TLS
  public MemberProbe(Endpoint from, @Nullable NodeIdentity identity) {
    this.from = from;
    this.identity = identity;
  }

  /// Probes; takes a few seconds when nothing answers.
  ///
  /// @param node the expected node
  /// @param at   its address
  /// @return the fault and, as a second sentence, the remedy; null when it answers correctly
  public @Nullable String ask(String node, Endpoint at) {
    InetSocketAddress address = at.socketAddress();
    if (address.isUnresolved()) {
      return "no host is called '%s'. Correct its address %s, or fix /etc/hosts or the name service"
          .formatted(at.host(), MEMBERS);
    }
    try (Socket socket = new Socket()) {
      socket.bind(new InetSocketAddress(from.socketAddress().getAddress(), 0));
      socket.connect(address, CONNECT_MILLIS);
      return identity == null ? null : greet(node, at, socket, identity);
    } catch (SocketTimeoutException | NoRouteToHostException _) {
      return "nothing answers at %s. See whether that machine is up, its address %s right, and TCP port %d open in its firewall"
          .formatted(at, MEMBERS, at.port());
    } catch (ConnectException e) {
      return String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("refused")
          ? "nobody listens at %s. Start braid there, or correct its address %s"
              .formatted(at, MEMBERS)
          : failed(at, e);
    } catch (IOException e) {
      return failed(at, e);
    }
  }

  /// Whether a result of [#ask] shows that the node runs, even if only its CA or this node's
  /// certificate keeps the two apart.
  static boolean runs(@Nullable String fault) {
    return fault == null || fault.startsWith(REFUSES) || fault.startsWith(OTHER_CA);
  }

  private static String failed(Endpoint at, IOException e) {
    return "it cannot be reached at %s: %s. See the network to it"
        .formatted(at, Failures.words(e).replace(". ", ", "));
  }

  private static @Nullable String greet(
      String node, Endpoint at, Socket socket, NodeIdentity identity) throws IOException {
    AtomicReference<@Nullable String> refused = new AtomicReference<>();
    // A new context each time: a resumed session would show no certificates.
    var sockets = identity.sslContext(peer -> refused.set(peer.reason())).getSocketFactory();
    try (SSLSocket tls = (SSLSocket) sockets.createSocket(socket, at.host(), at.port(), true)) {
      tls.setSoTimeout(HANDSHAKE_MILLIS);
      tls.setEnabledProtocols(TLS);
      tls.startHandshake();
      Set<String> names =
          SubjectNames.all((X509Certificate) tls.getSession().getPeerCertificates()[0]);
      if (!names.contains(node)) {
        return "at %s is node %s. Correct the addresses %s: they are the same on all nodes"
            .formatted(at, String.join(", ", names), MEMBERS);
      }
      return heard(tls);
    } catch (SSLException e) {
      String judged = refused.get();
      return judged != null ? judged : noTls(at, e);
    } catch (SocketException _) {
      // The alert with the reason can be lost when the other end closes right after it.
      String judged = refused.get();
      return judged != null
          ? judged
          : REFUSES
              + ", or is overloaded or going down: it cuts the connection at %s. Its log says why"
                  .formatted(at);
    } catch (SocketTimeoutException _) {
      return "the program that listens at %s sends nothing. See whether braid hangs there, or the port %s is another program's"
          .formatted(at, MEMBERS);
    }
  }

  /// With TLS 1.3 the other end checks our certificate after our handshake is done.
  private static @Nullable String heard(SSLSocket tls) throws IOException {
    try {
      tls.setSoTimeout(ANSWER_MILLIS);
      tls.getInputStream().read();
      return null;
    } catch (SocketTimeoutException _) {
      return null; // it waits for a member's data
    } catch (SSLException e) {
      return refusal(e);
    }
  }

  private static String noTls(Endpoint at, SSLException e) {
    String text = String.valueOf(e.getMessage());
    if (text.contains("fatal alert")) {
      return refusal(e);
    }
    return text.contains("terminated")
        ? "it ended the connection at %s before it sent its name. It may be going down; see its log"
            .formatted(at)
        : "the program that listens at %s is not a node of braid. Correct the port %s, or end that program"
            .formatted(at, MEMBERS);
  }

  private static String refusal(SSLException e) {
    String alert = String.valueOf(e.getMessage()).replaceFirst(".*: ", "").replace('_', ' ');
    return REFUSES
        + " ("
        + alert
        + "). Its log says why: another CA than here, or a clock that is wrong";
  }
}
