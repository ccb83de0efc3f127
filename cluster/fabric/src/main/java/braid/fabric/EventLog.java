package braid.fabric;

import braid.port.Clock;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Passes every event on, and writes a line about it unless it wrote one of the same
/// kind about the same peer a short while ago. The worker's.
final class EventLog implements FabricListener {
  private static final Logger LOG = LoggerFactory.getLogger("braid.fabric");
  private static final long QUIET_NANOS = 10_000_000_000L;

  /// A limit, because peers with unproven names could make any number of them.
  private static final int REMEMBERED_MAX = 1024;

  private final Clock clock;
  private final FabricListener next;
  private final Map<String, Quiet> quiet = new HashMap<>();

  /// One kind of line.
  private static final class Quiet {
    long until;
    long left;
  }

  EventLog(Clock clock, FabricListener next) {
    this.clock = clock;
    this.next = next;
  }

  @Override
  public void event(FabricEvent event) {
    log(event);
    next.event(event);
  }

  private void log(FabricEvent event) {
    String who = event.node() + (event.nic().isEmpty() ? "" : "/" + event.nic());
    if (quiet.size() > REMEMBERED_MAX) {
      quiet.clear();
    }
    Quiet line = quiet.computeIfAbsent(event.kind() + who + event.user(), k -> new Quiet());
    long now = clock.nanos();
    if (line.until != 0 && now < line.until) {
      line.left++;
      return;
    }
    String more = line.left == 0 ? "" : " (" + line.left + " more like this left out)";
    line.until = now + QUIET_NANOS;
    line.left = 0;
    boolean good =
        switch (event.kind()) {
          case CONNECTED, UNBLOCKED -> true;
          case UNREACHABLE,
              REFUSED,
              PEER_CLOSED,
              LOST,
              HUNG,
              BLOCKED,
              MISBEHAVED,
              REPLACED,
              EXPIRED ->
              false;
        };
    LOG.atLevel(good ? Level.INFO : Level.WARN)
        .log(
            "fabric: "
                + who
                + (event.user().isEmpty() ? "" : " for " + event.user())
                + ": "
                + event.kind().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                + ": "
                + event.detail()
                + more);
  }
}
