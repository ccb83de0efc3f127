package braid.control;

import java.time.Duration;
import java.util.List;

/// An operator's changes to the whole cluster, made through one of its nodes.
///
/// **Threads**: any; a call waits for other nodes, and an interrupt ends the wait.
///
/// **Errors**: [RefusedException]. A change that fails halfway leaves a working cluster, and the
/// same call completes it.
public interface ClusterControl {
  /// How much longer than other operations a change may take.
  Duration PATIENCE = Duration.ofSeconds(30);

  /// The result of a removal.
  ///
  /// @param connected  the node was connected until now
  /// @param voters     the voters now
  /// @param uninformed connected nodes that still accept its certificate: they did not answer
  record Removal(boolean connected, List<String> voters, List<String> uninformed) {
    /// Copies the lists.
    public Removal {
      voters = List.copyOf(voters);
      uninformed = List.copyOf(uninformed);
    }
  }

  /// The refusal of a node that has no voters.
  static RefusedException none() {
    return new RefusedException(
        RefusedException.Kind.CONFLICT,
        "this node is in no cluster of several hosts",
        "Begin one with 'braid cluster init'");
  }

  /// The voters, sorted; does not wait.
  List<String> voters();

  /// Makes these nodes the voters, while all nodes run.
  ///
  /// @return the voters now, sorted
  List<String> setVoters(List<String> nodes);

  /// Removes a node, which may be this one: it loses its vote, and its certificates are refused.
  Removal remove(String node);

  /// Makes this node the only voter after a majority was lost for good; refused while one answers.
  ///
  /// @param dryRun only checks that it can be done
  /// @return the voters that do not answer, sorted
  List<String> recover(boolean dryRun);
}
