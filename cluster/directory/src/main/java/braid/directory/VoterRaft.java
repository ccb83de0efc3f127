package braid.directory;

import braid.directory.generation.Generations;
import braid.directory.generation.LogPosition;
import braid.port.Clock;
import braid.port.text.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.protocols.raft.AppendEntriesRequest;
import org.jgroups.protocols.raft.InstallSnapshotRequest;
import org.jgroups.protocols.raft.Log;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.raft.util.CommitTable;
import org.jgroups.raft.util.LogCache;
import org.jgroups.raft.util.Utils;
import org.jspecify.annotations.Nullable;

/// jgroups-raft's log, for voters that change.
///
/// Version 1.1.6 takes the voters from a snapshot without counting the majority again.
///
/// When the roster names a later generation, it replaces its log by an [EmptyLog]. It ignores the
/// messages of other generations.
///
/// While its [DurableLog] is unusable the node abstains: it stores and acknowledges no entry, and
/// does not lead. It still knows the leader, and sends its own commands there. When the log can be
/// used again it is read as at a start, and the leader sends what is missing.
final class VoterRaft extends RAFT {
  private static final long REOPEN_NANOS = Duration.ofSeconds(2).toNanos();

  /// Gets the changes, on any thread.
  interface Listener {
    /// The voters may have changed.
    void voters(long generation, Set<String> voters);

    /// The term, the leader or the commit index has changed.
    void moved(LogPosition position);
  }

  private final RosterKeeper keeper;
  private final SharedOwners owners;
  private final Abstentions abstentions;
  private final Listener listener;
  private final @Nullable DurableLog stored;

  /// The configured voters are still to replace those of the stored log.
  private boolean edited;

  private @Nullable LogPosition position;
  private long reopenedAt = Clock.SYSTEM.nanos();

  /// @param keeper has the last known voters and their generation
  /// @param folder of the log; null when the caller sets up a log in memory
  VoterRaft(
      RosterKeeper keeper,
      @Nullable LogFolder folder,
      SharedOwners owners,
      Abstentions abstentions,
      Listener listener) {
    this.keeper = keeper;
    this.edited = keeper.edited();
    this.owners = owners;
    this.abstentions = abstentions;
    this.listener = listener;
    this.stored = folder == null ? null : new DurableLog(folder, abstentions::own);
    setId(RAFT_ID); // the number of the protocol that it replaces
    internal_state.setMembers(keeper.roster().voters());
  }

  @Override
  public void start() throws Exception {
    if (stored != null) {
      log(stored);
      if (stored.reopen(emptyLog())) {
        abstentions.own(null);
      }
    }
    super.start();
  }

  private EmptyLog emptyLog() {
    RosterFile roster = keeper.current();
    return new EmptyLog(roster.generation(), roster.roster().voters());
  }

  private long generation() {
    return Generations.ofTerm(currentTerm());
  }

  private boolean abstains() {
    return abstentions.abstains(raftId());
  }

  @Override
  public void initStateMachineFromLog() throws Exception {
    if (state_machine_loaded) {
      return;
    }
    boolean usable = stored == null || stored.usable();
    Roster roster = keeper.roster();
    owners.clear();
    // The last command for each name decides, so it does no harm to apply the commands again.
    internal_state.setMembers(roster.voters());
    super.initStateMachineFromLog();
    if (usable && edited && Generations.ofTerm(log().currentTerm()) == 0) {
      internal_state.setMembers(roster.configured());
      takeSnapshot(); // or the next start would find the old ones
    }
    edited &= !usable;
    computeMajority();
  }

  /// Raft's own thread calls this again and again, and it returns within the resend interval.
  @Override
  protected void processQueue() {
    if (keeper.current().generation() > generation()) {
      beginGeneration();
    } else if (stored != null && abstains()) {
      if (isLeader()) {
        setLeaderAndTerm(null);
        election().startVotingThread();
      }
      if (Clock.SYSTEM.nanos() - reopenedAt > REOPEN_NANOS) {
        reopenedAt = Clock.SYSTEM.nanos();
        if (stored.reopen(emptyLog())) {
          load(stored);
        }
      }
    }
    reportPosition();
    endLostChange();
    super.processQueue();
  }

  /// jgroups-raft begins a change of the voters only when it has answered the previous one. It
  /// loses that answer when an election falls between the commit of an entry and its application.
  /// While nothing is queued or uncommitted, no answer can still come.
  private void endLostChange() {
    CompletableFuture<byte[]> change = add_server_future;
    if (!change.isDone() && processing_queue.isEmpty() && commit_index >= last_appended) {
      change.completeExceptionally(new IllegalStateException("the result of the change was lost"));
    }
  }

  private VoterElection election() {
    return findProtocol(VoterElection.class, this, true);
  }

