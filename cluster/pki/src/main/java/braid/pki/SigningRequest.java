package braid.pki;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.interfaces.ECPublicKey;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/// A node's request for a certificate (PKCS #10, RFC 2986): its private key never leaves the host
/// where it was made.
///
/// @param key     the new private key; secret
/// @param request its public key, signed with it, DER
@SuppressWarnings("ArrayRecordComponent")
public record SigningRequest(PrivateKey key, byte[] request) {
  /// A new key and the request for its certificate.
  ///
  /// @param node   the node's name
  /// @param random source of the key
  public static SigningRequest make(String node, SecureRandom random) {
    Certificates.checkNodeName(node);
    KeyPair keys = Certificates.keyPair(random);
    try {
      return new SigningRequest(
          keys.getPrivate(),
          new JcaPKCS10CertificationRequestBuilder(
                  new X500Principal("CN=" + node), keys.getPublic())
              .build(new JcaContentSignerBuilder(Certificates.SIGNATURE).build(keys.getPrivate()))
              .getEncoded());
    } catch (OperatorCreationException | IOException e) {
      throw new AssertionError("every JDK signs with EC P-256", e);
    }
  }

  /// The public key in a request, whose sender has proven that it has the private one.
  ///
  /// @param request DER, of anybody
  /// @throws PkiException when it is no request or the proof is wrong
  public static PublicKey provenKey(byte[] request) {
    try {
      JcaPKCS10CertificationRequest read = new JcaPKCS10CertificationRequest(request);
      PublicKey key = read.getPublicKey();
      if (key instanceof ECPublicKey
          && read.isSignatureValid(new JcaContentVerifierProviderBuilder().build(key))) {
        return key;
      }
    } catch (IOException
        | GeneralSecurityException
        | OperatorCreationException
        | PKCSException
        | RuntimeException _) {
      // Said below: whoever sent this is not 'braid join'.
    }
    throw new PkiException(
        "the request for a certificate",
        "is damaged, or not signed with its own key",
        "Run the same version of braid on all hosts of the cluster");
  }

  /// Without the key, which must not get into logs.
  @Override
  public String toString() {
    return "SigningRequest[" + request.length + " bytes]";
  }
}
