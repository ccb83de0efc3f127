package braid.vm.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.vm.Job;
import braid.vm.TestbedException;
import braid.vm.cluster.ClusterFault.Kind;
import braid.vm.measure.Iperf;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// What a [TestCluster] promises with either wiring.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ClusterContract {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  TestCluster cluster;
  ClusterHost alpha;
  ClusterGuest guest;

  abstract ClusterWiring wiring();

  @BeforeAll
  void start() {
    Path logs = Path.of("target", "logs", "cluster-of-" + wiring());
    cluster = TestCluster.builder().wiring(wiring()).logs(logs).start();
    alpha = cluster.host("alpha");
    guest = alpha.bootGuest();
  }

  @AfterEach
  void everythingIsRepaired() {
    assertThat(cluster.faults()).isEmpty();
    cluster.awaitAllNics();
    cluster.await("alpha on its own NIC", () -> alpha.lender().equals("alpha"));
  }

  @AfterAll
  void end() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void theGuestOutlivesOverlappingFaultsThatEndInAnotherOrder() {
    ClusterHost beta = cluster.host("beta");
    ClusterFault silent = alpha.silencePort();
    cluster.await("no NIC of alpha", () -> alpha.usableNics().equals(List.of("beta", "gamma")));
    ClusterFault pulled = alpha.pullCable();
    ClusterFault killed = beta.inject(Kind.NODE_KILLED);
    ClusterFault off = beta.powerOff();
    assertThat(alpha.pullCable()).isSameAs(pulled);
    assertThat(cluster.faults()).containsExactlyInAnyOrder(silent, pulled, killed, off);

    silent.close();
    killed.close();
    assertThat(beta.node().alive()).isFalse();
    cluster.await("only gamma's NIC", () -> alpha.usableNics().equals(List.of("gamma")));
    guest.pingUntilAnswered(cluster.gateway());
    assertThat(alpha.lender()).isEqualTo("gamma");

    off.close();
    pulled.close();
    pulled.close();
  }

  @Test
  void anOperatorsFaultsEndWithTheirRepair() {
    ClusterHost gamma = cluster.host("gamma");
    for (Kind kind : List.of(Kind.NIC_DRAINED, Kind.NIC_REMOVED)) {
      try (ClusterFault _ = gamma.inject(kind)) {
        cluster.await("no NIC of gamma", () -> !alpha.usableNics().contains("gamma"));
      }
      cluster.awaitAllNics();
    }
  }

  @Test
  void anOperatorsFaultsOverlapWithEachOtherAndWithANodeThatIsDown() {
    ClusterHost gamma = cluster.host("gamma");
    ClusterFault removed = gamma.inject(Kind.NIC_REMOVED);
    ClusterFault drained = gamma.inject(Kind.NIC_DRAINED);
    removed.close();
    assertThat(gamma.braid("nics")).containsPattern("gamma +lan .* down");
    drained.close();

    ClusterFault off = gamma.powerOff();
    drained = gamma.inject(Kind.NIC_DRAINED);
    off.close();
    assertThat(gamma.faults()).containsExactly(drained);
    assertThat(gamma.braid("nics")).containsPattern("gamma +lan .* down");
    drained.close();
  }

  @Test
  void aFailedRepairOrBootCanBeRepeated() throws IOException {
    ClusterHost beta = cluster.host("beta");
    Path configuration =
        wiring() == ClusterWiring.SOCKETS
            ? cluster.testbed().directory().resolve("beta/braid.yaml")
            : beta.file("/etc/braid/braid.yaml");
    String good = Files.readString(configuration);
    ClusterFault killed = beta.inject(Kind.NODE_KILLED);
    Files.writeString(configuration, "no such key: 1");

    assertThatThrownBy(beta::bootGuest).isInstanceOf(RuntimeException.class);
    assertThatThrownBy(killed::close).isInstanceOf(TestbedException.class);
    assertThat(beta.faults()).containsExactly(killed);

    Files.writeString(configuration, good);
    killed.close();
    beta.bootGuest().pingUntilAnswered(cluster.gateway());
  }

  @Test
  void aRateAndAnOutageAreMeasuredBetweenTwoComputers() {
    guest.pingUntilAnswered(cluster.gateway());
    alpha.limitPort(2);
    try {
      assertThat(guest.measureRate(cluster.gateway(), 2, 3)).isStrictlyBetween(0.0, 4.0);
    } finally {
      alpha.limitPort(0);
    }

    try (OutageMeter outage = cluster.gateway().measureOutage(guest)) {
      // No failover ends this outage.
      guest.check("ip link set eth0 down; sleep 2");
      assertThat(outage.stop()).isGreaterThan(Duration.ofSeconds(1));
    } finally {
      guest.check("ip link set eth0 up");
    }
  }

  @Test
  void aLimitedPortCarriesNoMoreThanItsRate() {
    LanClient client = cluster.addClient();
    assertThat(client.name()).isEqualTo("pc1");
    guest.pingUntilAnswered(client);
    alpha.limitPort(2);
    long sent = alpha.sentBytes();
    long began = System.nanoTime();
    assertThat(Iperf.whole(guest.vm(), client.address(), 2, false).total()).isPositive();
    long bytes = alpha.sentBytes() - sent;
    double seconds = (System.nanoTime() - began) / 1e9;
    alpha.limitPort(0);

    assertThat(bytes).isBetween(10_000L, (long) (250_000 * seconds) + 100_000);
    assertThat(alpha.receivedBytes()).isPositive();
  }

  @Test
  void programsGetTheirArgumentsAndStreamsUnchanged() {
    byte[] input = new byte[100_000];
    new Random(1).nextBytes(input);
    String awkward = "a 'b' \"c\" $d \\ %s\n*";
    for (Computer computer : List.of(guest, cluster.gateway())) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      ByteArrayOutputStream err = new ByteArrayOutputStream();
      List<String> command = List.of("sh", "-c", "cat; printf %s \"$0\" >&2; exit 7", awkward);

      assertThat(computer.exec(command, new ByteArrayInputStream(input), out, err)).isEqualTo(7);
      assertThat(out.toByteArray()).isEqualTo(input);
      assertThat(err).hasToString(awkward);
      assertThat(computer.exec(List.of("true"), new ByteArrayInputStream(input), out, err))
          .isZero();
      assertThat(computer.run("echo", "a  b")).isEqualTo(new CommandResult(0, "a  b"));
      assertThatThrownBy(() -> computer.check("echo why; exit 3")).hasMessageContaining("3:\nwhy");
    }
  }

  @Test
  void eachCommandOfASeededMixtureHasItsOwnResult() throws Exception {
    long seed = Long.getLong("seed", 1);
    new CommandMixture(guest, guest.vm().process(), seed).run(40);
    new CommandMixture(cluster.gateway(), null, seed).run(20);
  }

  @Test
  void aLargeFileGoesThroughAGuest() {
    byte[] file = new byte[3_000_000];
    new Random(2).nextBytes(file);
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    assertThat(guest.exec(List.of("cat"), new ByteArrayInputStream(file), out, out)).isZero();
    assertThat(out.toByteArray()).isEqualTo(file);
  }

  @Test
  void textAndTheNamesOfTheStreamsWorkAndBackgroundChildrenStay() {
    for (Computer computer : List.of(guest, cluster.gateway())) {
      assertThat(computer.run("echo", "gr\u00fc\u00dfe").output()).isEqualTo("gr\u00fc\u00dfe");
      assertThat(computer.check("cat /dev/stdin; echo a >/dev/stdout; echo b >/dev/stderr"))
          .isEqualTo("a\nb");
      String pid = computer.check("sleep 600 >/dev/null 2>&1 & echo $!");
      assertThat(computer.run("sh", "-c", "kill " + pid).status()).isZero();
    }
  }

  @Test
  void theGuestKnowsTheOthersByName() {
    for (Computer other : List.of(cluster.gateway(), guest)) {
      assertThat(guest.run("/bin/ping", "-c", "1", "-w", "1", other.name()).output())
          .contains("(" + other.address() + ")");
    }
    assertThat(guest.check("cat /etc/hosts")).contains("10.77.0.21 pc1", "10.77.0.13 gamma");
  }

  @Test
  void aJobTakesSignals() {
    for (Computer computer : List.of(guest, cluster.gateway())) {
      Job job =
          computer.start("sh", "-c", "trap 'exit 5' USR1; echo up; while sleep 0.1; do :; done");
      job.console().await(Pattern.compile("up"), MINUTE);
      job.signal("USR1");
      assertThat(job.awaitExit(MINUTE)).isEqualTo(5);
    }
  }

  @Test
  void noComputerDeletesAFileOfThisMachine() throws IOException {
    Path victim = Files.createTempFile(cluster.testbed().logs(), "victim", "").toAbsolutePath();
    for (Computer computer : List.of(guest, cluster.gateway())) {
      computer.run("rm", "-f", victim.toString());
    }
    if (wiring() == ClusterWiring.SOCKETS) {
      assertThatThrownBy(() -> alpha.run("rm", victim.toString())).hasMessageContaining("wiring");
      assertThatThrownBy(() -> alpha.run("braid", "capture", "lan", "-w", victim.toString()))
          .hasMessageContaining("only in");
    } else {
      assertThat(alpha.run("rm", victim.toString()).output()).contains("Read-only");
    }
    assertThat(Files.deleteIfExists(victim)).isTrue();
  }

  @Test
  void wrongRequestsNameTheirCause() {
    assertThat(alpha.braid("bond show")).contains("beta/lan");
    assertThatThrownBy(() -> alpha.braid("bond set none mode=flowlet"))
        .hasMessageContaining("none");
    assertThatThrownBy(() -> cluster.host("delta")).hasMessageContaining("alpha, beta, gamma");
    assertThatThrownBy(alpha::bootGuest).hasMessageContaining("has a guest already");
    assertThatThrownBy(() -> alpha.limitPort(-1)).hasMessageContaining("not -1");
  }
}
