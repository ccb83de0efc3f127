package braid.tck.program;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Learns from QEMU's machine protocol (QMP) that a guest has rebooted or reported a panic. It
/// serves one QEMU after the other on a thread of its own; any thread may call it.
final class QemuMonitor implements AutoCloseable {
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
      try {
        QmpClient.open(listener.accept(), this::note).awaitEnd();
      } catch (IOException _) {
        // The listener was closed.
      }
    }
  }

  private void note(JsonNode event) {
    switch (event.path("event").stringValue("")) {
      case "RESET" -> crash = "the guest rebooted";
      case "GUEST_PANICKED", "GUEST_CRASHLOADED" -> crash = "the guest reported a panic to QEMU";
      default -> {}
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
