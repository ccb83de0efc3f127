package braid.vm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Owns everything that one run starts: processes, namespaces, a directory for sockets. Closing it
/// (or the end of the JVM) undoes all in reverse order. If the JVM is killed, a watching process
/// removes them; if that is killed too, the user's next testbed does what it can.
///
/// It needs no root: an ordinary user's processes run as root of a user namespace. The JVM itself
/// stays on the machine's network, and reaches their files and Unix sockets.
///
/// Names carry the JVM's process id, `braid-PID-...`, so that parallel runs do not conflict, and
/// leftovers can be told from things in use.
///
/// Thread safe.
public final class Testbed implements AutoCloseable {
  private static final List<String> REAL_TIME = List.of("chrt", "--fifo", "1");
  private static final Duration COMMAND = Duration.ofMinutes(1);
  private static final String PREFIX = "braid-";
  private static final String OURS = PREFIX + ProcessHandle.current().pid() + "-";
  private static volatile boolean interrupted;

  private final Deque<AutoCloseable> owned = new ArrayDeque<>();
  private final Queue<String> lostWakeUps = new ConcurrentLinkedQueue<>();
  private final String prefix;
  private final Path directory;
  private final Path logs;
  private final Shell shell;
  private final Thread hook;
  private boolean closed;
  private volatile boolean endsFirst;
  private volatile boolean realTime;

  private Testbed(String prefix, Path directory, Path logs) {
    this.prefix = prefix;
    this.directory = directory;
    this.logs = logs;
    this.shell =
        own(Shell.start(List.of("/bin/sh"))); // the first: others may use it while they close
    this.hook = Thread.ofPlatform().name("testbed clean-up").unstarted(this::interrupted);
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /// Opens a testbed.
  ///
  /// @param logs where the output of every process goes, one file each; made if missing
  /// @return to be closed by the caller
  /// @throws TestbedException if this is not root, and the machine forbids user namespaces
  public static Testbed open(Path logs) {
    return open(logs, true);
  }

  /// Opens a testbed that needs neither root nor a user namespace. It runs processes and QEMU
  /// guests, but [#namespace] may fail.
  ///
  /// @param logs as for [#open(Path)]
  /// @return to be closed by the caller
  public static Testbed openUnprivileged(Path logs) {
    return open(logs, false);
  }

  private static Testbed open(Path logs, boolean privileged) {
    try {
      Sandbox.start(OURS, privileged);
      Files.createDirectories(logs);
      Path directory = Files.createTempDirectory(OURS);
      if (privileged) {
        sweepNamespaces();
      }
      sweepDirectories(Files.getOwner(directory));
      return new Testbed(directory.getFileName().toString(), directory, logs);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot make the testbed's directories", e);
    }
  }

  /// A directory for sockets and small files; its path is short enough for a socket's address.
  public Path directory() {
    return directory;
  }

  /// Where the logs are.
  public Path logs() {
    return logs;
  }

  /// Makes a network namespace with its loopback up.
  ///
  /// @param name unique within this testbed
  /// @return removed with the testbed
  public Namespace namespace(String name) {
    return make(() -> Namespace.create(prefix + "-" + name));
  }

  /// Starts a process.
  ///
  /// @param name of its log file and in messages
  /// @param namespace to run it in; null for the machine's own
  /// @param command program and arguments
  /// @return stopped with the testbed
  public Child start(String name, @Nullable Namespace namespace, List<String> command) {
    return start(name, namespace, command, line -> false);
  }

  /// Prepares a process whose input and output the caller arranges, such as a guest on the
  /// terminal. It has the testbed's rights, and ends with the JVM at the latest; give it to [#own]
  /// to end it with the testbed.
  ///
  /// @param command program and arguments
  public ProcessBuilder process(List<String> command) {
    ProcessBuilder builder = Sandbox.process(command);
    builder.environment().put("TMPDIR", directory.toString());
    return builder;
  }

  /// The command line by which the same user runs a program with the testbed's rights and
  /// namespaces from another terminal, as long as this JVM runs. For root it is `command` itself.
  ///
  /// @param command program and arguments
  public List<String> fromOutside(List<String> command) {
    return before(Sandbox.entry(), command);
  }

  /// From now on guests and the ends of measured traffic run before other programs. In a real
  /// cluster other nodes have processors of their own; here a restarted node keeps two processors
  /// busy for seconds. Only for measurements of time with little traffic: a busy guest would starve
  /// the rest.
  public void endsFirst() {
    endsFirst = true;
    if (!mayRaisePriority()) {
      System.err.println("without root all processes have one priority, so outages are longer");
      return;
    }
    try {
      run(before(REAL_TIME, List.of("true")));
      realTime = true;
    } catch (TestbedException e) {
      System.err.println(
          "no real-time class here, so guests wait for starting nodes: " + e.getMessage());
    }
  }

  private static boolean mayRaisePriority() {
    return Sandbox.entry().isEmpty();
  }

  /// Times are measured on it: [#endsFirst] was called.
  public boolean measures() {
    return endsFirst;
  }

  /// The command that starts a program which may be busy, such as an emulated guest.
  ///
  /// @param command program and arguments
  /// @return the same at nice -15, after the threads that carry frames, if [#endsFirst]
  List<String> ahead(List<String> command) {
    return endsFirst && mayRaisePriority()
        ? before(List.of("nice", "-n", "-15"), command)
        : command;
  }

  /// The same for a program that sleeps between two packets: in the real-time class. A nice value
  /// would let it wait for the kernel's next tick, and counts for nothing in a session of its own,
  /// which user-mode Linux makes (`sched_autogroup_enabled`).
  public List<String> first(List<String> command) {
    return realTime ? before(REAL_TIME, command) : ahead(command);
  }

  private static List<String> before(List<String> prefix, List<String> command) {
    return Stream.concat(prefix.stream(), command.stream()).toList();
  }

  Child start(
      String name, @Nullable Namespace namespace, List<String> command, Predicate<String> divert) {
    List<String> whole = namespace == null ? command : namespace.within(command);
    ProcessBuilder builder = process(whole);
    Predicate<String> watched =
        line -> {
          if (line.contains(": lost wake-up:")) {
            lostWakeUps.add(name + ": " + line);
          }
          return divert.test(line);
        };
    return make(() -> Child.start(name, builder, logs.resolve(name + ".log"), watched, shell));
  }

  /// A shell for short commands.
  ///
  /// @param namespace to run them in
  /// @return ended with the testbed
  Shell shell(Namespace namespace) {
    return make(() -> Shell.start(namespace.within(List.of("/bin/sh"))));
  }

  /// Makes something and owns it in one step. After Ctrl-C the main thread goes on beside the
  /// clean-up, and what it made then would outlive this program.
  private <T extends AutoCloseable> T make(Supplier<T> maker) {
    synchronized (owned) {
      if (closed) {
        throw new TestbedException("the testbed is closed");
      }
      return own(maker.get());
    }
  }

  /// Adds something to be closed with the testbed, before all earlier things.
  ///
  /// @param <T> what it is
  /// @param thing to close
  /// @return the same
  public <T extends AutoCloseable> T own(T thing) {
    synchronized (owned) {
      owned.push(thing);
    }
    return thing;
  }

  /// @throws TestbedException after the clean-up, if a node has logged a lost wake-up
  @Override
  public void close() {
    undo();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is going down: the hook finds nothing left to do.
    }
    if (!lostWakeUps.isEmpty()) {
      throw new TestbedException(String.join("\n", lostWakeUps));
    }
  }

