package braid.directory;

import braid.directory.generation.Generations;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.protocols.raft.ELECTION;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.raft.util.Utils;
import org.jspecify.annotations.Nullable;

/// jgroups-raft's election, with two changes to version 1.1.6.
///
/// **Held only where it can succeed.** It counts voters that abstain for the majority. If too few
/// can vote it then asks them again and again without a pause, which takes a whole processor and
/// loads the network.
///
/// **Its result is not lost.** When groups merge, the news of the new leader can overtake the view
/// that shows this leader. It was then ignored and never repeated: until the leader itself wrote to
/// the log, all the others believed that there was none.
final class VoterElection extends ELECTION {
  /// The header's number in messages that name an elected leader; its class is not exported.
  private static final short LEADER_ELECTED = 3005;

  private final Predicate<String> abstains;

  /// The last news of a leader that no view explains yet.
  private volatile @Nullable Message early;

  /// Calls of [#recover] in a row that found no leader.
  private int leaderless;

  /// Uses the number of the protocol that it replaces, so that the messages are the same.
  ///
  /// @param abstains tells whether a node, perhaps this one, cannot vote now; any thread
  VoterElection(Predicate<String> abstains) {
    this.abstains = abstains;
    setId(ELECTION_ID);
  }

  @Override
  protected void handleMessage(Message message, RaftHeader header) {
    if (Generations.ofTerm(header.currTerm()) != Generations.ofTerm(raft.currentTerm())
        || (header.getMagicId() == VOTE_REQ && abstains.test(raft.raftId()))) {
      return;
    }
    if (header.getMagicId() != LEADER_ELECTED) {
      super.handleMessage(message, header);
      return;
    }
    // Before it is judged: a view that comes meanwhile, on another thread, then finds it.
    early = message;
    super.handleMessage(message, header);
    if (!isNews(header)) {
      early = null;
    }
  }

  @Override
  protected void handleView(View next) {
    super.handleView(next);
    Message news = early;
    if (news == null || !next.containsMember(news.getSrc())) {
      return;
    }
    early = null;
    RaftHeader header = news.getHeader(getId());
    // The coordinator holds an election of its own if it knows no leader.
    if (isNews(header) && !isViewCoordinator()) {
      super.handleMessage(news, header);
    }
  }

  private boolean isNews(RaftHeader elected) {
    return raft.leader() == null || raft.currentTerm() < elected.currTerm();
  }

  @Override
  public synchronized VoterElection startVotingThread() {
    if (votersAreEnough()) {
      super.startVotingThread();
    }
    return this;
  }

  @Override
  protected void runVotingProcess() {
    if (!votersAreEnough()) {
      Thread.currentThread().interrupt(); // how the election ends its own thread
    }
    super.runVotingProcess();
  }

  /// Holds the election that the coordinator does not. That may have been absent while the voters
  /// changed, and wait for the old ones. Or only this node lacks a leader: it raised its term while
  /// it was cut off, and ignores the leader of an older one without telling it.
  ///
  /// To be called every few seconds, by one thread.
  void recover() {
    View now = view;
    Address leader = raft.leader();
    if (now == null || (leader != null && now.containsMember(leader)) || !votersAreEnough()) {
      leaderless = 0;
    } else if (++leaderless > rank(now)) {
      leaderless = 0;
      startVotingThread();
    }
  }

  /// Holds the first election of a generation, for which no view changes.
  void startIfFirst() {
    View now = view;
    if (now != null && rank(now) == 1) {
      startVotingThread();
    }
  }

  /// From 1 on, voters first, so that nodes do not all ask for votes at once.
  private int rank(View now) {
    List<String> voters = voters().toList();
    int index = voters.indexOf(raft.raftId());
    return 1 + (index >= 0 ? index : voters.size() + now.getMembers().indexOf(local_addr));
  }

  private Stream<String> voters() {
    return view.getMembers().stream()
        .map(Utils::extractRaftId)
        .filter(raft.members()::contains)
        .filter(abstains.negate());
  }

  private boolean votersAreEnough() {
    return view != null && voters().distinct().count() >= raft.majority();
  }
}
