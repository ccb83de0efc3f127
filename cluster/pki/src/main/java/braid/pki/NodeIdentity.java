package braid.pki;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/// A node's certificate and key, and the authorities that it trusts: read from [TlsFiles] and
/// checked before any socket is opened, so that a wrong file is reported in one clear line at the
/// start and not by a failed handshake later.
public final class NodeIdentity {
  private static final byte[] PROBE =
      "braid: does the key belong to the certificate?"
          .getBytes(java.nio.charset.StandardCharsets.US_ASCII);

  private final List<X509Certificate> chain;
  private final PrivateKey key;
  private final List<X509Certificate> authorities;
  private final Revocations revocations;

  private NodeIdentity(
      List<X509Certificate> chain,
      PrivateKey key,
      List<X509Certificate> authorities,
      Revocations revocations) {
    this.revocations = revocations;
    this.chain = List.copyOf(chain);
    this.key = key;
    this.authorities = List.copyOf(authorities);
  }

  /// Reads and checks the files: the key belongs to the certificate, an authority of the CA file
  /// signed it, it is valid now and names a node.
  ///
  /// @param files where they are
  /// @param now   the present
  public static NodeIdentity load(TlsFiles files, Instant now) {
    List<X509Certificate> authorities = PemFiles.readCertificates(files.ca());
    List<X509Certificate> chain = PemFiles.readCertificates(files.certificate());
    PrivateKey key = PemFiles.readKey(files.key());
    X509Certificate own = chain.getFirst();
    String where = files.certificate().toString();
    checkDates(files, own, authorities, now);
    checkNamed(where, own);
    checkSigned(files, chain, authorities, now);
    checkKey(files, own, key);
    return new NodeIdentity(chain, key, authorities, Revocations.NONE);
  }

  /// The same for the node of a given name: the certificate must be its own.
  ///
  /// @param files where they are
  /// @param node  this node's name
  /// @param now   the present
  public static NodeIdentity load(TlsFiles files, String node, Instant now) {
    NodeIdentity own = load(files, now);
    Set<String> names = SubjectNames.all(own.chain.getFirst());
    if (!names.contains(node)) {
      throw new PkiException(
          files.certificate().toString(),
          "the certificate is for " + String.join(", ", names) + ", this node is " + node,
          own.renewal(files, node, now));
    }
    return own;
  }

  /// Reads files that replace those of this identity, while the other nodes go on with theirs: they
  /// have to believe the new certificate, so an authority that this identity trusts must have
  /// signed it.
  ///
  /// @param files where they are
  /// @param node  this node's name
  /// @param now   the present
  public NodeIdentity successor(TlsFiles files, String node, Instant now) {
    NodeIdentity next = load(files, node, now);
    try {
      checkPath(next.chain, authorities, now);
    } catch (GeneralSecurityException _) {
      throw new PkiException(
          files.certificate().toString(),
          "the certificate is of another CA than the one in use, and other nodes would refuse it",
          "Take one of the cluster's CA; to change the CA, first give all nodes a ca.pem with the old"
              + " and the new one");
    }
    return next;
  }

  /// The same identity, whose TLS also refuses these certificates, in place of any before.
  public NodeIdentity refusing(Revocations revoked) {
    return new NodeIdentity(chain, key, authorities, revoked);
  }

  /// The certificates that its TLS refuses although an authority signed them.
  public Revocations revocations() {
    return revocations;
  }

  /// The node's name: the common name of its certificate.
  public String node() {
    return SubjectNames.common(chain.getFirst());
  }

  /// This node's certificate first, then those between it and the authority.
  public List<X509Certificate> chain() {
    return chain;
  }

  /// The trusted authorities.
  public List<X509Certificate> authorities() {
    return authorities;
  }

  /// When the certificate expires; after that no other node can connect to this one.
  public Instant expires() {
    return chain.getFirst().getNotAfter().toInstant();
  }

  /// Tells an operator how to get a new certificate into these files, in a sentence without a full
  /// stop. It looks for the CA on this host, so it must not run on a worker.
  public String renewal(TlsFiles files, String node, Instant now) {
    return Renewal.advice(files, node, authorities, now);
  }

