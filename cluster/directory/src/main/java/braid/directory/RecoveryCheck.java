package braid.directory;

import braid.directory.DirectoryException.Reason;
import braid.port.thread.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Decides whether a node may begin a new log as the only voter.
///
/// The view alone cannot tell. A running node can be missing from it, as just after a start or
/// after the coordinator has left, so absent nodes are probed. And a majority in the view may be
/// unable to elect a leader, as when a voter's log is damaged or too old to say that it votes, so
/// that majority has to commit an entry.
///
/// **Thread**: any but the directory's.
final class RecoveryCheck {
  /// How long voters that answer a probe have to enter the view.
  private static final Duration MERGE = Duration.ofSeconds(8);

  /// How long a majority in the view has to elect a leader and commit an entry.
  private static final Duration TRIAL = Duration.ofSeconds(10);

  private static final Duration RETRY = Duration.ofSeconds(2);

  private final DirectoryCalls calls;
  private final RosterKeeper keeper;
  private final Membership.Group group;

  RecoveryCheck(DirectoryCalls calls, RosterKeeper keeper, Membership.Group group) {
    this.calls = calls;
    this.keeper = keeper;
    this.group = group;
  }

  /// Returns the voters that do not answer, sorted.
  ///
  /// @throws DirectoryException `UNUSABLE` when a recovery is needless or cannot work
  List<String> lostVoters() throws InterruptedException {
    if (calls.ask(group::removed)) {
      throw refusal("this node was removed from the cluster. Run this on another host");
    }
    Optional<String> unfit = calls.ask(group::unfitToVote);
    if (unfit.isPresent()) {
      throw refusal("this node cannot vote, because " + unfit.get());
    }
    Set<String> answering = requireNoWorkingMajority();
    return keeper.roster().voters().stream().filter(node -> !answering.contains(node)).toList();
  }

  /// @return the nodes that answer
  private Set<String> requireNoWorkingMajority() throws InterruptedException {
    long deadline = calls.after(MERGE);
    while (true) {
      boolean stuck = majorityInViewIsStuck();
      Set<String> answering = probe();
      if (stuck || !isMajority(answering)) {
        return answering;
      }
      if (calls.isPast(deadline)) {
        throw refusal(
            "a majority of the voters answers (%s), but this node cannot join them. 'braid status' says why. If they are no longer of this cluster, stop their nodes"
                .formatted(String.join(", ", votersAmong(answering))));
      }
      calls.await(this::majorityInView, calls.after(RETRY));
    }
  }

  /// @return false as soon as the view has no majority
  /// @throws DirectoryException when it commits an entry
  private boolean majorityInViewIsStuck() throws InterruptedException {
    long deadline = calls.after(TRIAL);
    while (majorityInView()) {
      if (calls.isPast(deadline)) {
        return true;
      }
      long retry = calls.after(RETRY);
      if (calls.succeeds(group::barrier, retry)) {
        throw refusal(
            "a majority of the voters answers (%s), so there is nothing to recover. See 'braid status'; 'braid cluster voters' changes the voters"
                .formatted(String.join(", ", votersAmong(inView()))));
      }
      if (!calls.await(() -> !majorityInView(), retry)) {
        group.members().electIfLeaderless();
      }
    }
    return false;
  }

  /// The nodes in the view, and those of the absent voters that answer.
  private Set<String> probe() throws InterruptedException {
    Set<String> answering = ConcurrentHashMap.newKeySet();
    answering.addAll(inView());
    Map<String, Endpoint> absent = new HashMap<>(keeper.roster().addresses());
    absent.keySet().removeAll(answering);
    List<Thread> probes = new ArrayList<>();
    absent.forEach((node, at) ->
        probes.add(
            Threads.task(
                "braid-directory-why",
                () -> {
                  if (MemberProbe.runs(group.probe().ask(node, at))) {
                    answering.add(node);
                  }
                })));
    for (Thread probe : probes) {
      probe.join();
    }
    answering.addAll(inView());
    return answering;
  }

  private Set<String> inView() {
    return group.members().present();
  }

  private boolean majorityInView() {
    return isMajority(inView());
  }

  private boolean isMajority(Collection<String> nodes) {
    return votersAmong(nodes).size() > keeper.roster().voters().size() / 2;
  }

  private List<String> votersAmong(Collection<String> nodes) {
    return keeper.roster().voters().stream().filter(nodes::contains).toList();
  }

  private static DirectoryException refusal(String message) {
    return new DirectoryException(Reason.UNUSABLE, message);
  }
}
