package braid.vm.exec;

import braid.vm.Console;
import braid.vm.Job;
import braid.vm.TestbedException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Starts programs in a guest through its `vmexecd`, so it works without the guest's network.
/// [QemuLink] and [UmlLink] make one.
final class GuestLauncher implements Launcher {
  /// How many programs run at once. Further ones wait for their turn.
  private static final int PROGRAMS_MAX = 256;

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /// Linux's signals on x86, from the number 1 on.
  private static final List<String> SIGNALS =
      List.of(
          ("HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT"
                  + " STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS")
              .split(" ", -1));

  private final String name;
  private final GuestChannel channel;
  private final Semaphore turns = new Semaphore(PROGRAMS_MAX, true);

  /// @param name of the guest, for messages
  GuestLauncher(String name, GuestChannel channel) {
    this.name = name;
    this.channel = channel;
  }

  @Override
  public int exec(List<String> command, InputStream in, OutputStream out, OutputStream err) {
    return finish(command, begin(command, in, out, err));
  }

  @Override
  public Job start(List<String> command) {
    Console console = new Console(name + ": " + command);
    OutputStream lines = console.sink();
    GuestProgram program = begin(command, InputStream.nullInputStream(), lines, lines);
    FutureTask<Integer> status =
        new FutureTask<>(() -> {
          try (lines) {
            return finish(command, program);
          }
        });
    Thread.ofPlatform().daemon().name("job of " + name).start(status);
    return new GuestJob(name + ": " + command, program, console, status);
  }

  /// Takes a turn, which [#finish] gives back.
  private GuestProgram begin(
      List<String> command, InputStream in, OutputStream out, OutputStream err) {
    try {
      turns.acquire();
    } catch (InterruptedException e) {
      throw failure(command, "has not started", e);
    }
    GuestProgram program = new GuestProgram(channel, out, err);
    try {
      program.start(command, in);
      return program;
    } catch (IOException | InterruptedException | RuntimeException e) {
      program.close();
      turns.release();
      throw failure(command, "has not started", e);
    }
  }

  private int finish(List<String> command, GuestProgram program) {
    try (program) {
      return program.await();
    } catch (IOException | InterruptedException e) {
      throw failure(command, "has no result", e);
    } finally {
      turns.release();
    }
  }

  private TestbedException failure(List<String> command, String outcome, Exception e) {
    String cause = e.getMessage();
    if (e instanceof InterruptedException) {
      Thread.currentThread().interrupt();
      cause = "the caller was interrupted";
    }
    return new TestbedException(
        "'%s' %s in %s: %s".formatted(command.getFirst(), outcome, name, cause), e);
  }

  /// The counterpart of [braid.vm.Child] in a guest.
  private record GuestJob(
      String name, GuestProgram program, Console console, FutureTask<Integer> status)
      implements Job {
    @Override
    public void signal(String signal) {
      int number =
          signal.matches("[0-9]{1,2}") ? Integer.parseInt(signal) : SIGNALS.indexOf(signal) + 1;
      if (number == 0 && !signal.equals("0")) {
        throw new TestbedException("there is no signal '" + signal + "'. Name one such as TERM");
      }
      if (status.isDone()) {
        throw new TestbedException(name + " has ended, so it takes no signal");
      }
      program.signal(number);
    }

    @Override
    public int awaitExit(Duration timeout) {
      try {
        return status.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      } catch (ExecutionException e) {
        throw new TestbedException(e.getCause() == null ? name : "" + e.getCause().getMessage(), e);
      } catch (TimeoutException e) {
        throw new TestbedException(
            "%s did not end within %d s; so far it said:%n%s"
                .formatted(name, timeout.toSeconds(), String.join("\n", console.tail(20))),
            e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new TestbedException("interrupted while waiting for " + name, e);
      }
    }

    @Override
    public void close() {
      program.cancel();
      try {
        awaitExit(PATIENCE);
      } catch (TestbedException _) {
        // A guest that is lost ends the program as soon as it runs again.
      }
    }
  }
}
