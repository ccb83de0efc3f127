package braid.vm.cluster;

import braid.control.ControlClient;
import braid.control.Json;
import braid.vm.Child;
import braid.vm.Deadline;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.cluster.ClusterFault.Kind;
import braid.vm.exec.LocalLauncher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// A host of a [TestCluster]. Its node has the NIC `lan`, the bond `all` of all hosts' NICs, and
/// the guest `vm1` on that bond. It belongs to the cluster's thread.
public final class ClusterHost extends Computer {
  private static final String NIC = "lan";
  private static final int FASTEST_PORT = 100_000;

  private final Testbed testbed;
  private final ClusterWiring wiring;
  private final Rig.Chassis chassis;
  private final int index;
  private final Map<Kind, ClusterFault> faults = new EnumMap<>(Kind.class);
  private boolean hasGuest;

  ClusterHost(Testbed testbed, ClusterWiring wiring, Rig.Chassis chassis, int index) {
    super(
        Rig.HOSTS.get(index),
        new LocalLauncher(
            testbed, Rig.HOSTS.get(index), chassis::enter, wiring == ClusterWiring.NAMESPACES));
    this.testbed = testbed;
    this.wiring = wiring;
    this.chassis = chassis;
    this.index = index;
  }

  /// {@inheritDoc}
  ///
  /// @throws TestbedException with [ClusterWiring#SOCKETS], where a host has none
  @Override
  public String address() {
    if (wiring == ClusterWiring.SOCKETS) {
      throw Rig.needsNamespaces("an address of " + name() + " on the LAN");
    }
    return Rig.NETWORK + (11 + index);
  }

  /// Runs `braid`, and returns its output.
  ///
  /// @param arguments words between spaces, such as `bond show`; no shell reads them
  /// @throws TestbedException with the output, if the command fails
  public String braid(String arguments) {
    String command = "braid " + arguments.strip();
    return checked(command, run(command.split(" +", -1)));
  }

  /// Asks the node over its control socket, which unlike a command starts no process. Any thread.
  ///
  /// @param operation one of docs/control-protocol.md that needs no arguments, such as `status`
  public JsonNode ask(String operation) {
    return ask(operation, Json.object());
  }

  /// Asks the node for an operation that has arguments. Any thread.
  public JsonNode ask(String operation, ObjectNode arguments) {
    try (ControlClient client = ControlClient.connect(chassis.controlSocket())) {
      return client.ask(operation, arguments, PATIENCE);
    }
  }

  /// Returns the name of the host whose NIC the bond has made active; empty if there is none.
  public String lender() {
    String active = bond().path("active").stringValue("");
    return active.isEmpty() ? "" : owner(active);
  }

  /// Returns the sorted names of the hosts whose NICs the bond could use now.
  public List<String> usableNics() {
    return bond()
        .required("members")
        .valueStream()
        .filter(member -> member.required("state").stringValue().equals("up"))
        .map(member -> owner(member.required("name").stringValue()))
        .sorted()
        .toList();
  }

  private JsonNode bond() {
    return ask("bonds")
        .valueStream()
        .filter(bond -> bond.required("name").stringValue().equals("all"))
        .findFirst()
        .orElseThrow(() -> new TestbedException(name() + " no longer has the bond 'all'"));
  }

  /// A member is `NODE/NIC`, or `NIC` on the bond's own host.
  private String owner(String member) {
    int slash = member.indexOf('/');
    return slash < 0 ? name() : member.substring(0, slash);
  }

  /// Returns the process of the node's last start, whose console has its log.
  public Child node() {
    return chassis.node();
  }

  /// Returns the host's network namespace, where `eth0` leads to the LAN and `eth1` to the hosts.
  ///
  /// @throws TestbedException with [ClusterWiring#SOCKETS]
  public Namespace network() {
    return chassis.network();
  }

  /// Returns the path by which other processes reach a file that the node names, such as a socket.
  ///
  /// @param path absolute, as the host sees it
  public Path file(String path) {
    return chassis.file(path);
  }

  /// Returns the command line by which another process of this user runs a program on the host.
  public List<String> commandLine(List<String> command) {
    return testbed.fromOutside(chassis.enter(command));
  }

  /// Adds a guest with a device for each host's NIC, for a program with an `SsiStack`, and returns
  /// its [#sockets]. Every user may connect, and the guest learns the NICs' names.
  public List<Path> addGuest(String name) {
    List<String> command =
        new ArrayList<>(
            List.of("braid", "guests", "add", name, "per-nic=on", "view=on", "socket-mode=0666"));
    if (wiring == ClusterWiring.SOCKETS) {
      command.add("socket=" + chassis.controlSocket().resolveSibling(name + ".sock"));
    }
    checked(String.join(" ", command), run(command.toArray(String[]::new)));
    Deadline deadline = Deadline.in(PATIENCE);
    while (sockets(name).size() < usableNics().size()
        || !sockets(name).stream().allMatch(Files::exists)) {
      if (deadline.passed()) {
        throw new TestbedException(name + " has got only the sockets " + sockets(name));
      }
      Deadline.pause(Duration.ofMillis(100));
    }
    return sockets(name);
  }

  /// Returns the sockets of a guest's devices, as processes of this user reach them on any host.
  ///
  /// @throws TestbedException if the node has no such guest
  public List<Path> sockets(String guest) {
    List<Path> found =
        ask("guests")
            .valueStream()
            .filter(
                it -> it.required("name").stringValue().matches(Pattern.quote(guest) + "(:\\d+)?"))
            .map(it -> it.required("socket").stringValue())
            .filter(socket -> !socket.isEmpty())
            .map(this::file)
            .toList();
    if (found.isEmpty()) {
      throw new TestbedException(name() + " has no guest '" + guest + "' with a socket");
    }
    return found;
  }

