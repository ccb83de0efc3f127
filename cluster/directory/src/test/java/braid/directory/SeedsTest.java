package braid.directory;

import static braid.directory.Nics.nic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes that know one member of the directory and are none themselves.
@Tag("real")
@Tag("extended")
class SeedsTest {
  private static final long MAC = 0x0200_0000_0001L;

  @TempDir Path folder;

  @Test
  void nodesComeAndGoWhileTheOthersStayAsTheyAre() throws Exception {
    try (Cluster cluster = new Cluster(null, null, "a")) {
      JGroupsDirectory a = cluster.open("a");
      for (String name : List.of("f1", "f2", "f3")) {
        join(cluster, name);
      }
      sees(a, "a", "f1", "f2", "f3");
      await().until(() -> cluster.get("f1").map().nics().size() == 3);
      assertThat(cluster.get("f1").map().stale()).isFalse();
      Ownership owned = cluster.get("f2").claim(MAC).join();

      cluster.stop("f2");
      join(cluster, "f4");
      for (String name : List.of("a", "f1", "f3", "f4")) {
        sees(cluster.get(name), "a", "f1", "f3", "f4");
        await().until(() -> cluster.get(name).map().nics().size() == 3);
      }
      assertThat(cluster.get("f4").claim(MAC).join().token()).isGreaterThan(owned.token());
      await().until(() -> a.departed("f2") && cluster.get("f1").departed("f2"));
      assertThat(a.departed("f1")).isFalse();
      join(cluster, "f2");
      await().until(() -> !a.departed("f2"));
    }
  }

  private static void join(Cluster cluster, String name) throws Exception {
    cluster
        .open(cluster.settings(name, Cluster.freePort(), null))
        .publish(List.of(nic(name, "e0")));
  }

  private static void sees(JGroupsDirectory node, String... names) {
    await().untilAsserted(() -> assertThat(node.map().members()).containsExactly(names));
  }

  @Test
  void wrongSeedsAreNamedWithTheReason() throws Exception {
    Path pki = folder.resolve("pki");
    try (Cluster cluster = new Cluster(pki, null, "a")) {
      JGroupsDirectory a = cluster.open("a");
      Cluster.certify(pki, "f");
      ClusterSettings right = cluster.settings("f", Cluster.freePort(), pki);
      Endpoint nobody = Cluster.freePort();
      JGroupsDirectory f =
          cluster.open(
              new ClusterSettings(
                  right.cluster(),
                  "f",
                  right.bind(),
                  Map.of("a", nobody, "b", cluster.voter("a")),
                  null,
                  right.identity(),
                  right.timings()));
      assertThat(f.map().stale()).isTrue();
      // By the second address it has found the group, but no member called b.
      await()
          .until(() ->
              f.missing("b")
                  .orElse("")
                  .startsWith("at " + cluster.voter("a") + " is node a. Correct the addresses"));
      assertThat(a.map().stale()).isFalse();
    }
  }
}