  private void beginGeneration() {
    EmptyLog next = emptyLog();
    setLeaderAndTerm(null);
    if (stored != null) {
      stored.reopen(next); // a node that abstains still needs the term and the voters
    }
    load(stored != null ? stored : next.inMemory(logName()));
    election().startIfFirst();
  }

  /// Reads a log as at a start. The term comes last, because it admits the messages of its
  /// generation.
  private void load(Log next) {
    log(new LogCache(next, maxLogCacheSize()));
    last_appended = next.lastAppended();
    commit_index = next.commitIndex();
    curr_log_size = next.sizeInBytes();
    state_machine_loaded = false;
    position = null;
    Address vote = next.votedFor();
    try {
      try {
        initStateMachineFromLog();
      } finally {
        if (currentTerm(next.currentTerm()) >= 0 && vote != null && votedFor() == null) {
          votedFor(vote);
        }
      }
    } catch (Exception e) {
      abstentions.own("the log cannot be read: " + Failures.words(e) + ". Restart the node");
      return;
    }
    setLeaderAndTerm(null); // the stored term may be later than that of the known leader
    if (stored == null || stored.usable()) {
      abstentions.own(null);
    }
  }

  private void reportPosition() {
    long term;
    Address leader;
    synchronized (raft_state) {
      term = currentTerm();
      leader = leader();
    }
    String name = leader == null ? "" : Utils.extractRaftId(leader);
    long commit = abstains() ? 0 : commit_index;
    LogPosition last = position;
    if (last == null
        || last.term() != term
        || last.commit() != commit
        || !last.leader().equals(name)) {
      // In generation 0 each node has the first voters from its own configuration.
      int voters = Generations.ofTerm(term) == 0 ? 0 : Set.copyOf(members()).hashCode();
      position = new LogPosition(term, name, commit, termAt(commit), owners.digest() ^ voters);
      listener.moved(position);
    }
  }

  /// The log without its cache, which only Raft's thread may use.
  private Log uncached() {
    Log now = log();
    return now instanceof LogCache cache ? cache.log() : now;
  }

  /// See [DurableLog#unreadable]; any thread.
  boolean logIsUnreadable() {
    return stored != null && stored.unreadable();
  }

  /// The index of the last entry; any thread.
  long lastIndex() {
    return uncached().lastAppended();
  }

  /// The term of a committed entry, 0 when it is not stored; any thread.
  long termAt(long index) {
    Log entries = uncached();
    LogEntry entry = index < Math.max(1, entries.firstAppended()) ? null : entries.get(index);
    return entry == null || RaftHeaders.hasUnknownTerm(entry) ? 0 : entry.term();
  }

  /// Holds an election above a term that this node has not reached; any thread.
  void electAfter(long term) {
    if (currentTerm(term) > 0) {
      election().startVotingThread();
    }
  }

  @Override
  public void handleUpRequest(Message message, RaftHeader header) {
    if (abstains() || Generations.ofTerm(header.currTerm()) != generation()) {
      return;
    }
    if (header instanceof AppendEntriesRequest request) {
      super.handleUpRequest(message, RaftHeaders.withKnownTerm(request, log()));
    } else if (header instanceof InstallSnapshotRequest request) {
      installSnapshot(message, request);
    } else {
      super.handleUpRequest(message, header);
    }
  }

  private void installSnapshot(Message message, InstallSnapshotRequest request) {
    if (RaftHeaders.isOvertaken(request, log())) {
      // The answer to a request without entries tells the leader how far this log is.
      Address leader = message.getSrc();
      long term = request.currTerm();
      super.handleUpRequest(
          new ObjectMessage().setSrc(leader),
          new AppendEntriesRequest(leader, term, 0, 0, term, 0));
    } else {
      super.handleUpRequest(message, request);
      computeMajority();
    }
  }

  @Override
  protected void sendAppendEntriesMessage(Address member, CommitTable.Entry progress) {
    if (progress.nextIndex() == log().firstAppended() && progress.nextIndex() > 1) {
      // The term before the first entry is unknown, so the member can only take a snapshot.
      progress.nextIndex(progress.nextIndex() - 1);
    }
    super.sendAppendEntriesMessage(member, progress);
  }

  /// Once a command has changed the voters, the configuration no longer does.
  @Override
  protected void _addServer(String name) {
    edited = false;
    super._addServer(name);
  }

  /// Two operators may remove different voters at the same time.
  @Override
  protected void _removeServer(String name) {
    edited = false;
    if (!members().equals(List.of(name))) {
      super._removeServer(name);
    }
  }

  @Override
  protected void computeMajority() {
    super.computeMajority();
    if (state_machine_loaded) { // not those on the way through the stored log
      listener.voters(Generations.ofTerm(log().currentTerm()), Set.copyOf(members()));
    }
  }
}
