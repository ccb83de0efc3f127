package braid.cli;

import braid.kernel.process.Journal;
import braid.port.text.PlainText;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.logging.Formatter;
import java.util.logging.Level;
import java.util.logging.LogRecord;

/// Formats a log line: time of day, level, message, and the stack trace below it, if there is one.
/// The journal of systemd notes the time itself, and gets the level as it wants it (sd-daemon(3)).
///
/// The JDK's own SimpleFormatter would do, but it searches every jar for another logging library
/// when it is loaded, which takes a tenth of a second.
final class LogLine extends Formatter {
  private static final int NANOS_PER_MILLI = 1_000_000;

  private final boolean journal;

  /// @param journal the lines go to systemd's journal
  LogLine(boolean journal) {
    this.journal = journal;
  }

  @Override
  public String format(LogRecord record) {
    // A name in the message must neither control a terminal nor pass for a line of its own.
    String message = formatMessage(record).stripTrailing().replace("\n", "\n  ");
    String text = PlainText.lines(message + trace(record));
    if (journal) {
      String level = "<" + priority(record.getLevel()) + ">";
      return level + text.stripTrailing().replace("\n", "\n" + level) + "\n";
    }
    LocalTime time = LocalTime.ofInstant(record.getInstant(), ZoneId.systemDefault());
    return "%02d:%02d:%02d.%03d %s %s%n"
        .formatted(
            time.getHour(),
            time.getMinute(),
            time.getSecond(),
            time.getNano() / NANOS_PER_MILLI,
            record.getLevel().getName(),
            text);
  }

  private static int priority(Level level) {
    int value = level.intValue();
    if (value >= Level.SEVERE.intValue()) {
      return Journal.ERROR;
    }
    if (value >= Level.WARNING.intValue()) {
      return Journal.WARNING;
    }
    return value >= Level.INFO.intValue() ? Journal.INFO : Journal.DEBUG;
  }

  private static String trace(LogRecord record) {
    if (record.getThrown() == null) {
      return "";
    }
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    out.println();
    record.getThrown().printStackTrace(out);
    return text.toString();
  }
}