  /// Ctrl-C: the JVM shuts down during a step, whose failure then means nothing.
  private void interrupted() {
    interrupted = true;
    Thread.setDefaultUncaughtExceptionHandler((_, _) -> {});
    undo();
  }

  /// This program was interrupted and is closing everything: failures come from that.
  public static boolean isInterrupted() {
    return interrupted;
  }

  private void undo() {
    List<AutoCloseable> all;
    synchronized (owned) {
      if (closed) {
        return;
      }
      closed = true;
      all = new ArrayList<>(owned);
      owned.clear();
    }
    for (AutoCloseable thing : all) {
      try {
        thing.close();
      } catch (Exception e) {
        LoggerFactory.getLogger(Testbed.class).warn("clean-up of " + thing + ": " + e.getMessage());
      }
    }
    remove(directory);
  }

  /// Runs a short command to its end.
  ///
  /// @param command program and arguments
  /// @return what it wrote, output and errors together
  /// @throws TestbedException if its exit status is not 0 or it takes longer than a minute
  public static String run(List<String> command) {
    return run(command, COMMAND);
  }

  /// The same for one that may take so long.
  static String run(List<String> command, Duration patience) {
    try {
      Path output = Files.createTempFile(OURS, ".out");
      try {
        Process process =
            Sandbox.process(command)
                .redirectErrorStream(true)
                .redirectInput(new java.io.File("/dev/null"))
                .redirectOutput(output.toFile())
                .start();
        boolean ended = process.waitFor(patience.toSeconds(), TimeUnit.SECONDS);
        if (!ended) {
          process.destroyForcibly();
        }
        String said = Files.readString(output, StandardCharsets.ISO_8859_1);
        if (!ended || process.exitValue() != 0) {
          throw new TestbedException(
              "'%s' %s:%n%s"
                  .formatted(
                      String.join(" ", command),
                      ended
                          ? "failed with " + process.exitValue()
                          : "did not end in " + patience.toSeconds() + " s",
                      said));
        }
        return said;
      } finally {
        Files.deleteIfExists(output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run " + String.join(" ", command), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TestbedException("interrupted in " + String.join(" ", command), e);
    }
  }

  /// Removes leftovers of dead runs: namespaces (with their processes) with the id of a process
  /// that is gone. Another run may be removing the same ones, so failures are only logged.
  private static void sweepNamespaces() {
    for (String line : run(List.of("ip", "netns", "list")).lines().toList()) {
      String name = line.split(" ", 2)[0];
      try {
        if (orphan(name)) {
          Namespace.remove(name);
        }
      } catch (TestbedException e) {
        LoggerFactory.getLogger(Testbed.class).debug("cannot remove {}", name, e);
      }
    }
  }

  /// Removes this user's directories of dead runs in the same way.
  private static void sweepDirectories(UserPrincipal user) throws IOException {
    try (Stream<Path> paths = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
      for (Path path : paths.filter(p -> orphan(p.getFileName().toString())).toList()) {
        try {
          if (Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).equals(user)) {
            remove(path);
          }
        } catch (IOException | UncheckedIOException e) {
          LoggerFactory.getLogger(Testbed.class).debug("cannot remove {}", path, e);
        }
      }
    }
  }

  private static boolean orphan(String name) {
    String[] parts = name.split("-", 3);
    if (!name.startsWith(PREFIX) || parts.length < 3 || !parts[1].matches("[0-9]{1,9}")) {
      return false;
    }
    return ProcessHandle.of(Long.parseLong(parts[1])).isEmpty();
  }

  private static void remove(Path directory) {
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot remove " + directory, e);
    }
  }
}
