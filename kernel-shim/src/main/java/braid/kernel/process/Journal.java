package braid.kernel.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The journal of systemd, if this process writes its log there (systemd.exec(5),
/// `JOURNAL_STREAM`). Beside the lines on standard error it takes entries with fields, by which
/// `journalctl` finds them: `journalctl BRAID_EVENT=active-changed`.
///
/// Any thread.
public final class Journal {
  /// A priority, as syslog(3) numbers them.
  public static final int ERROR = 3;

  /// See [#ERROR].
  public static final int WARNING = 4;

  /// See [#ERROR].
  public static final int INFO = 6;

  /// See [#ERROR].
  public static final int DEBUG = 7;

  /// Device and inode of what leads to the journal.
  private static final String STREAM = "JOURNAL_STREAM";

  private static final Path STDERR = Path.of("/proc/self/fd/2");

  /// systemd.journal-fields(7), "Native Journal Protocol".
  private static final String ADDRESS = "/run/systemd/journal/socket";

  private final @Nullable String address;

  private Journal(@Nullable String address) {
    this.address = address;
  }

  /// The one that standard error leads to.
  public static Journal here() {
    String stream = System.getenv(STREAM);
    try {
      return at(
          stream != null
                  && stream.equals(
                      Files.getAttribute(STDERR, "unix:dev")
                          + ":"
                          + Files.getAttribute(STDERR, "unix:ino"))
              ? ADDRESS
              : null);
    } catch (IOException | UnsupportedOperationException e) {
      return at(null);
    }
  }

  /// One that listens at a Unix datagram socket.
  ///
  /// @param address its path; null for none
  static Journal at(@Nullable String address) {
    return new Journal(address);
  }

  /// The log goes to the journal.
  public boolean listens() {
    return address != null;
  }

  /// Writes an entry, without waiting.
  ///
  /// @param priority [#ERROR] to [#DEBUG]
  /// @param message  the line for people
  /// @param fields   further ones; their names have capital letters, digits and `_`
  /// @return false when there is no journal, or it has no room: log the line otherwise
  public boolean write(int priority, String message, Map<String, String> fields) {
    if (address == null) {
      return false;
    }
    StringBuilder entry = new StringBuilder(256);
    field(entry, "MESSAGE", message);
    field(entry, "PRIORITY", String.valueOf(priority));
    field(entry, "SYSLOG_IDENTIFIER", "braid");
    fields.forEach((name, value) -> field(entry, name, value));
    return Datagram.send(address, entry.toString(), List.of());
  }

  /// A value of several lines would need a length in binary; ours are lines.
  private static void field(StringBuilder entry, String name, String value) {
    entry.append(name).append('=').append(value.replace('\n', ' ')).append('\n');
  }
}
