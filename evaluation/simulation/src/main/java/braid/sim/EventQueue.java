package braid.sim;

import java.util.PriorityQueue;

/// The events in virtual time, which alone move the clock.
///
/// Events that are due at the same time happen in the order of their insertion, so that a seed
/// gives the same run each time.
final class EventQueue {
  private record Event(long at, long order, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
    }
  }

  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private long now = 1_000_000_000L;
  private long order;

  /// Nanoseconds since an arbitrary origin.
  long now() {
    return now;
  }

  /// How many events there have been so far, future ones included.
  long events() {
    return order;
  }

  void at(long when, Runnable action) {
    events.add(new Event(Math.max(now, when), order++, action));
  }

  void after(long delay, Runnable action) {
    at(now + delay, action);
  }

  /// Runs all events until `end`, and sets the time to it.
  void runUntil(long end) {
    for (Event next = events.peek(); next != null && next.at <= end; next = events.peek()) {
      events.remove();
      now = next.at;
      next.action.run();
    }
    now = Math.max(now, end);
  }
}
