package braid.release;

import static braid.release.StoredFiles.MAC;
import static org.awaitility.Awaitility.await;

import braid.directory.ClusterSettings;
import braid.directory.ClusterTimings;
import braid.directory.Endpoint;
import braid.directory.JGroupsDirectory;
import braid.directory.Ownership;
import braid.port.Clock;
import braid.port.pipe.LoopbackPorts;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jgroups.JChannel;
import org.jgroups.protocols.raft.RAFT;
import org.jspecify.annotations.NullMarked;

/// The Raft logs among the [StoredFiles]. Their cluster runs on loopback, and its configuration
/// names alpha as the only voter.
@NullMarked
final class StoredLogs {
  /// Addresses 1 to 5 are in the snapshot; the log after it claims 6 to 8 and releases 2.
  static final List<Integer> OWNED = List.of(1, 3, 4, 5, 6, 7, 8);

  private final Endpoint alpha = freePort();

  private static Endpoint freePort() {
    return new Endpoint("127.0.0.1", LoopbackPorts.reserve());
  }

  JGroupsDirectory open(String node, Path log) {
    Endpoint at = node.equals("alpha") ? alpha : freePort();
    return JGroupsDirectory.open(
        new ClusterSettings(
            "braid", node, at, Map.of("alpha", alpha), log, null, ClusterTimings.DEFAULT),
        Clock.sinceEpoch());
  }

  /// Writes the folders `raft` of alpha, and `recovered` and `joined` of beta.
  static void record(Path files, Path scratch) throws Exception {
    try (JGroupsDirectory alpha = new StoredLogs().open("alpha", files.resolve("raft"))) {
      fill(alpha);
    }
    try (JGroupsDirectory beta = new StoredLogs().open("beta", files.resolve("recovered"))) {
      beta.membership().recover(false);
      fill(beta);
      Files.writeString(
          files.resolve("recovered/last-token.txt"),
          Long.toString(beta.owner(MAC + 8).orElseThrow().token()));
    }
    // Beta receives alpha's snapshot, and only later entries make it the voter.
    StoredLogs cluster = new StoredLogs();
    try (JGroupsDirectory alpha = cluster.open("alpha", scratch.resolve("leader"))) {
      fill(alpha);
      try (JGroupsDirectory beta = cluster.open("beta", files.resolve("joined"))) {
        await().until(() -> beta.owner(MAC + 8).isPresent());
        beta.membership().setVoters(Set.of("beta"));
        claim(beta, 9);
      }
    }
  }

  private static void fill(JGroupsDirectory directory) throws Exception {
    for (int address = 1; address <= 8; address++) {
      claim(directory, address);
      if (address == 5) {
        Method channel = JGroupsDirectory.class.getDeclaredMethod("channel");
        channel.setAccessible(true);
        ((JChannel) channel.invoke(directory))
            .getProtocolStack()
            .<RAFT>findProtocol(RAFT.class)
            .snapshot();
      }
    }
    directory.release(MAC + 2).join();
  }

  /// Claims an address as soon as there is a leader.
  static Ownership claim(JGroupsDirectory directory, int address) {
    return await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> directory.claim(MAC + address).join(), _ -> true);
  }
}
