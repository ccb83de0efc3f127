package braid.bench;

import braid.bench.Comparison.Entrant;
import braid.bench.Comparison.Match;
import braid.bench.Comparison.Task;
import braid.vm.Deadline;
import braid.vm.HugePages;
import braid.vm.Namespace;
import braid.vm.Testbed;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// `bench uplink`: frames between a guest (DPDK's virtio-user in each case) and a kernel's
/// interface.
/// ```
///   guest ── rings ── device ─ TAP                    braid node, or net_vhost and net_tap
///   guest ── rings ── device ─ packet socket ─ veth   braid node, or net_vhost and net_af_packet
/// ```
/// From the guest: what the interface has received. To the guest: what testpmd has received of UDP
/// that the kernel sends as fast as it can.
final class UplinkBench {
  private static final int[] SIZES = {64, 1500};
  private static final int UDP_HEADERS = 14 + 20 + 8;
  private static final int POLLERS = 6;
  private static final int SETTLE_MILLIS = 200;

  /// A node compiles its data path with C2 only after some seconds of traffic.
  private static final Duration WARM_UP = Duration.ofSeconds(12);

  /// What testpmd sends to and from unless told otherwise.
  private static final String KERNEL = "198.18.0.2";

  private static final String GUEST = "198.18.0.1";
  private static final String MAC = "02:00:00:00:00:01";
  private static final String INTERFACE = "up0";

  private final TurnOptions options;
  private final PrintStream out;

  UplinkBench(TurnOptions options, PrintStream out) {
    this.options = options;
    this.out = out;
  }

  /// Runs it.
  ///
  /// @return the exit code
  int run() throws IOException {
    return new Comparison("uplink", options, out).run(this::start);
  }

  private List<Match> start(Testbed testbed) throws IOException {
    testbed.own(new HugePages(POLLERS * Testpmd.HUGE_PAGES));
    Path flood = CProgram.udpTunnel(testbed.directory());
    List<Uplink> taps = List.of(braidTap(testbed), dpdkTap(testbed));
    List<Uplink> sockets = List.of(braidSocket(testbed), dpdkSocket(testbed));
    warmUp(taps.getFirst(), flood);
    warmUp(sockets.getFirst(), flood);
    List<Match> all = new ArrayList<>();
    for (int size : SIZES) {
      ToDoubleFunction<Uplink> toKernel = uplink -> toKernel(uplink, size);
      ToDoubleFunction<Uplink> toGuest = uplink -> toGuest(uplink, size, flood);
      all.add(match("guest to TAP, " + size + " B", "at least 1.3", taps, toKernel));
      all.add(match("TAP to guest, " + size + " B", "at least 3", taps, toGuest));
      all.add(match("guest to veth, " + size + " B", "", sockets, toKernel));
      all.add(match("veth to guest, " + size + " B", "", sockets, toGuest));
    }
    return all;
  }

  private void warmUp(Uplink ours, Path flood) {
    Deadline end = Deadline.in(WARM_UP);
    while (!end.passed()) {
      toKernel(ours, SIZES[0]);
      toGuest(ours, SIZES[0], flood);
    }
  }

  private static Match match(
      String name, String goal, List<Uplink> uplinks, ToDoubleFunction<Uplink> measure) {
    return new Match(
        List.of(new Task(name, "Mpps", goal)),
        uplinks.stream()
            .map(uplink -> Entrant.of(uplink.name, () -> measure.applyAsDouble(uplink)))
            .toList());
  }

