package braid.control.page;

import static org.slf4j.event.Level.INFO;
import static org.slf4j.event.Level.WARN;

import braid.control.EventHub;
import braid.control.NodeEvent;
import braid.control.WholeGuest;
import braid.control.health.Level;
import braid.port.time.LogLimiter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// The last events and failovers. Events that repeat are summed up as in the log ([LogPace]), and
/// failovers of a bond that a plot could not show apart are one. One thread.
final class Recent {
  static final int LINES_MAX = 50;
  static final int FAILOVERS_MAX = 100;

  /// Two pixels of a plot.
  private static final Duration APART = Duration.ofSeconds(15);

  /// An event.
  ///
  /// @param number counts from 1
  /// @param time   when it happened
  /// @param level  `ok` for those that need no look
  /// @param text   the log's line
  /// @param moved  it says that a bond's traffic has left a member
  record Line(long number, Instant time, Level level, String text, boolean moved) {}

  /// The traffic of a bond left a member.
  ///
  /// @param time  of the first one
  /// @param bond  its name
  /// @param from  the member left
  /// @param to    the member in use since, `none` without one, empty when several are in use
  /// @param count how many, a moment apart
  record Failover(Instant time, String bond, String from, String to, int count) {}

  private final Deque<Line> lines = new ArrayDeque<>();
  private final Deque<Failover> failovers = new ArrayDeque<>();
  private Instant now = Instant.EPOCH;
  private final LogLimiter pace =
      EventHub.limiter(
          () -> now, (level, text) -> line(level == WARN ? Level.WARNING : Level.OK, text));
  private long number;

  /// The event that is being added is a failover.
  private boolean moved;

  void add(EventHub.Entry entry) {
    NodeEvent event = entry.event();
    now = entry.time();
    Optional<Failover> failover =
        failoverOf(event).filter(it -> !WholeGuest.servesDevices(it.bond));
    pace.turn(); // Sums of earlier events are not about this one.
    moved = failover.isPresent();
    if (event.error()) {
      line(Level.FAULT, event.text());
    } else {
      pace.line(event.repeats(), event.warning() ? WARN : INFO, event.text());
    }
    moved = false;
    failover.ifPresent(this::failover);
  }

  private Optional<Failover> failoverOf(NodeEvent event) {
    if (event instanceof NodeEvent.ActiveChanged change && !change.from().equals("none")) {
      return Optional.of(new Failover(now, change.bond(), change.from(), change.to(), 1));
    }
    return event instanceof NodeEvent.MemberLeft left
        ? Optional.of(new Failover(now, left.bond(), left.member(), "", 1))
        : Optional.empty();
  }

  private void line(Level level, String text) {
    lines.addFirst(new Line(++number, now, level, text, moved));
    if (lines.size() > LINES_MAX) {
      lines.removeLast();
    }
  }

  private void failover(Failover next) {
    Failover last = null;
    for (Failover each : failovers) {
      if (each.bond.equals(next.bond)) {
        last = each;
        break;
      }
    }
    if (last != null && Duration.between(last.time, next.time).compareTo(APART) < 0) {
      failovers.remove(last);
      failovers.addFirst(new Failover(last.time, next.bond, next.from, next.to, last.count + 1));
    } else {
      failovers.addFirst(next);
    }
    if (failovers.size() > FAILOVERS_MAX) {
      failovers.removeLast();
    }
  }

  /// Writes the sums that are due; to be called about once a second.
  void turn(Instant time) {
    now = time;
    pace.turn();
  }

  /// Newest first.
  List<Line> lines() {
    return List.copyOf(lines);
  }

  /// Newest first.
  List<Failover> failovers() {
    return List.copyOf(failovers);
  }
}
