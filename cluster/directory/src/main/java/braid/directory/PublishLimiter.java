package braid.directory;

import braid.port.Clock;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides when to publish this node's NICs. A NIC's load changes all the time and is sent at most
/// once a second; everything else, carrier above all, is sent at once.
///
/// Pure, one thread: the owner calls [#dueNanos] and comes back then.
final class PublishLimiter {
  private final Clock clock;
  private long gap;
  private @Nullable List<NicRecord> told;
  private @Nullable List<NicRecord> pending;
  private long toldAt;

  /// A limiter before the first publication.
  ///
  /// @param clock    for the time between two messages
  /// @param gapNanos shortest time between two messages that differ in load only, ns
  PublishLimiter(Clock clock, long gapNanos) {
    this.clock = clock;
    this.gap = gapNanos;
  }

  /// Changes the shortest time between two messages that differ in load only.
  void gap(long nanos) {
    gap = nanos;
  }

  /// Sets the node's present NICs.
  void offer(Collection<NicRecord> nics) {
    List<NicRecord> sorted = nics.stream().sorted(Comparator.comparing(NicRecord::nic)).toList();
    pending = sorted.equals(told) ? null : sorted;
  }

  /// How long until [#take] returns something, ns; 0: now; -1: nothing to send.
  long dueNanos() {
    List<NicRecord> next = pending;
    if (next == null) {
      return -1;
    }
    List<NicRecord> last = told;
    if (last == null || !withoutLoad(last).equals(withoutLoad(next))) {
      return 0;
    }
    return Math.max(0, toldAt + gap - clock.nanos());
  }

  /// The NICs to be published now; null when nothing is due.
  @Nullable List<NicRecord> take() {
    if (dueNanos() != 0) {
      return null;
    }
    told = pending;
    pending = null;
    toldAt = clock.nanos();
    return told;
  }

  private static List<NicRecord> withoutLoad(List<NicRecord> nics) {
    return nics.stream().map(nic -> nic.withLoad(0)).toList();
  }
}
