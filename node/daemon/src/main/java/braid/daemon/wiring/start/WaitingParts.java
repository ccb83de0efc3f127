package braid.daemon.wiring.start;

import braid.control.RefusedException;
import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.daemon.config.ConfigException;
import braid.kernel.LinuxException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Parts of the configuration that the node runs without, because the host is not ready for them.
/// Each is a health condition, and is tried again until it opens.
///
/// **Thread**: [#retry] and [#cancel] the control thread, the others any.
public final class WaitingParts {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  private record Part(Level level, String why, Runnable open) {}

  private final Map<String, Part> parts = new ConcurrentSkipListMap<>();

  /// Opens a part now, or later if that fails.
  ///
  /// @param name  the condition's subject
  /// @param level the condition's
  /// @param open  leaves nothing behind when it throws [ConfigException], [LinuxException] or
  ///              [RefusedException]; other exceptions are passed on
  public void open(String name, Level level, Runnable open) {
    try {
      open.run();
    } catch (ConfigException | LinuxException | RefusedException e) {
      postpone(name, level, e, open);
    }
  }

  /// Adds a part that has failed; parameters as for [#open].
  public void postpone(String name, Level level, RuntimeException why, Runnable open) {
    if (parts.put(name, new Part(level, String.valueOf(why.getMessage()), open)) == null) {
      LOG.warn("the node runs without {} for now: {}", name, why.getMessage());
    }
  }

  /// Tries each part again.
  public void retry() {
    parts.forEach(this::retry);
  }

  private void retry(String name, Part part) {
    try {
      part.open.run();
      parts.remove(name);
      LOG.info("{} is in force now", name);
    } catch (ConfigException | LinuxException | RefusedException e) {
      postpone(name, part.level, e, part.open);
    } catch (RuntimeException e) {
      // It may be half open, so it is not tried again.
      ConfigException last =
          new ConfigException(name, String.valueOf(e.getMessage()), "Restart the node");
      postpone(
          name,
          part.level,
          last,
          () -> {
            throw last;
          });
      LOG.error("{}", last.getMessage());
    }
  }

  /// The part is no longer wanted.
  public void cancel(String name) {
    parts.remove(name);
  }

  /// One for each part that waits.
  public List<Condition> conditions() {
    return parts.entrySet().stream()
        .map(part ->
            Condition.of(
                Kind.CONFIG,
                part.getKey(),
                part.getValue().level,
                "not in force yet: " + part.getValue().why))
        .toList();
  }
}
