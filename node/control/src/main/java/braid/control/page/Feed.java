package braid.control.page;

import braid.control.EventHub;
import braid.control.Json;
import braid.control.NodeControl;
import braid.control.NodeView;
import braid.control.RefusedException;
import braid.control.WebServer;
import braid.port.Clock;
import braid.port.thread.Threads;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Asks the node once a second while somebody looks, and every 5 s for the history otherwise, and
/// keeps the last state as the message that all browsers get.
///
/// One thread of its own; [#await] is for any.
final class Feed implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /// What a browser gets.
  ///
  /// @param number grows by 1 with each
  /// @param bytes  an event of the stream
  @SuppressWarnings("ArrayRecordComponent")
  record Message(long number, byte[] bytes) {}

  private final NodeControl node;
  private final Clock clock;
  private final InstantSource time;
  private final History history;
  private final Recent recent = new Recent();
  private final Rates second = new Rates();
  private final Rates period = new Rates();
  private final Thread thread = Threads.restarting("braid-page", this::run);
  private Map<String, OutIn> last = Map.of();
  private long ticks;
  private @Nullable Message message;
  private int viewers;
  private boolean closed;

  Feed(NodeControl node, Clock clock, InstantSource time, History history) {
    this.node = node;
    this.clock = clock;
    this.time = time;
    this.history = history;
  }

  void start() {
    thread.start();
  }

  private void run() {
    try (EventHub.Reader events = node.events().subscribe(EventHub.HISTORY)) {
      long due = clock.nanos();
      while (true) {
        long wait = due - clock.nanos();
        if (wait > 0) {
          EventHub.Entry entry = events.next(Duration.ofNanos(wait));
          if (entry != null) {
            recent.add(entry);
          }
        } else {
          tick();
          due = Math.max(due + PERIOD.toNanos(), clock.nanos());
        }
      }
    } catch (InterruptedException e) {
      // closed
    }
  }

  /// A second has passed.
  void tick() {
    boolean sample = ticks++ % History.PERIOD_SECONDS == 0;
    if (sample || looked()) {
      PageState state = look(sample);
      String json = Json.line(Json.of(state));
      publish(("data: " + json + "\n\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  private PageState look(boolean sample) {
    recent.turn(time.instant());
    try {
      NodeView.Status status = WebServer.status(node);
      Map<String, OutIn> bytes = Rates.bytes(status);
      Map<String, OutIn> now = second.next(bytes, clock.nanos());
      if (sample) {
        last = new HashMap<>(period.next(bytes, clock.nanos()));
        last.keySet().removeIf(key -> key.startsWith("member "));
        history.add(last);
      }
      return new Overview(status, now, last).state(time.instant(), history, recent);
    } catch (RefusedException e) {
      return PageState.unanswered(time.instant(), String.valueOf(e.getMessage()), recent);
    }
  }

  private synchronized boolean looked() {
    return viewers > 0;
  }

  private synchronized void publish(byte[] bytes) {
    message = new Message(message == null ? 1 : message.number + 1, bytes);
    notifyAll();
  }

  /// One more browser looks.
  ///
  /// @return false when there are as many as there may be
  synchronized boolean enter(int most) {
    if (viewers == most) {
      return false;
    }
    viewers++;
    return true;
  }

  /// One fewer.
  synchronized void leave() {
    viewers--;
  }

  /// Waits for a message. Those between the last one and the newest are left out.
  ///
  /// @param number of the first that is wanted
  /// @return null when the node ends
  synchronized @Nullable Message await(long number) throws InterruptedException {
    while (!closed && (message == null || message.number < number)) {
      wait();
    }
    return closed ? null : message;
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      notifyAll();
    }
    thread.interrupt();
  }
}
