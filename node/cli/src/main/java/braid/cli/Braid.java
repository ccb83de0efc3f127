package braid.cli;

import braid.cli.cluster.ClusterCommand;
import braid.cli.cluster.JoinCommand;
import braid.cli.operator.AttachCommand;
import braid.cli.operator.BondCommand;
import braid.cli.operator.BugReportCommand;
import braid.cli.operator.CaptureCommand;
import braid.cli.operator.CheckDomainCommand;
import braid.cli.operator.CompletionCommand;
import braid.cli.operator.DetachCommand;
import braid.cli.operator.DrillCommand;
import braid.cli.operator.EventsCommand;
import braid.cli.operator.GuestConfigCommand;
import braid.cli.operator.GuestsCommand;
import braid.cli.operator.NicCommand;
import braid.cli.operator.NicsCommand;
import braid.cli.operator.PingCommand;
import braid.cli.operator.ProtectCommand;
import braid.cli.operator.ReloadCommand;
import braid.cli.operator.StatusCommand;
import braid.cli.operator.TopCommand;
import braid.cli.operator.TraceCommand;
import braid.cli.operator.UnprotectCommand;
import braid.control.RefusedException;
import braid.control.Version;
import braid.daemon.WarmUp;
import braid.daemon.config.ConfigException;
import braid.directory.DirectoryException;
import braid.fabric.FabricException;
import braid.guest.TransportException;
import braid.kernel.LinuxException;
import braid.kernel.process.Journal;
import braid.pki.PkiException;
import braid.port.text.Failures;
import braid.port.text.PlainText;
import braid.tck.program.StartException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Spec;

/// The `braid` command.
@Command(
    name = "braid",
    mixinStandardHelpOptions = true,
    versionProvider = Braid.Versions.class,
    synopsisSubcommandLabel = "COMMAND",
    description = "One network interface made of every NIC in the cluster.",
    footer = {
      "",
      "First commands to try:",
      "  braid doctor                  # can this host run a node?",
      "  braid status                  # is all well, and what carries the traffic?",
      "  braid protect vmbr0 --dry-run # what would it take to protect this bridge?",
      "  braid attach web1 --dry-run   # what would change in this libvirt domain?",
      "",
      "'braid COMMAND --help' has the options and an example.",
      "Exit codes: 0 done, 1 the system refused, 2 wrong input."
    })
public final class Braid implements Runnable {
  private static final Map<String, Class<?>> COMMANDS = new LinkedHashMap<>();

  static {
    COMMANDS.put("node", NodeCommand.class);
    COMMANDS.put("guest", GuestCommand.class);
    COMMANDS.put("attach", AttachCommand.class);
    COMMANDS.put("detach", DetachCommand.class);
    COMMANDS.put("guest-config", GuestConfigCommand.class);
    COMMANDS.put("guests", GuestsCommand.class);
    COMMANDS.put("protect", ProtectCommand.class);
    COMMANDS.put("unprotect", UnprotectCommand.class);
    COMMANDS.put("drill", DrillCommand.class);
    COMMANDS.put("status", StatusCommand.class);
    COMMANDS.put("bond", BondCommand.class);
    COMMANDS.put("nics", NicsCommand.class);
    COMMANDS.put("nic", NicCommand.class);
    COMMANDS.put("capture", CaptureCommand.class);
    COMMANDS.put("events", EventsCommand.class);
    COMMANDS.put("trace", TraceCommand.class);
    COMMANDS.put("top", TopCommand.class);
    COMMANDS.put("ping", PingCommand.class);
    COMMANDS.put("reload", ReloadCommand.class);
    COMMANDS.put("config", ConfigCommand.class);
    COMMANDS.put("doctor", DoctorCommand.class);
    COMMANDS.put("bugreport", BugReportCommand.class);
    COMMANDS.put("clean", CleanCommand.class);
    COMMANDS.put("cluster", ClusterCommand.class);
    COMMANDS.put("join", JoinCommand.class);
    COMMANDS.put("certs", CertsCommand.class);
    COMMANDS.put("relay", RelayCommand.class);
    COMMANDS.put("conformance", ConformanceCommand.class);
    COMMANDS.put("completion", CompletionCommand.class);
    COMMANDS.put("rehearse", RehearseCommand.class);
    COMMANDS.put("check-domain", CheckDomainCommand.class);
    COMMANDS.put("manual", ManualCommand.class);
    COMMANDS.put("help", CommandLine.HelpCommand.class);
  }

  /// Commands that need the description of all others.
  private static final Set<String> WANT_ALL = Set.of("completion", "manual", "help");

  /// Long-running commands, which log. The others print their own messages, and start a tenth of a
  /// second earlier without logging.
  private static final Set<String> LOG = Set.of("node", "guest", "certs", "rehearse");

  /// Commands that SIGTERM ends normally.
  private static final Set<String> END_BY_SIGNAL = Set.of("node", "guest", "relay");

  @Spec private CommandLine.Model.@org.jspecify.annotations.Nullable CommandSpec spec;

  /// Made by picocli.
  public Braid() {}

