package braid.vm.wiring;

import braid.control.ControlClient;
import braid.control.Json;
import braid.vm.BraidProgram;
import braid.vm.Child;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// A machine with its own name, network, /etc, /run and /var/lib, and `braid` on its PATH, so that
/// commands run with their default paths. It ends with its testbed.
///
/// One thread. A command that fails or takes too long is a [TestbedException].
public final class Machine {
  /// Where the package puts the configuration.
  public static final String CONFIGURATION = "/etc/braid/braid.yaml";

  static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final Pattern MOUNTED = Pattern.compile("^mounted$");
  private static final Pattern READY = Pattern.compile("node is ready");
  private static final Pattern NIC = Pattern.compile("(?m)^eth\\d+");
  private static final String SET_UP =
      """
      hostname "$1"
      # The initial user namespace maps every user.
      if grep -q " 4294967295$" /proc/self/uid_map; then
        cp -a /etc/. "$2"
      else
        # An ordinary user gets what it may read, and has to be able to remove the copy.
        tar -C /etc -c --ignore-failed-read --warning=no-failed-read --mode=u+rwX . |
          tar -C "$2" -x --no-same-owner
      fi
      rm -rf "$2/braid"
      # As Debian's installer does. JGroups looks the name up, and no name server answers here.
      sed -i "\\$a 127.0.1.1 $1" "$2/hosts"
      mount --bind "$2" /etc
      mount -t tmpfs tmpfs /run
      cd /var/lib
      mount -t tmpfs tmpfs /var/lib
      # A CI server's account may have its home there, and in it the jars.
      case $HOME in /var/lib/?*)
        mkdir -p "$HOME"
        mount --no-canonicalize --rbind "${HOME#/var/lib/}" "$HOME"
      esac
      echo mounted
      exec sleep infinity
      """;

  private final Testbed testbed;
  private final String name;
  private final Namespace network;
  private final Path bin;

  /// Keeps the mount and UTS namespaces.
  private final Child init;

  private @Nullable Child node;
  private int starts;
  private String configuration = CONFIGURATION;

  /// The routes that the kernel dropped with the links, each as arguments of `ip`.
  private List<List<String>> lostRoutes = List.of();

  /// Makes a host with a loopback interface and no configuration.
  public Machine(Testbed testbed, String name) {
    this.testbed = testbed;
    this.name = name;
    this.network = testbed.namespace(name);
    Path etc = testbed.directory().resolve("etc-" + name);
    this.bin = testbed.directory().resolve("bin-" + name);
    try {
      Files.createDirectory(etc);
      Path braid = Files.createDirectory(bin).resolve("braid");
      Files.writeString(
          braid,
          "#!/bin/sh\nexec '" + String.join("' '", BraidProgram.commandOn(name)) + "' \"$@\"\n");
      Testbed.run(List.of("chmod", "+x", braid.toString()));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot make the files of " + name, e);
    }
    this.init =
        testbed.start(
            name,
            network,
            List.of("unshare", "-m", "-u", "sh", "-ec", SET_UP, "-", name, etc.toString()));
    init.console().await(MOUNTED, PATIENCE);
  }

  /// Its host name, which is also its node's.
  public String name() {
    return name;
  }

  /// Its interfaces.
  public Namespace network() {
    return network;
  }

  /// One of its files, as other processes reach it.
  ///
  /// @param path absolute, as the host sees it
  public Path file(String path) {
    return Path.of("/proc/" + init.pid() + "/root" + path);
  }

  /// Copies a file to [#CONFIGURATION].
  public void install(Path file) {
    install(file, CONFIGURATION);
  }

  /// Copies a file to the path with which its node starts from now on.
  void install(Path file, String path) {
    configuration = path;
    List<String> command = inside("install -D -m 644");
    command.addAll(List.of(file.toAbsolutePath().toString(), path));
    Testbed.run(command);
  }

  /// Runs a command to its end.
  ///
  /// @param command words between single spaces; no shell reads it
  /// @return what it printed
  public String run(String command) {
    return Testbed.run(inside(command));
  }

  /// Runs a shell script to its end, or to its first failure.
  public String shell(String script) {
    return Testbed.run(Stream.concat(inside("sh -ec").stream(), Stream.of(script)).toList());
  }

  /// Starts a command as [#run] does, without waiting.
  ///
  /// @param log the name of its log file
  public Child start(String log, String command) {
    return testbed.start(log, null, inside(command));
  }

  /// The command line that runs a command on this host, for [Testbed#process] or
  /// [Testbed#fromOutside]. The caller may add arguments to it.
  ///
  /// @param command words between single spaces
  public List<String> inside(String command) {
    List<String> whole =
        new ArrayList<>(List.of("nsenter", "-t", Long.toString(init.pid()), "-m", "-u", "-n"));
    whole.addAll(List.of("env", "PATH=" + bin + ":" + System.getenv("PATH") + ":/usr/sbin:/sbin"));
    whole.addAll(List.of(command.split(" ", -1)));
    return whole;
  }

