package braid.vm;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives the processes of this JVM's testbeds the rights that they need, and ends them with the
/// JVM, even after SIGKILL.
///
/// One process, `sandbox.sh`, does both. For an ordinary user it holds a user namespace and a mount
/// namespace, in which each command runs as root. The JVM stays outside, because a process with
/// threads cannot enter a user namespace; so a test needs no special launcher. Process ids and the
/// network namespace are the machine's. A testbed that needs no rights gets no namespace.
///
/// Thread safe.
final class Sandbox {
  private static @Nullable Sandbox current;

  /// Replaced sandboxes, whose holders would end this JVM's processes if their input were closed.
  private static final List<Sandbox> REPLACED = new ArrayList<>();

  /// Its input has to stay open as long as this JVM runs.
  private final Process holder;

  private final boolean userNamespace;

  /// The name of an environment variable by which the holder finds this JVM's processes.
  private final String marker = "BRAID_TESTBED_" + UUID.randomUUID().toString().replace("-", "");

  private Sandbox(String prefix, boolean userNamespace) throws IOException {
    this.userNamespace = userNamespace;
    // In a session of its own, it outlives a signal to the JVM's process group.
    List<String> command = new ArrayList<>(List.of("setsid"));
    if (userNamespace) {
      command.addAll(List.of("unshare", "--map-root-user", "--mount"));
    }
    command.addAll(List.of("sh", "-c", "eval \"$SCRIPT\"", "braid-sandbox"));
    command.addAll(
        List.of(
            userNamespace ? "user" : "plain",
            marker + "=1",
            prefix,
            System.getProperty("java.io.tmpdir")));
    ProcessBuilder builder = withSystemPath(command).redirectErrorStream(true);
    builder.environment().put("SCRIPT", script());
    holder = builder.start();
    String output = holder.inputReader().lines().collect(Collectors.joining("\n"));
    if (!output.endsWith("ready")) {
      throw new TestbedException(
          "cannot make a user namespace for the testbed: "
              + output
              + "\nRun './dev doctor' in Braid's checkout for the remedy, or run this as root.");
    }
  }

  /// Starts this JVM's sandbox, unless it runs.
  ///
  /// @param prefix     of the names of all namespaces and directories of this JVM's testbeds
  /// @param privileged whether its processes need the rights of root
  /// @throws TestbedException if the machine forbids user namespaces
  static synchronized void start(String prefix, boolean privileged) throws IOException {
    boolean needed = privileged && !Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
    if (current == null || !current.holder.isAlive()) {
      current = new Sandbox(prefix, needed);
    } else if (needed && !current.userNamespace) {
      REPLACED.add(current);
      current = new Sandbox(prefix, true);
    }
  }

  /// The words before a command that make it run in the sandbox, under the same process id. There
  /// are none without a user namespace, or before [#start].
  static synchronized List<String> entry() {
    if (current == null || !current.userNamespace) {
      return List.of();
    }
    String pid = Long.toString(current.holder.pid());
    return List.of("nsenter", "-t", pid, "-U", "-m", "-w", "--preserve-credentials");
  }

  /// Prepares a process in the sandbox, or an ordinary one before [#start].
  static synchronized ProcessBuilder process(List<String> command) {
    ProcessBuilder builder =
        withSystemPath(Stream.concat(entry().stream(), command.stream()).toList());
    if (current != null) {
      builder.environment().put(current.marker, "1");
    }
    return builder;
  }

  /// An ordinary user's PATH lacks `bridge`, `tc` and `ethtool`.
  private static ProcessBuilder withSystemPath(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    String path = builder.environment().getOrDefault("PATH", "/usr/bin:/bin");
    builder.environment().put("PATH", path + ":/usr/sbin:/sbin");
    return builder;
  }

  private static String script() throws IOException {
    try (InputStream in = Objects.requireNonNull(Sandbox.class.getResourceAsStream("sandbox.sh"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
