package braid.directory;

import braid.directory.generation.Generations;
import braid.directory.generation.LogComparison;
import braid.directory.generation.LogPosition;
import braid.directory.generation.LogReport;
import braid.port.Clock;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the roster and the Raft log in step. The roster decides the generation, which [VoterRaft]
/// follows. Within a generation the log decides the voters.
///
/// **Thread**: the directory's, except the methods of [VoterRaft.Listener].
final class LogKeeper implements VoterRaft.Listener, LogComparison.Environment {
  private static final Logger LOG = LoggerFactory.getLogger(LogKeeper.class);

  /// Positions that follow each other within this time are reported as one.
  private static final Duration REPORT_DELAY = Duration.ofMillis(200);

  /// What it needs of the directory.
  interface Group {
    ChannelMembers members();

    /// Sends to a node, if it is present.
    void send(String node, byte[] message);

    /// The roster may have other voters.
    void votersChanged();

    /// Tells the operator, in one line.
    void warn(String text);
  }

  private final String node;
  private final Clock clock;
  private final DirectoryThread thread;
  private final RosterKeeper keeper;
  private final Group group;
  private final LogComparison comparison;
  private volatile @Nullable VoterRaft raft;
  private @Nullable LogPosition position;
  private boolean reportDue;

  /// @param clock counts from 1970-01-01
  LogKeeper(String node, Clock clock, DirectoryThread thread, RosterKeeper keeper, Group group) {
    this.node = node;
    this.clock = clock;
    this.thread = thread;
    this.keeper = keeper;
    this.group = group;
    this.comparison = new LogComparison(node, Clock.SYSTEM, this);
  }

  /// Sets the log, before it starts; any thread.
  void follow(VoterRaft log) {
    raft = log;
  }

  LogComparison comparison() {
    return comparison;
  }

  /// See [DurableLog#unreadable].
  boolean logIsUnreadable() {
    VoterRaft log = raft;
    return log != null && log.logIsUnreadable();
  }

  /// Begins a generation in which this node is the only voter.
  ///
  /// @throws IOException when the roster cannot be written; nothing has changed then
  void recover() throws IOException {
    long generation = Generations.afterRecovery(keeper.current().generation(), now());
    keeper.storeVoters(generation, Set.of(node), now().toEpochMilli());
    begun();
  }

  @Override
  public void begin(long generation, LogReport voters) {
    keeper.voters(generation, voters.voters(), voters.votersSince());
    begun();
  }

  private void begun() {
    LOG.info(
        "directory: a new log of owners begins (generation {}); voters: {}",
        keeper.current().generation(),
        String.join(" ", keeper.roster().voters()));
    group.votersChanged();
  }

  private Instant now() {
    return Instant.EPOCH.plusNanos(clock.nanos());
  }

  @Override
  public void voters(long generation, Set<String> voters) {
    thread.execute(() -> {
      RosterFile known = keeper.current();
      if (generation >= known.generation()) {
        boolean same = voters.equals(known.roster().voters());
        keeper.voters(generation, voters, same ? known.votersSince() : now().toEpochMilli());
        group.votersChanged();
      }
    });
  }

  @Override
  public void moved(LogPosition next) {
    thread.execute(() -> {
      position = next;
      if (!reportDue) {
        reportDue = true;
        thread.once(REPORT_DELAY, this::report);
      }
    });
  }

  private void report() {
    reportDue = false;
    comparison.moved();
  }

  @Override
  public Optional<LogReport> own() {
    RosterFile known = keeper.current();
    return Optional.ofNullable(position)
        .filter(at -> at.generation() == known.generation() && group.members().channel() != null)
        .map(at -> new LogReport(at, known.roster().voters(), known.votersSince()));
  }

  @Override
  public long lastIndex() {
    return Objects.requireNonNull(raft).lastIndex();
  }

  @Override
  public long termAt(long index) {
    return Objects.requireNonNull(raft).termAt(index);
  }

  @Override
  public void electAfter(long term) {
    Objects.requireNonNull(raft).electAfter(term);
  }

  @Override
  public void send(String other, byte[] message) {
    group.send(other, message);
  }

  @Override
  public void warn(String text) {
    group.warn(text);
  }
}
