package braid.vm.interactive;

import braid.tck.program.StartException;
import braid.vm.Accelerator;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.demo.Demo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/// The command line of `./dev vm`. The exit status is 1 after a failure, and 2 for wrong arguments.
/// With `--run`, `exec` and `braid` it is otherwise that of the program.
@Command(
    name = "./dev vm",
    sortOptions = false,
    abbreviateSynopsis = true,
    usageHelpWidth = 100,
    description = {
      "Boots a guest with its console on this terminal. Ctrl-A X ends it.",
      "Each option but --guest and --wiring implies --cluster, whose LAN has DHCP. Without --kernel, --initrd gets Debian's kernel, and --append alone adds to the command line of the small stock guest."
    },
    footer = {
      "%nWith namespaces, hosts and clients share this machine's files, so rm there deletes yours.",
      "Only on a host does exec give a program the terminal; elsewhere its streams are pipes."
    },
    commandListHeading =
        "%nFrom a second terminal or a script, where HOST is alpha, beta or gamma:%n")
public final class VmCommand implements Callable<Integer> {
  @Mixin private final VmOptions options = new VmOptions();

  @Option(
      names = "--guest",
      paramLabel = "OPTION",
      description = "Without the cluster: one more option of 'braid guest'.")
  private List<String> guestOptions = new ArrayList<>();

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Show this text.")
  boolean help;

  private final Path target;
  private final SessionSocket socket;

  private VmCommand(Path target) {
    this.target = target;
    socket = new SessionSocket(target);
  }

  /// Runs the command, and exits.
  public static void main(String[] args) {
    Path app = Path.of(System.getProperty("braid.app", "target/app")).toAbsolutePath();
    System.exit(commandLine(Objects.requireNonNull(app.getParent())).execute(args));
  }

  /// @param target the checkout's build directory
  static CommandLine commandLine(Path target) {
    return new CommandLine(new VmCommand(target))
        .setStopAtPositional(true)
        .setExpandAtFiles(false)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExecutionExceptionHandler((e, line, _) -> report(e, line));
  }

  private static int report(Exception e, CommandLine line) throws Exception {
    if (Testbed.isInterrupted()) {
      return 1;
    }
    if (!(e instanceof StartException || e instanceof TestbedException)) {
      throw e;
    }
    line.getErr().println("vm: " + e.getMessage());
    return e instanceof StartException ? 2 : 1;
  }

  @Override
  public Integer call() throws IOException {
    options.check();
    if (!options.wantCluster()) {
      List<String> arguments = new ArrayList<>(List.of("vm", "--wiring=" + options.wiring()));
      guestOptions.forEach(option -> arguments.addAll(List.of("--guest", option)));
      Demo.main(arguments.toArray(String[]::new));
      return 0;
    }
    if (!guestOptions.isEmpty()) {
      throw new StartException("the cluster's guest does not run 'braid guest'. Omit --guest");
    }
    SessionGuest guest =
        options.image().isEmpty() ? new FrontEndGuest(options) : new OwnGuest(options, target);
    socket.checkUnused();
    Accelerator.preferKvm();
    return new ClusterSession(options, guest).run(target.resolve("vm-logs"), socket);
  }

  private void print(String... request) {
    CompletableFuture<Void> notice =
        CompletableFuture.runAsync(
            () -> System.err.println("Still waiting for the cluster to finish this command."),
            CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS));
    try {
      socket.ask(List.of(request)).forEach(System.out::println);
    } finally {
      notice.cancel(false);
    }
  }

  @Command(name = "status", description = "List the computers and the present faults.")
  void status() {
    print("status");
  }

  @Command(name = "pull", description = "Pull HOST's cable to the LAN.")
  void pull(@Parameters(paramLabel = "HOST") String host) {
    print("pull", host);
  }

  @Command(name = "silence", description = "Let that cable keep its carrier and drop all frames.")
  void silence(@Parameters(paramLabel = "HOST") String host) {
    print("silence", host);
  }

  @Command(name = "power-off", description = "Cut HOST's power.")
  void powerOff(@Parameters(paramLabel = "HOST") String host) {
    print("power-off", host);
  }

  @Command(name = "repair", description = "End all faults of HOST.")
  void repair(@Parameters(paramLabel = "HOST") String host) {
    print("repair", host);
  }

  @Command(
      name = "exec",
      description =
          "Run a command on a HOST, the guest, the gateway, pc1 or pc2: exec guest -- ip a")
  int exec(
      @Parameters(index = "0", paramLabel = "NAME") String name,
      @Parameters(index = "1..*", arity = "1..*", paramLabel = "WORD") List<String> words)
      throws IOException, InterruptedException {
    List<String> command = words.getFirst().equals("--") ? words.subList(1, words.size()) : words;
    if (command.isEmpty()) {
      throw new StartException("exec needs a command, as in: ./dev vm exec " + name + " -- ip a");
    }
    return run(name, command);
  }

  @Command(name = "braid", description = "Run braid on HOST, with the arguments after its name.")
  int braid(
      @Parameters(index = "0", paramLabel = "HOST") String host,
      @Parameters(index = "1..*", arity = "0..*", defaultValue = "help", paramLabel = "ARGUMENT")
          List<String> arguments)
      throws IOException, InterruptedException {
    return run(host, Stream.concat(Stream.of("braid"), arguments.stream()).toList());
  }

  /// A program on a host is a child of this process, so it has the terminal.
  private int run(String name, List<String> command) throws IOException, InterruptedException {
    List<String> request = new ArrayList<>(List.of("enter", name, System.getProperty("user.dir")));
    request.addAll(command);
    List<String> local = socket.ask(request);
    return local.isEmpty()
        ? socket.exec(name, command, new TerminalInput(), System.out, System.err)
        : socket.runGuarded(local);
  }

  @Command(name = "page", description = "Open alpha's live page in the browser.")
  void page() {
    String url = socket.ask(List.of("page")).getFirst();
    System.out.println(url);
    try {
      Process opener = new ProcessBuilder("xdg-open", url).inheritIO().start();
      if (opener.onExit().join().exitValue() != 0) {
        System.err.println("No browser has started, so open " + url + " yourself.");
      }
    } catch (IOException _) {
      System.err.println("There is no xdg-open here, so open that address yourself.");
    }
  }
}
