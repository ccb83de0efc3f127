package braid.pki;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/// TLS between a joining host, which has no certificate yet, and the one that lets it in.
///
/// The latter shows a certificate that the authority signed for just that, so that no node of the
/// cluster can play its part. Its dates are not checked: the two compare their clocks later, and
/// then can say what is wrong.
public final class JoinTls {
  private JoinTls() {}

  /// The end that lets a host in.
  ///
  /// @param authority of the cluster
  /// @param validity  when it answers
  /// @param random    source of a key that lives as long as this context
  public static SSLContext host(Identity authority, Validity validity, SecureRandom random) {
    Identity own = Certificates.joinHost(authority, validity, random);
    try {
      char[] none = new char[0];
      KeyStore mine = KeyStore.getInstance("JKS"); // never leaves memory
      mine.load(null, none);
      mine.setKeyEntry(
          "join",
          own.key(),
          none,
          new X509Certificate[] {own.certificate(), authority.certificate()});
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(mine, none);
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(keys.getKeyManagers(), null, random);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new AssertionError("key and certificate were just made", e);
    }
  }

  /// The end that joins. A handshake fails with a [CertificateException] as its cause when not the
  /// token's host answers; its message is a sentence.
  ///
  /// @param authority the [JoinToken#fingerprint] of the cluster's authority
  public static SSLContext joining(String authority) {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(null, new TrustManager[] {new OneAuthority(authority)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every JDK has TLS 1.3", e);
    }
  }

  /// Trusts the host that the authority with a known fingerprint has signed for.
  private record OneAuthority(String fingerprint) implements X509TrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      if (chain.length != 2 || !JoinToken.fingerprint(chain[1]).equals(fingerprint)) {
        throw new CertificateException("it is of another cluster than the token");
      }
      try {
        chain[0].verify(chain[1].getPublicKey());
      } catch (GeneralSecurityException e) {
        throw new CertificateException("it only pretends to be of the token's cluster", e);
      }
      if (!SubjectNames.common(chain[0]).equals(Certificates.JOIN_HOST)) {
        throw new CertificateException("it is a node of the cluster, not 'braid cluster token'");
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("nobody connects to a joining host");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
