package braid.bench;

import braid.bench.Comparison.Entrant;
import braid.bench.Comparison.Match;
import braid.bench.Comparison.Task;
import braid.vm.HugePages;
import braid.vm.JavaProcess;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.measure.Iperf;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

/// `bench gso`: TCP from one namespace to another through a virtio device, by iperf3.
/// ```
///   iperf3 ─ TAP ─ driver ── rings ── device ─ TAP ─ iperf3
///                  TapGuest           braid node             ours
///                  virtio-user        net_vhost              DPDK
///                  virtio-user        braid node             DPDK's driver on our node
/// ```
/// DPDK cuts TCP into packets, because its net_tap has no segmentation offload; ours passes the
/// kernel's frames of up to 64 KiB on.
final class GsoBench {
  private static final String HOST = "10.78.0.1";
  private static final String GUEST = "10.78.0.2";
  private static final String HOST_TAP = "brd-a0";
  private static final String GUEST_TAP = "guest0";
  private static final String HOST_MAC = "02:00:00:00:00:01";
  private static final int POLLERS = 3;

  private final TurnOptions options;
  private final PrintStream out;

  GsoBench(TurnOptions options, PrintStream out) {
    this.options = options;
    this.out = out;
  }

  /// Runs it.
  ///
  /// @return the exit code
  int run() throws IOException {
    return new Comparison("gso", options, out).run(this::start);
  }

  private List<Match> start(Testbed testbed) {
    testbed.own(new HugePages(POLLERS * Testpmd.HUGE_PAGES));
    List<Way> ways = List.of(ours(testbed), dpdk(testbed), mixed(testbed));
    return List.of(match("TCP from the guest", ways, false), match("TCP to the guest", ways, true));
  }

  private Match match(String name, List<Way> ways, boolean inward) {
    return new Match(
        List.of(new Task(name, "Gbit/s", "at least 4")),
        ways.stream().map(way -> Entrant.of(way.name, () -> measure(way, inward))).toList());
  }

  /// A chain from TAP to TAP, with addresses and an iperf3 server at its end.
  ///
  /// @param guest   where the client runs
  /// @param pollers that run only while it is measured
  private record Way(String name, Namespace guest, List<Testpmd> pollers) {}

  private static Way ours(Testbed testbed) {
    Namespace guest = testbed.namespace("ours-guest");
    Namespace host = testbed.namespace("ours-host");
    Path socket = node(testbed, host, "ours");
    List<String> line = JavaProcess.line(TapGuest.class, List.of(), socket.toString(), GUEST_TAP);
    testbed
        .own(PeerProcess.startPlain("guest", guest.within(line)))
        .await(TapGuest.READY, TapGuest.PATIENCE_SECONDS);
    return connect(testbed, new Way("Braid", guest, List.of()), host);
  }

  private static Way dpdk(Testbed testbed) {
    Namespace guest = testbed.namespace("dpdk-guest");
    Namespace host = testbed.namespace("dpdk-host");
    Path socket = testbed.directory().resolve("dpdk");
    Testpmd device =
        testbed.own(
            Testpmd.chain(
                host,
                Contest.DEVICE_CPU,
                Testpmd.vhost(socket, 0),
                Testpmd.tap(HOST_TAP, HOST_MAC)));
    Testpmd driver = virtioUser(testbed, guest, socket);
    return connect(testbed, new Way("DPDK", guest, List.of(device, driver)), host);
  }

  private static Way mixed(Testbed testbed) {
    Namespace guest = testbed.namespace("mixed-guest");
    Namespace host = testbed.namespace("mixed-host");
    Path socket = node(testbed, host, "mixed");
    List<Testpmd> pollers = List.of(virtioUser(testbed, guest, socket));
    return connect(testbed, new Way("DPDK's driver on Braid", guest, pollers), host);
  }

  private static Path node(Testbed testbed, Namespace host, String name) {
    Path socket = testbed.directory().resolve(name);
    testbed.own(NodeDevice.start(testbed.directory(), host, "tap:" + HOST_TAP, socket));
    return socket;
  }

  private static Testpmd virtioUser(Testbed testbed, Namespace guest, Path socket) {
    String user = Testpmd.user(socket, 0, RingKind.SPLIT);
    String tap = Testpmd.tap(GUEST_TAP, Testpmd.mac(0));
    return testbed.own(Testpmd.chain(guest, Contest.FRONT_CPU, user, tap));
  }

  private static Way connect(Testbed testbed, Way way, Namespace host) {
    way.guest.ip("link", "set", GUEST_TAP, "address", Testpmd.mac(0));
    way.guest.ip("link", "set", GUEST_TAP, "up");
    way.guest.address(GUEST_TAP, GUEST + "/24");
    host.ip("link", "set", HOST_TAP, "up");
    host.address(HOST_TAP, HOST + "/24");
    Iperf.serve(testbed, host);
    return way;
  }

  /// Gbit/s of payload.
  private double measure(Way way, boolean inward) {
    way.pollers.forEach(poller -> poller.command("start"));
    try {
      int seconds = (int) Math.max(1, Math.round(options.seconds()));
      return Iperf.run(way.guest, HOST, seconds, inward).total() / 1e3;
    } finally {
      way.pollers.forEach(poller -> poller.command("stop"));
    }
  }
}
