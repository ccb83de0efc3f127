package braid.directory;

import braid.directory.DirectoryException.Reason;
import braid.port.Clock;
import braid.port.text.Failures;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/// An operator's changes to a running cluster: other voters, the removal of a node, and the
/// recovery from a lost majority.
///
/// Voters change one at a time through the log, new ones first, so that each step keeps a majority.
/// A change that fails halfway leaves a working cluster, and the same call completes it.
///
/// **Thread**: any but the directory's; calls wait for other nodes, at most [#PATIENCE].
public final class Membership {
  /// Longest time of one change.
  public static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final Duration RESEND = Duration.ofSeconds(1);

  /// What it needs of the directory; called on the directory's thread, except [#members] and
  /// [#probe].
  interface Group {
    ChannelMembers members();

    /// Done when the leader has committed all that it had; fails without a majority.
    CompletableFuture<?> barrier();

    /// Revokes a node's certificates here, and tells the others.
    void revoke(String node);

    /// This node was removed.
    boolean removed();

    /// Why this node cannot be the only voter and, as a second sentence, the remedy.
    Optional<String> unfitToVote();

    MemberProbe probe();

    /// See [LogKeeper#recover].
    void recover() throws IOException;
  }

  /// The result of a removal.
  ///
  /// @param present    the node was connected until now
  /// @param uninformed present nodes that still accept its certificate: they did not answer
  public record Removal(boolean present, List<String> uninformed) {
    /// Copies the list.
    public Removal {
      uninformed = List.copyOf(uninformed);
    }
  }

  private final ClusterSettings settings;
  private final DirectoryCalls calls;
  private final RosterKeeper keeper;
  private final Group group;

  Membership(
      ClusterSettings settings,
      Clock clock,
      DirectoryThread thread,
      RosterKeeper keeper,
      Group group) {
    this.settings = settings;
    this.calls = new DirectoryCalls(thread, clock);
    this.keeper = keeper;
    this.group = group;
  }

  /// The voters and the removed nodes, as this node knows them; does not wait.
  public Roster roster() {
    return keeper.roster();
  }

  /// Makes these the voters.
  ///
  /// @param voters 1 to 9 nodes; new ones have to be present
  /// @throws IllegalArgumentException when they are too few or too many, or one is unknown
  /// @throws DirectoryException `NO_MAJORITY` when too few of the old or new voters are present or
  ///     the time is over
  public void setVoters(Set<String> voters) throws InterruptedException {
    change(voters, deadline());
  }

  private void change(Set<String> voters, long deadline) throws InterruptedException {
    Set<String> present = group.members().present();
    Set<String> before = roster().voters();
    check(before, voters, present);
    for (String voter : new TreeSet<>(voters)) {
      step(voter, true, deadline);
    }
    // Absent ones first: they only make the majority harder to reach.
    for (String voter : before.stream().sorted(Comparator.comparing(present::contains)).toList()) {
      if (!voters.contains(voter)) {
        step(voter, false, deadline);
      }
    }
  }

  private static void check(Set<String> before, Set<String> voters, Set<String> present) {
    if (voters.isEmpty() || voters.size() > ClusterSettings.VOTERS_MAX) {
      throw new IllegalArgumentException(
          "%d voters. Name 1 to %d, best three or five"
              .formatted(voters.size(), ClusterSettings.VOTERS_MAX));
    }
    for (String voter : voters) {
      if (!present.contains(voter) && !before.contains(voter)) {
        throw new IllegalArgumentException(
            "node '%s' is not connected, so it cannot become a voter. Start it, or choose among %s"
                .formatted(voter, words(present)));
      }
    }
    requireMajority(
        before,
        present,
        "Start the others. If they are lost for good, run 'braid cluster recover'");
    requireMajority(voters, present, "Start the others, or leave them out");
  }

  private static void requireMajority(Set<String> voters, Set<String> present, String remedy) {
    long there = voters.stream().filter(present::contains).count();
    if (there <= voters.size() / 2) {
      throw new DirectoryException(
          Reason.NO_MAJORITY,
          "no majority: %d of the voters %s connected. %s"
              .formatted(there, words(voters) + (there == 1 ? " is" : " are"), remedy));
    }
  }

  private void step(String voter, boolean add, long deadline) throws InterruptedException {
    if (roster().voters().contains(voter) == add) {
      return;
    }
    do {
      requireTime(deadline);
      group.members().request(voter, add);
    } while (!calls.await(() -> roster().voters().contains(voter) == add, calls.after(RESEND)));
    // A leader that removed itself is the only one to know, until the next has committed that.
    awaitCommit(deadline);
  }

  private void awaitCommit(long deadline) throws InterruptedException {
    while (!calls.succeeds(group::barrier, deadline)) {
      requireTime(deadline);
      calls.pause();
    }
  }

