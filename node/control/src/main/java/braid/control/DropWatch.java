package braid.control;

import braid.port.thread.Threads;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes events of drops: compares the ports' drop counters once a second and reports those that
/// rose ([NodeEvent.FramesDropped]), except for routine drops ([NodeView.Port#loss]). Counters are
/// read, ports are not touched.
///
/// A counter that keeps rising is reported at growing intervals, up to a minute, so that a
/// steady loss does not hide the other events.
public final class DropWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("braid.drops");
  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final int PAUSE_MAX = 60;

  /// Makes the event for a counter that has risen.
  @FunctionalInterface
  public interface Explainer {
    /// Returns the event for so many frames since the last one about this counter.
    NodeEvent.FramesDropped explain(String port, String counter, long frames);
  }

  /// The state of one counter.
  private static final class Seen {
    long value;
    int pause = 1;
    int silent;
    boolean reported;

    Seen(long value) {
      this.value = value;
    }
  }

  private final Supplier<List<NodeView.Port>> ports;
  private final Explainer explainer;
  private final EventHub events;
  private final Map<String, Seen> seen = new HashMap<>();
  private Set<String> knownPorts = Set.of();
  private final Thread thread;

  /// Watches until closed.
  ///
  /// @param ports  the ports and their counters now; counters at 0 may be left out
  /// @param events gets the events
  public static DropWatch start(
      Supplier<List<NodeView.Port>> ports, Explainer explainer, EventHub events) {
    DropWatch watch = new DropWatch(ports, explainer, events);
    watch.thread.start();
    return watch;
  }

  DropWatch(Supplier<List<NodeView.Port>> ports, Explainer explainer, EventHub events) {
    this.ports = ports;
    this.explainer = explainer;
    this.events = events;
    this.thread = Threads.restarting("braid-drops", this::run);
  }

  private void run() {
    try {
      while (true) {
        try {
          look();
        } catch (IllegalStateException e) {
          LOG.debug(
              "cannot read the ports' counters: {}", e.toString()); // the worker has ended or hangs
        }
        Thread.sleep(PERIOD);
      }
    } catch (InterruptedException e) {
      // closed
    }
  }

  /// Compares once; a port's first values are not reported.
  void look() {
    Set<String> present = new HashSet<>();
    Set<String> names = new HashSet<>();
    for (NodeView.Port port : ports.get()) {
      names.add(port.name());
      port.counters()
          .forEach((name, value) -> {
            if (NodeView.Port.loss(name)) {
              String key = port.name() + ' ' + name;
              present.add(key);
              compare(seen.computeIfAbsent(key, _ -> first(port, value)), port, name, value);
            }
          });
    }
    seen.keySet().retainAll(present);
    knownPorts = names;
  }

  /// A new counter of a known port was 0 at the last look.
  private Seen first(NodeView.Port port, long value) {
    boolean known = knownPorts.contains(port.name());
    Seen first = new Seen(known ? 0 : value);
    first.silent = known ? 1 : 0;
    return first;
  }

  private void compare(Seen before, NodeView.Port port, String counter, long value) {
    before.silent++;
    if (value < before.value) {
      before.value = value; // another port of this name, which counts from 0
    } else if (value > before.value && before.silent >= before.pause) {
      events.publish(explainer.explain(port.name(), counter, value - before.value));
      // A guest must not get a line for each drop by leaving short gaps between them.
      boolean steady = before.reported && before.silent < before.pause + PAUSE_MAX;
      before.reported = true;
      before.pause = steady ? Math.min(PAUSE_MAX, before.pause * 2) : 1;
      before.value = value;
      before.silent = 0;
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
