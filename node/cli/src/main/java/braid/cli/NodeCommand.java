package braid.cli;

import braid.cli.operator.Signals;
import braid.cli.resolver.NodeResolver;
import braid.daemon.Node;
import braid.daemon.Standby;
import braid.daemon.config.ConfigException;
import braid.daemon.config.LocatedConfig;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.NodeYaml;
import braid.daemon.host.HostChecks;
import braid.daemon.host.Rings;
import braid.kernel.process.Supervisor;
import braid.kernel.process.ThreadPriority;
import braid.port.thread.Threads;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `braid node`: serves vhost-user-net devices and joins each to a NIC of this host, until SIGTERM.
@Command(
    name = "node",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Serves guests' network devices on this host.",
    footer = {
      "",
      "Example:",
      "  braid node --nic a0=tap:brd-a0,bridge=br0,uplink=eth0 \\",
      "             --guest vm1=/run/braid/vm1.sock,nic=a0",
      "",
      "The same as a file for --config:",
      "  nics:",
      "    a0: {tap: brd-a0, bridge: br0, uplink: eth0}",
      "  guests:",
      "    vm1: {socket: /run/braid/vm1.sock, nic: a0}",
      "",
      "It prints the QEMU arguments for each guest when it is ready. What it changes on this host"
          + " it",
      "takes back at its end; after a kill, the next start or 'braid clean' does. Is this host"
          + " itself",
      "reached through eth0? Add addresses=move, or name another interface."
    })
final class NodeCommand implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  @Mixin private NodeOptions options = new NodeOptions();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "YAML file instead of the options above.")
  private @Nullable Path config;

  @Option(
      names = "--spin",
      paramLabel = "MICROSECONDS",
      converter = TimeOption.Micros.class,
      description = "How long to look for more work before sleeping, 0-1000000; default 50.")
  private @Nullable Integer spin;

  @Option(
      names = "--workers",
      converter = WorkerCount.class,
      paramLabel = "N",
      description = "Threads that move frames, 1-64, or auto for half the processors; default 1.")
  private @Nullable Integer workers;

  @Option(
      names = "--takeover",
      description =
          "Replaces the node that runs, for instance by a newer version: its guests stay connected"
              + " and lose no frame. Starts as usual when none runs.")
  private boolean takeover;

  @Option(
      names = "--standby",
      description =
          "Waits, ready, while another node runs, and starts at once when that one ends or dies.")
  private boolean standby;

  @Option(
      names = "--allow-poll-fallback",
      description =
          "Where io_uring is forbidden, runs on ppoll instead, with NICs of the type vhost-user only."
              + " A hostile VMM can stall such a node, so use this only for tests.")
  private boolean allowPollFallback;

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException {
    Threads.catchOthers();
    NodeResolver.enable();
    try (TakeoverPriority priority = new TakeoverPriority()) {
      if (takeover && !Boolean.getBoolean("braid.front-end")) {
        priority.raiseWhenLate();
      }
      return serve();
    }
  }

  private int serve() throws InterruptedException {
    CountDownLatch end = new CountDownLatch(1);
    CompletableFuture<Boolean> vacant = new CompletableFuture<>();
    CompletableFuture<Node> started = new CompletableFuture<>();
    Shutdown.onSignal(
        () -> {
          end.countDown();
          vacant.complete(false);
        },
        () -> started.isDone() && started.join().forwardsWithoutProcess());
    // A reload requested during the start is done after it.
    Runnable reload =
        () -> {
          var _ = started.thenAccept(Node::reloadQuietly);
        };
    boolean reloads = Signals.each("HUP", reload);
    LocatedConfig settings = settings();
    if (settings.config().directoryBind() != null) {
      NodeResolver.prefetchOwnName();
    }
    chooseRings();
    Path file = config;
    Node.Source source =
        file == null
            ? new Node.Source("command line", null)
            : new Node.Source(file.toString(), this::settings);
    PrintWriter out =
        spec == null
            ? new PrintWriter(System.out, true, StandardCharsets.UTF_8)
            : spec.commandLine().getOut();
    if (standby) {
      Threads.daemon("braid-standby", () -> await(settings, vacant)).start();
      if (!joined(vacant)) {
        return 0;
      }
    }
    Supervisor supervisor = Supervisor.here();
    try (Node node =
            takeover
                ? Node.takeOver(settings, source, end::countDown)
                : Node.start(settings, source, end::countDown);
        Supervision _ = Supervision.of(supervisor, node)) {
      started.complete(node);
      if (!reloads) {
        LOG.info("SIGHUP is ignored (started by nohup?): reload with 'braid reload'");
      }
      if (!supervisor.listens()) {
        out.print(node.instructions());
        out.flush();
      }
      // Only now: a start would take the processors from the guests of this host. In a guest the
      // other processes are the senders, and a worker that interrupts them gets one frame a turn.
      if (settings.config().frontEnd() == null) {
        ThreadPriority.raiseProcess();
      }
      end.await();
      return node.failed() ? 1 : 0;
    }
  }

  private void chooseRings() {
    if (allowPollFallback) {
      Rings.allowFallback();
    }
    if (!Rings.usesFallback()) {
      HostChecks.requireIoUring();
    }
  }

  private static boolean joined(CompletableFuture<Boolean> vacant) throws InterruptedException {
    try {
      return vacant.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  private static void await(LocatedConfig settings, CompletableFuture<Boolean> vacant) {
    try {
      Standby.await(settings);
      vacant.complete(true);
    } catch (RuntimeException e) {
      vacant.completeExceptionally(e);
    }
  }

  private LocatedConfig settings() {
    LocatedConfig read;
    if (config == null) {
      read = options.written();
    } else if (options.given()) {
      throw new ConfigException(
          "--config " + config,
          "options that describe the node are given as well",
          "Use the file or the options, not both; --spin and --workers go with either");
    } else {
      read = NodeYaml.located(config);
    }
    NodeConfig changed = read.config();
    if (spin != null) {
      changed = changed.spin(within("--spin", spin, 0, NodeConfig.SPIN_MAX_MICROS, "microseconds"));
    }
    if (workers != null) {
      changed = changed.workers(within("--workers", workers, 1, NodeConfig.WORKERS_MAX, "threads"));
    }
    return new LocatedConfig(changed, read.places());
  }

  private static int within(String option, int value, int least, int most, String unit) {
    if (value < least || value > most) {
      throw new ConfigException(
          option + " " + value, "out of range", "Give " + least + " to " + most + " " + unit);
    }
    return value;
  }

  /// Reads `--workers`.
  static final class WorkerCount implements CommandLine.ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      try {
        return text.equals("auto") ? NodeConfig.autoWorkers() : Integer.parseInt(text);
      } catch (NumberFormatException _) {
        throw new CommandLine.TypeConversionException(
            "'" + text + "' is neither a number nor auto");
      }
    }
  }
}