  /// Boots a guest with Linux's own virtio driver as `vm1`, and waits until it has its address. It
  /// is user-mode Linux, which does not connect again to a node that has ended; with
  /// [ClusterWiring#SOCKETS] it runs in QEMU.
  public ClusterGuest bootGuest() {
    return boot(guest -> guest.stock(wiring));
  }

  /// Boots a QEMU guest with Braid's front-end and one device as `vm1`, and waits until the gateway
  /// answers through `ssi0`. The host's bond chooses the NIC.
  public ClusterGuest bootFrontEnd() {
    return boot(GuestBoot::frontEnd);
  }

  /// As [#bootFrontEnd], with a device for each host's NIC. The guest's bond `ssi` chooses the NIC.
  public ClusterGuest bootFrontEndPerNic() {
    return boot(guest -> guest.frontEnd("--per-nic"));
  }

  private ClusterGuest boot(Function<GuestBoot, ClusterGuest> kind) {
    if (hasGuest) {
      throw new TestbedException(name() + " has a guest already. Boot this one on another host");
    }
    ClusterGuest guest = kind.apply(new GuestBoot(testbed, this, Rig.NETWORK + (2 + index)));
    hasGuest = true;
    return guest;
  }

  /// Limits the host's LAN port in each direction. The NIC does not report this as its speed.
  ///
  /// @param megabits Mbit/s up to 100,000, or 0 to lift the limit
  public void limitPort(int megabits) {
    if (megabits < 0 || megabits > FASTEST_PORT) {
      throw new IllegalArgumentException(
          "a port's rate is 0 to " + FASTEST_PORT + " Mbit/s, not " + megabits);
    }
    chassis.limitPort(megabits);
  }

  /// Returns the bytes that have left the host by its LAN port.
  public long sentBytes() {
    return chassis.sentBytes();
  }

  /// Returns the bytes that have reached the host by its LAN port.
  public long receivedBytes() {
    return chassis.receivedBytes();
  }

  /// Injects [Kind#CABLE_PULLED].
  public ClusterFault pullCable() {
    return inject(Kind.CABLE_PULLED);
  }

  /// Injects [Kind#PORT_SILENT].
  public ClusterFault silencePort() {
    return inject(Kind.PORT_SILENT);
  }

  /// Injects [Kind#POWER_OFF].
  public ClusterFault powerOff() {
    return inject(Kind.POWER_OFF);
  }

  /// Makes a fault happen, and does not wait for a failover. If the host has a fault of that kind,
  /// this returns it. A fault of the NIC of a node that is down takes effect when that has started.
  ///
  /// @throws TestbedException if the wiring lacks that fault, or the node has ended by itself
  public ClusterFault inject(Kind kind) {
    ClusterFault fault = faults.get(kind);
    if (fault == null) {
      set(kind, true);
      fault = new ClusterFault(this, kind);
      faults.put(kind, fault);
    }
    return fault;
  }

  /// Returns the faults that the host has now.
  public List<ClusterFault> faults() {
    return List.copyOf(faults.values());
  }

  void repair(ClusterFault fault) {
    if (faults.remove(fault.kind(), fault) && !Testbed.isInterrupted()) {
      try {
        set(fault.kind(), false);
      } catch (RuntimeException e) {
        faults.put(fault.kind(), fault);
        throw e;
      }
    }
  }

  /// After the cluster's end there is nothing to repair.
  void forgetFaults() {
    faults.clear();
  }

  private void set(Kind kind, boolean broken) {
    switch (kind) {
      case CABLE_PULLED -> chassis.setCable(!broken);
      case PORT_SILENT -> chassis.setPortSilent(broken);
      case CLUSTER_LINK_SILENT -> chassis.setClusterLinkSilent(broken);
      case NODE_KILLED -> setNodeDown(broken);
      case POWER_OFF -> {
        chassis.setPower(!broken);
        setNodeDown(broken);
      }
      case NIC_DRAINED -> {
        if (!isNodeDown() && !faults.containsKey(Kind.NIC_REMOVED)) {
          changeNic(broken ? "nic.drain" : "nic.resume");
        }
      }
      case NIC_REMOVED -> {
        if (!isNodeDown()) {
          changeNic(broken ? "nic.remove" : "reload");
          if (!broken && faults.containsKey(Kind.NIC_DRAINED)) {
            changeNic("nic.drain");
          }
        }
      }
    }
  }

  private boolean isNodeDown() {
    return faults.containsKey(Kind.NODE_KILLED) || faults.containsKey(Kind.POWER_OFF);
  }

  private void setNodeDown(boolean down) {
    if (isNodeDown()) {
      return;
    }
    // Before a start this ends what a failed repair has left.
    node().kill();
    if (down) {
      faults.remove(Kind.NIC_DRAINED);
      faults.remove(Kind.NIC_REMOVED);
      return;
    }
    chassis.startNode();
    if (faults.containsKey(Kind.NIC_REMOVED)) {
      changeNic("nic.remove");
    } else if (faults.containsKey(Kind.NIC_DRAINED)) {
      changeNic("nic.drain");
    }
  }

  private void changeNic(String operation) {
    if (!node().alive()) {
      throw new TestbedException("the node of " + name() + " does not run, so it has no NIC");
    }
    ObjectNode arguments = Json.object();
    if (!operation.equals("reload")) {
      arguments.put("name", NIC);
    }
    ask(operation, operation.equals("nic.remove") ? arguments.put("force", true) : arguments);
  }
}
