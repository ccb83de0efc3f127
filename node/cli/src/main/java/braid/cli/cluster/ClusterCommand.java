package braid.cli.cluster;

import braid.cli.cluster.JoinListener.Host;
import braid.cli.cluster.JoinListener.Joined;
import braid.cli.operator.RecoverCommand;
import braid.cli.operator.RemoveNodeCommand;
import braid.cli.operator.VotersCommand;
import braid.daemon.config.ConfigException;
import braid.daemon.config.DirectorySpec;
import braid.daemon.config.HostPort;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.NodeYaml;
import braid.daemon.host.path.HostNetwork;
import braid.directory.Roster;
import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.PemFiles;
import braid.pki.Revocations;
import braid.pki.TlsFiles;
import braid.pki.Validity;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `braid cluster`: begins a cluster on this host, lets others in and out, and changes the voters.
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Begins a cluster, lets hosts join and leave, and chooses the voters.",
    subcommands = {
      ClusterCommand.Init.class,
      ClusterCommand.Token.class,
      VotersCommand.class,
      RemoveNodeCommand.class,
      LeaveCommand.class,
      RecoverCommand.class
    },
    footer = {
      "",
      "Example, on the first host:",
      "  braid cluster init",
      "  braid cluster token",
      "It prints the command for the other host: braid join TOKEN"
    })
public final class ClusterCommand implements Runnable {
  @Spec private @Nullable CommandSpec spec;

  /// Made by picocli.
  public ClusterCommand() {}

  @Override
  public void run() {
    if (spec != null) {
      throw new ParameterException(
          spec.commandLine(), "Missing command: init, token, voters, remove, leave or recover");
    }
  }

  @Command(
      name = "init",
      mixinStandardHelpOptions = true,
      sortOptions = false,
      description = {
        "Makes this host the first node of a new cluster.",
        "",
        "Makes the cluster's CA, this node's certificate and the configuration. The CA's key is in"
            + " /etc/braid/ca: it can let any machine into the cluster, and only 'braid cluster"
            + " token' reads it."
      },
      footer = {
        "",
        "Examples:",
        "  braid cluster init",
        "  braid cluster init --address 10.0.0.1 --nic a0=macvtap:eth1"
      })
  static final class Init implements Callable<Integer> {
    @Mixin private HostOptions options = new HostOptions();

    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() {
      NewHost host = NewHost.of(options);
      Path ca = NewHost.authority(options.config());
      if (Files.exists(ca)) {
        throw new ConfigException(
            ca.toString(),
            "a CA is there already",
            "Move it away, or choose another folder with --config");
      }
      HostPort fabric = host.address(null);
      host.check(fabric);
      Instant now = Instant.now();
      SecureRandom random = new SecureRandom();
      Identity authority =
          Certificates.authority("braid", Validity.days(now, Certificates.AUTHORITY_DAYS), random);
      Identity own =
          Certificates.issue(
              authority, host.node(), Validity.days(now, Certificates.NODE_DAYS), random);
      host.begin(own, authority, fabric, now);
      print(spec, host.summary(fabric) + "For each other host: braid cluster token");
      return 0;
    }
  }

  @Command(
      name = "token",
      mixinStandardHelpOptions = true,
      sortOptions = false,
      description = {
        "Lets another host join: prints a command for it, and waits until it has joined.",
        "",
        "The token in it works once, and only as long as this command runs. Whoever has it can join:"
            + " pass it on as you would a password."
      },
      footer = {"", "Examples:", "  braid cluster token", "  braid cluster token --for 10m"})
  static final class Token implements Callable<Integer> {
    private static final Pattern SPAN = Pattern.compile("[1-9][0-9]{0,4}[smh]");
    private static final Duration LONGEST = Duration.ofDays(1);

    @Option(
        names = "--for",
        paramLabel = "TIME",
        description = "How long to wait, as 90s, 10m or 2h; default 1h, at most 24h.")
    private String life = "1h";

    @Option(
        names = "--config",
        paramLabel = "FILE",
        description = "Configuration of this host's node; default /etc/braid/braid.yaml.")
    private Path config = HostOptions.CONFIG;

    @Option(
        names = "--ca",
        paramLabel = "DIR",
        description = "Folder with ca.pem and ca.key; default: ca beside the configuration.")
    private @Nullable Path ca;

