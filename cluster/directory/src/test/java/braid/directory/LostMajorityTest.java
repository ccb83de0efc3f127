package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jgroups.util.ExtendedUUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The recovery from the loss of a majority of the voters.
@Tag("real")
@Tag("extended")
class LostMajorityTest {
  private static final long MAC = 0x0200_0000_0001L;

  private HostsWithDisks hosts;

  @BeforeEach
  void start(@TempDir Path folder) {
    hosts = new HostsWithDisks(folder);
    hosts.start("a", "b", "c");
    hosts.runGuest("b", MAC);
  }

  @AfterEach
  void end() {
    hosts.close();
  }

  private void allVote() throws InterruptedException {
    hosts.at("a").setVoters(Set.of("a", "b", "c"));
    hosts.awaitVoters("a", "b", "c");
  }

  private void refused(String host, String why) {
    assertThatThrownBy(() -> hosts.at(host).recover(false)).hasMessageContaining(why);
  }

  @Test
  void theFirstHostRecoversAndOldVotersWithTheirOwnMajorityFollowIt() throws Exception {
    allVote();
    hosts.at("a").remove("stolen");
    hosts.stop("c");
    hosts.awaitMembers("a", "a", "b");
    refused("a", "a majority of the voters answers (a, b)");
    hosts.stop("b");
    hosts.awaitMembers("a", "a");
    assertThat(hosts.at("a").recover(true)).containsExactly("b", "c");
    Path obstacle = hosts.disk("a").resolve("a.roster.new");
    Files.createDirectories(obstacle.resolve("in-the-way"));
    refused("a", "the roster cannot be written");
    hosts.discard(obstacle);
    assertThat(hosts.at("a").roster().voters()).hasSize(3);

    hosts.at("a").recover(false);
    refused("a", "nothing to recover");
    assertThat(hosts.disk("a").resolve("a.log.old-1")).isNotEmptyDirectory();
    hosts.stop("a");
    hosts.start("b", "c");
    hosts.runGuest("c", MAC);
    hosts.start("a");

    hosts.awaitVoters("a");
    hosts.runGuest("b", MAC);
    assertThat(hosts.at("a").roster().revocations().cutoffs()).containsOnlyKeys("stolen");
    allVote();
  }

  @Test
  void aNodeWithoutAVoteRecoversAndIsFoundByOneThatWasDown() throws Exception {
    hosts.stop("a", "b", "c");
    hosts.start("b");
    assertThatThrownBy(() -> hosts.at("b").remove("a")).hasMessageContaining("cluster recover");
    assertThat(hosts.at("b").recover(false)).containsExactly("a");
    hosts.start("c");
    hosts.awaitVoters("b");
    hosts.runGuest("c", MAC);
  }

  @Test
  void aMajorityThatAnswersButCannotElectALeaderIsRecovered() throws Exception {
    hosts.stop("c");
    hosts.copyDisk("c", "backup");
    hosts.start("c");
    allVote();
    hosts.stop("a", "b", "c");
    hosts.copyDisk("backup", "c"); // it does not know that it votes
    hosts.start("b", "c");

    assertThat(hosts.at("b").recover(false)).containsExactly("a");

    hosts.awaitVoters("b");
    hosts.runGuest("c", MAC);
  }

  @Test
  void theOnlyVoterRecoversFromItsDamagedLogAndKeepsIt() throws Exception {
    hosts.stop("a");
    Files.writeString(hosts.disk("a").resolve("a.log/entries.raft"), "not a log");
    hosts.start("a");

    assertThat(hosts.at("a").recover(false)).isEmpty();

    hosts.runGuest("c", MAC);
    assertThat(hosts.disk("a").resolve("a.log.old-1/entries.raft")).hasContent("not a log");
  }

  @Test
  void aNodeWithAnotherCaDoesNotTakeTheVotersForLost(@TempDir Path other) throws Exception {
    Cluster.authority(other);
    Cluster.certify(other, "d");
    hosts.certificates = other;
    hosts.start("d");

    refused("d", "this node cannot join them");
    assertThat(hosts.get("d").missing("a")).get().asString().contains("another CA");
    assertThat(hosts.get("d").majorityUnreachable()).isFalse();

    hosts.stop("a");
    await().until(hosts.get("d")::majorityUnreachable);
  }

  @Test
  void aNodeWithoutTheCapabilityMarksIsExcludedWithTheRemedy() {
    // The default policy would go on naming the sender by the address that it had first.
    for (String host : List.of("a", "b")) {
      hosts
          .get(host)
          .channel()
          .getProtocolStack()
          .getTransport()
          .setMessageProcessingPolicy("submit");
    }
    // From now on its messages look like those of a release without generations.
    ((ExtendedUUID) hosts.get("c").channel().getAddress()).remove("braid-generations");

    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> {
          assertThat(hosts.get("a").refusedNode().orElse(""))
              .contains("node c runs a release that is too old", "release 3429368a first");
          assertThat(new ChannelMembers(hosts.get("a").channel()).present())
              .containsExactly("a", "b");
        });
    Ownership owner = hosts.claim("a", MAC + 1);
    await().untilAsserted(() -> assertThat(hosts.get("b").owner(MAC + 1)).contains(owner));
    assertThat(hosts.get("c").owner(MAC + 1)).isEmpty();
  }

  @Test
  void ofTwoRecoveriesOneWins() throws Exception {
    hosts.stop("a", "c");
    hosts.awaitMembers("b", "b");
    hosts.at("b").recover(false);
    hosts.stop("b");
    hosts.start("c");
    hosts.at("c").recover(false);
    hosts.start("a", "b");
    hosts.awaitVoters("c");
    hosts.runGuest("a", MAC);
  }

  @Test
  void aRestartKeepsTheChosenVotersWhateverTheFilesSay() throws Exception {
    allVote();
    hosts.stop("a", "b", "c");
    hosts.discard(hosts.disk("a").resolve("a.roster"));
    hosts.discard(hosts.disk("b").resolve("b.log"));
    for (String host : List.of("a", "b", "c")) {
      hosts.configured = host.equals("c") ? "c" : "a";
      hosts.start(host);
      assertThat(hosts.at(host).roster().voters()).as(host).containsExactly("a", "b", "c");
      hosts.stop(host);
    }
  }
}
