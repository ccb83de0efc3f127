package braid.cli;

import braid.cli.operator.OutputOption;
import braid.cli.operator.Problems;
import braid.cli.operator.Table;
import braid.cli.operator.Table.Mood;
import braid.control.ControlClient;
import braid.control.Json;
import braid.control.NodeView;
import braid.control.RefusedException;
import braid.control.health.Finding;
import braid.control.health.Level;
import braid.daemon.PeerChecks;
import braid.daemon.StrayRead;
import braid.daemon.config.ConfigException;
import braid.daemon.config.NodeYaml;
import braid.daemon.host.HostChecks;
import braid.daemon.host.Speeds;
import braid.daemon.host.SwitchCheck;
import braid.daemon.host.UplinkWays;
import braid.daemon.host.path.HostNetwork;
import braid.daemon.vmm.Qemu;
import braid.directory.NicMap;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/// `braid doctor`: what this host has for a node.
@Command(
    name = "doctor",
    mixinStandardHelpOptions = true,
    description = {
      "Says what this host has for a node, and what stands in its way.",
      "",
      "It also looks at what lies between the nodes: ports, the size of packets, clocks. The node that"
          + " runs here does so; where none runs, the configuration names the others.",
      "",
      "Below that are the interfaces that are of use, each with the option or command for it. Nothing"
          + " is changed.",
      "",
      "With --test-iommu a NIC is told to read memory that it must not reach, and the IOMMU has to"
          + " stop it. The NIC is without its driver for a few seconds.",
      "",
      "With --test-switch a few small frames from an address that nobody uses leave by two interfaces,"
          + " and show whether the LAN follows a guest's address from one to the other. A switch with"
          + " port security counts that address, as it counts guests'."
    },
    footer = {
      "",
      "Examples:",
      "  braid doctor",
      "  braid doctor --wide",
      "  braid doctor -o json",
      "  braid doctor --test-iommu 0000:03:00.0",
      "  braid doctor --test-switch eth0,eth1",
      "",
      "AF_XDP is for many small frames, on a driver that knows it; TCP in bulk is faster the other"
          + " ways.",
      "",
      "Exit codes: 0 a node can run here (or the test went well), 1 it cannot, or something does"
          + " not work, 2 wrong input."
    })
final class DoctorCommand implements Callable<Integer> {
  /// Held here, because otherwise it loses its level: the result says all that matters.
  private static final Logger DRIVERS = Logger.getLogger("braid.guest");

  private static final long CONNECT_SECONDS = 15;

  @Mixin private final OutputOption printing = new OutputOption();

  @Option(
      names = "--test-iommu",
      paramLabel = "ADDRESS",
      description = "PCI address of a NIC that nobody uses, as 'lspci -D' shows it.")
  private @Nullable String stray;

  @Option(
      names = "--test-switch",
      paramLabel = "INTERFACE,INTERFACE",
      description = "Two interfaces of this host on the same LAN.")
  private @Nullable String pair;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Configuration of this host's node; default /etc/braid/braid.yaml.")
  private Path config = Path.of("/etc/braid/braid.yaml");

  @Option(
      names = "--wide",
      description = "List every condition, and every interface with each NIC type or its obstacle.")
  private boolean wide;

  /// Made by picocli.
  DoctorCommand() {}

  @Override
  public Integer call() {
    if (stray != null) {
      DRIVERS.setLevel(java.util.logging.Level.WARNING);
      Optional<String> fault = StrayRead.by(stray);
      String said =
          fault
              .map(line -> stray + " was stopped: " + line)
              .orElse(stray + " was NOT seen to be stopped: the kernel's log names no such fault");
      printing.print(
          printing.json()
              ? Json.line(Json.object().put("stopped", fault.isPresent()).put("text", said))
              : said);
      return fault.isPresent() ? 0 : 1;
    }
    if (pair != null) {
      Finding found = lan(pair);
      printing.print(printing.json() ? Json.line(Json.of(found)) : text(List.of(found)));
      return found.level() == Level.OK ? 0 : 1;
    }
    return examine();
  }

  private int examine() {
    List<Finding> checks = new ArrayList<>(HostChecks.all());
    checks.addAll(vfio(config));
    checks.add(qemu(Qemu.ask(Qemu.PROGRAM, Qemu.kvmHere())));
    checks.addAll(node(socket(config), config, wide || printing.json()));
    DoctorInterfaces interfaces =
        new DoctorInterfaces(HostNetwork.now(), UplinkWays.all(), Speeds::of);
    printing.print(
        printing.json()
            ? Json.line(interfaces.json().set("checks", Json.of(checks)))
            : text(checks) + "\n" + (wide ? interfaces.wide() : interfaces.brief()));
    boolean runs = checks.stream().noneMatch(check -> check.level() == Level.FAULT);
    return runs && interfaces.anyUsable() ? 0 : 1;
  }

