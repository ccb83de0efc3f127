package braid.vm.interactive;

import braid.vm.Deadline;
import java.io.FilterInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// The standard input, which is not read while it is the terminal of another job. Such a read would
/// stop this process, although the program in the guest may want no input. `timeout` and `&` both
/// put a command into the background.
final class TerminalInput extends FilterInputStream {
  /// The device number of `/dev/tty`.
  private static final long OWN_TERMINAL = 5 << 8;

  /// Fields of `/proc/self/stat`, counted from the one after the name.
  private static final int GROUP = 2;

  private static final int TERMINAL = 4;
  private static final int FOREGROUND_GROUP = 5;

  TerminalInput() {
    super(System.in);
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    while (belongsToAnotherJob()) {
      Deadline.pause(Duration.ofMillis(200));
    }
    return in.read(bytes, offset, length);
  }

  private static boolean belongsToAnotherJob() throws IOException {
    long device = (Long) Files.getAttribute(Path.of("/proc/self/fd/0"), "unix:rdev");
    if (device == 0) {
      return false;
    }
    String stat = Files.readString(Path.of("/proc/self/stat"), StandardCharsets.ISO_8859_1);
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (device == OWN_TERMINAL || device == Long.parseLong(fields[TERMINAL]))
        && !fields[GROUP].equals(fields[FOREGROUND_GROUP]);
  }
}
