package braid.control.health;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// Finds counters that rise again and again: one or two sessions may end, but three in ten minutes
/// are a fault. One thread.
public final class Repeats {
  static final int MANY = 3;
  static final Duration WINDOW = Duration.ofMinutes(10);

  private static final class Seen {
    long value;
    final Deque<Instant> rises = new ArrayDeque<>();
  }

  private final Map<String, Seen> all = new HashMap<>();

  /// Without counters so far.
  public Repeats() {}

  /// Counters of that name rose to `value`.
  ///
  /// @return how often they rose recently, or 0 when that is seldom
  public int often(String name, long value, Instant now) {
    Seen seen = all.computeIfAbsent(name, _ -> new Seen());
    for (long i = Math.max(seen.value, value - MANY); i < value; i++) {
      seen.rises.addLast(now);
    }
    seen.value = value;
    while (seen.rises.size() > 100
        || (!seen.rises.isEmpty() && now.isAfter(seen.rises.getFirst().plus(WINDOW)))) {
      seen.rises.removeFirst();
    }
    return seen.rises.size() >= MANY ? seen.rises.size() : 0;
  }

  /// Forgets all others.
  public void retain(Set<String> names) {
    all.keySet().retainAll(names);
  }
}
