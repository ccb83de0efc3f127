package braid.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class RevocationsTest {
  private static final Instant NOW = Instant.parse("2026-05-01T12:00:00.700Z");
  private static final Identity CA =
      Certificates.authority("test", Validity.days(NOW.minusSeconds(9000), 9), new SecureRandom());

  private static X509Certificate issued(String node, Validity validity) {
    return Certificates.issue(CA, node, validity, new SecureRandom()).certificate();
  }

  private static Validity at(long seconds) {
    return Validity.days(NOW.plusSeconds(seconds), 1);
  }

  @Test
  void allCertificatesOfTheNodeUntilNowAreRevokedAndNoOthers() {
    Revocations removed = Revocations.of("c", NOW, Instant.MIN);
    assertThat(removed.covers(issued("c", at(-600)))).isTrue();
    assertThat(removed.covers(issued("c", at(0)))).isTrue();
    assertThat(removed.covers(issued("c", at(1)))).isFalse();
    assertThat(removed.covers(issued("b", at(0)))).isFalse();
  }

  @Test
  void aClockThatDiffersFromTheCasLetsNoOldOneInAndKeepsNoNewOneOut() {
    X509Certificate ahead = issued("c", at(1800));
    Revocations removed = Revocations.of("c", NOW, ahead.getNotBefore().toInstant());
    assertThat(removed.covers(ahead)).isTrue();
    assertThat(removed.covers(issued("c", removed.clear("c", at(0))))).isFalse();
  }

  @Test
  void theLaterOfTwoRemovalsCountsInAnyOrder() {
    Revocations first = Revocations.of("c", NOW, Instant.MIN);
    Revocations second = Revocations.of("c", NOW.plusSeconds(60), Instant.MIN);
    assertThat(first.and(second)).isEqualTo(second.and(first)).isEqualTo(second);
    assertThat(second.since(first)).containsExactly("c");
    assertThat(second.since(second)).isEmpty();
  }
}
