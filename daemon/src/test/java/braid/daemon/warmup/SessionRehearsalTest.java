package braid.daemon.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.daemon.config.FabricSpec;
import braid.fabric.FabricSettings;
import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.PemFiles;
import braid.pki.Validity;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Random;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What a node of a cluster goes through before it opens its fabric.
@Timeout(60)
class SessionRehearsalTest {
  @TempDir private Path folder;

  @BeforeEach
  void makeCertificates() {
    SecureRandom random = new SecureRandom();
    Validity validity = Validity.days(Instant.now(), 1);
    Identity authority = Certificates.authority("lab", Validity.days(Instant.now(), 2), random);
    PemFiles.write(folder, PemFiles.AUTHORITY, authority, false);
    PemFiles.write(folder, "a", Certificates.issue(authority, "a", validity, random), false);
  }

  /// With an address that this machine does not have.
  private boolean rehearse(String node, String files) {
    String text = "192.0.2.1:7440,ca=%1$s/ca.pem,cert=%1$s/%2$s.pem,key=%1$s/%2$s.key";
    FabricSettings settings = FabricSpec.option(text.formatted(folder, files)).settings(node);
    return SessionRehearsal.run(settings, new Random(1));
  }

  @Test
  void aNodeGetsASessionWithItselfAndNoThreadStays() {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    assertThat(rehearse("a", "a")).isTrue();
    await()
        .untilAsserted(
            () ->
                assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(thread -> !before.contains(thread))
                    .extracting(Thread::getName)
                    .noneMatch(name -> name.matches("(braid|rehearsal).*")));
  }

  @Test
  void theLogKeepsItsLevel() {
    Logger fabric = Logger.getLogger("braid.fabric");
    fabric.setLevel(Level.SEVERE);
    try {
      assertThat(rehearse("a", "a")).isTrue();
      assertThat(fabric.getLevel()).isEqualTo(Level.SEVERE);
    } finally {
      fabric.setLevel(null);
    }
  }

  @Test
  void certificatesThatCannotBeUsedAreLeftToTheFabric() {
    assertThat(rehearse("a", "missing")).isFalse();
    assertThat(rehearse("b", "a")).isFalse();
  }
}
