package braid.cli;

import braid.control.EventHub;
import braid.control.NodeView;
import braid.control.WholeGuest;
import braid.daemon.Node;
import braid.kernel.process.Supervisor;
import braid.port.thread.Threads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Tells the service manager that started this process how the node is, every few seconds. A node
/// that cannot serve guests, or does not answer, says nothing, and is started again.
final class Supervision implements AutoCloseable {
  private static final long PERIOD_SECONDS = 5;

  /// The status is read after an event, and otherwise once in so many periods, because the text of
  /// a condition can change without one.
  static final int STATUS_PERIODS = 12;

  private final Supervisor supervisor;
  private final Node node;
  private final Thread thread;
  private final CountDownLatch end = new CountDownLatch(1);
  private String told = "";
  private int periodsToStatus;

  private Supervision(Supervisor supervisor, Node node) {
    this.supervisor = supervisor;
    this.node = node;
    this.thread = Threads.restarting("braid-supervision", this::run);
  }

  /// Begins, if there is a service manager.
  static Supervision of(Supervisor supervisor, Node node) {
    Supervision begun = new Supervision(supervisor, node);
    if (supervisor.listens()) {
      supervisor.ready("serving"); // at once: others wait for it
      begun.thread.start();
    }
    return begun;
  }

  private void run() {
    try (EventHub.Reader events = node.events().subscribe(0)) {
      do {
        report(events);
      } while (!end.await(PERIOD_SECONDS, TimeUnit.SECONDS));
    } catch (InterruptedException _) {
      // The end.
    } catch (IllegalStateException e) {
      if (end.getCount() > 0) {
        throw e;
      }
      // Interrupted while it asked the node.
    }
  }

  /// One period's messages.
  void report(EventHub.Reader events) throws InterruptedException {
    while (events.next(Duration.ZERO) != null) {
      periodsToStatus = 0;
    }
    if (--periodsToStatus <= 0) {
      periodsToStatus = STATUS_PERIODS;
      String state = state(node.status());
      if (!state.equals(told)) {
        supervisor.ready(state);
        told = state;
      }
    }
    if (node.ready()) {
      supervisor.alive();
    }
  }

  /// The node in one line.
  static String state(NodeView.Status node) {
    List<WholeGuest> machines = WholeGuest.of(node);
    long attached = machines.stream().filter(WholeGuest::attached).count();
    String guests = attached + " of " + machines.size() + " guests attached";
    return node.conditions().isEmpty()
        ? guests
        : guests + "; " + node.conditions().getFirst().line();
  }

  @Override
  public void close() {
    end.countDown();
    thread.interrupt();
  }
}
