package braid.vm.cluster;

import braid.vm.Deadline;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Three hosts with real nodes, named alpha, beta and gamma. Each has one cable to a LAN with a
/// gateway, and a second link to the others. The LAN is 10.77.0.0/24, and leads nowhere else.
///
/// ```
/// try (TestCluster cluster = TestCluster.start()) {
///   ClusterHost alpha = cluster.host("alpha");
///   ClusterGuest guest = alpha.bootGuest();
///   try (ClusterFault _ = alpha.pullCable()) {
///     guest.pingUntilAnswered(cluster.gateway());
///   }
/// }
/// ```
/// Closing it removes all its processes and files but the logs and results, and so does the end of the JVM,
/// even by SIGKILL. Several clusters can run at once. One thread at a time may use a cluster.
public final class TestCluster implements AutoCloseable {
  private static final int CLIENTS_MAX = 64;
  private static final Duration POLL = Duration.ofMillis(100);

  private final Testbed testbed;
  private final ClusterWiring wiring;
  private final Path results;
  private final Rig rig;
  private final List<ClusterHost> hosts = new ArrayList<>();
  private final LanClient gateway;
  private final List<LanClient> clients = new ArrayList<>();

  private TestCluster(Testbed testbed, ClusterWiring wiring, Map<String, String> additions) {
    this.testbed = testbed;
    this.wiring = wiring;
    try {
      results = Files.createDirectories(testbed.logs().resolve("results")).toRealPath();
    } catch (IOException e) {
      throw new TestbedException("cannot make the folder for results in " + testbed.logs(), e);
    }
    rig =
        switch (wiring) {
          case NAMESPACES -> new NamespaceRig(testbed, additions, results);
          case SOCKETS -> new SocketRig(testbed, additions, results);
        };
    for (Rig.Chassis chassis : rig.hosts()) {
      hosts.add(new ClusterHost(testbed, wiring, chassis, hosts.size()));
    }
    gateway = rig.gateway();
    awaitAllNics();
  }

  /// Starts a cluster with the defaults of [Builder].
  public static TestCluster start() {
    return builder().start();
  }

  /// Returns the settings of a new cluster.
  public static Builder builder() {
    return new Builder();
  }

  /// The settings of a cluster that has not started.
  public static final class Builder {
    private final Map<String, String> additions = new HashMap<>();
    private Path logs = Path.of("target", "logs", "cluster");
    private @Nullable ClusterWiring wiring;

    private Builder() {}

    /// Sets the directory in which each process gets a log file; the default is
    /// `target/logs/cluster`. Clusters that run at once need different ones.
    public Builder logs(Path directory) {
      logs = directory;
      return this;
    }

    /// Sets the wiring; the default is [ClusterWiring#preferred].
    public Builder wiring(ClusterWiring chosen) {
      wiring = chosen;
      return this;
    }

    /// Adds top-level keys to the end of a host's configuration file, such as `workers: 2`.
    public Builder configure(String host, String yaml) {
      additions.merge(Rig.HOSTS.get(indexOf(host)), yaml + "\n", String::concat);
      return this;
    }

    /// Starts the cluster, and waits until each host's bond can use each host's NIC.
    ///
    /// @throws TestbedException if it does not form; nothing is left running then
    public TestCluster start() {
      ClusterWiring chosen = wiring == null ? ClusterWiring.preferred() : wiring;
      Testbed testbed =
          chosen == ClusterWiring.SOCKETS ? Testbed.openUnprivileged(logs) : Testbed.open(logs);
      try {
        return new TestCluster(testbed, chosen, additions);
      } catch (RuntimeException e) {
        try {
          testbed.close();
        } catch (TestbedException lostWakeUp) {
          e.addSuppressed(lostWakeUp);
        }
        throw e;
      }
    }
  }

  private static int indexOf(String host) {
    if (!Rig.HOSTS.contains(host)) {
      throw new TestbedException(
          "there is no host '" + host + "'. The hosts are " + String.join(", ", Rig.HOSTS));
    }
    return Rig.HOSTS.indexOf(host);
  }

  /// Returns what the cluster is made of.
  public ClusterWiring wiring() {
    return wiring;
  }

  /// Returns the owner of its processes, which can start further ones.
  public Testbed testbed() {
    return testbed;
  }

  /// Returns the one folder of this machine that programs of hosts and clients can write: `results`
  /// among the logs. They find it under this path, and in the variable `BRAID_RESULTS`.
  public Path results() {
    return results;
  }

  /// Returns alpha, beta and gamma.
  public List<ClusterHost> hosts() {
    return List.copyOf(hosts);
  }

  /// Returns the host of that name.
  ///
  /// @throws TestbedException if there is none
  public ClusterHost host(String name) {
    return hosts.get(indexOf(name));
  }

  /// Returns the LAN's gateway, at 10.77.0.1.
  public LanClient gateway() {
    return gateway;
  }

  /// Connects one more computer to the LAN: first `pc1` at 10.77.0.21, then `pc2`, up to 64. With
  /// [ClusterWiring#SOCKETS] each takes seconds to boot, and up to 320 MiB.
  public LanClient addClient() {
    int number = clients.size() + 1;
    if (number > CLIENTS_MAX) {
      throw new TestbedException("the LAN has room for " + CLIENTS_MAX + " clients");
    }
    clients.add(rig.addClient("pc" + number, Rig.NETWORK + (20 + number)));
    return clients.getLast();
  }

  /// Returns the clients that were added, without the gateway.
  public List<LanClient> clients() {
    return List.copyOf(clients);
  }

  /// Limits each host's LAN port, as [ClusterHost#limitPort] does.
  public void limitPorts(int megabits) {
    hosts.forEach(host -> host.limitPort(megabits));
  }

  /// Returns the present faults of all hosts.
  public List<ClusterFault> faults() {
    return hosts.stream().flatMap(host -> host.faults().stream()).toList();
  }

  /// Waits until each host's bond can use each host's NIC, as it can when no fault is left.
  public void awaitAllNics() {
    await(
        "each host's NIC in each host's bond",
        () -> hosts.stream().allMatch(host -> host.usableNics().equals(Rig.HOSTS)));
  }

  /// Waits for a state, and asks for it ten times a second.
  ///
  /// @param what names the state in the error
  /// @throws TestbedException after three minutes, with the faults and each node's status
  public void await(String what, BooleanSupplier reached) {
    Deadline deadline = Deadline.in(Computer.PATIENCE);
    while (!reached.getAsBoolean()) {
      if (deadline.passed()) {
        StringBuilder text = new StringBuilder("expected " + what + ", with faults " + faults());
        hosts.stream()
            .filter(host -> host.node().alive())
            .forEach(host -> text.append("\n\n").append(host.run("braid", "status").output()));
        throw new TestbedException(text.toString());
      }
      Deadline.pause(POLL);
    }
  }

  /// Ends everything.
  ///
  /// @throws TestbedException afterwards, if a node has logged a lost wake-up
  @Override
  public void close() {
    hosts.forEach(ClusterHost::forgetFaults);
    testbed.close();
  }
}
