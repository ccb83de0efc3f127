package braid.control;

import braid.kernel.process.Journal;
import braid.port.thread.Threads;
import braid.port.time.LogLimiter;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Passes events from all threads, workers included, to the log and to all readers.
///
/// A publisher never waits: it leaves the event in a bounded queue. One thread of the hub's own
/// numbers the events, writes the log, keeps the last ones for later readers, and fills each
/// reader's own bounded queue. A reader that is too slow misses events and learns how many
/// ([NodeEvent.EventsLost]); the others are not affected.
///
/// The log contains only [NodeEvent#text], and events that repeat are summed up there ([LogPace]);
/// readers get all.
public final class EventHub implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("braid.event");
  private static final int QUEUE = 4096;
  private static final int READER_QUEUE = 1024;

  /// How many past events a new reader can ask for.
  public static final int HISTORY = 256;

  /// An event with its place and time.
  ///
  /// @param sequence counts from 1 in each run of the node
  /// @param time     when it was published
  /// @param event    what happened
  public record Entry(long sequence, Instant time, NodeEvent event) {}

  private record Published(Instant time, NodeEvent event) {}

  private final InstantSource time;
  private final BlockingQueue<Published> published = new ArrayBlockingQueue<>(QUEUE);
  private final AtomicLong lost = new AtomicLong();
  private final List<Reader> readers = new CopyOnWriteArrayList<>();
  private final Deque<Entry> history = new ArrayDeque<>();
  private final Journal journal = Journal.here();
  private final LogLimiter pace = limiter(() -> this.pacedAt, this::write);

  /// The time of the event that is being logged, or of the last look at the sums.
  private Instant pacedAt = Instant.EPOCH;

  private final Thread thread;
  private volatile Runnable beforeEach = () -> {};
  private long sequence;

  /// The event that a line is about; null for a sum. Only the hub's own thread uses it.
  private @Nullable NodeEvent logged;

  /// A hub that runs.
  ///
  /// @param time the date, for stamps
  public EventHub(InstantSource time) {
    this.time = time;
    this.thread = Threads.restarting("braid-events", this::run);
    thread.start();
  }

  /// Sets what the hub's thread runs before it passes an event on. That may wait for more urgent
  /// work; the event keeps the time at which it was published. Any thread.
  public void beforeEach(Runnable pause) {
    beforeEach = pause;
  }

  /// Publishes an event. Any thread; never waits.
  public void publish(NodeEvent event) {
    if (!published.offer(new Published(time.instant(), event))) {
      lost.incrementAndGet();
    }
  }

  /// A reader of the events from now on.
  ///
  /// @param past how many of the last events it gets first, 0 to [#HISTORY]
  public Reader subscribe(int past) {
    return subscribe(past, _ -> true);
  }

  /// The same, with the last `past` events that are `wanted`, and others that lie between them.
  Reader subscribe(int past, Predicate<Entry> wanted) {
    Reader reader = new Reader();
    synchronized (history) {
      long skipped = history.stream().filter(wanted).count() - past;
      for (Entry entry : history) {
        if (skipped <= 0) {
          reader.offer(entry);
        } else if (wanted.test(entry)) {
          skipped--;
        }
      }
      readers.add(reader);
    }
    return reader;
  }

  private void run() {
    try {
      while (true) {
        Published next = pace.idle() ? published.take() : published.poll(1, TimeUnit.SECONDS);
        if (next != null) {
          beforeEach.run();
          distribute(next);
        }
        pacedAt = time.instant();
        pace.turn();
        long missed = lost.getAndSet(0);
        if (missed > 0) {
          distribute(new Published(time.instant(), new NodeEvent.EventsLost(missed)));
        }
      }
    } catch (InterruptedException e) {
      // Closing: earlier events are still passed on.
      List<Published> rest = new ArrayList<>();
      published.drainTo(rest);
      rest.forEach(this::distribute);
      pacedAt = time.instant();
      pace.finish();
    }
  }

  /// How events are limited in a log: twelve lines in a row are some faults and their repairs.
  public static LogLimiter limiter(Supplier<Instant> now, BiConsumer<Level, String> log) {
    return new LogLimiter(
        12, Duration.ofSeconds(10), () -> ChronoUnit.NANOS.between(Instant.EPOCH, now.get()), log);
  }

  private void write(Level level, String text) {
    if (!toJournal(level == Level.WARN ? Journal.WARNING : Journal.INFO, text)) {
      LOG.atLevel(level).log("{}", text);
    }
  }

  /// The journal of systemd also gets what the event consists of.
  private boolean toJournal(int priority, String text) {
    return journal.listens() && journal.write(priority, text, EventFields.of(logged));
  }

  private void distribute(Published next) {
    NodeEvent event = next.event;
    pacedAt = next.time;
    pace.turn(); // sums of earlier events
    logged = event;
    if (event.error()) {
      // Never summed up: it is logged once, when it begins.
      if (!toJournal(Journal.ERROR, event.text())) {
        LOG.error("{}", event.text());
      }
    } else {
      pace.line(event.repeats(), event.warning() ? Level.WARN : Level.INFO, event.text());
    }
    logged = null;
    synchronized (history) {
      Entry entry = new Entry(++sequence, next.time, next.event);
      history.addLast(entry);
      if (history.size() > HISTORY) {
        history.removeFirst();
      }
      readers.forEach(reader -> reader.offer(entry));
    }
  }

  /// Passes on the events published so far, then ends.
  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join(Duration.ofSeconds(2));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// One reader's queue. One thread at a time.
  public final class Reader implements AutoCloseable {
    private final BlockingQueue<Entry> queue = new ArrayBlockingQueue<>(READER_QUEUE);
    private @Nullable Entry held;
    private long last;

    private Reader() {}

    private void offer(Entry entry) {
      // A full queue leaves a gap in the numbers, which next() reports.
      queue.offer(entry);
    }

    /// The next event, in order. Where events were left out, an event in their place has their
    /// number.
    ///
    /// @param patience how long to wait
    /// @return null when nothing happened in that time
    public @Nullable Entry next(Duration patience) throws InterruptedException {
      Entry entry = held != null ? held : queue.poll(patience.toNanos(), TimeUnit.NANOSECONDS);
      held = null;
      if (entry == null) {
        return null;
      }
      long gap = last == 0 ? 0 : entry.sequence - last - 1;
      if (gap > 0) {
        held = entry;
        last = entry.sequence - 1;
        return new Entry(last, entry.time, new NodeEvent.EventsLost(gap));
      }
      last = entry.sequence;
      return entry;
    }

    @Override
    public void close() {
      readers.remove(this);
    }
  }
}
