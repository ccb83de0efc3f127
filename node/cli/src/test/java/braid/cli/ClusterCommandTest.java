package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.daemon.config.NodeConfig;
import braid.daemon.config.NodeYaml;
import braid.pki.NodeIdentity;
import braid.pki.TlsFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// `braid cluster init`, `braid cluster token` and `braid join`, of hosts that are folders.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class ClusterCommandTest {
  private static final Pattern TOKEN = Pattern.compile("(?m)^braid join (\\S+)$");
  private static final String NIC = "--nic=a0=packet:eth0";
  private static final String LONE =
      "{nics: {a0: {packet: eth0}}, guests: {vm1: {socket: /run/vm1.sock, nic: a0}}}";

  @TempDir Path folder;

  private record Run(CompletableFuture<Integer> code, StringWriter said) {
    int ended() {
      return code.join();
    }

    @Override
    public String toString() {
      return said.toString();
    }
  }

  private static Run start(String... arguments) {
    StringWriter said = new StringWriter();
    CommandLine braid = Braid.commandLine(arguments[0]);
    braid.setOut(new PrintWriter(said, true));
    braid.setErr(new PrintWriter(said, true));
    return new Run(
        CompletableFuture.supplyAsync(() -> braid.execute(arguments), Thread::startVirtualThread),
        said);
  }

  private static Run done(String... arguments) {
    Run run = start(arguments);
    assertThat(run.ended()).as("%s", run).isZero();
    return run;
  }

  private static void refused(int code, String message, String... arguments) {
    Run run = start(arguments);
    assertThat(run.ended()).as("%s", run).isEqualTo(code);
    assertThat(run.toString().lines().filter(line -> !line.isEmpty()).toList().getLast())
        .startsWith("braid: ")
        .contains(message);
  }

  private Path file(String host) {
    return folder.resolve(host).resolve("braid.yaml");
  }

  private String config(String host) {
    return "--config=" + file(host);
  }

  private void init() {
    done("cluster", "init", config("alpha"), "--node=alpha", "--address=127.0.0.1", NIC);
  }

  private Run token() {
    return token("--for=1h");
  }

  private Run token(String option) {
    Run token = start("cluster", "token", config("alpha"), "--port=0", option);
    await().until(() -> token.toString().contains("Waiting"));
    return token;
  }

  private static String word(Run token) {
    Matcher line = TOKEN.matcher(token.toString());
    assertThat(line.find()).as("%s", token).isTrue();
    return line.group(1);
  }

  @Test
  void twoHostsAreACluster() throws IOException {
    init();
    Run token = token();
    Run join =
        done("join", word(token), config("beta"), "--node=beta", "--address=127.0.0.2:8000", NIC);
    assertThat(join.toString())
        .contains("Next: braid node --config " + file("beta"))
        .contains("127.0.0.2, TCP ports 8000 and 8001")
        .contains("a0=packet:eth0");
    assertThat(token.ended()).isZero();
    assertThat(token.toString()).contains("beta (127.0.0.1) has joined");

    NodeConfig alpha = NodeYaml.read(file("alpha"));
    NodeConfig beta = NodeYaml.read(file("beta"));
    assertThat(alpha.nics().getFirst().hostAccess()).isTrue();
    assertThat(beta.nics().getFirst().hostAccess()).isTrue();
    assertThat(beta.directory().members()).isEqualTo(alpha.directory().members());
    for (NodeConfig node : List.of(alpha, beta)) {
      assertThat(NodeIdentity.load(node.fabric().files(), node.node(), Instant.now()).node())
          .isEqualTo(node.node());
    }
    assertThat(Files.readString(folder.resolve("beta/ca.pem")))
        .isEqualTo(Files.readString(folder.resolve("alpha/ca.pem")));
    assertThat(folder.resolve("beta/ca")).doesNotExist();
    for (String secret : List.of("alpha/ca/ca.key", "alpha/alpha.key", "beta/beta.key")) {
      assertThat(
              PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve(secret))))
          .isEqualTo("rw-------");
    }
  }

  @Test
  void aTokenIsMadeOnlyWithTheCaThatTheNodeUses() throws IOException {
    init();
    Run early = token();
    Path next = folder.resolve("next");
    done("certs", "init", "--out=" + next);
    String[] withOld = {"cluster", "token", config("alpha"), "--port=0", "--for=1s"};
    String[] withNext = {
      "cluster", "token", config("alpha"), "--port=0", "--for=1s", "--ca=" + next
    };
    refused(2, "does not trust this CA", withNext);

    trustAlso(next);
    refused(2, "did not issue", withNext);

    done(
        "certs",
        "issue",
        "--ca=" + next,
        "--node=alpha",
        "--out=" + folder.resolve("alpha"),
        "--force");
    refused(2, "did not issue", withOld);

    Files.writeString(folder.resolve("alpha/ca.pem"), Files.readString(next.resolve("ca.pem")));
    refused(2, "does not trust this CA", withOld);
    refused(1, "does not trust this CA", "join", word(early), config("beta"), "--node=beta", NIC);
    assertThat(file("beta")).doesNotExist();
    TlsFiles files = TlsFiles.in(folder.resolve("alpha"), "alpha");
    assertThat(NodeIdentity.load(files, Instant.now()).renewal(files, "alpha", Instant.now()))
        .contains("does not trust the CA in " + folder.resolve("alpha/ca"));

    done("join", word(token("--ca=" + next)), config("beta"), "--node=beta", NIC);
  }

  @Test
  void aHostThatJoinsDuringAChangeOfTheCaTrustsBoth() throws IOException {
    init();
    done("certs", "init", "--out=" + folder.resolve("next"));
    trustAlso(folder.resolve("next"));

    done("join", word(token()), config("beta"), "--node=beta", NIC);

    assertThat(folder.resolve("beta/ca.pem"))
        .hasSameTextualContentAs(folder.resolve("alpha/ca.pem"));
  }

  private void trustAlso(Path ca) throws IOException {
    Path trusted = folder.resolve("alpha/ca.pem");
    Files.writeString(trusted, Files.readString(trusted) + Files.readString(ca.resolve("ca.pem")));
  }

  @Test
  void wrongInputIsOneLineAndChangesNothing() throws IOException {
    refused(
        2,
        "this host's node is in no cluster",
        "cluster",
        "token",
        "--config=" + Files.writeString(folder.resolve("lone.yaml"), LONE));
    init();
    String first = Files.readString(file("alpha"));
    refused(2, "in a cluster already", "cluster", "init", config("alpha"), "--node=x");
    refused(2, "in a cluster already", "join", word(token()), config("alpha"), "--node=x");
    assertThat(file("alpha")).hasContent(first);

    String word = word(token());
    refused(2, "the token: a part of it is missing", "join", word.substring(1), config("beta"));
    refused(
        2, "a certificate cannot have this name", "join", word, config("beta"), "--node=a_b", NIC);
    refused(
        1, "'alpha': is in the cluster already", "join", word, config("beta"), "--node=alpha", NIC);
    refused(2, "other nodes cannot connect to that", "join", word, config("beta"), "--address=::");
    refused(2, "cannot be written", "join", word, "--config=/proc/braid/x", "--node=beta", NIC);
    refused(
        1,
        "nobody waits at 127.0.0.1 port 1:",
        "join",
        word + "@127.0.0.1:1",
        config("beta"),
        "--node=beta",
        NIC);
    refused(2, "is no time", "cluster", "token", config("alpha"), "--for=1y");
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String port = "--port=" + taken.getLocalPort();
      refused(1, "cannot wait at 127.0.0.1", "cluster", "token", config("alpha"), port);
    }
    refused(
        1, "the token has expired", "cluster", "token", config("alpha"), "--port=0", "--for=1s");
    try (var left = Files.walk(folder.resolve("beta"))) {
      assertThat(left).allMatch(Files::isDirectory);
    }
    // The token has survived all of them.
    done("join", word, config("beta"), "--node=beta", NIC);
  }
}
