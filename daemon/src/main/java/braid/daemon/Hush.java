package braid.daemon;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Keeps a logger quiet during a rehearsal, whose messages would read as those of the real node.
///
/// @param logger held here, because a logger that nobody holds loses its level
/// @param before its own level, null if it had that of its parent
record Hush(Logger logger, @Nullable Level before) implements AutoCloseable {
  /// From now until it is closed the logger, and those below it, say nothing under `least`.
  static Hush of(String name, Level least) {
    Logger logger = Logger.getLogger(name);
    Hush hush = new Hush(logger, logger.getLevel());
    logger.setLevel(least);
    return hush;
  }

  @Override
  public void close() {
    logger.setLevel(before);
  }
}