  /// Starts the node as the packaged unit does, without waiting for it.
  public void startNode() {
    starts++;
    node = start("node-" + name + "-" + starts, "braid node --config " + configuration);
  }

  /// Replaces the node as a package upgrade does, and waits until the new one serves.
  public void upgradeNode() {
    Child before = node();
    starts++;
    node = start("node-" + name + "-" + starts, "braid node --takeover --config " + configuration);
    awaitNode();
    before.awaitExit(PATIENCE);
  }

  /// Waits until the node serves.
  public void awaitNode() {
    node().console().await(READY, PATIENCE);
  }

  /// Ends the node as the packaged unit does.
  public void stopNode() {
    int exit = node().stop(PATIENCE);
    if (exit != 0) {
      throw new TestbedException("the node of " + name + " ended with exit code " + exit);
    }
  }

  /// Loses power: its NICs lose their links first, so that no peer is told of the node's end.
  public void powerOff() {
    if (lostRoutes.isEmpty()) {
      lostRoutes = Stream.of("-4", "-6").flatMap(this::addedRoutes).toList();
    }
    // A boot would give the interfaces their IPv6 addresses again.
    shell("f=/proc/sys/net/ipv6/conf/all/keep_addr_on_down; [ ! -e $f ] || echo 1 >$f");
    setNics("down");
    node().kill();
    run("rm -rf /run/braid");
  }

  /// The commands that restore the routes which the kernel has not made itself. Those without a
  /// gateway come first, because the others may need them.
  private Stream<List<String>> addedRoutes(String family) {
    return network
        .ip("-oneline", family, "route", "show", "table", "all")
        .lines()
        .filter(route -> !route.contains(" proto kernel ") && !route.contains(" proto ra "))
        .sorted(Comparator.comparing(route -> route.contains(" via ")))
        .map(route -> family + " route replace " + route.replaceAll("\\\\| linkdown", ""))
        .map(command -> List.of(command.strip().split("\\s+", -1)));
  }

  /// Boots after [#powerOff] with the NICs that it has now, and waits until the node serves.
  public void powerOn() {
    connectNics();
    startNode();
    awaitNode();
  }

  /// Does the part of [#powerOn] before the node: the NICs get their links and their routes.
  public void connectNics() {
    setNics("up");
    String links = "\n" + network.ip("-brief", "link");
    for (List<String> route : lostRoutes) {
      int device = route.indexOf("dev") + 1;
      if (device == 0
          || Stream.of(" ", "@").anyMatch(end -> links.contains("\n" + route.get(device) + end))) {
        network.ip(route.toArray(String[]::new));
      }
    }
    lostRoutes = List.of();
  }

  private void setNics(String state) {
    NIC.matcher(network.ip("-brief", "link"))
        .results()
        .forEach(nic -> network.ip("link", "set", nic.group(), state));
  }

  /// The process of the last [#startNode].
  public Child node() {
    if (node == null) {
      throw new TestbedException("the node of " + name + " was not started");
    }
    return node;
  }

  /// Asks the node over its control socket, which unlike a command starts no process.
  ///
  /// @param operation of docs/control-protocol.md
  public JsonNode ask(String operation) {
    return ask(operation, Json.object());
  }

  /// The same for an operation with arguments.
  public JsonNode ask(String operation, ObjectNode arguments) {
    try (ControlClient client = ControlClient.connect(file("/run/braid/control/node.sock"))) {
      return client.ask(operation, arguments, PATIENCE);
    }
  }

  /// A counter of one of its node's ports; 0 if the port has not counted that yet.
  public long counter(String port, String counter) {
    return ask("status")
        .required("ports")
        .valueStream()
        .filter(each -> each.required("name").stringValue().equals(port))
        .findFirst()
        .orElseThrow()
        .required("counters")
        .path(counter)
        .longValue(0);
  }

  /// Bytes that an interface has sent since it was made.
  public long sentBytes(String interfaceName) {
    return interfaceCounter(interfaceName, 8);
  }

  /// Returns the bytes that an interface has received since it was made.
  public long receivedBytes(String interfaceName) {
    return interfaceCounter(interfaceName, 0);
  }

  /// It starts no process, so that the counters of several hosts can be read at nearly one time.
  private long interfaceCounter(String interfaceName, int column) {
    String table;
    try {
      table = Files.readString(Path.of("/proc/" + init.pid() + "/net/dev"));
    } catch (IOException e) {
      throw new TestbedException("cannot read the counters of " + name, e);
    }
    Matcher row =
        Pattern.compile("(?m)^\\s*" + Pattern.quote(interfaceName) + ":(.*)").matcher(table);
    if (!row.find()) {
      throw new TestbedException(name + " has no " + interfaceName + ":\n" + table);
    }
    return Long.parseLong(row.group(1).strip().split("\\s+", -1)[column]);
  }
}
