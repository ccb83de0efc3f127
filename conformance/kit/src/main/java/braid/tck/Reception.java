package braid.tck;

import braid.kernel.LinuxException;
import braid.kernel.socket.UnixListener;
import braid.kernel.socket.UnixSocket;
import braid.tck.report.Connector;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Where back-ends connect that do not listen themselves. Each session takes the next connection:
/// such a back-end connects anew when its last session has ended.
public final class Reception implements Connector, AutoCloseable {
  private static final int ECONNREFUSED = 111;

  private final Map<Path, BlockingQueue<UnixSocket>> waiting = new ConcurrentHashMap<>();
  private final List<UnixListener> listeners;

  /// Listens.
  ///
  /// @throws LinuxException when it cannot
  public Reception(List<Path> sockets) {
    listeners = sockets.stream().map(UnixListener::listen).toList();
    for (UnixListener listener : listeners) {
      BlockingQueue<UnixSocket> queue = new LinkedBlockingQueue<>();
      waiting.put(listener.path(), queue);
      Thread.ofPlatform()
          .daemon()
          .name("reception " + listener.path())
          .start(() -> accept(listener, queue));
    }
  }

  private static void accept(UnixListener listener, BlockingQueue<UnixSocket> queue) {
    UnixSocket next = listener.accept();
    while (next != null) {
      queue.add(next);
      next = listener.accept();
    }
  }

  @Override
  public UnixSocket open(Path socket, int patienceMillis) {
    BlockingQueue<UnixSocket> queue = waiting.get(socket);
    @Nullable UnixSocket next = null;
    try {
      next = queue == null ? null : queue.poll(patienceMillis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (next == null) {
      throw LinuxException.because("accept", ECONNREFUSED, "no back-end connects to " + socket);
    }
    return next;
  }

  @Override
  public void close() {
    listeners.forEach(UnixListener::close);
    waiting.values().forEach(queue -> queue.forEach(UnixSocket::close));
  }
}
