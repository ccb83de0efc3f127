package braid.vm.demo;

import braid.vm.Child;
import braid.vm.Deadline;
import braid.vm.GuestFiles;
import braid.vm.Job;
import braid.vm.Namespace;
import braid.vm.TestbedException;
import braid.vm.cluster.ClusterHost;
import braid.vm.cluster.LanClient;
import braid.vm.cluster.TestCluster;
import braid.vm.measure.TcpReport;
import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import braid.vm.wiring.NamespaceGuest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The part of the [ClusterSoak] with a per-NIC guest on alpha, whose own bond pools.
///
/// Three clients send it more than one switch port passes on. Only these transfers are limited, so
/// the other traffic of the soak finds no full port. The guest also uploads to the gateway, and
/// exchanges numbered packets with one of the clients, which thus gets aliases.
///
/// It passes if the guest loses nothing between the faults, TCP carries every byte, its front-end
/// lives, and it has received through several ports at once.
final class PerNicSoak {
  private static final int NUMBER = 100;
  private static final int CLIENTS = 3;
  private static final int UDP_PORT = 5401;
  private static final int UDP_RATE = 200;
  private static final int FIRST_TCP_PORT = 6101;
  private static final int PORT_MEGABITS = 10;
  private static final int UPLOAD_BYTES_PER_SECOND = 500_000;

  /// A port has carried a transfer if it has passed so much since the last look.
  private static final long BUSY_BYTES = 200_000;

  private static final Pattern LISTENING = Pattern.compile("^listening");
  private static final Pattern SENT = Pattern.compile("Sent (\\d+) bytes");
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private record Transfer(Job sender, Job receiver) {}

  private record Calm(UdpProbe.Mark from, UdpProbe.Mark to) {}

  private final TestCluster cluster;
  private final NamespaceGuest guest;
  private final List<Transfer> transfers = new ArrayList<>();
  private final List<Calm> calms = new ArrayList<>();
  private final UdpProbe probe;
  private int pooledCalms;

  /// Boots the guest and starts its traffic.
  PerNicSoak(TestCluster cluster) {
    this.cluster = cluster;
    ClusterHost alpha = cluster.host("alpha");
    var host = new NamespaceGuest.Host(alpha::ask, alpha::file);
    guest = NamespaceGuest.perNic(cluster.testbed(), host, NUMBER, "balance-alb", Map.of());
    cluster.hosts().forEach(this::limitTransfers);
    List<LanClient> clients = Stream.generate(cluster::addClient).limit(CLIENTS).toList();
    for (LanClient client : clients) {
      transfer(client.network(), guest.network(), guest.address(), 0);
    }
    LanClient gateway = cluster.gateway();
    transfer(guest.network(), gateway.network(), gateway.address(), UPLOAD_BYTES_PER_SECOND);
    LanClient peer = clients.getLast();
    probe =
        UdpProbe.start(
            cluster.testbed(),
            "per-nic-udp",
            guest.network(),
            peer.network(),
            guest.address(),
            peer.address(),
            UDP_PORT,
            UDP_RATE);
  }

  private void limitTransfers(ClusterHost host) {
    for (String command :
        List.of(
            "qdisc add dev %s root handle 1: htb",
            "class add dev %s parent 1: classid 1:1 htb rate " + PORT_MEGABITS + "mbit",
            "qdisc add dev %s parent 1:1 bfifo limit 200kb",
            "filter add dev %s parent 1: protocol ip u32 match ip protocol 6 0xff match ip dst "
                + guest.address()
                + "/32 flowid 1:1")) {
      tc(command, host);
    }
  }

  /// Runs `tc` on the switch, with the host's port for `%s`.
  private String tc(String command, ClusterHost host) {
    String line = "tc " + command.replace("%s", "to-" + host.name());
    return cluster.gateway().network().run(line.split(" ", -1));
  }

