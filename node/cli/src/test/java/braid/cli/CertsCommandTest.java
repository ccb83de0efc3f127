package braid.cli;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import braid.pki.NodeIdentity;
import braid.pki.TlsFiles;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class CertsCommandTest {
  @TempDir Path folder;
  private final StringWriter said = new StringWriter();

  @Test
  void whatIsMadeLoadsAndSaysWhatToDoNext() {
    Path pki = folder.resolve("pki");
    Path forA = folder.resolve("for-a");
    assertThat(run("certs", "init", "--out", pki.toString(), "--name", "lab")).isZero();
    assertThat(said.toString())
        .contains("ca.pem", "ca.key", "Next, for each node: braid certs issue");
    assertThat(
            run("certs", "issue", "--ca", pki.toString(), "--node", "a", "--out", forA.toString()))
        .isZero();
    assertThat(said.toString()).contains("a.pem", "for node 'a'", "copy these two and");
    NodeIdentity identity = NodeIdentity.load(TlsFiles.in(forA, "a"), Instant.now());
    assertThat(identity.node()).isEqualTo("a");
    assertThat(Files.exists(forA.resolve("ca.key"))).isFalse();

    assertThat(run("certs", "issue", "--ca", pki.toString(), "--node", "b")).isZero();
    assertThat(NodeIdentity.load(TlsFiles.in(pki, "b"), Instant.now()).node()).isEqualTo("b");
  }

  @Test
  void nothingIsOverwrittenWithoutForce() throws Exception {
    String pki = folder.toString();
    run("certs", "init", "--out", pki);
    String first = Files.readString(folder.resolve("ca.pem"));
    assertThat(run("certs", "init", "--out", pki)).isEqualTo(2);
    assertThat(said.toString()).contains("exists", "--force");
    assertThat(Files.readString(folder.resolve("ca.pem"))).isEqualTo(first);
    assertThat(run("certs", "init", "--out", pki, "--force")).isZero();
    assertThat(Files.readString(folder.resolve("ca.pem"))).isNotEqualTo(first);

    assertThat(run("certs", "issue", "--ca", pki, "--node", "a")).isZero();
    assertThat(run("certs", "issue", "--ca", pki, "--node", "a")).isEqualTo(2);
    assertThat(run("certs", "issue", "--ca", pki, "--node", "a", "--force")).isZero();
  }

  @Test
  void aRefusedIssueChangesNoFile() throws Exception {
    String pki = folder.resolve("pki").toString();
    Path other = folder.resolve("other");
    run("certs", "init", "--out", pki);
    run("certs", "init", "--out", other.toString());
    String foreign = Files.readString(other.resolve("ca.pem"));
    assertThat(run("certs", "issue", "--ca", pki, "--node", "a", "--out", "" + other)).isEqualTo(2);
    assertThat(said.toString()).contains("ca.pem: exists", "--force");
    assertThat(other.resolve("ca.pem")).hasContent(foreign);
    assertThat(other.toFile().list()).containsExactlyInAnyOrder("ca.pem", "ca.key");

    Path key = Files.writeString(Path.of(pki, "b.key"), "the old key");
    Files.createDirectory(Path.of(pki, "b.pem"));
    assertThat(run("certs", "issue", "--ca", pki, "--node", "b", "--force")).isEqualTo(2);
    assertThat(key).hasContent("the old key");
    assertThat(Path.of(pki).toFile().list()).hasSize(4);
  }

  @Test
  void noOtherCommandWritesItsOutputOverAKey() throws Exception {
    run("certs", "init", "--out", folder.toString());
    Path key = folder.resolve("ca.key");
    String before = Files.readString(key);
    String socket = folder.resolve("s").toString();
    assertThat(run("conformance", "device", "--socket", socket, "--json", "" + key)).isEqualTo(2);
    assertThat(said.toString()).contains("holds a key or a certificate");
    assertThat(run("relay", "--listen", socket, "--connect", socket + 2, "--trace", "" + key))
        .isEqualTo(2);
    assertThat(key).hasContent(before);
  }

  @Test
  void wrongInputIsOneLineAndExitCode2() {
    String pki = folder.toString();
    assertThat(run("certs", "issue", "--ca", pki, "--node", "a")).isEqualTo(2);
    assertThat(said.toString()).contains("ca.pem: no such file").contains("braid certs --help");
    run("certs", "init", "--out", pki, "--days", "10");
    assertThat(run("certs", "issue", "--ca", pki, "--node", "a")).isEqualTo(2);
    assertThat(said.toString()).contains("would outlive its CA");
    assertThat(run("certs", "issue", "--ca", pki, "--node", "a b", "--days", "5")).isEqualTo(2);
    assertThat(said.toString()).contains("'a b': is not a valid node name");
    assertThat(run("certs", "issue", "--ca", pki, "--node", "ca", "--days", "5")).isEqualTo(2);
    assertThat(run("certs", "init", "--out", pki, "--days", "0")).isEqualTo(2);
    assertThat(run("certs")).isEqualTo(2);
  }

  @Test
  void theSuggestedRenewalWorksAndKeepsBothAuthorities() throws Exception {
    Path etc = folder.resolve("my $etc; it's");
    run("certs", "init", "--out", etc + "/ca", "--days", "100");
    run("certs", "init", "--out", folder + "/next");
    run("certs", "issue", "--ca", etc + "/ca", "--node", "a", "--out", "" + etc, "--days", "1");
    TlsFiles files = TlsFiles.in(etc, "a");
    Files.writeString(files.ca(), Files.readString(folder.resolve("next/ca.pem")), APPEND);
    Instant later = Instant.now().plus(Duration.ofDays(2));
    String advice = catchThrowable(() -> NodeIdentity.load(files, later)).getMessage();
    String arguments = advice.substring(advice.indexOf("certs issue"), advice.lastIndexOf('\''));

    Process shell = new ProcessBuilder("sh", "-c", "printf '%s\\n' " + arguments).start();
    assertThat(run(shell.inputReader().lines().toArray(String[]::new))).as("%s", said).isZero();
    assertThat(NodeIdentity.load(files, later).authorities()).hasSize(2);
  }

  @Test
  void aHostWithoutTheAuthorityIsToldWhereToRenew() {
    Path etc = folder.resolve("etc");
    run("certs", "init", "--out", folder + "/elsewhere");
    run("certs", "issue", "--ca", folder + "/elsewhere", "--node", "b", "--out", "" + etc);
    Instant later = Instant.now().plus(Duration.ofDays(900));
    assertThat(catchThrowable(() -> NodeIdentity.load(TlsFiles.in(etc, "b"), later)))
        .hasMessageContainingAll(
            "'braid certs issue --ca /etc/braid/ca --node b --out b --force' on the CA's host",
            "copy b/b.* over those in " + etc);
  }

  private int run(String... arguments) {
    CommandLine braid = Braid.commandLine();
    braid.setOut(new PrintWriter(said, true));
    braid.setErr(new PrintWriter(said, true));
    return braid.execute(arguments);
  }
}
