package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.directory.storage.LogImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ConditionFactory;
import org.jgroups.protocols.raft.RAFT;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three voters, each with its log on a small file system of its own.
@Tag("real")
@Tag("extended")
class UnusableLogTest {
  private static final List<String> ALL = List.of("a", "b", "c");

  @TempDir Path folder;
  private Cluster cluster;
  private long mac = 0x0200_0000_0000L;

  @BeforeEach
  void start() throws Exception {
    for (String node : ALL) {
      Path disk = Files.createDirectory(folder.resolve(node));
      run("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", disk.toString());
    }
    cluster = new Cluster(folder.resolve("pki"), folder, "a", "b", "c");
    cluster.openAll();
  }

  @AfterEach
  void end() throws Exception {
    cluster.close();
    for (String node : ALL) {
      run("umount", "--lazy", folder.resolve(node).toString());
    }
  }

  @Test
  void aNodeWithAFullDiskJoinsAndVotesOnlyWhenThereIsRoom() throws Exception {
    long early = granted("a");
    cluster.stop("c");
    Path filler = fill("c");

    JGroupsDirectory c = cluster.open("c");

    assertThat(c.abstention()).get().asString().contains("c.log cannot be written", "is full");
    c.publish(List.of(Nics.nic("c", "e0")));
    soon().until(() -> cluster.get("a").map().of("c").size() == 1);
    long own = granted("c");

    cluster.stop("b");
    soon().untilAsserted(() -> refused("a", "the log is unusable on c"));
    assertThat(cluster.get("a").map().stale()).isFalse();

    Files.delete(filler);
    soon().until(() -> c.abstention().isEmpty());
    long late = granted("a");
    soon().until(() -> c.owner(late).isPresent());
    for (long each : List.of(early, own, late)) {
      assertThat(c.owner(each)).isPresent().isEqualTo(cluster.get("a").owner(each));
    }
  }

  @Test
  @Tag("proof")
  void aFollowerDoesNotAcknowledgeWhatItCannotStore() throws Exception {
    granted("a");
    String leader = leader();
    List<String> followers = ALL.stream().filter(node -> !node.equals(leader)).toList();
    cluster.stop(followers.getFirst());
    long committed = raft(leader).commitIndex();
    fill(followers.getLast());

    refused(leader, "the log is unusable on " + followers.getLast());

    assertThat(raft(leader).commitIndex()).isEqualTo(committed);
  }

  @Test
  void aLeaderWhoseDiskFillsStepsDownAndCatchesUpLater() throws Exception {
    granted("a");
    String former = leader();
    Path filler = fill(former);

    long meanwhile = granted(former);

    assertThat(leader()).isNotEqualTo(former);
    Files.delete(filler);
    soon().until(() -> raft(former).commitIndex() == raft(leader()).commitIndex());
    assertThat(cluster.get(former).abstention()).isEmpty();
    assertThat(cluster.get(former).owner(meanwhile))
        .isEqualTo(cluster.get(leader()).owner(meanwhile));
  }

  @Test
  void aDamagedLogIsKeptUntilTheOperatorMovesItAway() throws Exception {
    long early = granted("c");
    soon().until(() -> raft("c").commitIndex() > 0);
    cluster.stop("c");
    Path log = folder.resolve("c/c.log");
    Files.writeString(log.resolve(LogImage.ENTRIES), "not a log ".repeat(20));
    Map<String, String> before = LogFilesTest.contents(log);

    JGroupsDirectory c = cluster.open("c");
    granted("c");

    assertThat(c.abstention()).get().asString().contains("entries.raft is damaged");
    assertThat(LogFilesTest.contents(log)).isEqualTo(before);
    Files.move(log, folder.resolve("c/kept"));
    soon().until(() -> c.owner(early).isPresent());
    assertThat(c.abstention()).isEmpty();
  }

  private static ConditionFactory soon() {
    return await().atMost(Duration.ofSeconds(40));
  }

  private long granted(String node) {
    long next = ++mac;
    soon().ignoreExceptions().until(() -> cluster.get(node).claim(next).join() != null);
    return next;
  }

  private void refused(String node, String why) {
    assertThatThrownBy(() -> cluster.get(node).claim(++mac).join()).hasMessageContaining(why);
  }

  private RAFT raft(String node) {
    return cluster.get(node).channel().getProtocolStack().findProtocol(RAFT.class);
  }

  private String leader() {
    return soon()
        .until(
            () -> ALL.stream().filter(node -> raft(node).isLeader()).toList(),
            leaders -> leaders.size() == 1)
        .getFirst();
  }

  private Path fill(String node) {
    Path filler = folder.resolve(node).resolve("filler");
    assertThatThrownBy(() -> Files.write(filler, new byte[1 << 20]))
        .isInstanceOf(IOException.class);
    return filler;
  }

  private static void run(String... command) throws Exception {
    assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
  }
}
