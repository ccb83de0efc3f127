package braid.vm.exec;

import braid.vm.Job;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/// Starts programs in one place. Arguments arrive unchanged. Thread safe.
///
/// A program that is ended early, by an interrupt or by closing its job, takes all its processes
/// with it. After a normal exit they stay.
public interface Launcher {
  /// Starts a program without input, and does not wait.
  Job start(List<String> command);

  /// Runs a program to its end, and returns its exit status. An interrupt ends the program.
  int exec(List<String> command, InputStream in, OutputStream out, OutputStream err);
}
