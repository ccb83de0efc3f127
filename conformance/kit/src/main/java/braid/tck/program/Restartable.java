package braid.tck.program;

import java.util.OptionalInt;

/// A program that the kit may start as often as it needs to.
public interface Restartable {
  /// Starts the program, which is not running, and need not wait until it is ready.
  ///
  /// @throws StartException if it cannot be started
  void start();

  /// Ends the program if it runs, and waits for that.
  void stop();

  /// Returns the exit code, which is 128 + N after signal N, or nothing while the program runs.
  OptionalInt exitCode();

  /// Returns the last few lines that the program has printed since its start, joined into one.
  String lastOutput();

  /// Returns whether an exit code stands for a signal.
  static boolean isSignal(int exitCode) {
    return exitCode > 128 && exitCode <= 128 + 64;
  }

  /// Describes the program's state and output, as the rest of a sentence about the program.
  default String describeState() {
    OptionalInt code = exitCode();
    String state = "is still running";
    if (code.isPresent()) {
      state =
          isSignal(code.getAsInt())
              ? "was ended by signal " + (code.getAsInt() - 128)
              : "ended with exit code " + code.getAsInt();
    }
    String output = lastOutput();
    return output.isEmpty() ? state : state + " (its last output: " + output + ")";
  }
}
