package braid.daemon.runtime;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;

/// Closes things in the reverse order of their opening. A failure is logged, and the others are
/// still closed. One control thread.
public final class ClosingStack implements AutoCloseable {
  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private final Logger log;

  public ClosingStack(Logger log) {
    this.log = log;
  }

  /// Adds something to be closed.
  ///
  /// @return the same
  public <T extends AutoCloseable> T own(T thing) {
    open.push(thing);
    return thing;
  }

  @Override
  public void close() {
    while (!open.isEmpty()) {
      AutoCloseable thing = open.pop();
      try {
        thing.close();
      } catch (Exception e) {
        log.warn("closing {}: {}", thing, e.toString());
      }
    }
  }
}
