package braid.directory.table;

import braid.port.Clock;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import java.time.Duration;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;

/// Makes maps whose keys a peer can choose. A full map evicts entries that are rarely used. The
/// maps start no thread: their callers do the maintenance.
///
/// **Thread**: any.
public final class BoundedMaps {
  private BoundedMaps() {}

  /// A map of at most `entriesMax` entries, which do not expire.
  public static <K, V> ConcurrentMap<K, V> of(int entriesMax) {
    return builder(entriesMax).<K, V>build().asMap();
  }

  /// A map of at most `entriesMax` entries, which expire.
  ///
  /// @param lifetime gives the time for which a value stays after it was last written
  public static <K, V> ConcurrentMap<K, V> expiring(
      int entriesMax, Clock clock, Function<V, Duration> lifetime) {
    return builder(entriesMax)
        .ticker(clock::nanos)
        .expireAfter(Expiry.<K, V>writing((_, value) -> lifetime.apply(value)))
        .<K, V>build()
        .asMap();
  }

  private static Caffeine<Object, Object> builder(int entriesMax) {
    return Caffeine.newBuilder().maximumSize(entriesMax).executor(Runnable::run);
  }
}
