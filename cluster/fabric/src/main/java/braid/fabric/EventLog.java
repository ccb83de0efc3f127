package braid.fabric;

import braid.port.Clock;
import braid.port.time.LogLimiter;
import java.time.Duration;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Passes every event on, and writes a line about it unless it wrote one of the same
/// kind about the same peer a short while ago. The worker's.
final class EventLog implements FabricListener {
  private static final Logger LOG = LoggerFactory.getLogger("braid.fabric");
  private static final Duration BETWEEN_LINES = Duration.ofSeconds(10);

  private final FabricListener next;
  private final LogLimiter limiter;

  EventLog(Clock clock, FabricListener next) {
    this.next = next;
    this.limiter =
        new LogLimiter(1, BETWEEN_LINES, clock, (level, text) -> LOG.atLevel(level).log(text));
  }

  @Override
  public void event(FabricEvent event) {
    log(event);
    next.event(event);
  }

  private void log(FabricEvent event) {
    String who = event.node() + (event.nic().isEmpty() ? "" : "/" + event.nic());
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
    limiter.line(
        event.kind() + who + event.user(),
        good ? Level.INFO : Level.WARN,
        "fabric: "
            + who
            + (event.user().isEmpty() ? "" : " for " + event.user())
            + ": "
            + event.kind().name().toLowerCase(Locale.ROOT).replace('_', ' ')
            + ": "
            + event.detail());
  }
}
