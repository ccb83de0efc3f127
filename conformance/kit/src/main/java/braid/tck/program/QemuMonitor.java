package braid.tck.program;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Learns from QEMU's machine protocol (QMP) that a guest has rebooted or reported a panic. It
/// serves one QEMU after the other on a thread of its own; any thread may call it.
final class QemuMonitor implements AutoCloseable {
  private static final Pattern RESET = Pattern.compile("\"event\": *\"RESET\"");
  private static final Pattern PANIC =
      Pattern.compile("\"event\": *\"GUEST_(PANICKED|CRASHLOADED)\"");

  private final Path folder;
  private final ServerSocketChannel listener;
  private volatile @Nullable String crash;

  /// Listens in a new private folder.
  QemuMonitor() {
    try {
      folder = Files.createTempDirectory("braid-conformance-");
      listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
      listener.bind(UnixDomainSocketAddress.of(folder.resolve("qmp.sock")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.ofPlatform().daemon().name("QEMU monitor").start(this::serve);
  }

  /// Returns the socket to which QEMU connects.
  Path socket() {
    return folder.resolve("qmp.sock");
  }

  private void serve() {
    while (listener.isOpen()) {
      try (SocketChannel qemu = listener.accept();
          BufferedReader in =
              new BufferedReader(Channels.newReader(qemu, StandardCharsets.UTF_8))) {
        // QEMU sends events only after its greeting has been answered.
        String line = in.readLine();
        qemu.write(StandardCharsets.UTF_8.encode("{\"execute\": \"qmp_capabilities\"}\n"));
        for (; line != null; line = in.readLine()) {
          if (RESET.matcher(line).find()) {
            crash = "the guest rebooted";
          } else if (PANIC.matcher(line).find()) {
            crash = "the guest reported a panic to QEMU";
          }
        }
      } catch (IOException _) {
        // QEMU has ended, or the listener was closed.
      }
    }
  }

  /// Forgets the events so far.
  void mark() {
    crash = null;
  }

  /// Describes the last crash since [#mark], or returns null.
  @Nullable String crash() {
    return crash;
  }

  @Override
  public void close() {
    try {
      listener.close();
      Files.deleteIfExists(socket());
      Files.deleteIfExists(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
