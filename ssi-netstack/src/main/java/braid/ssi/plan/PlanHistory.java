package braid.ssi.plan;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// What one plan hands to the next: which conditions held, and since when.
public final class PlanHistory {
  static final PlanHistory EMPTY = new PlanHistory(Map.of());

  /// A condition that rules keep track of. Each is noted for a subject, such as a member's name.
  enum Topic {
    OUTVOTED,
    SEGMENT_KNOWN,
    APART,
    OTHER_SEGMENT,
    OTHER_GATEWAY,
    EXCLUDED,
    ON_LAN,
    LAN_GATEWAY,
    MOVED,
    ASSUMED,
    INHERITED,
    TAKEN_OVER,
    UNANSWERED,
    OUT,
    DEMOTED,
    NOTHING_CONFIRMED,
    NO_ANSWER,
    HAD_GATEWAY,
    LOST_GATEWAY,
    LOSING,
    LOSSY,
    RETURNED,
    RELAPSED,
    LENDER_UNCONFIRMED,
    UNREACHABLE,
    UNCONFIRMED,
    GATEWAY_SILENT,
    STATION
  }

  private record Key(Topic topic, Object subject) {}

  /// Marks a condition of [Next#within] that still holds.
  private static final long HOLDS = Long.MAX_VALUE;

  private final Map<Key, Long> times;

  private PlanHistory(Map<Key, Long> times) {
    this.times = times;
  }

  /// Begins the history of a plan that is made at `now`. What is not noted again is forgotten.
  Next next(long now) {
    return new Next(times, now);
  }

  /// Collects the history of one plan. Its questions are about the previous plan, so their order
  /// does not matter.
  static final class Next {
    private final Map<Key, Long> before;
    private final Map<Key, Long> after = new HashMap<>();
    private final long now;
    private long dueAt = Long.MAX_VALUE;

    private Next(Map<Key, Long> before, long now) {
      this.before = before;
      this.now = now;
    }

    /// Whether the previous plan noted this condition.
    boolean was(Topic topic, Object subject) {
      return before.containsKey(new Key(topic, subject));
    }

    /// Whether the previous plan noted this condition, and it began at least `nanos` ago.
    boolean wasFor(Topic topic, Object subject, long nanos) {
      Long since = before.get(new Key(topic, subject));
      return since != null && now - since >= nanos;
    }

    /// The subjects for which the previous plan noted a topic.
    <T> List<T> subjects(Topic topic, Class<T> type) {
      List<T> subjects = new ArrayList<>();
      for (Key key : before.keySet()) {
        if (key.topic == topic) {
          subjects.add(type.cast(key.subject));
        }
      }
      return subjects;
    }

    /// Notes the condition if it holds, and returns `holds`.
    boolean note(Topic topic, Object subject, boolean holds) {
      return lasted(topic, subject, holds, 0);
    }

    /// Notes the condition if it holds, and returns whether it has held for `nanos`.
    boolean lasted(Topic topic, Object subject, boolean holds, long nanos) {
      if (!holds) {
        return false;
      }
      Key key = new Key(topic, subject);
      long since = before.getOrDefault(key, now);
      after.put(key, since);
      return !pending(since + nanos);
    }

    /// Returns whether the condition holds, or has ended less than `nanos` ago.
    boolean within(Topic topic, Object subject, boolean holds, long nanos) {
      Key key = new Key(topic, subject);
      Long noted = before.get(key);
      if (holds) {
        after.put(key, HOLDS);
        return true;
      }
      if (noted == null) {
        return false;
      }
      long endedAt = Math.min(noted, now);
      if (!pending(endedAt + nanos)) {
        return false;
      }
      after.put(key, endedAt);
      return true;
    }

    private boolean pending(long until) {
      if (until > now) {
        dueAt = Math.min(dueAt, until);
      }
      return until > now;
    }

    /// When the first of the running timers ends.
    long dueAt() {
      return dueAt;
    }

    PlanHistory done() {
      return new PlanHistory(after);
    }
  }
}
