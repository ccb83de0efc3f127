package braid.directory;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jgroups.Message;
import org.jgroups.protocols.raft.InstallSnapshotRequest;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.RaftHeader;

/// jgroups-raft's log, for voters that change.
///
/// Version 1.1.4 takes the voters from a snapshot without counting the majority again. And it lets
/// the log overrule the configuration, which leaves no way out when a majority is lost for good.
final class VoterRaft extends RAFT {
  private final Set<String> configured;
  private final boolean edited;
  private final Consumer<Set<String>> changed;

  /// @param configured the voters before the first command of the log
  /// @param edited     they replace those of the stored log
  /// @param changed    gets the voters whenever they may have changed; any thread
  VoterRaft(Set<String> configured, boolean edited, Consumer<Set<String>> changed) {
    this.configured = Set.copyOf(configured);
    this.edited = edited;
    this.changed = changed;
    setId(RAFT_ID); // the number of the protocol that it replaces
    internal_state.setMembers(configured);
  }

  @Override
  public void initStateMachineFromLog() throws Exception {
    super.initStateMachineFromLog();
    if (edited && !configured.equals(Set.copyOf(members()))) {
      internal_state.setMembers(configured);
      takeSnapshot(); // or the next start would find the old ones
    }
    computeMajority();
  }

  @Override
  public void handleUpRequest(Message message, RaftHeader header) {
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
