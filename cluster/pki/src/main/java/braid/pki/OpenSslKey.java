package braid.pki;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.PrivateKey;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.jspecify.annotations.Nullable;

/// Private keys in OpenSSL's formats from before PKCS #8, such as `EC PRIVATE KEY`.
///
/// Separate from [PemFiles], because the library that reads them takes a third of a second to load.
final class OpenSslKey {
  private OpenSslKey() {}

  /// The first of such keys in a text; null when there is none.
  ///
  /// @param file named when the key is encrypted
  static @Nullable PrivateKey read(Path file, String text) throws IOException {
    try (PEMParser parser = new PEMParser(new StringReader(text))) {
      for (Object part = parser.readObject(); part != null; part = parser.readObject()) {
        if (part instanceof PEMEncryptedKeyPair) {
          throw PemFiles.encrypted(file);
        }
        if (part instanceof PEMKeyPair pair) {
          return new JcaPEMKeyConverter().getPrivateKey(pair.getPrivateKeyInfo());
        }
      }
      return null;
    }
  }
}
