package braid.tck.device;

import braid.kernel.LinuxException;
import braid.kernel.socket.UnixListener;
import braid.kernel.socket.UnixSocket;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The socket of a judged front-end. It stays open for a whole run, and a thread of its own gives
/// one connection after the other to the link of the current boot. Any thread may call it.
final class DeviceSocket implements AutoCloseable {
  private static final long RECONNECT_MILLIS = 5;

  private final Path path;
  private final @Nullable UnixListener listener;
  private final Thread thread;
  private JudgedLink link;
  private volatile boolean stop;

  /// @param connect whether the front-end listens
  DeviceSocket(Path path, boolean connect, JudgedLink first) {
    this.path = path;
    link = first;
    listener = connect ? null : UnixListener.listen(path);
    thread = Thread.ofPlatform().name("judge").start(this::serve);
  }

  /// Gives further connections to this link, including one that waits.
  synchronized void attach(JudgedLink next) {
    link = next;
    notifyAll();
  }

  private @Nullable UnixSocket next() throws InterruptedException {
    UnixListener from = listener;
    if (from != null) {
      return from.accept();
    }
    while (!stop) {
      try {
        return UnixSocket.connect(path);
      } catch (LinuxException e) {
        TimeUnit.MILLISECONDS.sleep(RECONNECT_MILLIS);
      }
    }
    return null;
  }

  private void serve() {
    try {
      for (UnixSocket socket = next(); socket != null; socket = stop ? null : next()) {
        JudgedLink chosen = open(socket);
        if (chosen == null) {
          socket.close();
        } else {
          chosen.serve();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// A front-end that returns early waits for the next boot, since a second hang-up might end it.
  private synchronized @Nullable JudgedLink open(UnixSocket socket) throws InterruptedException {
    while (!stop) {
      if (link.open(socket)) {
        return link;
      }
      wait();
    }
    return null;
  }

  @Override
  public void close() {
    JudgedLink last;
    synchronized (this) {
      stop = true;
      last = link;
      notifyAll();
    }
    if (listener != null) {
      listener.close();
    }
    last.hangUp();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
