package braid.daemon.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.control.EventHub;
import braid.control.RefusedException;
import braid.control.health.Condition;
import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.NodeIdentity;
import braid.pki.PemFiles;
import braid.pki.TlsFiles;
import braid.pki.Validity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// New certificate files under a running node, good and bad ones.
class CertificateWatchTest {
  private static final SecureRandom RANDOM = new SecureRandom();

  @TempDir Path dir;

  private final EventHub events = new EventHub(() -> this.now);
  private final List<NodeIdentity> used = new ArrayList<>();
  private final Identity ca = authority();
  private Instant now = Instant.parse("2026-01-02T03:04:05Z");
  private CertificateWatch watch;

  private static Identity authority() {
    Instant start = Instant.parse("2026-01-01T00:00:00Z");
    return Certificates.authority("lab", Validity.days(start, 1000), RANDOM);
  }

  private Identity issue(Identity authority, String node, int days) {
    return Certificates.issue(authority, node, Validity.days(now, days), RANDOM);
  }

  @BeforeEach
  void start() {
    PemFiles.write(dir.resolve("ca.pem"), ca.certificate(), false);
    PemFiles.write(dir, "a", issue(ca, "a", 90), false);
    watch = new CertificateWatch(TlsFiles.in(dir, "a"), "a", () -> now, events, used::add);
  }

  private List<String> conditions() {
    return watch.judge(now).stream().map(Condition::line).toList();
  }

  private void refused(String... parts) {
    watch.look();
    assertThat(conditions()).as("perhaps the copy is not complete").isEmpty();
    watch.look();
    assertThat(conditions())
        .singleElement()
        .asString()
        .startsWith("the new certificate is refused, and the old one stays in use: ")
        .contains(parts);
    assertThatThrownBy(watch::reload)
        .isInstanceOf(RefusedException.class)
        .hasMessageContainingAll(parts);
    assertThat(used).isEmpty();
  }

  @Test
  void aNewCertificateIsTakenOnce() {
    watch.look();
    assertThat(used).isEmpty();
    now = now.plus(Duration.ofDays(80));
    assertThat(conditions()).singleElement().asString().contains("a.pem expires at 2026-04-02");
    Identity next = issue(ca, "a", 90);
    PemFiles.write(dir, "a", next, true);
    watch.look();
    watch.look();
    assertThat(used).singleElement().isSameAs(watch.identity());
    assertThat(watch.identity().chain()).containsExactly(next.certificate());
    assertThat(conditions()).isEmpty();
    assertThat(watch.reload()).isEmpty();
    PemFiles.write(dir, "a", issue(ca, "a", 91), true);
    assertThat(watch.reload()).hasValueSatisfying(line -> assertThat(line).contains("a.pem"));
  }

  @Test
  void aCertificateWithoutItsKeyIsRefusedUntilTheKeyIsThere() {
    Identity next = issue(ca, "a", 90);
    PemFiles.write(dir.resolve("a.pem"), next.certificate(), true);
    refused("a.key: the key does not belong to", "a.pem");
    PemFiles.write(dir, "a", next, true);
    watch.look();
    assertThat(used).hasSize(1);
    assertThat(conditions()).isEmpty();
  }

  @Test
  void whatIsNoCertificateIsRefused() throws IOException {
    Files.writeString(dir.resolve("a.pem"), "<html>");
    refused("a.pem: holds no certificate");
  }

  @Test
  void theCertificateOfAnotherNodeIsRefused() {
    PemFiles.write(dir, "a", issue(ca, "b", 90), true);
    refused("the certificate is for b, this node is a");
  }

  @Test
  void anExpiredCertificateIsRefused() {
    PemFiles.write(dir, "a", issue(ca, "a", 1), true);
    now = now.plus(Duration.ofDays(2));
    refused("the certificate expired at 2026-01-03");
  }

  @Test
  void theCertificateOfAnotherCaIsRefusedEvenWithThatCa() {
    Identity other = authority();
    PemFiles.write(dir, "a", issue(other, "a", 90), true);
    PemFiles.write(dir.resolve("ca.pem"), other.certificate(), true);
    refused("is of another CA than the one in use", "first give all nodes a ca.pem with the old");
  }

  @Test
  void anotherCaFollowsWhenAllTrustBoth() throws IOException {
    Identity other = authority();
    Path authorities = dir.resolve("ca.pem");
    String before = Files.readString(authorities);
    PemFiles.write(authorities, other.certificate(), true);
    String after = Files.readString(authorities);
    Files.writeString(authorities, before + after);
    watch.look();
    PemFiles.write(dir, "a", issue(other, "a", 90), true);
    watch.look();
    Files.writeString(authorities, after);
    watch.look();
    assertThat(used).hasSize(3);
    assertThat(watch.identity().authorities()).containsExactly(other.certificate());
    assertThat(conditions()).isEmpty();
  }
}
