package braid.cli;

import java.io.IOException;
import java.util.logging.LogManager;

/// A log manager that still writes while the process shuts down: the JDK's own closes all handlers
/// in a shutdown hook, parallel to ours, so the last lines would be lost.
public final class LogUntilTheEnd extends LogManager {
  private static final String FILE = "java.util.logging.config.file";

  /// Made by the JDK, by name.
  public LogUntilTheEnd() {}

  /// Reads a configured file, but not the JDK's default, which would make unwanted handlers.
  @Override
  public void readConfiguration() throws IOException {
    if (System.getProperty(FILE) != null) {
      super.readConfiguration();
    }
  }

  @Override
  public void reset() {
    // Handlers write to stderr and hold nothing that needs closing.
  }
}
