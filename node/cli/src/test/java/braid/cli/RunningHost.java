package braid.cli;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// A host of its own, alpha: namespaces in which /run, /etc and /var/lib are private, with three
/// interfaces on a LAN where 10.0.0.9 answers. Commands are typed there at a terminal, and all that
/// runs ends with it, also when this process dies.
final class RunningHost implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final char CTRL_C = 3;

  private static final String SETUP =
      """
      mount -t tmpfs tmpfs /run
      mount -t tmpfs tmpfs /var/lib
      mkdir -p /run/etc /run/bin /run/netns /run/work
      cp -a /etc/. /run/etc
      rm -rf /run/etc/braid
      mount --bind /run/etc /etc
      mkdir /etc/braid
      hostname alpha
      ip link set lo up
      ip address add 10.0.0.1/32 dev lo
      ip address add 10.0.0.2/32 dev lo
      ip netns add lan
      ip -n lan link add lan type bridge forward_delay 0 mcast_snooping 0
      ip -n lan address add 10.0.0.9/24 dev lan
      ip -n lan link set lan up
      for n in 0 1 2; do
        ip link add eth$n type veth peer name p$n netns lan
        ip link set eth$n up
        ip -n lan link set p$n master lan up
      done
      printf '#!/bin/sh\\nexec %s "$@"\\n' >/run/bin/braid
      chmod +x /run/bin/braid
      touch /run/ready
      exec cat
      """;

  /// A command at its terminal.
  ///
  /// @param screen all that it prints
  record Typed(String command, Process process, Path screen) {
    String text() throws IOException {
      return Files.readString(screen).replace("\r", "");
    }

    /// Waits until it has printed this.
    void awaitText(String text) {
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> {
            String said = text();
            if (!said.contains(text)) {
              throw new AssertionError("no '" + text + "' of " + command + ":\n" + said);
            }
          });
    }

    /// Waits for its end.
    ///
    /// @return the exit code
    int end() throws IOException, InterruptedException {
      if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
        throw new AssertionError(command + " does not end:\n" + whatItDoes() + text());
      }
      return process.exitValue();
    }

    /// The processes, after asking each JVM among them to print its threads.
    private String whatItDoes() throws IOException, InterruptedException {
      List<ProcessHandle> all = process.descendants().toList();
      for (ProcessHandle each : all) {
        if (isJvm(each)) {
          new ProcessBuilder("kill", "-QUIT", "" + each.pid()).start().waitFor();
        }
      }
      TimeUnit.SECONDS.sleep(1);
      return all.stream()
          .map(each -> each.pid() + " " + each.info().commandLine().orElse("has ended") + "\n")
          .collect(Collectors.joining());
    }

    /// As `kill -9` of the JVM that it started.
    void kill() throws IOException, InterruptedException {
      process.descendants().filter(Typed::isJvm).forEach(ProcessHandle::destroyForcibly);
      end();
    }

    private static boolean isJvm(ProcessHandle process) {
      return process.info().command().orElse("").endsWith("/java");
    }

    void interrupt() throws IOException {
      OutputStream keys = process.getOutputStream();
      keys.write(CTRL_C);
      keys.flush();
    }
  }

  private final Path logs;
  private final Process shell;
  private final long inside;
  private int typed;

  /// @param logs a folder for what the commands print
  RunningHost(Path logs) throws IOException {
    this.logs = Files.createDirectories(logs);
    String braid = String.join(" ", BraidJvm.command(List.of()));
    shell =
        new ProcessBuilder(
                "unshare",
                "--net",
                "--mount",
                "--uts",
                "--pid",
                "--fork",
                "--mount-proc",
                "bash",
                "-ec",
                SETUP.formatted(braid))
            .redirectErrorStream(true)
            .redirectOutput(logs.resolve("setup").toFile())
            .start();
    inside =
        await()
            .atMost(PATIENCE)
            .until(
                () -> shell.children().findFirst().map(ProcessHandle::pid).orElse(0L),
                pid -> pid != 0 && Files.exists(file(pid, "/run/ready")));
  }

  private static Path file(long pid, String path) {
    return Path.of("/proc/" + pid + "/root" + path);
  }

  /// A file of this host, as the machine sees it.
  Path file(String path) {
    return file(inside, path);
  }

  /// Starts a command as a person does: in bash, at a terminal.
  Typed type(String command) throws IOException {
    List<String> whole =
        new ArrayList<>(
            List.of("nsenter", "--all", "--target=" + inside, "--wd=" + file("/run/work")));
    // Whoever runs the tests in the background may ignore Ctrl-C; this terminal does not.
    whole.addAll(List.of("env", "--default-signal=INT"));
    whole.addAll(
        List.of("script", "--quiet", "--return", "--command", "stty cols 120; " + command));
    whole.add("/dev/null");
    Path screen = logs.resolve("%02d".formatted(++typed));
    ProcessBuilder builder =
        new ProcessBuilder(whole).redirectErrorStream(true).redirectOutput(screen.toFile());
    builder.environment().put("PATH", "/run/bin:" + System.getenv("PATH"));
    builder.environment().put("SHELL", "/bin/bash");
    builder.environment().put("TERM", "xterm");
    return new Typed(command, builder.start(), screen);
  }

  /// Runs a command to its end.
  ///
  /// @return what it printed, without the colours that Debian 13's `ip` uses at a terminal
  String run(String command) throws IOException, InterruptedException {
    Typed typed = type("export NO_COLOR=1; " + command);
    if (typed.end() != 0) {
      throw new AssertionError(
          command + " ended with " + typed.process().exitValue() + ":\n" + typed.text());
    }
    return typed.text();
  }

  /// Runs a command again and again, until another one has printed this.
  void repeatUntil(String command, Typed other, String text)
      throws IOException, InterruptedException {
    long end = System.currentTimeMillis() + PATIENCE.toMillis();
    while (!other.text().contains(text) && System.currentTimeMillis() < end) {
      run(command);
    }
  }

  @Override
  public void close() throws IOException {
    // The end of its input ends the first process inside, and that one all others.
    shell.getOutputStream().close();
    try {
      shell.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
