package braid.release;

import static braid.release.StoredFiles.MAC;
import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.config.NodeConfig;
import braid.daemon.config.NodeYaml;
import braid.daemon.host.HostMark;
import braid.directory.FileDirectory;
import braid.directory.Ownership;
import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.NodeIdentity;
import braid.pki.PemFiles;
import braid.pki.Validity;
import braid.port.Clock;
import braid.relay.Replay;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// Files that a release wrote open whole. [RecordRelease] says how they are made for the next
/// release.
@ParameterizedClass
@MethodSource("braid.release.Release#all")
class ReleasedFilesTest {
  private final Release release;

  @TempDir Path stored;

  ReleasedFilesTest(Release release) {
    this.release = release;
  }

  @BeforeEach
  void unpack() throws IOException {
    StoredFiles.unpack(release, stored);
  }

  @Test
  void theConfigurationOfClusterInitMeansTheSame() {
    NodeConfig config = NodeYaml.read(stored.resolve("etc/braid.yaml"));

    assertThat(config.node()).isEqualTo("alpha");
    assertThat(config.nic("a0")).isPresent();
    assertThat(config.bond("all").orElseThrow().members()).hasSize(1);
    assertThat(config.guests())
        .singleElement()
        .satisfies(vm -> assertThat(vm.behind().name()).isEqualTo("all"));
    assertThat(config.fabricListen()).hasToString("10.0.0.1:7440");
    assertThat(config.directoryBind()).hasToString("10.0.0.1:7441");
    assertThat(config.directory().members()).containsOnlyKeys("alpha");
  }

  @Test
  void theCertificateLoadsAndTheCaIssuesAnother() throws Exception {
    Identity ca = PemFiles.read(stored.resolve("etc/ca"), PemFiles.AUTHORITY);
    Instant then = ca.certificate().getNotBefore().toInstant().plus(Duration.ofDays(1));
    NodeConfig config = NodeYaml.read(stored.resolve("etc/braid.yaml"));

    NodeIdentity alpha = NodeIdentity.load(config.fabric().files(), "alpha", then);
    Identity beta = Certificates.issue(ca, "beta", Validity.days(then, 1), new SecureRandom());

    assertThat(alpha.authorities()).containsExactly(ca.certificate());
    beta.certificate().verify(alpha.authorities().getFirst().getPublicKey());
  }

  @Test
  void theFileDirectoryGoesOnWithTheNextToken() {
    try (FileDirectory directory =
        FileDirectory.open(stored.resolve("directory"), "beta", Clock.sinceEpoch())) {
      assertThat(directory.claim(MAC).join()).isEqualTo(new Ownership(MAC, "beta", 3));
      assertThat(directory.ignoredFiles()).isZero();
    }
  }

  @Test
  void everyKindOfHostMarkIsRead() throws Exception {
    Method parse = HostMark.class.getDeclaredMethod("parse", String.class);
    parse.setAccessible(true);
    List<Object> read = new ArrayList<>();
    for (String altname : Files.readAllLines(stored.resolve("marks.txt"))) {
      read.add(((Optional<?>) parse.invoke(null, altname)).orElseThrow());
    }

    assertThat(read).isEqualTo(StoredFiles.MARKS);
  }

  @Test
  @Tag("real")
  @Tag("extended")
  void aRelayTraceIsReplayedToItsEnd() throws IOException {
    Path trace = stored.resolve("relay.txt");
    long messages =
        Files.readAllLines(trace).stream().filter(line -> line.matches(" *\\d.*")).count();

    try (SingleNode node = new SingleNode(stored)) {
      Replay.Result result = Replay.run(trace, 1, node.socket());

      assertThat(result.requests() + (long) result.answers()).isEqualTo(messages).isGreaterThan(20);
      // A later version may offer more features.
      assertThat(result.differences()).allMatch(line -> line.matches("GET_(PROTOCOL_)?FEATURES.*"));
    }
  }
}