  /// A guest and its way to an interface.
  ///
  /// @param kernel where [#INTERFACE] is, with the kernel's address
  /// @param device DPDK's, which polls only while it is measured; null for ours
  /// @param guest  virtio-user
  private record Uplink(String name, Namespace kernel, @Nullable Testpmd device, Testpmd guest) {
    /// Starts the guest, and gives the interface its addresses.
    static Uplink of(
        Testbed testbed, String name, Namespace kernel, @Nullable Testpmd device, Path socket) {
      String user = Testpmd.user(socket, 0, RingKind.SPLIT);
      Testpmd guest = testbed.own(Testpmd.chain(kernel, Contest.FRONT_CPU, user));
      guest.command("set eth-peer 0 " + MAC);
      kernel.ip("link", "set", INTERFACE, "address", MAC);
      kernel.ip("link", "set", INTERFACE, "up");
      kernel.address(INTERFACE, KERNEL + "/24");
      kernel.ip("neighbour", "replace", GUEST, "lladdr", Testpmd.mac(0), "dev", INTERFACE);
      return new Uplink(name, kernel, device, guest);
    }

    void start(String mode) {
      guest.command("set fwd " + mode);
      if (device != null) {
        device.command("start");
      }
      guest.command("start");
      Side.sleep(SETTLE_MILLIS);
    }

    void stop() {
      guest.command("stop");
      if (device != null) {
        device.command("stop");
      }
    }

    long received() {
      return Long.parseLong(
          kernel.run("cat", "/sys/class/net/" + INTERFACE + "/statistics/rx_packets").strip());
    }
  }

  private static Uplink braidTap(Testbed testbed) {
    Namespace kernel = testbed.namespace("braid-tap");
    return braid(testbed, "Braid, TAP", kernel, kernel, "tap:" + INTERFACE);
  }

  private static Uplink braidSocket(Testbed testbed) {
    Namespace kernel = testbed.namespace("braid-veth");
    Namespace host = testbed.namespace("braid-packet");
    kernel.veth(INTERFACE, host, INTERFACE);
    return braid(testbed, "Braid, packet socket", kernel, host, "packet:" + INTERFACE);
  }

  private static Uplink braid(
      Testbed testbed, String name, Namespace kernel, Namespace host, String nic) {
    Path socket = testbed.directory().resolve(host.name());
    testbed.own(NodeDevice.start(testbed.directory(), host, nic, socket));
    return Uplink.of(testbed, name, kernel, null, socket);
  }

  private static Uplink dpdkTap(Testbed testbed) {
    Namespace kernel = testbed.namespace("dpdk-tap");
    return dpdk(testbed, "net_vhost, net_tap", kernel, kernel, Testpmd.tap(INTERFACE, MAC));
  }

  private static Uplink dpdkSocket(Testbed testbed) {
    Namespace kernel = testbed.namespace("dpdk-veth");
    Namespace host = testbed.namespace("dpdk-packet");
    kernel.veth(INTERFACE, host, INTERFACE);
    return dpdk(testbed, "net_vhost, net_af_packet", kernel, host, Testpmd.packet(INTERFACE));
  }

  private static Uplink dpdk(
      Testbed testbed, String name, Namespace kernel, Namespace host, String port) {
    Path socket = testbed.directory().resolve(host.name());
    String vhost = Testpmd.vhost(socket, 0);
    Testpmd device = testbed.own(Testpmd.chain(host, Contest.DEVICE_CPU, vhost, port));
    return Uplink.of(testbed, name, kernel, device, socket);
  }

  /// Mpps that the interface has received.
  private double toKernel(Uplink uplink, int bytes) {
    uplink.guest.command("set txpkts " + bytes);
    uplink.start("txonly");
    long before = uplink.received();
    long began = System.nanoTime();
    Side.sleep((int) (options.seconds() * 1000));
    long after = uplink.received();
    long ended = System.nanoTime();
    uplink.stop();
    return (after - before) * 1e3 / (ended - began);
  }

  /// Mpps that testpmd has received.
  private double toGuest(Uplink uplink, int bytes, Path flood) {
    uplink.start("rxonly");
    String payload = Integer.toString(bytes - UDP_HEADERS);
    String seconds = String.format(Locale.ROOT, "%.1f", options.seconds());
    uplink.guest.rxPps();
    uplink.kernel.run(flood.toString(), "send", GUEST, "9", payload, seconds);
    double pps = uplink.guest.rxPps();
    uplink.stop();
    return pps / 1e6;
  }
}
