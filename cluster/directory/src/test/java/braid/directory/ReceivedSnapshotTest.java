package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.jgroups.BytesMessage;
import org.jgroups.Message;
import org.jgroups.protocols.raft.InstallSnapshotRequest;
import org.jgroups.protocols.raft.RAFT;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The voter a and its follower b, whose logs both end with a snapshot in the second term.
@Tag("real")
@Tag("extended")
class ReceivedSnapshotTest {
  private HostsWithDisks hosts;
  private Ownership first;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    hosts = new HostsWithDisks(folder);
    hosts.start("a");
    first = hosts.claim("a", 1);
    hosts.stop("a");
    hosts.start("a");
    hosts.claim("a", 2);
    hosts.raft("a").snapshot();
    hosts.start("b");
    await().until(() -> hosts.raft("b").commitIndex() == hosts.raft("a").commitIndex());
  }

  @AfterEach
  void end() {
    hosts.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void aRepairedLogGoesOnWithoutTheTermOfItsSnapshot(String repaired) throws Exception {
    hosts.stop("b", "a");
    // This is what release e9c9f9e3 leaves when no entry follows a received snapshot.
    Files.write(hosts.disk(repaired).resolve(repaired + ".log/entries.raft"), new byte[0]);
    hosts.start("a", "b");

    hosts.at("a").setVoters(Set.of("a", "b"));

    assertThat(hosts.claim("b", 3).token()).isEqualTo(3);
    assertThat(hosts.get(repaired).owner(1)).contains(first);
  }

  @Test
  void aLateSnapshotDoesNotDiscardTheEntriesThatOvertookIt() throws Exception {
    RAFT leader = hosts.raft("a");
    RAFT follower = hosts.raft("b");
    long term = leader.currentTerm();
    ByteBuffer snapshot = leader.log().getSnapshot();
    Message late =
        new BytesMessage(follower.getAddress(), snapshot)
            .setSrc(leader.getAddress())
            .putHeader(
                leader.getId(),
                new InstallSnapshotRequest(term, leader.getAddress(), leader.commitIndex(), term));
    Ownership later = hosts.claim("a", 3);
    await().until(() -> hosts.get("b").owner(3).isPresent());
    hosts.stop("a");

    follower.up(late);
    follower.snapshot(); // waits until Raft's thread has handled the message

    assertThat(hosts.get("b").owner(3)).contains(later);
  }
}
