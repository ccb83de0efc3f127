package braid.cli;

import braid.daemon.config.ConfigException;
import braid.tck.hostile.Fuzz;
import braid.tck.hostile.StartedDevice;
import braid.tck.report.Subject;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `braid conformance fuzz`: random sessions against a back-end.
@Command(
    name = "fuzz",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Sends random messages and rings to a vhost-user-net back-end that it starts.",
      "",
      "First very many good guests come and go, then hostile ones.",
      "",
      "The back-end has to serve the next guest as it did the first, and may hold no more memory,"
          + " descriptors and threads than at first. When it serves nobody any more, it is started"
          + " again and again to find the shortest way there.",
      "",
      "Exit code 0 when all is well, 1 when something is wrong with the back-end, 2 for wrong input."
    },
    footer = {
      "",
      "Example:",
      "  braid conformance fuzz --socket /tmp/s --start ./my-backend",
      "  braid conformance fuzz --socket /tmp/s --start ./my-backend --steps 1000000 --seed 7"
    })
final class ConformanceFuzz implements Callable<Integer> {
  private static final int PATIENCE_MILLIS = 2_000;

  @Option(
      names = "--socket",
      required = true,
      paramLabel = "SOCKET",
      description = "Where the back-end listens.")
  private Path socket = Path.of("");

  @Option(
      names = "--start",
      required = true,
      paramLabel = "COMMAND",
      description = "Starts the back-end, in the foreground.")
  private String start = "";

  @Option(
      names = "--guests",
      paramLabel = "N",
      description = "Good guests that come and go, 0 to 1000000000; default ${DEFAULT-VALUE}.")
  private int guests = 1_000;

  @Option(
      names = "--steps",
      paramLabel = "N",
      description = "Steps of hostile guests, 0 to 1000000000; default ${DEFAULT-VALUE}.")
  private int steps = 100_000;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Of an earlier run, to repeat its steps; default: a new one, which is told.")
  private @Nullable Long seed;

  @Spec private @Nullable CommandSpec spec;

  /// Made by picocli.
  ConformanceFuzz() {}

  @Override
  public Integer call() {
    GuestCommand.range("--guests", guests, 0, 1_000_000_000);
    GuestCommand.range("--steps", steps, 0, 1_000_000_000);
    PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
    long chosen = seed == null ? new Random().nextInt(1 << 30) : seed;
    Subject subject = new Subject(socket, PATIENCE_MILLIS, false);
    try (Fuzz.Device device = new StartedDevice(start, subject)) {
      tell(out, "seed " + chosen);
      Fuzz.Result result = Fuzz.run(device, guests, steps, chosen, line -> tell(out, line));
      result.faults().forEach(fault -> tell(out, "FAIL " + fault));
      result.shortest().forEach(step -> tell(out, "  " + step));
      return result.faults().isEmpty() ? 0 : 1;
    } catch (IllegalStateException e) {
      throw new ConfigException(
          "--start", String.valueOf(e.getMessage()), "Start it in the foreground, at --socket");
    }
  }

  private static void tell(PrintWriter out, String line) {
    out.println(line);
    out.flush();
  }
}