  /// For `--version`.
  static final class Versions implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {
        "braid " + Version.text(),
        "Java " + Runtime.version() + ", " + System.getProperty("os.arch")
      };
    }
  }

  /// Runs the command line and exits with its code.
  public static void main(String[] args) {
    String processor = System.getProperty("os.arch");
    if (!"amd64".equals(processor)) {
      // Numbers of system calls and layouts of structures differ. With 2, systemd does not retry.
      System.err.println("braid: runs only on x86-64, and this Java runtime is for " + processor);
      System.exit(2);
    }
    String first = args.length == 0 ? "" : args[0];
    if (args.length == 1 && first.equals("--version")) {
      // picocli would first describe every command.
      System.out.println(String.join("\n", new Versions().getVersion()));
      return;
    }
    // No option needs these converters, which picocli would look up by reflection.
    System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
    Handler log = LOG.contains(first) ? logToStderr() : null;
    // The launcher sets the property for the front-end's file.
    if (first.equals("node") && args.length > 2 && !Boolean.getBoolean("braid.front-end")) {
      WarmUp.early();
    }
    if (END_BY_SIGNAL.contains(first)) {
      Shutdown.atOnce();
    }
    int code = run(commandLine(first), args);
    if (log != null) {
      WarmUp.unneeded();
      log.flush();
    }
    if (code != 0 || log != null) {
      // Also on success: a library's thread that still runs must not keep the process alive.
      System.exit(code);
    }
  }

  /// Runs it; a fault of ours ends the process too, even when there are other threads.
  static int run(CommandLine command, String[] args) {
    try {
      return command.execute(args);
    } catch (Error fault) {
      fault.printStackTrace(command.getErr());
      return CommandLine.ExitCode.SOFTWARE;
    }
  }

  /// The command line with all commands.
  static CommandLine commandLine() {
    return commandLine("");
  }

  /// The command line for one command: describing all of them to picocli takes longer than most of
  /// them need.
  ///
  /// @param first the first word of the arguments
  static CommandLine commandLine(String first) {
    CommandLine braid = new CommandLine(new Braid());
    boolean alone = COMMANDS.containsKey(first) && !WANT_ALL.contains(first);
    COMMANDS.forEach((name, command) -> {
      if (!alone || name.equals(first)) {
        braid.addSubcommand(name, command);
      }
    });
    CommandsByTask.install(braid);
    return withErrors(braid);
  }

  private static CommandLine withErrors(CommandLine braid) {
    return braid
        .setUsageHelpWidth(100)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExecutionExceptionHandler(
            (failure, command, parsed) -> report(failure, command.getErr()));
  }

  /// Reports in one line why a command failed.
  ///
  /// @return the exit code
  static int report(Exception failure, PrintWriter err) {
    if (failure instanceof ConfigException
        || failure instanceof PkiException
        || failure instanceof StartException) {
      err.println(PlainText.lines("braid: " + failure.getMessage()));
      return 2;
    }
    if (failure instanceof RefusedException refused) {
      err.println(PlainText.lines("braid: " + refused.getMessage()));
      return refused.kind() == RefusedException.Kind.INVALID ? 2 : 1;
    }
    if (failure instanceof LinuxException
        || failure instanceof FabricException
        || failure instanceof DirectoryException
        || failure instanceof TransportException) {
      err.println(PlainText.lines("braid: " + failure.getMessage()));
    } else if (failure instanceof UncheckedIOException) {
      err.println("braid: a file or a connection failed: " + Failures.words(failure));
    } else {
      err.println(
          "braid: this is a fault of Braid itself, not of what you wrote. Please report it with"
              + " what follows.");
      failure.printStackTrace(err);
    }
    return 1;
  }

  /// Without a command: the help, and exit code 2 as for any incomplete input.
  @Override
  public void run() {
    if (spec != null) {
      throw new CommandLine.ParameterException(spec.commandLine(), "Missing command");
    }
  }

  /// Loggers are held here, because otherwise they lose their level; in a class of its own, because
  /// the first logger fixes the log manager.
  private static final class Quiet {
    private static final Logger FABRIC = Logger.getLogger("braid.fabric");
    private static final Logger DIRECTORY = Logger.getLogger("braid.directory");
    private static final Logger NETTY = Logger.getLogger("io.netty");
  }

  private static Handler logToStderr() {
    System.setProperty("java.util.logging.manager", LogUntilTheEnd.class.getName());
    // Named, so that SLF4J does not search every jar for it, and does not log that.
    System.setProperty("slf4j.provider", "org.slf4j.jul.JULServiceProvider");
    System.setProperty("slf4j.internal.verbosity", "WARN");
    Logger root = Logger.getLogger("");
    for (Handler handler : root.getHandlers()) {
      root.removeHandler(handler);
    }
    Handler console =
        new StreamHandler(System.err, new LogLine(Journal.here().listens())) {
          @Override
          public synchronized void publish(LogRecord line) {
            super.publish(line);
            flush();
          }
        };
    Handler log = new BackgroundHandler(console);
    root.addHandler(log);
    root.setLevel(Level.INFO);
    // The node's events already report the fabric's messages about peers.
    Quiet.FABRIC.setLevel(Level.OFF);
    Quiet.DIRECTORY.setLevel(Level.INFO);
    // Its warnings are for programmers.
    Quiet.NETTY.setLevel(Level.SEVERE);
    return log;
  }
}
