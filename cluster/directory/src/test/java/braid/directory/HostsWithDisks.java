package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.pki.NodeIdentity;
import braid.pki.TlsFiles;
import braid.port.Clock;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jgroups.protocols.DISCARD;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.stack.ProtocolStack;

/// Directories on loopback with the transport of a real node, each with a folder as its disk. A
/// host is a letter, and the configuration names `a` as the only voter.
final class HostsWithDisks implements AutoCloseable {
  private final Path folder;
  private final int port = Cluster.freePort().port();
  private final Map<String, JGroupsDirectory> running = new TreeMap<>();

  /// What the nodes told their operators.
  final List<String> warnings = new CopyOnWriteArrayList<>();

  /// The only name in `members` at the next start.
  String configured = "a";

  /// The folder from which the next start takes its certificates.
  Path certificates;

  /// The bytes of commands after which a node that starts from now on cuts its log.
  long logBytesMax = 1_000_000;

  /// The `members` of the hosts that have joined.
  private final Map<String, Set<String>> joinedWith = new TreeMap<>();

  private record OneAddress(List<InetAddress> listening) implements HostAddresses {
    @Override
    public boolean leadsTo(InetAddress other) {
      return true;
    }
  }

  HostsWithDisks(Path folder) {
    this.folder = folder;
    this.certificates = folder;
    Cluster.authority(folder);
    List.of("a", "b", "c", "d").forEach(node -> Cluster.certify(folder, node));
  }

  static String address(String host) {
    return "127.0.1." + (host.charAt(0) - 'a' + 1);
  }

  void start(String... hosts) {
    for (String host : hosts) {
      startAs(host, host, host);
    }
  }

  /// Starts a host. A new one gets the present voters as its `members`, as from `braid join`.
  void join(String host, Set<String> voters) {
    if (Files.notExists(disk(host))) {
      joinedWith.put(host, voters);
    }
    start(host);
  }

  /// @param bind the host whose address the configuration has as `bind`
  void startAs(String host, String node, String bind) {
    ClusterSettings settings =
        new ClusterSettings(
            "test",
            node,
            new Endpoint(address(bind), port),
            joinedWith.getOrDefault(host, Set.of(configured)).stream()
                .collect(Collectors.toMap(name -> name, name -> new Endpoint(address(name), port))),
            disk(host),
            NodeIdentity.load(TlsFiles.in(certificates, node), Instant.now()),
            Cluster.SHORT);
    HostAddresses own = new OneAddress(List.of(InetAddress.ofLiteral(address(host))));
    running.put(host, JGroupsDirectory.open(settings, Clock.sinceEpoch(), warnings::add, own));
    if (get(host).channel() != null) {
      raft(host).maxLogSize(logBytesMax);
    }
    get(host).publish(List.of(Nics.nic(node, "of-" + host)));
  }

  void stop(String... hosts) {
    Stream.of(hosts).forEach(host -> running.remove(host).close());
  }

  /// Ends nodes at one moment, without a last message to the others.
  void kill(String... hosts) {
    isolate(hosts);
    stop(hosts);
  }

  /// Discards all messages to and from nodes, which still accept connections.
  void isolate(String... hosts) {
    for (String host : hosts) {
      ProtocolStack stack = get(host).channel().getProtocolStack();
      stack.<GMS>findProtocol(GMS.class).setLeaveTimeout(1).setViewAckCollectionTimeout(1);
      stack.insertProtocolInStack(
          new DISCARD().discardAll(true), stack.getTransport(), ProtocolStack.Position.ABOVE);
    }
  }

  /// The running hosts, sorted.
  List<String> running() {
    return List.copyOf(running.keySet());
  }

  RAFT raft(String host) {
    return get(host).channel().getProtocolStack().findProtocol(RAFT.class);
  }

  /// Claims an address as soon as there is a leader.
  Ownership claim(String host, long mac) {
    return await()
        .pollDelay(Duration.ZERO)
        .ignoreExceptions()
        .until(() -> get(host).claim(mac).join(), _ -> true);
  }

  /// The warnings and the state of each node, for the message of a failure.
  String describe() {
    StringBuilder text = new StringBuilder("\n" + warnings);
    for (String host : running()) {
      RAFT raft = raft(host);
      text.append(
          "\n%s first=%d voters=%s view=%s %s"
              .formatted(
                  raft,
                  raft.log().firstAppended(),
                  raft.members(),
                  get(host).channel().getView(),
                  raft.dumpCommitTable()));
    }
    return text.toString();
  }

  JGroupsDirectory get(String host) {
    return running.get(host);
  }

  Membership at(String host) {
    return get(host).membership();
  }

  Path disk(String host) {
    return folder.resolve("disk-" + host);
  }

  /// Moves a file or folder out of the way.
  void discard(Path path) throws IOException {
    if (Files.exists(path)) {
      Files.move(path, Files.createTempDirectory(folder, "discarded").resolve("it"));
    }
  }

  void copyDisk(String from, String to) throws IOException {
    discard(disk(to));
    try (Stream<Path> all = Files.walk(disk(from))) {
      for (Path path : all.toList()) {
        Files.copy(path, disk(to).resolve(disk(from).relativize(path)));
      }
    }
  }

  void awaitMembers(String host, String... nodes) {
    await().untilAsserted(() -> assertThat(get(host).map().members()).containsExactly(nodes));
  }

  /// Waits until all running nodes know these voters.
  void awaitVoters(String... voters) {
    for (String host : running.keySet()) {
      await()
          .untilAsserted(
              () -> assertThat(at(host).roster().voters()).as(host).containsExactly(voters));
    }
  }

  /// Gives a host the cluster's only guest, and claims its address as a node does, until the logs
  /// of all running nodes have that grant.
  Ownership runGuest(String host, long mac) {
    await()
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptions()
        .untilAsserted(() -> {
          running.forEach(
              (name, node) -> node.attached(name.equals(host) ? Set.of(mac) : Set.of()));
          Ownership granted = get(host).claim(mac).join();
          running.forEach((name, node) -> assertThat(node.owner(mac)).as(name).contains(granted));
        });
    return get(host).owner(mac).orElseThrow();
  }

  @Override
  public void close() {
    stop(running.keySet().toArray(String[]::new));
  }
}
