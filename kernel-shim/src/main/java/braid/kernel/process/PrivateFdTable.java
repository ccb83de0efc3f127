package braid.kernel.process;

import braid.port.thread.Threads;
import java.util.concurrent.CountDownLatch;

/// Threads with a table of file descriptors of their own, for [FastCloseRelay] and
/// [FastCloseConnection].
final class PrivateFdTable {
  private PrivateFdTable() {}

  /// Starts a daemon thread that has copies of the descriptors `kept` and of class files, and no
  /// others. Returns when the copies are made: the process may close its own.
  ///
  /// @param name of the thread
  /// @param work what it does; it has to close its copies
  /// @return false where the kernel refuses: then nothing runs and nothing is kept
  static boolean start(String name, Runnable work, int... kept) {
    CountDownLatch answered = new CountDownLatch(1);
    boolean[] separate = {false};
    Threads.daemon(
            name,
            () -> {
              separate[0] = LinuxThread.ownDescriptors() >= 0;
              answered.countDown();
              if (separate[0]) {
                LinuxThread.closeOthers(kept);
                // It mostly sleeps, but must be the first thread to end when the process is killed.
                ThreadPriority.raise();
                work.run();
              }
            })
        .start();
    await(answered);
    return separate[0];
  }

  /// Not interruptible: the caller must know whether there is a copy.
  private static void await(CountDownLatch answered) {
    boolean interrupted = false;
    while (true) {
      try {
        answered.await();
        break;
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
