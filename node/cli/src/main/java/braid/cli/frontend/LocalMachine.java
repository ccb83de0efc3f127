package braid.cli.frontend;

import braid.guest.discovery.NodeProbe;
import braid.guest.discovery.VirtioNic;
import braid.kernel.process.ProgramRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The machine on which this process runs.
final class LocalMachine implements GuestMachine {
  /// After `su`, the caller's PATH lacks the sbin directories, and a firewall would go unnoticed.
  private static final List<String> ENVIRONMENT =
      List.of("/usr/bin/env", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");

  /// Above the longest trial that `guest enable` may wait for.
  private static final Duration TIMEOUT = Duration.ofDays(1);

  @Override
  public Path root() {
    return Path.of("/");
  }

  @Override
  public Outcome run(String... command) {
    List<String> whole = new ArrayList<>(ENVIRONMENT);
    whole.addAll(List.of(command));
    try {
      ProgramRun run = ProgramRun.of(whole, TIMEOUT);
      return new Outcome(run.status(), run.status() == 0 ? run.output() : run.errors());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run " + command[0], e);
    }
  }

  @Override
  public List<VirtioNic> virtioNics() {
    return VirtioNic.all();
  }

  @Override
  public boolean nodeAnswers(String interfaceName) {
    return NodeProbe.answers(interfaceName);
  }
}
