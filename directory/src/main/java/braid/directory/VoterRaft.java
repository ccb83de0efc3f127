package braid.directory;

import braid.port.Clock;
import braid.port.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.protocols.raft.InstallSnapshotRequest;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.raft.util.LogCache;
import org.jspecify.annotations.Nullable;

/// jgroups-raft's log, for voters that change.
///
/// Version 1.1.4 takes the voters from a snapshot without counting the majority again. And it lets
/// the log overrule the configuration, which leaves no way out when a majority is lost for good.
///
/// While its [DurableLog] is unusable the node abstains: it stores and acknowledges no entry, and
/// does not lead. It still knows the leader, and sends its own commands there. When the log can be
/// used again it is read as at a start, and the leader sends what is missing.
final class VoterRaft extends RAFT {
  private static final long REOPEN_NANOS = Duration.ofSeconds(2).toNanos();

  private final Set<String> configured;
  private final Set<String> known;
  private final SharedOwners owners;
  private final Abstentions abstentions;
  private final Consumer<Set<String>> changed;
  private final @Nullable DurableLog stored;

  /// The configured voters are still to replace those of the stored log.
  private boolean edited;

  private long reopenedAt = Clock.SYSTEM.nanos();

  /// @param keeper  has the voters before the first command of the log, and the last known ones
  /// @param folder  of the log; null when the caller sets up another kind of log
  /// @param changed gets the voters whenever they may have changed; any thread
  VoterRaft(
      RosterKeeper keeper,
      @Nullable LogFolder folder,
      SharedOwners owners,
      Abstentions abstentions,
      Consumer<Set<String>> changed) {
    this.configured = keeper.roster().configured();
    this.known = keeper.roster().voters();
    this.edited = keeper.edited();
    this.owners = owners;
    this.abstentions = abstentions;
    this.changed = changed;
    this.stored = folder == null ? null : new DurableLog(folder, abstentions::own);
    setId(RAFT_ID); // the number of the protocol that it replaces
    internal_state.setMembers(configured);
  }

  @Override
  public void start() throws Exception {
    if (stored != null) {
      log(stored);
      if (stored.reopen()) {
        abstentions.own(null);
      }
    }
    super.start();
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
    owners.clear();
    internal_state.setMembers(usable ? configured : known);
    super.initStateMachineFromLog();
    if (usable && edited && !configured.equals(Set.copyOf(members()))) {
      internal_state.setMembers(configured);
      takeSnapshot(); // or the next start would find the old ones
    }
    edited &= !usable;
    computeMajority();
  }

  /// Raft's own thread calls this again and again, and it returns within the resend interval.
  @Override
  protected void processQueue() {
    if (stored != null && abstains()) {
      if (isLeader()) {
        setLeaderAndTerm(null);
        findProtocol(VoterElection.class, this, true).startVotingThread();
      }
      if (Clock.SYSTEM.nanos() - reopenedAt > REOPEN_NANOS) {
        reopenedAt = Clock.SYSTEM.nanos();
        resume(stored);
      }
    }
    super.processQueue();
  }

  private void resume(DurableLog files) {
    if (!files.reopen()) {
      return;
    }
    log(new LogCache(files, maxLogCacheSize()));
    last_appended = files.lastAppended();
    commit_index = files.commitIndex();
    curr_log_size = files.sizeInBytes();
    state_machine_loaded = false;
    try {
      Address vote = files.votedFor();
      if (currentTerm(files.currentTerm()) >= 0 && vote != null && votedFor() == null) {
        votedFor(vote);
      }
      initStateMachineFromLog();
    } catch (Exception e) {
      abstentions.own("the log cannot be read: " + Failures.words(e) + ". Restart the node");
      return;
    }
    setLeaderAndTerm(null); // the stored term may be later than that of the known leader
    if (files.usable()) {
      abstentions.own(null);
    }
  }

  @Override
  public void handleUpRequest(Message message, RaftHeader header) {
    if (abstains()) {
      return;
    }
    super.handleUpRequest(message, header);
    if (header instanceof InstallSnapshotRequest) {
      computeMajority();
    }
  }

  /// Two operators may remove different voters at the same time.
  @Override
  protected void _removeServer(String name) {
    if (!members().equals(List.of(name))) {
      super._removeServer(name);
    }
  }

  @Override
  protected void computeMajority() {
    super.computeMajority();
    if (state_machine_loaded) { // not those on the way through the stored log
      changed.accept(Set.copyOf(members()));
    }
  }
}
