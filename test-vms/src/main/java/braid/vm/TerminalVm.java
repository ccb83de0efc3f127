package braid.vm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A QEMU guest whose serial console is this program's terminal. Ctrl-C goes to the guest, and
/// Ctrl-A X ends QEMU. [QemuVm.Builder#startOnTerminal] starts one. Thread safe.
public final class TerminalVm {
  private final Process qemu;
  private final Path agentSocket;
  private @Nullable Agent agent;

  private TerminalVm(Process qemu, Path agentSocket) {
    this.agentSocket = agentSocket;
    this.qemu = qemu;
  }

  static TerminalVm start(Testbed testbed, String name, List<String> machine, Path agentSocket) {
    Path log = testbed.logs().resolve(name + ".log").toAbsolutePath();
    List<String> command = new ArrayList<>(machine);
    String file = log.toString().replace(",", ",,");
    command.addAll(List.of("-chardev", "stdio,id=terminal,mux=on,signal=off,logfile=" + file));
    command.addAll(
        List.of("-display", "none", "-serial", "chardev:terminal", "-monitor", "chardev:terminal"));
    try {
      Files.writeString(log, "");
      TerminalVm vm = new TerminalVm(testbed.process(command).inheritIO().start(), agentSocket);
      testbed.own(vm::stop);
      return vm;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + name, e);
    }
  }

  /// Returns what runs commands in the guest, once that has started an agent.
  ///
  /// @throws TestbedException if QEMU has ended before it could be reached
  public synchronized Agent agent() {
    if (agent == null) {
      agent =
          Agent.on(
              "the guest",
              QemuVm.connect(
                  agentSocket,
                  this::alive,
                  problem ->
                      "QEMU could not run the guest: it " + problem + ". See its message above"));
    }
    return agent;
  }

  /// Returns the id of QEMU's process.
  public long pid() {
    return qemu.pid();
  }

  /// Returns whether QEMU still runs.
  public boolean alive() {
    return qemu.isAlive();
  }

  /// Waits without a time limit until QEMU ends, and returns its exit status.
  public int awaitExit() {
    return qemu.onExit().join().exitValue();
  }

  /// SIGTERM lets QEMU restore the terminal's mode.
  private void stop() throws InterruptedException {
    qemu.destroy();
    if (!qemu.waitFor(5, TimeUnit.SECONDS)) {
      qemu.destroyForcibly();
    }
    // SeaBIOS turns line wrapping off.
    System.out.println("\033[?7h");
  }
}
