package braid.host.session;

import braid.port.thread.Threads;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// The threads that wait for pages of a guest in post-copy migration; see [Postcopy].
///
/// All sessions of a guest share them: a front-end can keep a thread waiting beyond the end of its
/// session, and must not get new ones by connecting again.
///
/// **Limits**: [#THREADS] threads and [#WAITING_MAX] pages. Further requests are dropped, and the
/// device repeats them. **Thread**: any.
final class PageFetchers {
  private static final int THREADS = 4;

  /// More than a worker asks for at a time.
  private static final int WAITING_MAX = 4096;

  private final ThreadPoolExecutor threads;

  /// No thread runs yet.
  ///
  /// @param name of the guest
  PageFetchers(String name) {
    threads =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            1,
            TimeUnit.MILLISECONDS,
            new LinkedBlockingQueue<>(WAITING_MAX),
            Threads.factory(name + " page fetcher"),
            new ThreadPoolExecutor.DiscardPolicy());
  }

  /// Starts the threads that are missing, so that no worker has to.
  void start() {
    threads.allowCoreThreadTimeOut(false);
    threads.prestartAllCoreThreads();
  }

  /// Runs `fetch` soon, unless too many wait. Does not block.
  void submit(Runnable fetch) {
    threads.execute(Threads.watched(fetch));
  }

  /// Drops what waits; each thread ends as soon as it is idle.
  void stop() {
    threads.getQueue().clear();
    threads.allowCoreThreadTimeOut(true);
  }
}
