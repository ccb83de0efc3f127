package braid.daemon.runtime;

import braid.port.LinkState;
import braid.port.Port;
import braid.port.Pump;
import java.util.function.Consumer;

/// Reports changes of a port's link, within the turn in which they happen: ports only show their
/// link. Added to the worker after the cable that drives the port.
public final class LinkWatch implements Pump {
  private final Port port;
  private final Consumer<LinkState> changed;
  private LinkState seen = LinkState.DOWN;

  /// @param changed called on the worker
  public LinkWatch(Port port, Consumer<LinkState> changed) {
    this.port = port;
    this.changed = changed;
  }

  @Override
  public int pump() {
    LinkState now = port.link();
    if (!now.equals(seen)) {
      seen = now;
      changed.accept(now);
    }
    return 0;
  }

  @Override
  public boolean arm() {
    return !port.link().equals(seen);
  }

  @Override
  public long deadline() {
    return Long.MAX_VALUE;
  }

  @Override
  public String toString() {
    return "LinkWatch[" + port.name() + "]";
  }
}