  private static List<Finding> vfio(Path config) {
    try {
      return Files.isReadable(config) ? VfioFindings.of(NodeYaml.read(config)) : List.of();
    } catch (ConfigException _) {
      return List.of(); // The checks of the node report it.
    }
  }

  private static Finding lan(String pair) {
    String[] names = pair.split(",", -1);
    if (names.length != 2 || names[0].equals(names[1])) {
      throw new RefusedException(
          RefusedException.Kind.INVALID,
          "--test-switch " + pair + " is not two interfaces",
          "Write two names, as in eth0,eth1");
    }
    return SwitchCheck.between(names[0], names[1]);
  }

  /// What to know about the QEMU that will run the guests.
  static Finding qemu(Qemu found) {
    if (!found.known()) {
      return new Finding(
          "QEMU", Level.OK, "none on the PATH; libvirt or others may have their own", "");
    }
    return found.noMsiX()
        ? new Finding(
            "QEMU",
            Level.WARNING,
            found + " without KVM may crash as a guest boots",
            "Use the options that 'braid guest-config GUEST' prints: they avoid it")
        : Finding.good("QEMU", found.toString());
  }

  /// What is wrong with the node that runs here, and between it and the others.
  ///
  /// @param config names the others where no node runs
  /// @param each   lists each condition by itself, and not each cause once
  static List<Finding> node(Path socket, Path config, boolean each) {
    List<Finding> found = new ArrayList<>();
    ControlClient client;
    try {
      client = connect(socket);
    } catch (TimeoutException _) {
      found.add(silent(socket, "it accepts no connection"));
      return found;
    } catch (RefusedException e) {
      Finding refusal = Finding.of("node", Level.WARNING, String.valueOf(e.getMessage()));
      boolean absent = refusal.text().startsWith("no node listens");
      found.add(absent ? Finding.good("node", refusal.text()) : refusal);
      found.addAll(configured(config));
      return found;
    }
    try (client) {
      NodeView.Status status =
          Json.read(NodeView.Status.class, client.ask("status", Json.object()));
      String name = "node " + status.node();
      if (status.conditions().isEmpty()) {
        found.add(Finding.good(name, "runs, and nothing is wrong"));
      }
      if (each) {
        status
            .conditions()
            .forEach(one -> found.add(new Finding(name, one.level(), one.text(), one.remedy())));
      } else {
        Problems.of(status).forEach(problem -> found.add(problem.finding(name)));
      }
      for (JsonNode one : client.ask("peers.check", Json.object())) {
        found.add(Json.read(Finding.class, one));
      }
    } catch (RefusedException e) {
      String why = String.valueOf(e.getMessage());
      if (found.isEmpty()) {
        found.add(silent(socket, why.replaceFirst(".* is gone: ", "").replaceFirst("\\. .*", "")));
      } else {
        found.add(Finding.of("other nodes", Level.WARNING, why));
      }
    }
    return found;
  }

  /// The control socket that BRAID_SOCKET or else the configuration names, or the usual one.
  static Path socket(Path config) {
    try {
      Path named =
          System.getenv("BRAID_SOCKET") == null && Files.isReadable(config)
              ? NodeYaml.read(config).control()
              : null;
      return named == null ? ControlClient.defaultPath() : named;
    } catch (ConfigException _) {
      return ControlClient.defaultPath();
    }
  }

  /// Connecting blocks without a limit once the backlog of a hung node is full.
  private static ControlClient connect(Path socket) throws TimeoutException {
    try {
      return CompletableFuture.supplyAsync(() -> ControlClient.connect(socket))
          .orTimeout(CONNECT_SECONDS, TimeUnit.SECONDS)
          .join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof TimeoutException late) {
        throw late;
      }
      throw e.getCause() instanceof RefusedException refused ? refused : e;
    }
  }

  private static Finding silent(Path socket, String why) {
    return new Finding(
        "node",
        Level.FAULT,
        "listens at " + socket + ", but gives no status: " + why,
        "See its log ('journalctl -u braid'), and whether this host is overloaded");
  }

  private static List<Finding> configured(Path config) {
    if (Files.notExists(config)) {
      return List.of();
    }
    try {
      return PeerChecks.of(NodeYaml.read(config), NicMap.EMPTY);
    } catch (ConfigException e) {
      return List.of(Finding.of("configuration", Level.FAULT, String.valueOf(e.getMessage())));
    }
  }

  /// For people.
  static String text(List<Finding> checks) {
    Table table = new Table("HOST", "", "");
    for (Finding check : checks) {
      boolean good = check.level() == Level.OK;
      table
          .row()
          .cell(check.subject())
          .cell(NodeView.word(check.level()), good ? Mood.GOOD : Mood.BAD)
          .cell(check.text());
      if (!check.remedy().isEmpty()) {
        table.row().cell("").cell("").cell("  " + check.remedy());
      }
    }
    return table.toString();
  }
}
