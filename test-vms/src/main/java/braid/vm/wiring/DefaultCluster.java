package braid.vm.wiring;

import braid.control.Json;
import braid.vm.BraidProgram;
import braid.vm.Child;
import braid.vm.Deadline;
import braid.vm.Guest;
import braid.vm.Lan;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.UmlVm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A running cluster that was given no option and no edit: the packaged configuration, `braid
/// cluster init`, and `braid join` with a token. It ends with its testbed.
///
/// One thread. A wait that takes too long is a [TestbedException] with the nodes' status.
public final class DefaultCluster {
  private static final Pattern JOIN = Pattern.compile("^(braid join \\S+)$");
  private static final String PACKAGED = "packaging/debian/braid.yaml";
  private static final String NIC = "lan";
  private static final Duration POLL = Duration.ofMillis(100);

  private final Testbed testbed;
  private final Topology topology;
  private final Lan lan;
  private final @Nullable Lan clusterSwitch;
  private final List<Machine> hosts;

  private DefaultCluster(Testbed testbed, Topology topology) {
    this.testbed = testbed;
    this.topology = topology;
    lan = Lan.create(testbed, "lan");
    lan.address(Topology.GATEWAY + "/24");
    clusterSwitch = topology.hasClusterSwitch() ? Lan.create(testbed, "cluster") : null;
    hosts = topology.wire(testbed, lan, clusterSwitch);
  }

  /// Wires the hosts and does what the README says: forms the cluster and starts the nodes. Then
  /// waits until each bond can use each host's NIC.
  public static DefaultCluster start(Testbed testbed, Topology topology) {
    return start(testbed, topology, _ -> {});
  }

  /// The same, with `edit` applied to each host after the configuration is installed.
  public static DefaultCluster start(Testbed testbed, Topology topology, Consumer<Machine> edit) {
    DefaultCluster cluster = installed(testbed, topology);
    cluster.hosts.forEach(edit);
    cluster.form();
    cluster.startNodes();
    cluster.awaitAllMembers();
    return cluster;
  }

  /// As [#start(Testbed, Topology)], but the nodes run alone while the cluster is formed, and are
  /// restarted afterwards.
  public static DefaultCluster startAloneFirst(Testbed testbed, Topology topology) {
    DefaultCluster cluster = installed(testbed, topology);
    cluster.startNodes();
    cluster.form();
    cluster.hosts.forEach(Machine::stopNode);
    cluster.startNodes();
    cluster.awaitAllMembers();
    return cluster;
  }

  /// Only wires the hosts. They have no configuration and no node, and know nothing of each other.
  public static DefaultCluster wired(Testbed testbed, Topology topology) {
    return new DefaultCluster(testbed, topology);
  }

  /// Wires the hosts, makes the cluster on [#alpha], and returns when that node serves. A guest can
  /// boot there while [#joinOthers] adds the other hosts.
  public static DefaultCluster startFirstHost(Testbed testbed, Topology topology) {
    return startFirstHost(testbed, topology, _ -> {});
  }

  /// The same, with `edit` applied to [#alpha] after the configuration is installed.
  public static DefaultCluster startFirstHost(
      Testbed testbed, Topology topology, Consumer<Machine> edit) {
    DefaultCluster cluster = installed(testbed, topology);
    edit.accept(cluster.alpha());
    cluster.alpha().run("braid cluster init");
    cluster.alpha().startNode();
    cluster.alpha().awaitNode();
    return cluster;
  }

  /// After [#startFirstHost]: the other hosts join and start their nodes. Waits until each bond can
  /// use each host's NIC.
  public void joinOthers() {
    for (Machine host : others()) {
      join(host);
      host.startNode();
    }
    others().forEach(Machine::awaitNode);
    awaitAllMembers();
  }

  private static DefaultCluster installed(Testbed testbed, Topology topology) {
    Path configuration = BraidProgram.source(PACKAGED);
    DefaultCluster cluster = new DefaultCluster(testbed, topology);
    cluster.hosts.forEach(host -> host.install(configuration));
    return cluster;
  }

  private void form() {
    alpha().run("braid cluster init");
    others().forEach(this::join);
  }

  private void startNodes() {
    hosts.forEach(Machine::startNode);
    hosts.forEach(Machine::awaitNode);
  }

  private void join(Machine host) {
    Child token = alpha().start("token-" + host.name(), "braid cluster token");
    host.run(token.console().await(JOIN, Machine.PATIENCE).group(1));
    token.awaitExit(Machine.PATIENCE);
  }

  /// All hosts but [#alpha].
  public List<Machine> others() {
    return hosts.subList(1, hosts.size());
  }

  /// The owner of its namespaces and processes.
  public Testbed testbed() {
    return testbed;
  }

  /// How it is wired.
  public Topology topology() {
    return topology;
  }

  /// The LAN's switch; its namespace is the gateway.
  public Lan lan() {
    return lan;
  }

  /// The second switch, of a wiring that has one.
  public Lan clusterSwitch() {
    return Objects.requireNonNull(clusterSwitch, "no cluster switch");
  }

  /// All hosts, [#alpha] first.
  public List<Machine> hosts() {
    return hosts;
  }

  /// The host on which the cluster was made.
  public Machine alpha() {
    return hosts.getFirst();
  }

  /// The second host.
  public Machine beta() {
    return hosts.get(1);
  }

  /// Boots a stock guest at a host's packaged socket.
  ///
  /// @param address on the LAN, without a prefix length
  public UmlVm boot(Machine host, String address) {
    UmlVm guest =
        UmlVm.start(
            testbed,
            new UmlVm.Options(
                "vm-" + host.name(),
                256,
                List.of(host.file("/run/braid/vm1.sock")),
                address + "/24"));
    guest.awaitReady(Guest.BOOT);
    return guest;
  }

