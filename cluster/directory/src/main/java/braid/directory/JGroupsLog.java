package braid.directory;

import braid.directory.JGroupsLogText.Explanation;
import java.util.function.Consumer;
import org.jgroups.logging.CustomLogFactory;
import org.jgroups.logging.Log;
import org.jgroups.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes JGroups' log lines: explains warnings and errors ([JGroupsLogText]) to [JoinDiagnosis], and
/// logs all lines unchanged at debug level.
final class JGroupsLog implements Log {
  private final Logger log;
  private final Consumer<Explanation> told;

  private JGroupsLog(String category, Consumer<Explanation> told) {
    this.log = LoggerFactory.getLogger(category);
    this.told = told;
  }

  /// Takes all of JGroups' lines, for the whole process: those of channels that are made from now
  /// until this is called again.
  ///
  /// @param told gets the meaning of each warning; any thread
  static void install(Consumer<Explanation> told) {
    LogFactory.setCustomLogFactory(
        new CustomLogFactory() {
          @Override
          public Log getLog(Class<?> origin) {
            return new JGroupsLog(origin.getName(), told);
          }

          @Override
          public Log getLog(String category) {
            return new JGroupsLog(category, told);
          }
        });
  }

  private void warning(String text, @Nullable Throwable cause) {
    warned(text, text, cause == null ? new Object[0] : new Object[] {cause});
  }

  private void warned(String format, String text, @Nullable Object[] args) {
    Explanation meaning = JGroupsLogText.explain(format, text, args);
    if (meaning != null) {
      told.accept(meaning);
    }
    debug(text);
  }

  /// JGroups formats with [String#format]; a wrong format of its own must not stop it.
  private static String format(String format, @Nullable Object[] args) {
    try {
      return String.format(format, args);
    } catch (java.util.IllegalFormatException _) {
      return format;
    }
  }

  @Override
  public boolean isFatalEnabled() {
    return true;
  }

  @Override
  public boolean isErrorEnabled() {
    return true;
  }

  @Override
  public boolean isWarnEnabled() {
    return true;
  }

  @Override
  public boolean isInfoEnabled() {
    return isDebugEnabled();
  }

  @Override
  public boolean isDebugEnabled() {
    return log.isDebugEnabled();
  }

  @Override
  public boolean isTraceEnabled() {
    return false;
  }

  @Override
  public void fatal(String text) {
    warning(text, null);
  }

  @Override
  public void fatal(String format, Object... args) {
    warned(format, format(format, args), args);
  }

  @Override
  public void fatal(String text, Throwable cause) {
    warning(text, cause);
  }

  @Override
  public void error(String text) {
    warning(text, null);
  }

  @Override
  public void error(String format, Object... args) {
    warned(format, format(format, args), args);
  }

  @Override
  public void error(String text, Throwable cause) {
    warning(text, cause);
  }

  @Override
  public void warn(String text) {
    warning(text, null);
  }

  @Override
  public void warn(String format, Object... args) {
    warned(format, format(format, args), args);
  }

  @Override
  public void warn(String text, Throwable cause) {
    warning(text, cause);
  }

  @Override
  public void info(String text) {
    debug(text);
  }

  @Override
  public void info(String format, Object... args) {
    debug(format, args);
  }

  @Override
  public void debug(String text) {
    log.debug(text);
  }

  @Override
  public void debug(String format, Object... args) {
    if (isDebugEnabled()) {
      log.debug(format(format, args));
    }
  }

  @Override
  public void debug(String text, Throwable cause) {
    if (isDebugEnabled()) {
      log.debug(text, cause);
    }
  }

  @Override
  public void trace(Object object) {}

  @Override
  public void trace(String text) {}

  @Override
  public void trace(String format, Object... args) {}

  @Override
  public void trace(String text, Throwable cause) {}

  @Override
  public void setLevel(String level) {}

  @Override
  public String getLevel() {
    return isDebugEnabled() ? "debug" : "warn";
  }
}
