package braid.vm.demo;

import braid.vm.Deadline;
import braid.vm.Guest;
import braid.vm.GuestFiles;
import braid.vm.Job;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.cluster.ClusterGuest;
import braid.vm.cluster.LanClient;
import braid.vm.measure.ReportLine;
import braid.vm.measure.TcpReport;
import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import braid.vm.wiring.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// Traffic between a guest and the peer in a LAN: numbered UDP packets and a TCP stream, each way.
/// All marks are taken at the peer, so that asking does not disturb the emulated guest.
final class GuestTraffic {
  private static final Duration STANDSTILL = Duration.ofMinutes(2);
  private static final Pattern PROGRESS = Pattern.compile("^progress ");
  private static final int UDP_PORT = 5000;
  private static final int TO_GUEST_PORT = 6000;
  private static final int TO_PEER_PORT = 6001;

  private static final String GUEST_SEED = "20091";
  private static final String PEER_SEED = "20092";

  /// The rate at which outages are measured.
  static final int FULL_RATE = UdpProbe.RATE;

  /// The result of a TCP stream.
  ///
  /// @param bytes  sent
  /// @param equal  the same number of bytes with the same SHA-256 arrived
  record Stream(String name, long bytes, boolean equal) {}

  private final Guest vm;
  private final UdpProbe udp;
  private final Job tcpSend;
  private final Job tcpReceive;

  /// Begins, and returns when both TCP streams carry data.
  ///
  /// @param prefix of the names of its logs
  /// @param vm     at [Topology#GUEST]
  /// @param lan    with [Topology#GATEWAY]
  /// @param rate   UDP packets a second, and kB/s of TCP
  GuestTraffic(Testbed testbed, String prefix, Guest vm, Namespace lan, int rate) {
    this(
        vm,
        rate,
        (log, arguments) -> testbed.start(prefix + log, lan, withProgram(arguments)),
        () ->
            UdpProbe.start(
                testbed,
                prefix + "peer-udp",
                vm,
                lan,
                Topology.GUEST,
                Topology.GATEWAY,
                UDP_PORT,
                rate));
  }

  /// Begins between alpha's guest and the gateway of a test cluster.
  GuestTraffic(ClusterGuest guest, LanClient gateway, int rate) {
    this(
        guest.vm(),
        rate,
        (_, arguments) -> gateway.start(("traffic " + arguments).split(" ", -1)),
        () ->
            UdpProbe.start(
                guest.vm(), gateway::start, Topology.GUEST, Topology.GATEWAY, UDP_PORT, rate));
  }

  /// @param peer starts the traffic program there, given the name of a log and the arguments
  private GuestTraffic(
      Guest vm, int rate, BiFunction<String, String, Job> peer, Supplier<UdpProbe> probe) {
    this.vm = vm;
    String send = "tcp-send %s %d 1000000000000 " + rate * 1000L + " %s";
    tcpReceive = peer.apply("peer-tcp-receive", "tcp-receive " + TO_PEER_PORT);
    tcpReceive.console().await(Pattern.compile("^listening"), STANDSTILL);
    inGuest("tcp-receive " + TO_GUEST_PORT, "tcp-receive");
    vm.check("until grep -q listening /tmp/tcp-receive.log; do sleep 0.1; done");
    inGuest(send.formatted(Topology.GATEWAY, TO_PEER_PORT, GUEST_SEED), "tcp-send");
    // Nothing floods the guest before it has connected. A JVM that has just started under emulation
    // may take a fifth of what is sent, and connect(2) gives up when three ARP answers are lost.
    tcpReceive.console().await(PROGRESS, STANDSTILL);
    tcpSend = peer.apply("peer-tcp-send", send.formatted(Topology.GUEST, TO_GUEST_PORT, PEER_SEED));
    tcpSend.console().await(PROGRESS, STANDSTILL);
    udp = probe.get();
  }

  private static List<String> withProgram(String arguments) {
    List<String> command = new ArrayList<>(List.of(GuestFiles.here().traffic().toString()));
    command.addAll(List.of(arguments.split(" ", -1)));
    return command;
  }

  private void inGuest(String arguments, String name) {
    vm.check(
        "traffic %s >/tmp/%s.log 2>&1 & echo $! >/tmp/%s.pid".formatted(arguments, name, name));
  }

  /// Where the UDP streams are now.
  UdpProbe.Mark mark() {
    return udp.mark();
  }

  /// Waits for the packets that show whether the UDP streams have recovered.
  Recovery awaitRecovery() {
    return Recovery.await(() -> List.of(mark()));
  }

  /// Waits until both TCP streams have carried this many bytes.
  ///
  /// @throws TestbedException when the slower one stands still for two minutes
  void awaitBytes(long bytes) {
    Deadline moves = Deadline.in(STANDSTILL);
    long carried = carried();
    while (carried < bytes) {
      Deadline.pause(Duration.ofMillis(200));
      long before = carried;
      carried = carried();
      if (carried > before) {
        moves = Deadline.in(STANDSTILL);
      } else if (moves.passed()) {
        throw new TestbedException(
            "TCP stands still at %d of %d bytes. The peer: %s, %s. The guest:%n%s"
                .formatted(
                    carried,
                    bytes,
                    tcpSend.console().tail(1),
                    tcpReceive.console().tail(1),
                    vm.check("tail -n 2 /tmp/tcp-send.log /tmp/tcp-receive.log")));
      }
    }
  }

  private long carried() {
    return Math.min(progress(tcpSend.console().lines()), progress(tcpReceive.console().lines()));
  }

  private static long progress(List<String> lines) {
    for (int i = lines.size() - 1; i >= 0; i--) {
      if (lines.get(i).startsWith("progress ")) {
        return ReportLine.parse(lines.get(i)).number("bytes");
      }
    }
    return 0;
  }

  /// Ends both TCP streams in order and compares the sent bytes with the received ones.
  List<Stream> endTcp() {
    vm.check("kill -TERM $(cat /tmp/tcp-send.pid)");
    tcpSend.signal("TERM");
    tcpSend.awaitExit(STANDSTILL);
    tcpReceive.awaitExit(STANDSTILL);
    return List.of(
        stream("guest to LAN", inGuest("tcp-send"), TcpReport.parse(tcpReceive.console().lines())),
        stream("LAN to guest", TcpReport.parse(tcpSend.console().lines()), inGuest("tcp-receive")));
  }

  private TcpReport inGuest(String name) {
    String log = "/tmp/" + name + ".log";
    String said = vm.check("until grep -q ^tcp " + log + "; do sleep 0.1; done; cat " + log);
    return TcpReport.parse(said.lines().toList());
  }

  private static Stream stream(String name, TcpReport sent, TcpReport received) {
    return new Stream(name, sent.bytes(), sent.sameBytes(received));
  }

  /// Ends the UDP streams.
  ///
  /// @return both ends' reports: losses of a direction are in that of its receiver
  Traffic.Reports endUdp() {
    return udp.finish();
  }
}