  /// Limits a host's cable to the LAN, in both directions.
  ///
  /// @param megabits per second; 0 lifts a limit
  public void limitPort(Machine host, int megabits) {
    limit(lan.namespace(), Topology.port(host), megabits);
    limit(host.network(), topology.lanNic(), megabits);
  }

  /// The burst holds one frame of TCP segmentation offload.
  private static void limit(Namespace network, String sender, int megabits) {
    String command =
        megabits == 0
            ? "tc qdisc del dev %s root".formatted(sender)
            : "tc qdisc replace dev %s root tbf rate %dmbit burst 70kb latency 25ms"
                .formatted(sender, megabits);
    network.run(command.split(" ", -1));
  }

  /// Cuts a host's power, so that it sends no last message.
  public void powerOff(Machine host) {
    if (host.node().alive()) {
      // Otherwise the node would report the loss of its uplink over its second link.
      host.node().signal("STOP");
    }
    host.powerOff();
  }

  /// Boots a host after [#powerOff], and waits until its node serves.
  public void powerOn(Machine host) {
    host.powerOn();
  }

  /// The only bond of a host's node, as the operation `bonds` describes it.
  public static JsonNode bond(Machine host) {
    return host.ask("bonds").required(0);
  }

  /// Waits until each bond has a working member on each host.
  public void awaitAllMembers() {
    Set<String> all = hosts.stream().map(Machine::name).collect(Collectors.toSet());
    await(
        "a working member on each host",
        () ->
            hosts.stream()
                .allMatch(host ->
                    workingMembers(host).stream()
                        .map(member -> owner(member, host))
                        .collect(Collectors.toSet())
                        .equals(all)));
  }

  /// Makes alpha's bond use a host's NIC for as long as that works, as `braid bond set-active`.
  public void use(Machine lender) {
    setActive(
        workingMembers(alpha()).stream()
            .filter(member -> owner(member, alpha()).equals(lender.name()))
            .findFirst()
            .orElseThrow(() -> failure("no working member on " + lender.name())));
    awaitLender(lender);
  }

  /// Lets alpha's bond choose again, and waits until it uses its own NIC.
  public void useOwnNic() {
    setActive("");
    awaitLender(alpha());
  }

  /// Removes a host's NIC and adds it again, so that the other hosts begin new sessions with it.
  public void renewSessions(Machine lender) {
    lender.ask("nic.remove", Json.object().put("name", NIC).put("force", true));
    await(
        "alpha's bond without the NIC of " + lender.name(),
        () -> !bond(alpha()).findValuesAsString("name").contains(lender.name() + "/" + NIC));
    lender.ask("reload");
    awaitAllMembers();
  }

  private void setActive(String member) {
    String bond = bond(alpha()).required("name").stringValue();
    alpha().ask("bond.set-active", Json.object().put("bond", bond).put("member", member));
  }

  private void awaitLender(Machine host) {
    await("alpha's bond on the NIC of " + host.name(), () -> lender().equals(host.name()));
  }

  /// The name of the host whose NIC alpha's bond uses; empty if it uses none.
  public String lender() {
    String active = bond(alpha()).path("active").stringValue("");
    return active.isEmpty() ? "" : owner(active, alpha());
  }

  /// The interface by which alpha's bond reaches a host's NIC; empty while it does not.
  public String linkTo(Machine lender) {
    return bond(alpha())
        .path("paths")
        .valueStream()
        .filter(path -> owner(path.required("member").stringValue(), alpha()).equals(lender.name()))
        .filter(path -> path.required("use").stringValue().equals("active"))
        .map(path -> path.required("link").stringValue())
        .findFirst()
        .orElse("");
  }

  /// What `braid status` names on a host as able to cut its bond off: `link eth0`, `node beta`.
  public static List<String> singleFailures(Machine host) {
    return bond(host)
        .path("single_failures")
        .valueStream()
        .map(
            each -> each.required("kind").stringValue() + " " + each.required("name").stringValue())
        .toList();
  }

  private static List<String> workingMembers(Machine host) {
    return bond(host)
        .required("members")
        .valueStream()
        .filter(member -> member.required("state").stringValue().equals("up"))
        .map(member -> member.required("name").stringValue())
        .toList();
  }

  /// A member is `NODE/NIC`, or `NIC` on the bond's own host.
  private static String owner(String member, Machine own) {
    int slash = member.indexOf('/');
    return slash < 0 ? own.name() : member.substring(0, slash);
  }

  /// What all hosts together send into the LAN, in bytes a second, over the next `time`.
  public long measureLanLoad(Duration time) {
    long start = System.nanoTime();
    long before = sentIntoLan();
    Deadline.pause(time);
    return (sentIntoLan() - before) * 1_000_000_000 / (System.nanoTime() - start);
  }

  private long sentIntoLan() {
    return hosts.stream().mapToLong(host -> host.sentBytes(topology.lanNic())).sum();
  }

  /// Waits for a state.
  ///
  /// @param what is expected, for the error
  public void await(String what, BooleanSupplier reached) {
    Deadline deadline = Deadline.in(Machine.PATIENCE);
    while (!reached.getAsBoolean()) {
      if (deadline.passed()) {
        throw failure("expected " + what);
      }
      Deadline.pause(POLL);
    }
  }

  /// An error that shows the status of each node that runs.
  public TestbedException failure(String problem) {
    return new TestbedException(
        hosts.stream()
            .filter(host -> host.node().alive())
            .map(host -> host.start("status-" + host.name(), "braid status"))
            .map(status -> {
              status.awaitExit(Machine.PATIENCE);
              return String.join("\n", status.console().lines());
            })
            .collect(Collectors.joining("\n\n", topology.label() + ": " + problem + "\n", "")));
  }
}
