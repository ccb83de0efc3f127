package braid.vm.exec;

import braid.vm.Job;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/// Starts programs in one place. Arguments arrive unchanged. Thread safe.
public interface Launcher {
  /// Starts a program without input, and does not wait.
  Job start(List<String> command);

  /// Runs a program to its end, and returns its exit status. An interrupt ends the program.
  int exec(List<String> command, InputStream in, OutputStream out, OutputStream err);
}
