package braid.pki;

import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.naming.InvalidNameException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/// The names that a certificate is for.
public final class SubjectNames {
  /// Subject alternative name of type dNSName (RFC 5280, 4.2.1.6).
  private static final int DNS_NAME = 2;

  private SubjectNames() {}

  /// The common name of a certificate: its node; "" when it has none.
  public static String common(X509Certificate certificate) {
    try {
      for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        Attribute name = part.toAttributes().get("CN");
        if (name != null && name.get() instanceof String text) {
          return text;
        }
      }
      return "";
    } catch (InvalidNameException e) {
      throw new AssertionError("the JDK writes names as RFC 2253 says", e);
    } catch (NamingException _) {
      return ""; // an attribute without a value
    }
  }

  /// The certificate that the other end of a session showed; empty when it showed none.
  public static Optional<X509Certificate> peer(SSLSession session) {
    try {
      Certificate[] chain = session.getPeerCertificates();
      return chain.length > 0 && chain[0] instanceof X509Certificate peer
          ? Optional.of(peer)
          : Optional.empty();
    } catch (SSLPeerUnverifiedException _) {
      return Optional.empty();
    }
  }

  /// The names of the node that a certificate is for: its DNS names and its common name.
  public static Set<String> all(X509Certificate certificate) {
    Set<String> names = new LinkedHashSet<>();
    try {
      Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
      if (alternatives != null) {
        for (List<?> name : alternatives) {
          if (name.get(0) instanceof Integer type && type == DNS_NAME) {
            names.add((String) name.get(1));
          }
        }
      }
    } catch (CertificateException e) {
      return new LinkedHashSet<>(); // signed by our authority, but unreadable: no names
    }
    String common = common(certificate);
    if (!common.isEmpty()) {
      names.add(common);
    }
    return names;
  }
}
