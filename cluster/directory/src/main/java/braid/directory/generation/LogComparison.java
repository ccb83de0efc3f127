package braid.directory.generation;

import braid.port.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Compares the nodes' logs, and spreads the highest generation.
///
/// Raft assumes that no disk loses a committed entry, and does not notice when one has. So each
/// node reports its [LogPosition] to the nodes that it meets, and each change to the voters and the
/// leader. A leader that finds a state which Raft cannot have produced begins the next generation.
/// A log that is merely behind is left to Raft.
///
/// **Thread**: one.
public final class LogComparison {
  /// Shortest time between two rebuilds by one node.
  private static final Duration REBUILD_GAP = Duration.ofSeconds(10);

  /// This node's log, and the way to the others.
  public interface Environment {
    /// Empty while the log is being opened or replaced.
    Optional<LogReport> own();

    /// The index of the last entry now.
    long lastIndex();

    /// The term of a committed entry; 0 when it is no longer stored.
    long termAt(long index);

    /// Holds an election for a term above this one, unless this node has reached it meanwhile.
    void electAfter(long term);

    /// Replaces the log by an empty one of a higher generation, with the voters of that report.
    void begin(long generation, LogReport voters);

    /// Sends a message to the [#heard] of a node.
    void send(String node, byte[] message);

    /// Tells the operator, in one line.
    void warn(String text);
  }

  private final String node;
  private final Clock clock;
  private final Environment environment;
  private final Set<String> present = new HashSet<>();
  private final Map<String, LogReport> reports = new TreeMap<>();
  private long rebuildAt;

  /// A comparison that knows no other node yet.
  public LogComparison(String node, Clock clock, Environment environment) {
    this.node = node;
    this.clock = clock;
    this.environment = environment;
    this.rebuildAt = clock.nanos();
  }

  /// The membership changed.
  ///
  /// @param arrivals present nodes that are new, restarted, or back after a partition
  public void members(Collection<String> seen, Collection<String> arrivals) {
    present.retainAll(seen);
    present.addAll(arrivals);
    reports.keySet().retainAll(present);
    arrivals.forEach(reports::remove);
    repair();
  }

  /// Repeats what may have failed. To be called every few seconds.
  public void repair() {
    environment.own().ifPresent(own -> exchange(own, false));
  }

  /// This node's position has changed.
  public void moved() {
    environment.own().ifPresent(own -> exchange(own, true));
  }

  private void exchange(LogReport own, boolean moved) {
    for (String other : present) {
      LogReport theirs = reports.get(other);
      if (theirs == null || theirs.position().generation() != own.position().generation()) {
        environment.send(other, own.bytes(true));
      } else if (moved
          && (own.voters().contains(other) || leads(other, own) || leads(other, theirs))) {
        environment.send(other, own.bytes(false));
      }
    }
    compare(own);
  }

  private static boolean leads(String node, LogReport report) {
    return report.position().leader().equals(node);
  }

  /// Another node's report arrived.
  ///
  /// @throws IllegalArgumentException when it is malformed; nothing has changed then
  public void heard(String sender, byte[] message) {
    LogReport theirs = LogReport.parse(message);
    if (!present.contains(sender)) {
      return; // it is asked again when it is in the view
    }
    reports.put(sender, theirs);
    environment.own().ifPresent(this::compare);
    if (LogReport.asks(message)) {
      environment.own().ifPresent(own -> environment.send(sender, own.bytes(false)));
    }
  }

  private void compare(LogReport own) {
    LogPosition ours = own.position();
    LogReport newest =
        Stream.concat(Stream.of(own), reports.values().stream())
            .max(
                Comparator.comparingLong((LogReport report) -> report.position().generation())
                    .thenComparingLong(LogReport::votersSince)
                    .thenComparingLong(report -> report.position().commit()))
            .orElseThrow();
    if (newest.position().generation() > ours.generation()) {
      environment.begin(newest.position().generation(), newest);
    } else if (leads(node, own)) {
      for (Map.Entry<String, LogReport> other : reports.entrySet()) {
        LogPosition theirs = other.getValue().position();
        if (theirs.term() > ours.term()) {
          // Such a node ignores this leader without telling it.
          if (theirs.leader().isEmpty()) {
            environment.electAfter(theirs.term());
          }
        } else if (theirs.generation() == ours.generation() && contradicts(ours, theirs)) {
          rebuild(other.getKey(), newest);
          return;
        }
      }
    }
  }

  /// A term has one leader, and that has every entry that was committed up to its term. A restored
  /// voter can use a term and an index twice, which only the digest shows.
  private boolean contradicts(LogPosition ours, LogPosition theirs) {
    if (theirs.term() == ours.term()
        && !theirs.leader().isEmpty()
        && !theirs.leader().equals(node)) {
      return true;
    }
    if (theirs.commit() == 0) {
      return false;
    }
    if (theirs.commit() > ours.commit()) {
      return theirs.commit() > environment.lastIndex();
    }
    long term = environment.termAt(theirs.commit());
    return (term != 0 && theirs.commitTerm() != 0 && term != theirs.commitTerm())
        || (theirs.commit() == ours.commit() && theirs.digest() != ours.digest());
  }

  /// @param newest has the voters that were chosen last, which a restored leader may not know
  private void rebuild(String other, LogReport newest) {
    String fault =
        "the logs of owners on %s and %s contradict each other, as after a restore from a backup"
            .formatted(node, other);
    if (clock.nanos() - rebuildAt >= 0) {
      rebuildAt = clock.nanos() + REBUILD_GAP.toNanos();
      environment.warn(fault + ". The owners are rebuilt from the attached guests");
      environment.begin(newest.position().generation() + 1, newest);
    }
  }
}
