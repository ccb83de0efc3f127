package braid.guest.ssi;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.socket.SocketAccess;
import braid.kernel.socket.UnixListener;
import braid.kernel.socket.UnixSocket;
import braid.virtio.vhostuser.VhostUserHeader;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/// Stands before a real back-end, and stops reading at a chosen request, as a stopped process does.
final class StallingSocket implements AutoCloseable {
  private static final int SIZE = 8;

  final Path path;

  /// The requests of the present session that have reached the back-end.
  final AtomicInteger passed = new AtomicInteger();

  volatile boolean stalled;

  private final UnixListener listener;
  private volatile int stallAt = -1;
  private volatile CompletableFuture<Void> resumed = new CompletableFuture<>();
  private volatile List<UnixSocket> session = List.of();

  StallingSocket(Path path, Path backend) {
    this.path = path;
    this.listener = UnixListener.listen(path, SocketAccess.OWN);
    Thread.ofPlatform().daemon().start(() -> serve(backend));
  }

  /// Holds back the next request that has so many before it in its session.
  void stallAt(int request) {
    resumed = new CompletableFuture<>();
    stallAt = request;
  }

  void resume() {
    stalled = false;
    resumed.complete(null);
  }

  /// Ends the present session, as the death of the back-end does.
  void kill() {
    session.forEach(UnixSocket::shutdown);
  }

  private void serve(Path backend) {
    for (UnixSocket next = listener.accept(); next != null; next = listener.accept()) {
      try (UnixSocket driver = next;
          UnixSocket device = UnixSocket.connect(backend)) {
        passed.set(0);
        session = List.of(driver, device);
        Thread answers = Thread.ofPlatform().daemon().start(() -> copy(device, driver, () -> {}));
        copy(driver, device, this::beforeRequest);
        answers.join();
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }
  }

  private void beforeRequest() {
    if (passed.get() == stallAt) {
      CompletableFuture<Void> until = resumed;
      stallAt = -1;
      stalled = true;
      until.join();
    }
    passed.incrementAndGet();
  }

  private static void copy(UnixSocket from, UnixSocket to, Runnable before) {
    List<Fd> fds = new ArrayList<>();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment message = arena.allocate(4096, 8);
      while (from.receiveFully(message.asSlice(0, VhostUserHeader.BYTES), fds) > 0) {
        int size = message.get(ValueLayout.JAVA_INT, SIZE);
        from.receiveFully(message.asSlice(VhostUserHeader.BYTES, size), fds);
        before.run();
        to.send(message.asSlice(0, VhostUserHeader.BYTES + size), fds);
        fds.forEach(Fd::close);
        fds.clear();
      }
    } catch (LinuxException _) {
      // The session was killed.
    } finally {
      fds.forEach(Fd::close);
      to.endOutput();
    }
  }

  @Override
  public void close() {
    listener.close();
    kill();
    resume();
  }
}
