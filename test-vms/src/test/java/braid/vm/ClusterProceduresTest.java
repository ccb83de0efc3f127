package braid.vm;

import static braid.vm.DocumentedCluster.blocks;
import static braid.vm.DocumentedCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// The procedures of docs/cluster.md as written there, one after the other on one cluster. After
/// each a guest fails over and another host joins. Each begins with alpha as the only voter and the
/// host of the CA, so that it can also run alone.
@Tag("real")
@Tag("long")
@Tag("clusters")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClusterProceduresTest {
  private static final List<String> HOSTS = List.of("alpha", "beta", "gamma");
  private static final String RAFT = "/var/lib/braid/raft/";

  private DocumentedCluster cluster;

  /// The last test has passed, so its cluster is fit for the next.
  private boolean reusable;

  @BeforeEach
  void prepare() {
    if (reusable) {
      reusable = false;
      cluster.run("alpha", "braid cluster voters alpha");
      cluster.awaitVoters("alpha");
    } else {
      end();
      cluster = new DocumentedCluster();
      cluster.form();
    }
  }

  @AfterAll
  void end() {
    if (cluster != null) {
      cluster.close();
    }
  }

  private void proveFailoverAndJoin(String host) {
    cluster.proveFailover(host);
    cluster.join("delta", "alpha");
    cluster.run("delta", "braid cluster leave");
    cluster.reinstall("delta");
    cluster.awaitWhole();
    reusable = true;
  }

  private void allVote() throws IOException {
    cluster.follow(blocks("Voters").getFirst());
    cluster.awaitVoters("alpha", "beta", "gamma");
  }

  @Test
  void choosingVotersAndRemovingANode() throws IOException {
    allVote();
    List<String> ways = blocks("Removing a node").getFirst().lines().toList();
    assertThat(ways).hasSize(2);
    cluster.stop("gamma");
    cluster.follow(ways.getFirst());
    cluster.awaitVoters("alpha", "beta");
    cluster.proveFailover("beta");
    cluster.run("gamma", "braid cluster leave --force");
    cluster.join("gamma", "alpha");

    cluster.follow(ways.getLast());
    cluster.stop("gamma");
    cluster.join("gamma", "alpha");
    cluster.proveFailover("gamma");
    reusable = true;
  }

  @Test
  void restoringTheOnlyVoter() throws IOException {
    cluster.follow(blocks("Backups").getFirst());
    cluster.proveFailover("beta");
    String before = cluster.run("beta", "ls " + RAFT + " | grep -c log.old || true");
    cluster.reinstall("alpha");

    cluster.follow(blocks("Backups").getLast());

    soon(() ->
        assertThat(cluster.run("beta", "ls " + RAFT + " | grep -c log.old || true"))
            .isNotEqualTo(before));
    proveFailoverAndJoin("alpha");
  }

  @Test
  void recoveringFromALostMajority() throws IOException {
    allVote();
    assertThatThrownBy(() -> cluster.run("alpha", "braid cluster recover"))
        .hasMessageContaining("a majority of the voters answers");
    cluster.reinstall("beta");
    cluster.reinstall("gamma");
    cluster.awaitCondition("alpha", "no majority", "'braid cluster recover'");
    assertThat(cluster.run("alpha", "braid cluster recover --dry-run"))
        .contains("Nothing was changed");

    assertThat(cluster.follow(blocks("A lost majority").getFirst()))
        .contains("no answer from beta gamma", "voters: alpha\n");

    cluster.join("beta", "alpha");
    cluster.join("gamma", "alpha");
    cluster.proveFailover("beta");
    reusable = true;
  }

  @Test
  void replacingTheFirstHost() throws IOException {
    cluster.follow(blocks("Backups").getFirst());
    cluster.reinstall("alpha");
    cluster.awaitCondition("beta", "no majority");

    cluster.follow(blocks("Replacing the first host").getFirst());

    cluster.awaitVoters("beta");
    cluster.proveFailover("gamma");
    cluster.join("alpha", "beta");
    cluster.run("beta", "scp -r /etc/braid/ca root@10.0.0.1:/etc/braid/; rm -r /etc/braid/ca");
    cluster.proveFailover("alpha");
    reusable = true;
  }

  @Test
  void givingACopyItsOwnIdentity() throws IOException {
    cluster.follow(blocks("Backups").getFirst().replace("alpha", "beta"));
    cluster.follow(blocks("Backups").getLast().replace("alpha", "delta"));
    for (String host : List.of("alpha", "beta", "gamma", "delta")) {
      cluster.awaitCondition(host, "duplicate-node", "10.0.0.2", "10.0.0.4");
    }
    cluster.upgrade("beta");
    soon(() -> assertThat(cluster.status("beta").at("/directory/nodes").size()).isEqualTo(3));

    cluster.follow(blocks("A copied disk").getFirst());

    proveFailoverAndJoin("beta");
  }

  @Test
  void repairingADamagedRosterAndLog() {
    cluster.stop("alpha");
    cluster.run(
        "alpha", "cd " + RAFT + "; echo damaged | tee alpha.roster alpha.log/metadata.raft");
    cluster.start("alpha");

    cluster.awaitCondition("alpha", "alpha.roster cannot be read");
    cluster.run("beta", "scp " + RAFT + "beta.roster root@10.0.0.1:" + RAFT + "alpha.roster");
    cluster.awaitCondition("alpha", "metadata.raft is damaged");
    cluster.run("alpha", "mv " + RAFT + "alpha.log /var/lib/damaged");

    proveFailoverAndJoin("gamma");
  }

  @Test
  void droppedFramesAreAConditionOnLenderAndBorrower() {
    String mac = "02:00:00:00:07:01";
    String add =
        "sed -i '/^guests:/a\\  extra: {tap: extra0, bond: all, %s}' /etc/braid/braid.yaml; braid reload";
    cluster.run("gamma", add.formatted("mac: \"" + mac + "\""));
    cluster.run("beta", add.formatted("mac: \"02:00:00:00:07:02\", anti-spoof: off"));
    cluster.run("beta", "braid bond set-active all alpha/lan; ip link set extra0 up");
    cluster.run("beta", "ip link add nested up link extra0 address " + mac + " type macvlan");

    cluster.run(
        "beta", "ip address add 10.99.0.1/24 dev nested; ping -w 8 -bi 0.2 10.99.0.255 || true");

    for (String host : List.of("alpha", "beta")) {
      cluster.awaitCondition(host, "lender-drops", "alpha/lan", mac, "guest of node gamma");
    }
    cluster.run("beta", "ip link delete nested");
    for (String host : List.of("beta", "gamma")) {
      cluster.stop(host);
      cluster.run(host, "sed -i /extra0/d /etc/braid/braid.yaml");
      cluster.start(host);
    }
    cluster.awaitWhole();
    assertThat(cluster.status("alpha").toString()).doesNotContain("lender-drops");
    reusable = true;
  }

  @Test
  void renewingACertificate() throws IOException {
    List<String> before = cluster.status("beta").findValuesAsString("expires");

    cluster.follow(blocks("Certificates").getFirst());
    cluster.run("beta", "braid reload");

    assertThat(cluster.status("beta").findValuesAsString("expires")).isNotEqualTo(before);
    proveFailoverAndJoin("beta");
  }

  @Test
  void changingTheCa() throws IOException {
    String before = cluster.run("gamma", "cat /etc/braid/ca.pem");
    List<String> steps = blocks("Changing the CA");

    cluster.follow(steps.getFirst());
    for (String step : steps.subList(1, steps.size())) {
      for (String host : HOSTS) {
        cluster.follow(
            step.replace("beta", host).replace("10.0.0.2", DocumentedCluster.address(host)));
      }
    }

    assertThat(cluster.run("gamma", "cat /etc/braid/ca.pem")).doesNotContain(before);
    proveFailoverAndJoin("gamma");
  }
}
