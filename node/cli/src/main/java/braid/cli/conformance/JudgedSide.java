package braid.cli.conformance;

import braid.tck.report.Column;
import java.util.function.Consumer;

/// A device or a driver under test. One thread calls [#run], and any thread the other methods.
public sealed interface JudgedSide permits JudgedDevice, JudgedDriver {
  /// Runs the tests.
  ///
  /// @param say   gets the lines that every user needs
  /// @param steps gets a line for each step of the run
  /// @throws braid.tck.program.StartException if the user's program does not start
  void run(Consumer<String> say, Consumer<String> steps);

  /// Returns one line that says how far the run is.
  String progress();

  /// Ends the run and all of its processes. It is called once, and may interrupt [#run].
  ///
  /// @return the results so far, in which no test has failed because of this call
  Column finish();
}
