package braid.kernel.net;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// How often interfaces have lost or found their carrier, as sysfs counts it.
///
/// The count changes as soon as the driver sees the loss, while the kernel holds its report
/// (rtnetlink) back for up to a second after another one: when a switch with two of our NICs dies,
/// the second would be reported late. Reading the count takes one system call and no lock of the
/// kernel.
///
/// One thread.
final class CarrierCounts implements AutoCloseable {
  private static final Path INTERFACES = Path.of("/sys/class/net");
  private static final long UNKNOWN = -1;

  private static final class Count {
    final FileChannel file;
    long value = UNKNOWN;

    Count(FileChannel file) {
      this.file = file;
    }
  }

  private final Map<String, Count> counts = new HashMap<>();

  /// A count and its newline.
  private final ByteBuffer text = ByteBuffer.allocateDirect(24);

  /// Replaces the set of interfaces; those that do not exist yet are skipped, so call it again
  /// later.
  void follow(Set<String> names) {
    counts
        .entrySet()
        .removeIf(entry -> {
          boolean gone = !names.contains(entry.getKey());
          if (gone) {
            close(entry.getValue());
          }
          return gone;
        });
    for (String name : names) {
      if (!counts.containsKey(name)) {
        try {
          Path file = INTERFACES.resolve(name).resolve("carrier_changes");
          counts.put(name, new Count(FileChannel.open(file, StandardOpenOption.READ)));
        } catch (IOException _) {
          // Not there yet, or sysfs shows another network namespace: then there are only the
          // reports.
        }
      }
    }
  }

  boolean isEmpty() {
    return counts.isEmpty();
  }

  /// Looks at all of them.
  ///
  /// @param changed gets the name of each whose count has changed since the last look, and of each
  ///                at its first one
  void look(Consumer<String> changed) {
    counts
        .entrySet()
        .removeIf(entry -> {
          Count count = entry.getValue();
          try {
            long now = read(count.file);
            if (now != count.value) {
              count.value = now;
              changed.accept(entry.getKey());
            }
            return false;
          } catch (IOException _) {
            // The interface is gone.
            close(count);
            return true;
          }
        });
  }

  private long read(FileChannel file) throws IOException {
    text.clear();
    int bytes = file.read(text, 0);
    long value = 0;
    for (int i = 0; i < bytes && text.get(i) >= '0' && text.get(i) <= '9'; i++) {
      value = value * 10 + text.get(i) - '0';
    }
    return value;
  }

  private static void close(Count count) {
    try {
      count.file.close();
    } catch (IOException _) {
      // Only closed after reading: nothing is lost.
    }
  }

  @Override
  public void close() {
    counts.values().forEach(CarrierCounts::close);
    counts.clear();
  }
}
