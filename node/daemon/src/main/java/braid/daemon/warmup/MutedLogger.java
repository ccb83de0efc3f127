package braid.daemon.warmup;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Keeps a logger quiet during a rehearsal, whose messages would read as those of the real node.
/// Rehearsals may overlap: the logger has its own level again when the last has ended. Any thread.
public final class MutedLogger implements AutoCloseable {
  private static final List<MutedLogger> OPEN = new ArrayList<>();

  /// Held here, because a logger that nobody holds loses its level.
  private final Logger logger;

  /// Its own level, null if it had that of its parent.
  private final @Nullable Level before;

  private MutedLogger(Logger logger, @Nullable Level before) {
    this.logger = logger;
    this.before = before;
  }

  /// From now until it is closed the logger, and those below it, say nothing under `least`.
  public static MutedLogger of(String name, Level least) {
    Logger logger = Logger.getLogger(name);
    synchronized (OPEN) {
      MutedLogger other = holder(logger);
      MutedLogger hush = new MutedLogger(logger, other == null ? logger.getLevel() : other.before);
      OPEN.add(hush);
      logger.setLevel(least);
      return hush;
    }
  }

  private static @Nullable MutedLogger holder(Logger logger) {
    return OPEN.stream().filter(open -> open.logger.equals(logger)).findFirst().orElse(null);
  }

  @Override
  public void close() {
    synchronized (OPEN) {
      if (OPEN.remove(this) && holder(logger) == null) {
        logger.setLevel(before);
      }
    }
  }
}