  private void requireTime(long deadline) {
    if (calls.isPast(deadline)) {
      throw new DirectoryException(
          Reason.NO_MAJORITY,
          "the voters did not agree in %d s, and are %s now. See 'braid status', and try again"
              .formatted(PATIENCE.toSeconds(), words(roster().voters())));
    }
  }

  /// Makes this node the only voter of a new log, after a majority of the voters was lost for good.
  /// The other nodes follow when they meet this one, and all claim their guests' addresses again.
  /// Each keeps its old log, its certificate and the removals.
  ///
  /// @param dryRun only checks that it can be done
  /// @return the voters that do not answer, sorted
  /// @throws DirectoryException `UNUSABLE`, with nothing changed, while a majority works or may
  ///     work without this node, and when this node cannot vote; `NO_MAJORITY` when the new log
  ///     does not work in time
  public List<String> recover(boolean dryRun) throws InterruptedException {
    long deadline = deadline();
    List<String> lost = new RecoveryCheck(calls, keeper, group).lostVoters();
    if (!dryRun) {
      calls.ask(this::beginLog);
      while (!calls.succeeds(group::barrier, calls.after(RESEND))) {
        requireTime(deadline);
        group.members().electIfLeaderless(); // the periodic election could come too late
        calls.pause();
      }
    }
    return lost;
  }

  /// @return the new generation
  private long beginLog() {
    try {
      group.recover();
      return keeper.current().generation();
    } catch (IOException e) {
      throw unusable(
          "the roster cannot be written: %s. Make room in %s, or make it writable"
              .formatted(Failures.words(e), settings.log()));
    }
  }

  /// Takes a node's vote, revokes its certificates, and disconnects it. Nodes that are absent learn
  /// of that when they return. Only the removal of a voter needs a majority.
  ///
  /// @param node any name, also this node's
  /// @throws IllegalArgumentException when it is no name of a node
  /// @throws DirectoryException as [#setVoters]; `UNUSABLE` for the only voter, without
  ///     certificates, and when the removal could not be stored or, if of this node, told to
  ///     another
  public Removal remove(String node) throws InterruptedException {
    long deadline = deadline();
    boolean self = node.equals(settings.node());
    if (self && calls.ask(group::removed)) {
      return new Removal(false, List.of());
    }
    Set<String> present = group.members().present();
    checkRemoval(node, present);
    Set<String> voters = new TreeSet<>(roster().voters());
    if (voters.remove(node)) {
      change(voters, deadline);
    }
    calls
        .ask(() -> {
          group.revoke(node);
          return keeper.unwritten();
        })
        .ifPresent(why -> {
          throw unusable(why + ". The node is refused for now; make room there");
        });
    Predicate<String> other = each -> !each.equals(node) && !each.equals(settings.node());
    List<String> expected = names(present, other);
    calls.await(
        () -> keeper.informed().containsAll(expected), calls.after(settings.timings().claim()));
    Set<String> informed = calls.ask(keeper::informed);
    if (self && informed.isEmpty()) {
      throw unusable("no other node has confirmed it. On another host: " + removeCommand(node));
    }
    return new Removal(
        present.contains(node), names(present, other.and(each -> !informed.contains(each))));
  }

  private void checkRemoval(String node, Set<String> present) throws InterruptedException {
    if (!FileDirectory.NAME.matcher(node).matches()) {
      throw new IllegalArgumentException(
          "that is no name of a node. A name has 1 to 63 letters, digits, '.', '_' and '-'");
    }
    if (settings.identity() == null) {
      throw unusable("a cluster without certificates cannot keep a node out");
    }
    if (calls.ask(group::removed)) {
      throw unusable("this node was removed from the cluster. Run this on another host");
    }
    if (roster().voters().equals(Set.of(node))) {
      throw unusable(
          "node "
              + node
              + " is the only voter. "
              + (present.contains(node)
                  ? "Choose others first: braid cluster voters NODE..."
                  : "If it is lost for good, run 'braid cluster recover' first"));
    }
    if (node.equals(settings.node()) && present.size() < 2) {
      throw unusable(
          "no other node  is connected to take note. On another host: " + removeCommand(node));
    }
  }

  private static String removeCommand(String node) {
    return "braid cluster remove " + node;
  }

  private static DirectoryException unusable(String message) {
    return new DirectoryException(Reason.UNUSABLE, message);
  }

  private static List<String> names(Set<String> present, Predicate<String> which) {
    return present.stream().filter(which).sorted().toList();
  }

  private static String words(Collection<String> nodes) {
    return String.join(", ", new TreeSet<>(nodes));
  }

  private long deadline() {
    return calls.after(PATIENCE);
  }
}
