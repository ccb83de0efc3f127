package braid.tck.device;

import java.util.ArrayDeque;
import java.util.stream.Collectors;

/// The indices and the last events of one ring, for the evidence of a finding. Any thread may call
/// it, and it takes no other lock.
final class RingEvents {
  private static final int EVENTS_MAX = 12;
  private static final int NO_ID = -1;

  /// An event, or a run of events with consecutive buffer ids.
  private record Event(String what, int firstId, int lastId) {
    @Override
    public String toString() {
      return what
          + (firstId == NO_ID ? "" : " " + firstId)
          + (lastId == firstId ? "" : " to " + lastId);
    }
  }

  private final ArrayDeque<Event> events = new ArrayDeque<>();
  private int size;
  private boolean packed;
  private int available;
  private int used;

  /// Notes that the ring runs from these indices; those of a packed ring include a wrap counter.
  synchronized void opened(int entries, boolean isPacked, int availableIndex, int usedIndex) {
    size = entries;
    packed = isPacked;
    available = availableIndex;
    used = usedIndex;
    add("started", NO_ID);
  }

  /// Notes a buffer of the driver, and the available index after it.
  synchronized void offered(int id, int index) {
    available = index;
    add("offered", id);
  }

  /// Notes a buffer that has gone back, and the used index after it.
  synchronized void used(int id, int index) {
    used = index;
    add("used", id);
  }

  /// Notes that the device keeps a buffer while it uses later ones.
  synchronized void kept(int id) {
    add("kept", id);
  }

  /// Notes an event without a buffer.
  synchronized void note(String what) {
    add(what, NO_ID);
  }

  private void add(String what, int id) {
    Event last = events.peekLast();
    if (last != null
        && last.what.equals(what)
        && id == (last.lastId == NO_ID ? NO_ID : last.lastId + 1)) {
      events.removeLast();
      events.add(new Event(what, last.firstId, id));
    } else {
      events.add(new Event(what, id, id));
    }
    if (events.size() > EVENTS_MAX) {
      events.remove();
    }
  }

  /// Returns one line, which is empty for a ring that never ran.
  synchronized String describe() {
    return size == 0
        ? ""
        : "%d entries, available index %s, used index %s; last events: %s"
            .formatted(
                size,
                index(available),
                index(used),
                events.stream().map(Event::toString).collect(Collectors.joining(", ")));
  }

  private String index(int value) {
    return packed
        ? "%d (wrap counter %d)".formatted(value & 0x7fff, value >>> 15)
        : Integer.toString(value);
  }
}
