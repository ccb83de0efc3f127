package braid.directory.transport;

import braid.port.thread.Threads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Connects to the first of a node's addresses that works. Attempts overlap, as in Happy Eyeballs
/// (RFC 8305): the next begins when one has failed, or has had a head start.
final class PathRace {
  private static final long HEAD_START_MILLIS = 150;

  /// One attempt; it ends by itself within a few seconds.
  @FunctionalInterface
  interface Attempt {
    PathSocket connect(InetAddress address) throws IOException;
  }

  private final CompletableFuture<PathSocket> winner = new CompletableFuture<>();
  private final Semaphore ended = new Semaphore(0);
  private final AtomicInteger left;
  private final Attempt attempt;

  private PathRace(int attempts, Attempt attempt) {
    this.left = new AtomicInteger(attempts);
    this.attempt = attempt;
  }

  /// Blocks until one attempt has succeeded; later ones are closed.
  ///
  /// @param addresses best first, at least one
  /// @throws IOException when all have failed
  static PathSocket first(List<InetAddress> addresses, Attempt attempt) throws IOException {
    PathRace race = new PathRace(addresses.size(), attempt);
    try {
      for (InetAddress address : addresses) {
        if (!race.winner.isDone()) {
          Threads.task("braid-directory-dial", () -> race.run(address));
          race.ended.tryAcquire(HEAD_START_MILLIS, TimeUnit.MILLISECONDS);
        }
      }
      return race.winner.get();
    } catch (ExecutionException e) {
      throw (IOException) new ConnectException("no answer at " + addresses).initCause(e.getCause());
    } catch (InterruptedException _) {
      var _ = race.winner.thenAccept(PathSocket::close);
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  private void run(InetAddress address) {
    try {
      PathSocket made = attempt.connect(address);
      if (!winner.complete(made)) {
        made.close();
      }
    } catch (IOException | RuntimeException e) {
      if (left.decrementAndGet() == 0) {
        winner.completeExceptionally(e);
      }
    } finally {
      ended.release();
    }
  }
}
