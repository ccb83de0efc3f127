package braid.vm;

import java.time.Duration;

/// A program that runs in the background, on this machine or in a guest. It ends with its testbed
/// at the latest. Thread safe.
public interface Job extends AutoCloseable {
  /// Returns its standard output and standard error, line by line.
  Console console();

  /// Sends it a signal.
  ///
  /// @param signal the name without SIG, such as `TERM`
  /// @throws TestbedException if the program has ended
  void signal(String signal);

  /// Waits until it has ended, and returns its exit status.
  ///
  /// @throws TestbedException with its last lines, if it still runs after `timeout`
  int awaitExit(Duration timeout);

  /// Ends it, if it still runs.
  @Override
  void close();
}
