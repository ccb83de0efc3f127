package braid.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetSocketAddress;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JoinTokenTest {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Identity CA =
      Certificates.authority("lab", Validity.days(Instant.EPOCH, 10), RANDOM);

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.1", "fd00::7"})
  void aTokenIsOneWordThatNamesPlaceAuthorityAndSecret(String address) {
    JoinToken token =
        JoinToken.make(new InetSocketAddress(address, 54_321), CA.certificate(), RANDOM);
    assertThat(token.word()).matches("[A-Za-z][A-Za-z0-9_-]+").hasSizeLessThan(80);
    assertThat(JoinToken.parse(token.word())).isEqualTo(token);
    assertThat(token.authority()).isEqualTo(JoinToken.fingerprint(CA.certificate()));
    assertThat(token.toString()).doesNotContain(token.secret());

    JoinToken other = JoinToken.make(token.at(), CA.certificate(), RANDOM);
    assertThat(token.opens(token.secret())).isTrue();
    assertThat(token.opens(other.secret())).isFalse();
    assertThat(token.opens("")).isFalse();
  }

  @Test
  void aTornPasteIsTold() {
    String word =
        JoinToken.make(new InetSocketAddress("10.0.0.1", 7442), CA.certificate(), RANDOM).word();
    for (int i = 0; i < word.length(); i++) {
      refused(word.substring(0, i));
      refused(word.substring(i + 1));
      refused(word.substring(0, i) + word.substring(i + 1));
      refused(word.substring(0, i) + (word.charAt(i) == 'x' ? 'y' : 'x') + word.substring(i + 1));
    }
    refused(word + word);
    refused("braid join " + word);
    refused("");
  }

  private static void refused(String word) {
    assertThatThrownBy(() -> JoinToken.parse(word))
        .as(word)
        .isInstanceOf(PkiException.class)
        .hasMessage(
            "the token: a part of it is missing or changed. Copy the whole line that 'braid cluster"
                + " token' printed");
  }

  @Test
  void aNodeGetsACertificateForAKeyThatItKeeps() throws Exception {
    SigningRequest request = SigningRequest.make("beta", RANDOM);
    Identity node =
        new Identity(
            Certificates.issue(
                CA,
                "beta",
                SigningRequest.provenKey(request.request()),
                Validity.days(Instant.EPOCH, 5),
                RANDOM),
            request.key());
    node.certificate().verify(CA.certificate().getPublicKey());
    assertThat(node.name()).isEqualTo("beta");
    assertThat(Base64.getEncoder().encodeToString(request.request()))
        .doesNotContain(Base64.getEncoder().encodeToString(request.key().getEncoded()));
    assertThat(request.toString())
        .isEqualTo("SigningRequest[" + request.request().length + " bytes]");
  }

  /// Whoever changes a request gets no certificate for another key.
  @Test
  void aRequestForAKeyThatItsSenderDoesNotHaveIsRefused() {
    byte[] request = SigningRequest.make("beta", RANDOM).request();
    PublicKey own = SigningRequest.provenKey(request);
    int refused = 0;
    for (int i = 0; i < request.length; i++) {
      byte[] changed = request.clone();
      changed[i] ^= 4;
      try {
        assertThat(SigningRequest.provenKey(changed)).as("byte %d", i).isEqualTo(own);
      } catch (PkiException e) {
        assertThat(e).hasMessageContaining("damaged, or not signed with its own key");
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(request.length * 9 / 10);
    assertThatThrownBy(() -> SigningRequest.provenKey(new byte[0]))
        .isInstanceOf(PkiException.class);
  }
}
