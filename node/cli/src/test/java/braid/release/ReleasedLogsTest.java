package braid.release;

import static braid.release.StoredFiles.MAC;
import static org.assertj.core.api.Assertions.assertThat;

import braid.directory.JGroupsDirectory;
import braid.directory.Ownership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The Raft logs that a release wrote give every owner, the voters and the next token.
@Tag("real")
class ReleasedLogsTest {
  @TempDir Path stored;

  static List<Release> withGenerations() {
    return Release.since("e9c9f9e3");
  }

  @ParameterizedTest
  @MethodSource("braid.release.Release#all")
  void aSnapshotAndTheEntriesAfterItOpenWhole(Release release) throws IOException {
    StoredFiles.unpack(release, stored);
    try (JGroupsDirectory alpha = new StoredLogs().open("alpha", stored.resolve("raft"))) {
      assertThat(StoredLogs.claim(alpha, 9).token()).isEqualTo(9);
      assertOwners(alpha, "alpha", 0);
    }
  }

  @ParameterizedTest
  @MethodSource("withGenerations")
  void aRecoveredLogKeepsItsGenerationAndItsVoter(Release release) throws IOException {
    StoredFiles.unpack(release, stored);
    long last = Long.parseLong(Files.readString(stored.resolve("recovered/last-token.txt")));
    try (JGroupsDirectory beta = new StoredLogs().open("beta", stored.resolve("recovered"))) {
      assertThat(StoredLogs.claim(beta, 9).token()).isEqualTo(last + 1);
      assertThat(beta.membership().roster().voters()).containsExactly("beta");
      assertOwners(beta, "beta", last - 8);
    }
  }

  @ParameterizedTest
  @MethodSource("withGenerations")
  void theEntriesAfterAReceivedSnapshotAreKept(Release release) throws IOException {
    StoredFiles.unpack(release, stored);
    try (JGroupsDirectory beta = new StoredLogs().open("beta", stored.resolve("joined"))) {
      assertThat(beta.membership().roster().voters()).containsExactly("beta");
      assertThat(beta.owner(MAC + 9)).contains(new Ownership(MAC + 9, "beta", 9));
      assertThat(StoredLogs.claim(beta, 10).token()).isEqualTo(10);
      assertOwners(beta, "alpha", 0);
    }
  }

  private static void assertOwners(JGroupsDirectory directory, String node, long tokenBase) {
    assertThat(directory.owner(MAC + 2)).isEmpty();
    for (int address : StoredLogs.OWNED) {
      assertThat(directory.owner(MAC + address))
          .contains(new Ownership(MAC + address, node, tokenBase + address));
    }
  }
}
