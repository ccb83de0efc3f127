package braid.vm.exec;

import braid.port.text.ShellWord;
import braid.vm.Agent;
import braid.vm.Child;
import braid.vm.Console;
import braid.vm.Job;
import braid.vm.TestbedException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/// Starts programs in a guest through its agent, so it works without the guest's network.
public final class GuestLauncher implements Launcher {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /// Carries a program's standard streams between this machine and a guest.
  public sealed interface Transport permits StreamPorts, HostFiles {
    /// Runs a shell command to its end, and returns its exit status.
    ///
    /// @param kill ends the command, when nobody takes its output or this thread is interrupted
    int exec(Agent agent, String command, Runnable kill, Streams streams) throws IOException;
  }

  /// The standard streams of one program.
  public record Streams(InputStream in, OutputStream out, OutputStream err) {}

  private final Agent agent;
  private final Transport transport;

  /// Makes a launcher for the guest that has this agent.
  public GuestLauncher(Agent agent, Transport transport) {
    this.agent = agent;
    this.transport = transport;
  }

  @Override
  public Job start(List<String> command) {
    String pidFile = newPidFile();
    return new GuestJob(agent, agent.start(withPidFile(pidFile, command, "")), pidFile);
  }

  @Override
  public int exec(List<String> command, InputStream in, OutputStream out, OutputStream err) {
    try {
      String pidFile = newPidFile();
      return transport.exec(
          agent,
          withPidFile(pidFile, command, "3>&- 4>&-"),
          () -> agent.start(kill(pidFile, "TERM")),
          new Streams(in, out, err));
    } catch (IOException e) {
      throw new TestbedException("cannot run " + command + " in the guest: " + e.getMessage(), e);
    }
  }

  private static String newPidFile() {
    return "/tmp/job-" + UUID.randomUUID();
  }

  private static String withPidFile(String pidFile, List<String> command, String redirections) {
    return "sh -c 'echo $$ >%s; exec \"$@\"' sh %s %s; status=$?; : >%1$s.ended; (exit $status)"
        .formatted(pidFile, ShellWord.line(command), redirections);
  }

  private static String kill(String pidFile, String signal) {
    return """
    until [ -s %1$s ]; do sleep 0.1; done
    read -r pid <%1$s
    [ ! -e %1$s.ended ] && kill -s %2$s $pid
    """
        .formatted(pidFile, ShellWord.of(signal));
  }

  /// The counterpart of [Child] in a guest.
  private record GuestJob(Agent agent, Agent.Call call, String pidFile) implements Job {
    @Override
    public Console console() {
      return call.output();
    }

    @Override
    public void signal(String signal) {
      String _ = agent.check(kill(pidFile, signal), PATIENCE);
    }

    @Override
    public int awaitExit(Duration timeout) {
      return call.await(timeout).status();
    }

    @Override
    public void close() {
      // The program may have ended, so the status means nothing.
      Agent.Result _ = agent.run(kill(pidFile, "TERM"), PATIENCE);
    }
  }
}