  /// @param rate bytes a second; 0 for no limit
  private void transfer(Namespace from, Namespace to, String address, int rate) {
    int port = FIRST_TCP_PORT + transfers.size();
    Child receiver = traffic("per-nic-receive-" + port, to, "tcp-receive " + port);
    receiver.console().await(LISTENING, PATIENCE);
    String sending = "tcp-send %s %d 1000000000000 %d %d".formatted(address, port, rate, port);
    transfers.add(new Transfer(traffic("per-nic-send-" + port, from, sending), receiver));
  }

  private Child traffic(String log, Namespace where, String arguments) {
    Stream<String> program = Stream.of(GuestFiles.here().traffic().toString());
    List<String> line = Stream.concat(program, Stream.of(arguments.split(" ", -1))).toList();
    return cluster.testbed().start(log, where, line);
  }

  /// Waits for a time in which nothing changes, and notes it for the verdict.
  void rest(Duration time) {
    UdpProbe.Mark from = probe.mark();
    List<Long> before = transferredBytes();
    Deadline.pause(time);
    List<Long> after = transferredBytes();
    calms.add(new Calm(from, probe.mark()));
    int busy = 0;
    for (int i = 0; i < after.size(); i++) {
      busy += after.get(i) - before.get(i) >= BUSY_BYTES ? 1 : 0;
    }
    pooledCalms += busy > 1 ? 1 : 0;
  }

  /// What each host's port has passed on of the transfers to the guest.
  private List<Long> transferredBytes() {
    return cluster.hosts().stream()
        .map(host -> SENT.matcher(tc("-s class show dev %s", host)).results().findFirst())
        .map(sent -> sent.orElseThrow(() -> new TestbedException("a port has lost its limit")))
        .map(sent -> Long.parseLong(sent.group(1)))
        .toList();
  }

  /// Ends the traffic, and adds this guest's verdict to that of the other one.
  ClusterSoak.Result finish(ClusterSoak.Result other) {
    List<String> wrong = new ArrayList<>(other.faults());
    String summary = other.summary() + "\n" + judge(wrong);
    return new ClusterSoak.Result(summary, other.steps(), other.packets(), wrong);
  }

  /// Adds what was wrong, and returns a line for people.
  private String judge(List<String> wrong) {
    if (!guest.machine().node().alive()) {
      wrong.add("the front-end of the per-NIC guest died");
      return "";
    }
    Traffic.Reports reports = probe.finish();
    long packets = 0;
    long lost = 0;
    long twice = 0;
    for (Calm calm : calms) {
      packets += calm.to.out() - calm.from.out() + calm.to.in() - calm.from.in();
      lost += reports.peer().lostWithin(calm.from.out(), calm.to.out());
      lost += reports.guest().lostWithin(calm.from.in(), calm.to.in());
      twice += reports.peer().duplicatedWithin(calm.from.out(), calm.to.out());
      twice += reports.guest().duplicatedWithin(calm.from.in(), calm.to.in());
    }
    transfers.forEach(transfer -> transfer.sender.signal("TERM"));
    long bytes = 0;
    boolean equal = true;
    for (Transfer transfer : transfers) {
      TcpReport received = report(transfer.receiver);
      equal &= report(transfer.sender).sameBytes(received);
      bytes += received.bytes();
    }
    if (lost + twice > 0) {
      wrong.add(
          "the per-NIC guest lost %d packets between the faults, and got %d twice"
              .formatted(lost, twice));
    }
    if (!equal) {
      wrong.add("TCP did not carry every byte of the per-NIC guest");
    }
    if (pooledCalms == 0) {
      wrong.add("the per-NIC guest never received through two ports at once");
    }
    return String.format(
        Locale.ROOT,
        "per-NIC guest: %d packets between the faults, %d lost, %d twice; pooled in %d of %d such"
            + " times; TCP: %,d bytes, SHA-256 %s",
        packets,
        lost,
        twice,
        pooledCalms,
        calms.size(),
        bytes,
        equal ? "equal" : "DIFFERENT");
  }

  private static TcpReport report(Job end) {
    end.awaitExit(PATIENCE);
    return TcpReport.parse(end.console().lines());
  }
}
