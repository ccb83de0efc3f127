package braid.pki;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Checks certificates as the JDK does, and reports whom it refused and why: the users of the
/// connection often see only that it was closed.
final class JudgingTrust extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager judge;
  private final Revocations revocations;
  private final Consumer<RefusedPeer> refused;

  /// @param judge   decides
  /// @param refused called for each refusal, on the thread of the handshake
  JudgingTrust(
      X509ExtendedTrustManager judge, Revocations revocations, Consumer<RefusedPeer> refused) {
    this.revocations = revocations;
    this.judge = judge;
    this.refused = refused;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    judged(chain, socket, () -> judge.checkClientTrusted(chain, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    judged(chain, socket, () -> judge.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    judged(chain, null, () -> judge.checkClientTrusted(chain, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    judged(chain, null, () -> judge.checkServerTrusted(chain, type, engine));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    judged(chain, null, () -> judge.checkClientTrusted(chain, type));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    judged(chain, null, () -> judge.checkServerTrusted(chain, type));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return judge.getAcceptedIssuers();
  }

  @FunctionalInterface
  private interface Judgement {
    void pass() throws CertificateException;
  }

  private void judged(X509Certificate[] chain, @Nullable Socket socket, Judgement judgement)
      throws CertificateException {
    try {
      judgement.pass();
      if (revocations.covers(chain[0])) {
        throw new Revocations.RevokedException();
      }
    } catch (CertificateException e) {
      String host = socket == null ? "" : socket.getInetAddress().getHostAddress();
      refused.accept(new RefusedPeer(SubjectNames.common(chain[0]), host, reason(chain[0], e)));
      throw e;
    }
  }

  private static String reason(X509Certificate theirs, CertificateException e) {
    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
      if (cause instanceof Revocations.RevokedException) {
        return "it was removed from the cluster. Run 'braid cluster leave --force' there; it can"
            + " then join again with a new token";
      }
      if (cause instanceof CertificateExpiredException) {
        return "its certificate expired at "
            + theirs.getNotAfter().toInstant()
            + ", and here it is "
            + now()
            + ". Issue a new one as that node's log says; if that time is wrong, set this machine's"
            + " clock";
      }
      if (cause instanceof CertificateNotYetValidException) {
        return "its certificate is valid only from "
            + theirs.getNotBefore().toInstant()
            + ", and here it is "
            + now()
            + ". One of the two machines' clocks is wrong: set it";
      }
    }
    return "its certificate is of another CA than this node's. Issue the certificates of all nodes"
        + " with one CA, and give all the same ca.pem";
  }

  private static Instant now() {
    return Instant.now().truncatedTo(ChronoUnit.SECONDS);
  }
}
