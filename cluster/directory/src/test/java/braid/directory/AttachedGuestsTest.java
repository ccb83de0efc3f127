package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.directory.DirectoryException.Reason;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Ownership follows the attached guests, with the real group and log. The first node votes alone.
@Tag("real")
@Tag("extended")
class AttachedGuestsTest {
  private static final long MAC = 0x0200_0000_0001L;

  @TempDir Path folder;

  private static JGroupsDirectory join(Cluster cluster, String node) {
    return cluster.open(cluster.settings(node, Cluster.freePort(), null));
  }

  /// Attaches a guest, and returns "granted" or the reason why not.
  private static String claim(Directory node) {
    node.attached(Set.of(MAC));
    try {
      node.claim(MAC).join();
      return "granted";
    } catch (CompletionException e) {
      return ((DirectoryException) e.getCause()).reason().name();
    }
  }

  @Test
  void aNodeThatReturnsEmptyGivesBackWhatItsEarlierProcessOwned() throws Exception {
    try (Cluster cluster = new Cluster(null, folder, "a")) {
      JGroupsDirectory a = cluster.open("a");
      assertThat(claim(join(cluster, "b"))).isEqualTo("granted");
      cluster.stop("b");
      JGroupsDirectory back = join(cluster, "b");
      await().until(() -> back.owner(MAC).isPresent());

      back.attached(Set.of());

      assertThat(claim(a)).isEqualTo("granted");
      // As a node does each second. Its token then outranks the one in b's older copy of the log.
      a.attached(Set.of(MAC));
      assertThat(claim(back)).isEqualTo(Reason.HELD.name());
      assertThat(a.rejectedMessages() + back.rejectedMessages()).isZero();
    }
  }

  @Test
  void withoutAMajorityOneOfTwoStaysAndTheOtherFollowsIt() throws Exception {
    try (Cluster cluster = new Cluster(null, folder, "a")) {
      cluster.open("a");
      JGroupsDirectory b = join(cluster, "b");
      JGroupsDirectory c = join(cluster, "c");
      assertThat(claim(c)).isEqualTo("granted");
      Ownership granted = c.owner(MAC).orElseThrow();
      // As a node does each second. Without the token b may win by its name: it drops c's first
      // report if that arrives before the view with c.
      c.attached(Set.of(MAC));
      cluster.stop("a");
      await().until(() -> b.map().stale() && c.map().stale());

      await().until(() -> claim(b).equals(Reason.HELD.name()));
      c.attached(Set.of(MAC));
      assertThat(c.revoked(granted)).isFalse();

      c.attached(Set.of());
      await().until(() -> claim(b).equals(Reason.NO_MAJORITY.name()));
    }
  }

  @Test
  void aNodeThatReportsNothingKeepsWhatTheLogGivesIt() throws Exception {
    try (Cluster cluster = new Cluster(null, null, "a")) {
      JGroupsDirectory a = cluster.open("a");
      JGroupsDirectory silent = join(cluster, "b");
      silent.claim(MAC + 1).join();
      assertThat(claim(a)).isEqualTo("granted");

      assertThatThrownBy(() -> silent.claim(MAC).join()).hasMessageContaining("guest of node a");
      a.attached(Set.of(MAC + 1));
      assertThatThrownBy(() -> a.claim(MAC + 1).join()).hasMessageContaining("guest of node b");
    }
  }
}
