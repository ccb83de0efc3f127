package braid.control.health;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Remembers since when each condition holds, and reports when one comes, changes its level or
/// cause, or goes. One that changes all the time is reported once in [#PAUSE], and a warning only
/// after [#SETTLING].
///
/// Any thread.
public final class Health {
  /// Gets the changes; must not wait.
  public interface Listener {
    /// Holds from now on, or at another level than before.
    void raised(Condition condition);

    /// It is over.
    void cleared(Condition condition);
  }

  static final Duration PAUSE = Duration.ofSeconds(10);

  /// A shorter warning is not reported: members connect, and nodes start one after the other.
  static final Duration SETTLING = Duration.ofSeconds(3);

  /// For this long after the first update, a node may still be joining its cluster. Nodes that
  /// start together can each form a group, and it takes several seconds until those have merged.
  static final Duration JOINING = Duration.ofSeconds(15);

  private static final Set<String> WHILE_JOINING =
      Set.of(Kind.NODE_UNSEEN.text(), Kind.DIRECTORY_STALE.text());

  private static final int REMEMBERED_MAX = 1024;
  private static final Comparator<Condition> WORST_FIRST =
      Comparator.comparing(Condition::level)
          .reversed()
          .thenComparing(Condition::kind)
          .thenComparing(Condition::subject);

  private final InstantSource time;
  private final Listener listener;
  private final Map<String, Condition> now = new HashMap<>();

  /// The conditions that the listener knows.
  private final Map<String, Condition> believed = new HashMap<>();

  /// When a condition was last reported; the oldest is dropped first.
  private final Map<String, Instant> told = new LinkedHashMap<>();

  private @Nullable Instant firstUpdate;

  /// Without conditions so far.
  public Health(InstantSource time, Listener listener) {
    this.time = time;
    this.listener = listener;
  }

  /// Replaces all conditions by the present ones.
  ///
  /// @return the same, worst first, with the time of their beginning
  public synchronized List<Condition> update(List<Condition> found) {
    Instant instant = time.instant();
    Map<String, Condition> next = new LinkedHashMap<>();
    for (Condition each : found) {
      Condition before = now.get(each.key());
      Instant since = before == null ? instant : before.since();
      // Two findings about one thing: the worse one counts.
      next.merge(
          each.key(),
          each.since(since),
          (one, other) -> one.level().compareTo(other.level()) >= 0 ? one : other);
    }
    if (firstUpdate == null) {
      firstUpdate = instant;
    }
    // The wall clock may be set back after a boot.
    tell(next, instant, Duration.between(firstUpdate, instant).abs().compareTo(JOINING) < 0);
    now.clear();
    now.putAll(next);
    List<Condition> sorted = new ArrayList<>(next.values());
    sorted.sort(WORST_FIRST);
    return sorted;
  }

  /// Reports the differences to the listener.
  private void tell(Map<String, Condition> next, Instant instant, boolean joining) {
    believed
        .entrySet()
        .removeIf(entry -> {
          boolean over = !next.containsKey(entry.getKey());
          if (over) {
            listener.cleared(entry.getValue());
          }
          return over;
        });
    next.forEach((key, each) -> {
      Condition before = believed.get(key);
      boolean other = before != null && before.level() != each.level();
      boolean expected = joining && WHILE_JOINING.contains(each.kind());
      boolean settled =
          each.level() == Level.FAULT
              || (!expected && !instant.isBefore(each.since().plus(SETTLING)));
      boolean news = settled && (before == null || !each.sameCause(before));
      if (other || (news && due(key, instant))) {
        remember(key, instant);
        believed.put(key, each);
        listener.raised(each);
      }
    });
  }

  private boolean due(String key, Instant instant) {
    Instant last = told.get(key);
    return last == null || !instant.isBefore(last.plus(PAUSE));
  }

  private void remember(String key, Instant instant) {
    told.remove(key);
    told.put(key, instant);
    if (told.size() > REMEMBERED_MAX) {
      told.remove(told.keySet().iterator().next());
    }
  }

  /// The worst of them.
  public static Level worst(List<Condition> conditions) {
    return conditions.stream()
        .map(Condition::level)
        .max(Comparator.naturalOrder())
        .orElse(Level.OK);
  }

  /// Those of a level, a line each.
  public static List<String> lines(List<Condition> conditions, Level level) {
    return conditions.stream().filter(each -> each.level() == level).map(Condition::line).toList();
  }
}
