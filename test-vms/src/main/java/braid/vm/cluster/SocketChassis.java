package braid.vm.cluster;

import braid.vm.BraidProgram;
import braid.vm.Child;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.sockets.SocketLan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A host of a [SocketRig]: a node with a directory of its own, whose NIC is a port of the LAN.
final class SocketChassis implements Rig.Chassis {
  private static final Pattern READY = Pattern.compile("node is ready");

  private static final Pattern WRITE = Pattern.compile("(?s)(?:--write|-[hV]*w)=?(.*)");

  /// The commands that only ask the node. The others would read or change this machine.
  private static final List<String> COMMANDS =
      List.of(
          "status",
          "nics",
          "top",
          "events",
          "bond",
          "nic",
          "reload",
          "trace",
          "ping",
          "capture",
          "guests",
          "guest-config",
          "help");

  private final Testbed testbed;
  private final String name;
  private final Path home;
  private final Path results;
  private final SocketLan.Jack jack;
  private @Nullable Child node;
  private int starts;
  private boolean plugged = true;
  private boolean powered = true;

  /// @param home has the host's certificates
  SocketChassis(Testbed testbed, String name, Path home, Path results, SocketLan lan) {
    this.results = results;
    this.testbed = testbed;
    this.name = name;
    this.home = home;
    jack = lan.addPort(name, home.resolve("lan.sock"));
  }

  /// @param listener the fabric's address and port
  /// @param addition further lines of the file
  void configure(String listener, String addition) throws IOException {
    Files.writeString(
        home.resolve("braid.yaml"), configuration(name, SocketLan.ADDRESS, listener) + addition);
  }

  void launchNode() {
    String file = home.resolve("braid.yaml").toString();
    List<String> command =
        BraidProgram.commandOn(name, "node", "--allow-poll-fallback", "--config", file);
    node = testbed.start("node-" + name + "-" + ++starts, null, command);
  }

  void awaitNode() {
    node().console().await(READY, Computer.PATIENCE);
  }

  @Override
  public void startNode() {
    launchNode();
    awaitNode();
  }

  @Override
  public List<String> enter(List<String> command) {
    if (command.isEmpty() || !command.getFirst().equals("braid")) {
      throw Rig.needsNamespaces("running a program other than braid on " + name);
    }
    List<String> arguments = command.subList(1, command.size());
    String verb = arguments.stream().filter(word -> !word.startsWith("-")).findFirst().orElse("");
    if (!verb.isEmpty() && !COMMANDS.contains(verb)) {
      throw new TestbedException(
          "'braid %s' needs the wiring 'namespaces'. With sockets a host has these commands: %s"
              .formatted(verb, String.join(", ", COMMANDS)));
    }
    if (verb.equals("capture")) {
      refuseOtherFiles(arguments, results);
    }
    List<String> line = new ArrayList<>(List.of("env", "BRAID_SOCKET=" + controlSocket()));
    // A path with '=' in it would be one more variable for env.
    line.addAll(List.of("sh", "-c", "exec \"$@\"", "sh"));
    line.addAll(BraidProgram.command(arguments.toArray(String[]::new)));
    return line;
  }

  /// Of the [#COMMANDS] only `capture` writes a file, and no namespace confines it here.
  static void refuseOtherFiles(List<String> arguments, Path results) {
    for (int i = 0; i < arguments.size(); i++) {
      Matcher option = WRITE.matcher(arguments.get(i));
      if (option.matches()) {
        boolean apart = option.group(1).isEmpty() && i + 1 < arguments.size();
        String file = apart ? arguments.get(i + 1) : option.group(1);
        if (!file.equals("-") && !isIn(results, Path.of(file))) {
          throw new TestbedException(
              "a host writes files only in %s. Give an absolute path there, or '-w -'"
                  .formatted(results));
        }
      }
    }
  }

  private static boolean isIn(Path folder, Path file) {
    Path parent = file.getParent();
    try {
      return file.isAbsolute()
          && parent != null
          && !Files.isSymbolicLink(file)
          && parent.toRealPath().startsWith(folder);
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public Path file(String path) {
    return Path.of(path);
  }

  @Override
  public Path controlSocket() {
    return home.resolve("node.sock");
  }

  @Override
  public Namespace network() {
    throw Rig.needsNamespaces("the network namespace of " + name);
  }

  @Override
  public Child node() {
    return Objects.requireNonNull(node, name);
  }

  @Override
  public void setCable(boolean in) {
    plugged = in;
    jack.setCarrier(plugged && powered);
  }

  @Override
  public void setPortSilent(boolean silent) {
    jack.setSilent(silent);
  }

  @Override
  public void setClusterLinkSilent(boolean silent) {
    throw Rig.needsNamespaces("a fault of the link between the hosts");
  }

  @Override
  public void setPower(boolean on) {
    if (!on) {
      // First, because the node would report the loss of its carrier.
      node().kill();
    }
    powered = on;
    jack.setCarrier(plugged && powered);
  }

  @Override
  public void limitPort(int megabits) {
    jack.limit(megabits);
  }

  @Override
  public long sentBytes() {
    return jack.bytesFromCable();
  }

  @Override
  public long receivedBytes() {
    return jack.bytesToCable();
  }

  /// This type of NIC has no beacons, so ARP probes find a silent port. Under traffic their
  /// answers may take a quarter of the interval, which a busy machine needs.
  private static String configuration(String name, String arpTarget, String listener) {
    return """
    node: %1$s
    control: node.sock
    state: state.json
    nics:
      lan: {vhost-user: lan.sock}
    bonds:
      all: {members: ["*"], arp-target: %2$s, arp-interval: 500ms}
    guests:
      vm1: {socket: vm1.sock, bond: all, view: on}
    fabric: {listen: "%3$s", ca: ca.pem, cert: %1$s.pem, key: %1$s.key}
    directory: {kind: file, path: ../directory}
    """
        .formatted(name, arpTarget, listener);
  }
}
