package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.pki.Certificates;
import braid.pki.NodeIdentity;
import braid.pki.PemFiles;
import braid.pki.TlsFiles;
import braid.pki.Validity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.stack.Protocol;
import org.jgroups.stack.ProtocolStack;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Changes of the voters and removals, in a cluster whose configuration names `a` alone.
@Tag("real")
@Tag("extended")
class MembershipTest {
  private static final List<String> ALL = List.of("a", "b", "c");

  @TempDir Path folder;
  private Path pki;
  private Cluster cluster;
  private final Map<String, Endpoint> binds = new HashMap<>();
  private List<String> configured = List.of("a");
  private long mac = 0x0200_0000_0000L;

  @BeforeEach
  void start() throws Exception {
    pki = folder.resolve("pki");
    cluster = new Cluster(pki, folder, "a", "b", "c");
    ALL.forEach(node -> binds.put(node, cluster.voter(node)));
    open("a", "b", "c");
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  private void open(String... nodes) {
    Map<String, Endpoint> voters = new HashMap<>(binds);
    voters.keySet().retainAll(configured);
    for (String node : nodes) {
      NodeIdentity identity = NodeIdentity.load(TlsFiles.in(pki, node), Instant.now());
      cluster.open(
          new ClusterSettings(
              "test",
              node,
              binds.get(node),
              voters,
              folder.resolve(node),
              identity,
              Cluster.SHORT));
    }
  }

  private Membership at(String node) {
    return cluster.get(node).membership();
  }

  private void awaitMembers(String node, String... members) {
    await().until(() -> cluster.get(node).map().members().equals(List.of(members)));
  }

  private void awaitVoters(List<String> nodes, String... voters) {
    nodes.forEach(node -> await().until(() -> at(node).roster().voters().equals(Set.of(voters))));
  }

  /// A new address is granted, and known to the node's own log.
  private long decides(String node) {
    long next = ++mac;
    await().ignoreExceptions().until(() -> cluster.get(node).claim(next).join() != null);
    return next;
  }

  private void snapshot(List<String> nodes) throws Exception {
    long last = decides(nodes.getFirst());
    for (String node : nodes) {
      await().until(() -> cluster.get(node).owner(last).isPresent());
      cluster.get(node).channel().getProtocolStack().<RAFT>findProtocol(RAFT.class).snapshot();
    }
  }

  @Test
  void threeVotersChosenOnlineOutliveTheFirstOneASnapshotAndARestart() throws Exception {
    long early = decides("c");
    at("b").setVoters(Set.copyOf(ALL));
    awaitVoters(ALL, "a", "b", "c");
    snapshot(ALL);
    cluster.close();

    open("b");
    assertThat(cluster.get("b").map().staleness().reason()).contains("1 of 3");
    assertThat(
            cluster.get("b").channel().getProtocolStack().<RAFT>findProtocol(RAFT.class).majority())
        .isEqualTo(2);
    open("c");
    decides("c");
    assertThat(cluster.get("b").owner(early)).map(Ownership::node).contains("c");
  }

  @Test
  void anElectionDuringOneChangeDoesNotBlockTheNext() throws Exception {
    awaitMembers("a", "a", "b", "c");
    decides("a");
    ProtocolStack protocols = cluster.get("a").channel().getProtocolStack();
    RAFT raft = protocols.findProtocol(RAFT.class);
    AtomicBoolean elected = new AtomicBoolean();
    // The leader sends an entry after it has counted its own vote, and before it applies the entry.
    protocols.insertProtocol(
        new Protocol() {
          @Override
          public Object down(Message message) {
            if (changesVoters(message) && !elected.get()) {
              long term = raft.currentTerm();
              protocols.<VoterElection>findProtocol(VoterElection.class).startVotingThread();
              await().until(() -> raft.currentTerm() > term && raft.isLeader());
              elected.set(true);
            }
            return down_prot.down(message);
          }
        },
        ProtocolStack.Position.BELOW,
        RAFT.class);

    at("a").setVoters(Set.copyOf(ALL));

    assertThat(elected).isTrue();
    awaitVoters(ALL, "a", "b", "c");
  }

  private static boolean changesVoters(Message message) {
    return message instanceof ObjectMessage
        && message.getObject() instanceof LogEntries entries
        && entries.size() > 0
        && entries.iterator().next().internal();
  }

  @Test
  void anEditedConfigurationOverrulesASnapshot() throws Exception {
    snapshot(ALL);
    cluster.close();
    configured = ALL;
    open("b", "c");
    decides("b");
    cluster.close();
    open("b", "c");
    decides("c");
    awaitVoters(List.of("b", "c"), "a", "b", "c");
  }

  @Test
  void aNodeThatMissedTheChangeGetsItInASnapshot() throws Exception {
    cluster.stop("c");
    decides("a");
    at("a").setVoters(Set.of("a", "b"));
    snapshot(List.of("a", "b"));
    open("c");
    awaitVoters(ALL, "a", "b");
    assertThat(at("c").roster().addresses()).containsEntry("b", binds.get("b"));
  }

  @Test
  void theOnlyVoterHandsItsVoteOnAndLeaves() throws Exception {
    assertThatThrownBy(() -> at("a").remove("a")).hasMessageContaining("is the only voter");
    at("a").setVoters(Set.of("a", "b"));

    assertThat(at("a").remove("a").uninformed()).isEmpty();

    awaitMembers("b", "b", "c");
    awaitMembers("a", "a");
    awaitVoters(List.of("b", "c"), "b");
    decides("c");
    cluster.stop("a");
    open("a");
    assertThat(cluster.get("a").map().staleness().reason()).contains("was removed");
    assertThatThrownBy(() -> at("a").remove("b")).hasMessageContaining("was removed");
  }

  @Test
  void aRemovedNodeIsRefusedAfterRestartsAndByThoseThatWereAbsentUntilItHasANewCertificate()
      throws Exception {
    cluster.stop("b");
    cluster.stop("c");
    awaitMembers("a", "a");
    assertThat(at("a").remove("c").present()).isFalse();
    cluster.stop("a");
    open("a", "b");
    await().until(() -> at("b").roster().revocations().cutoffs().containsKey("c"));

    open("c");
    await().until(() -> cluster.get("a").refusedNode().orElse("").contains("was removed"));
    assertThat(cluster.get("c").map().members()).containsExactly("c");
    assertThat(cluster.get("a").map().members()).containsExactly("a", "b");

    cluster.stop("c");
    Validity validity = at("a").roster().revocations().clear("c", Validity.days(Instant.now(), 1));
    PemFiles.write(
        pki,
        "c",
        Certificates.issue(PemFiles.read(pki, "ca"), "c", validity, new SecureRandom()),
        true);
    open("c");
    awaitMembers("b", "a", "b", "c");
    decides("c");
  }

  @Test
  void aRemovedNodeThatDoesNotGoIsDisconnected() throws Exception {
    awaitMembers("a", "a", "b", "c");
    cluster.get("c").channel().setReceiver(null); // like an older version, it takes no notice

    assertThat(at("a").remove("c")).isEqualTo(new Membership.Removal(true, List.of()));

    awaitMembers("a", "a", "b");
    awaitMembers("b", "a", "b");
  }

  @Test
  void whatCannotWorkIsRefusedAndChangesNothing() throws Exception {
    assertThatThrownBy(() -> at("b").setVoters(Set.of())).hasMessageContaining("Name 1 to 9");
    assertThatThrownBy(() -> at("b").setVoters(Set.of("a", "b", "x")))
        .hasMessageContaining("'x' is not connected");
    assertThatThrownBy(() -> at("b").remove("../a")).isInstanceOf(IllegalArgumentException.class);
    cluster.stop("a");
    awaitMembers("b", "b", "c");
    assertThatThrownBy(() -> at("b").setVoters(Set.of("b", "c")))
        .hasMessageContaining("no majority: 0 of the voters a");
    awaitVoters(List.of("b", "c"), "a");

    Path roster = folder.resolve("a/a.roster");
    byte[] good = Files.readAllBytes(roster);
    Files.writeString(roster, "{");
    assertThatThrownBy(() -> open("a")).hasMessageContaining("a.roster cannot be read");
    Files.write(roster, good);
    open("a");
  }
}