    @Option(
        names = "--port",
        paramLabel = "N",
        description = "TCP port to wait at, on the address of the node's fabric; default 7442.")
    private int port = 7442;

    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
      Duration span = span();
      if (port < 0 || port > 0xFFFF) {
        throw new ConfigException("--port " + port, "out of range", "Give 1 to 65535");
      }
      NodeConfig node = NodeYaml.read(config);
      HostPort fabric = node.fabricListen();
      DirectorySpec directory = node.directory();
      if (fabric == null || directory == null || directory.kind() != DirectorySpec.Kind.JGROUPS) {
        throw new ConfigException(
            config.toString(),
            "this host's node is in no cluster of several hosts",
            "Begin one with 'braid cluster init'");
      }
      InetSocketAddress main = fabric.resolve();
      if (main.isUnresolved()) {
        throw new ConfigException(
            config.toString(),
            "no host is called '" + fabric.host() + "'",
            "Correct 'listen' of the fabric, or fix /etc/hosts or the name service");
      }
      List<String> alsoListen = Objects.requireNonNull(node.fabric()).alsoListen();
      InetAddress own = new OwnAddress(HostNetwork.now(), alsoListen).present(main.getAddress());
      String here = own.equals(main.getAddress()) ? fabric.host() : HostNetwork.text(own);
      TlsFiles files = Objects.requireNonNull(node.fabric()).files();
      Host host = host(node.node(), files, directory, at -> at.equals(fabric.host()) ? here : at);
      InetSocketAddress at = new InetSocketAddress(own, port);
      try (JoinListener listener = JoinListener.open(host, at, span, InstantSource.system())) {
        print(spec, "On the other host, as root, within " + life + ":\n");
        print(spec, "braid join " + listener.token().word() + "\n");
        print(
            spec,
            "Waiting for it at " + here + " port " + listener.token().at().getPort() + " ...");
        Joined joined = listener.await(span);
        print(spec, said(joined));
        return joined.written() ? 0 : 1;
      }
    }

    /// The voters may have changed since the configuration was written, and nodes been removed.
    ///
    /// @param present gives the address to use for a configured one
    private Host host(
        String node, TlsFiles files, DirectorySpec directory, UnaryOperator<String> present) {
      Optional<Roster> roster =
          Optional.ofNullable(directory.raft()).flatMap(raft -> Roster.read(raft, node));
      Map<String, HostPort> voters = new TreeMap<>();
      roster
          .filter(one -> one.configured().equals(directory.members().keySet()))
          .filter(one -> !one.voters().equals(one.configured()))
          .map(Roster::addresses)
          .orElse(Map.of())
          .forEach((name, at) -> voters.put(name, new HostPort(at.host(), at.port())));
      if (voters.isEmpty()) {
        voters.putAll(directory.members());
      }
      voters.replaceAll((_, at) -> new HostPort(present.apply(at.host()), at.port()));
      Identity authority = authority();
      return new Host(
          authority,
          () -> new NodeTrust(files, folder()).authorities(authority.certificate()),
          folder(),
          directory.cluster(),
          voters,
          roster.map(Roster::revocations).orElse(Revocations.NONE));
    }

    private static String said(Joined joined) {
      return "%s (%s) %s"
          .formatted(
              joined.node(),
              joined.host(),
              joined.written()
                  ? "has joined"
                  : "got its certificate, but did not say that it has written its files. See what it"
                      + " says, and make a new token if it has to try again");
    }

    private Path folder() {
      return ca == null ? NewHost.authority(config) : ca;
    }

    private Identity authority() {
      if (Files.notExists(PemFiles.key(folder(), PemFiles.AUTHORITY))) {
        throw new ConfigException(
            folder().toString(),
            "the cluster's CA is not here",
            "Run this on the host where 'braid cluster init' was run, or give its folder with --ca. If that host is lost, restore the folder from its backup");
      }
      return PemFiles.read(folder(), PemFiles.AUTHORITY);
    }

    private Duration span() {
      if (SPAN.matcher(life).matches()) {
        Duration span = Duration.parse("PT" + life.toUpperCase(Locale.ROOT));
        if (span.compareTo(LONGEST) <= 0) {
          return span;
        }
      }
      throw new ConfigException("--for " + life, "is no time", "Give 1s to 24h, such as 10m");
    }
  }

  static void print(@Nullable CommandSpec spec, String text) {
    if (spec != null) {
      PrintWriter out = spec.commandLine().getOut();
      out.println(text);
      out.flush();
    }
  }
}
