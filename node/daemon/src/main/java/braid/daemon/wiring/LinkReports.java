package braid.daemon.wiring;

import braid.kernel.net.Link;
import braid.kernel.net.LinkMonitor;
import java.util.stream.Collectors;

/// Tells the wiring what happens to the host's interfaces.
///
/// **Thread**: the control thread; the wiring is told by the monitor's.
public final class LinkReports implements AutoCloseable {
  private final Wiring wiring;
  private final Runnable changed;
  private final LinkMonitor monitor;

  /// @param changed called after each change of an interface, on the monitor's thread
  public LinkReports(Wiring wiring, Runnable changed) {
    this.wiring = wiring;
    this.changed = changed;
    this.monitor = LinkMonitor.start(this::event);
  }

  private void event(Link link, boolean present) {
    wiring.linkEvent(link, present);
    changed.run();
  }

  /// Looks closely at the interfaces whose carriers count now.
  public void watch() {
    monitor.watch(
        wiring.nics().stream().map(nic -> nic.spec().watched()).collect(Collectors.toSet()));
  }

  /// Waits until what was done to interfaces has been told.
  public void settle() {
    monitor.settle();
  }

  @Override
  public void close() {
    monitor.close();
  }
}
