package braid.directory;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds the newest map: any thread reads it, and the directory's own replaces it and calls the
/// watchers.
final class MapPublisher {
  private static final Logger LOG = LoggerFactory.getLogger(MapPublisher.class);

  private final Executor thread;
  private final List<Consumer<NicMap>> watchers = new CopyOnWriteArrayList<>();
  private volatile NicMap map = NicMap.EMPTY;

  /// A publisher of the empty map.
  ///
  /// @param thread the directory's own
  MapPublisher(Executor thread) {
    this.thread = thread;
  }

  /// The newest map; any thread.
  NicMap map() {
    return map;
  }

  /// A newer map, or the same; the directory's thread.
  void show(NicMap newer) {
    if (newer.version() > map.version()) {
      map = newer;
      watchers.forEach(watcher -> call(watcher, newer));
    }
  }

  /// Any thread.
  Directory.Watch watch(Consumer<NicMap> watcher) {
    watchers.add(watcher);
    thread.execute(() -> {
      if (watchers.contains(watcher)) {
        call(watcher, map);
      }
    });
    return () -> watchers.remove(watcher);
  }

  private static void call(Consumer<NicMap> watcher, NicMap map) {
    try {
      watcher.accept(map);
    } catch (RuntimeException e) {
      // A watcher's fault must not affect the others or the directory.
      LOG.warn("a watcher of the NIC map failed", e);
    }
  }
}
