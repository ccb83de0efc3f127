package braid.daemon.cluster;

import braid.control.NodeControl;
import braid.control.NodeView;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The listeners for new maps of NICs. Any thread.
public final class MapWatchers {
  private final List<Consumer<NodeView.NicMap>> all = new CopyOnWriteArrayList<>();

  /// Adds one, which gets `now` at once.
  public synchronized NodeControl.Watch add(
      Consumer<NodeView.NicMap> watcher, NodeView.NicMap now) {
    watcher.accept(now);
    all.add(watcher);
    return () -> all.remove(watcher);
  }

  /// There is a new map; it is made only for listeners.
  public synchronized void tell(Supplier<NodeView.NicMap> map) {
    if (!all.isEmpty()) {
      NodeView.NicMap now = map.get();
      all.forEach(watcher -> watcher.accept(now));
    }
  }
}
