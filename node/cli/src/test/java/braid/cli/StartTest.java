package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.PemFiles;
import braid.pki.Validity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a start costs, asked of the JVM: which classes it has loaded when it fails, or is ready.
@Tag("extended")
class StartTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /// Signed jars, which are verified while they are loaded: half a second.
  private static final String CERTIFICATE_MAKER = "org.bouncycastle.";

  /// The rehearsal is not among them: it runs beside the checks.
  private static final List<String> SLOW = List.of(CERTIFICATE_MAKER, "io.netty.", "org.jgroups.");

  @TempDir private Path folder;

  private Path log;
  private Path loaded;

  @BeforeEach
  void makeCertificates() {
    log = folder.resolve("log");
    loaded = folder.resolve("classes");
    SecureRandom random = new SecureRandom();
    Instant now = Instant.now();
    Identity ca = Certificates.authority("lab", Validity.days(now, 2), random);
    PemFiles.write(folder, PemFiles.AUTHORITY, ca, false);
    Identity node = Certificates.issue(ca, "a", Validity.days(now, 1), random);
    PemFiles.write(folder, "a", node, false);
  }

  @Test
  void aWrongConfigurationIsFoundBeforeAnythingSlowIsLoaded() throws Exception {
    Process node = start(List.of(), "{a0: {tap: brd-none, uplink: no-such-nic}}");
    assertThat(node.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(log).content().contains("no-such-nic").doesNotContain("\tat ");
    assertThat(node.exitValue()).isEqualTo(2);
    assertThat(loaded("braid.daemon.config.NodeChecks")).isNotEmpty();
    assertThat(SLOW).allSatisfy(slow -> assertThat(loaded(slow)).isEmpty());
  }

  @Test
  @Tag("real")
  void soIsThatTheNodeMayNotMakeInterfaces() throws Exception {
    Process node =
        start(List.of("setpriv", "--bounding-set", "-net_admin"), "{a0: {tap: brd-none}}");
    assertThat(node.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(log)
        .content()
        .contains("cannot make TAP brd-none: only root makes a TAP")
        .doesNotContain("\tat ");
    assertThat(node.exitValue()).isEqualTo(1);
    assertThat(loaded("braid.daemon.host.Preflight")).isNotEmpty();
    assertThat(SLOW).allSatisfy(slow -> assertThat(loaded(slow)).isEmpty());
  }

  @Test
  void aNodeOfAClusterIsReadyWithoutWhatMakesCertificatesAndEndsWithoutAWord() throws Exception {
    Process node = start(List.of(), "{}");
    await().atMost(PATIENCE).until(() -> Files.readString(log).contains("node a: ready"));
    node.destroy(); // SIGTERM
    assertThat(node.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(node.exitValue()).isZero();
    assertThat(log).content().doesNotContain("\tat ", "Exception");
    assertThat(loaded("braid.daemon.warmup.GuestRehearsal")).isNotEmpty();
    assertThat(loaded("braid.fabric.Tls")).isNotEmpty();
    assertThat(loaded(CERTIFICATE_MAKER)).isEmpty();
  }

  /// The classes that the JVM has loaded whose names begin like this.
  private List<String> loaded(String prefix) throws IOException {
    try (Stream<String> lines = Files.lines(loaded)) {
      return lines.filter(line -> line.contains("] " + prefix)).toList();
    }
  }

  private Process start(List<String> under, String nics) throws IOException {
    Path config =
        Files.writeString(
            folder.resolve("braid.yaml"),
            """
            node: a
            nics: NICS
            bonds: {all: {members: ["*"]}}
            guests: {g: {socket: g.sock, bond: all}}
            fabric: {listen: "127.0.0.1:0", ca: ca.pem, cert: a.pem, key: a.key}
            directory: {kind: file, path: map}
            control: node.sock
            """
                .replace("NICS", nics));
    List<String> command =
        BraidJvm.command(
            List.of("-Xlog:class+load:file=" + loaded), "node", "--config", config.toString());
    command.addAll(0, under);
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
  }
}