  /// A context of the JDK's TLS with this identity. The other end's certificate must be signed by
  /// one of [#authorities]. The caller still has to require a client certificate and TLS 1.3.
  ///
  /// @param refused called for each peer whose certificate is refused; any thread
  public SSLContext sslContext(Consumer<RefusedPeer> refused) {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(keyManager().getKeyManagers(), new TrustManager[] {trustManager(refused)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new AssertionError("key and certificates were checked when they were read", e);
    }
  }

  /// Presents our certificate and signs with our key, for any TLS engine.
  public KeyManagerFactory keyManager() {
    try {
      char[] none = new char[0];
      // It never leaves memory. A PKCS12 store would encrypt the key, with 10,000 rounds of hashing
      // for the password, which takes a large part of a node's start.
      KeyStore mine = KeyStore.getInstance("JKS");
      mine.load(null, none);
      mine.setKeyEntry("node", key, none, chain.toArray(new X509Certificate[0]));
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(mine, none);
      return keys;
    } catch (GeneralSecurityException | IOException e) {
      throw new AssertionError("key and certificates were checked when they were read", e);
    }
  }

  /// The checks of [#sslContext], for other TLS engines.
  ///
  /// @param refused called for each peer whose certificate is refused; any thread
  public X509ExtendedTrustManager trustManager(Consumer<RefusedPeer> refused) {
    try {
      KeyStore believed = KeyStore.getInstance("PKCS12");
      believed.load(null, new char[0]);
      for (int i = 0; i < authorities.size(); i++) {
        believed.setCertificateEntry("ca" + i, authorities.get(i));
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(believed);
      for (TrustManager manager : trust.getTrustManagers()) {
        if (manager instanceof X509ExtendedTrustManager judge) {
          return new JudgingTrust(judge, revocations, refused);
        }
      }
      throw new AssertionError("every JDK judges X.509 certificates");
    } catch (GeneralSecurityException | IOException e) {
      throw new AssertionError("the certificates were checked when they were read", e);
    }
  }

  private static void checkDates(
      TlsFiles files, X509Certificate own, List<X509Certificate> authorities, Instant now) {
    String where = files.certificate().toString();
    if (now.isAfter(own.getNotAfter().toInstant())) {
      throw new PkiException(
          where,
          "the certificate expired at " + own.getNotAfter().toInstant(),
          Renewal.advice(files, SubjectNames.common(own), authorities, now));
    }
    if (now.isBefore(own.getNotBefore().toInstant())) {
      throw new PkiException(
          where,
          "the certificate is valid only from " + own.getNotBefore().toInstant(),
          "Set this machine's clock; it shows " + now);
    }
  }

  private static void checkNamed(String where, X509Certificate own) {
    String name = SubjectNames.common(own);
    if (name.isEmpty()) {
      throw new PkiException(
          where, "the certificate has no common name", "Issue one whose name is the node's");
    }
    if (own.getBasicConstraints() >= 0) {
      throw new PkiException(
          where,
          "this is the certificate of the authority '" + name + "', not of a node",
          "Give the certificate that was issued for this node");
    }
  }

  private static void checkSigned(
      TlsFiles files, List<X509Certificate> chain, List<X509Certificate> authorities, Instant now) {
    try {
      checkPath(chain, authorities, now);
    } catch (CertPathValidatorException e) {
      throw new PkiException(
          files.certificate().toString(),
          "no authority of "
              + files.ca()
              + " vouches for it: another one issued it, or one in between is missing or has"
              + " expired",
          "Take the ca.pem of the CA that issued it");
    } catch (GeneralSecurityException e) {
      throw new PkiException(
          files.ca().toString(), "is not the certificate of an authority", "Take the CA's ca.pem");
    }
  }

  private static void checkPath(
      List<X509Certificate> chain, List<X509Certificate> authorities, Instant now)
      throws GeneralSecurityException {
    PKIXParameters judges =
        new PKIXParameters(
            authorities.stream()
                .map(authority -> new TrustAnchor(authority, null))
                .collect(Collectors.toUnmodifiableSet()));
    judges.setRevocationEnabled(false); // a CA of three files has no list of revoked ones
    judges.setDate(Date.from(now));
    List<X509Certificate> path = new ArrayList<>(chain);
    path.removeAll(authorities);
    CertPathValidator.getInstance("PKIX")
        .validate(CertificateFactory.getInstance("X.509").generateCertPath(path), judges);
  }

  private static void checkKey(TlsFiles files, X509Certificate own, PrivateKey key) {
    String algorithm = own.getPublicKey().getAlgorithm();
    boolean theirs;
    try {
      Signature signature =
          Signature.getInstance("EC".equals(algorithm) ? "SHA256withECDSA" : "SHA256withRSA");
      signature.initSign(key);
      signature.update(PROBE);
      byte[] signed = signature.sign();
      signature.initVerify(own);
      signature.update(PROBE);
      theirs = signature.verify(signed);
    } catch (GeneralSecurityException _) {
      theirs = false; // a key of another kind
    }
    if (!theirs) {
      throw new PkiException(
          files.key().toString(),
          "the key does not belong to " + files.certificate(),
          "Give the two files that were issued together");
    }
  }
}
