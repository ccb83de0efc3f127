package braid.bench;

import braid.ssi.BondMode;
import braid.vm.Namespace;
import braid.vm.Testbed;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// One `dpdk-testpmd`: Debian's stock package, driven by its prompt.
///
/// The main thread and the polling one sit on the same processor (testpmd wants two); the main one
/// sleeps on standard input. Memory is one file, so that the vhost-user memory table stays small.
final class Testpmd implements Side.Subject {
  /// Huge pages of 2 MiB that one process needs.
  static final int HUGE_PAGES = 64;

  /// Without it a virtio-user does not use AVX-512.
  static final String WIDE_VECTORS = "--force-max-simd-bitwidth=512";

  private static final Pattern PROMPT = Pattern.compile("testpmd> ");
  private static final Pattern RX_PPS = Pattern.compile("Rx-pps:\\s+(\\d+)");
  private static final Pattern VERSION = Pattern.compile("RTE Version: 'DPDK (\\d\\d)\\.(\\d\\d)");
  private static final long FIRST_MAC = 0x0011_2233_4410L;

  /// The thread of lcore 1, as DPDK 20 to 21, 22 to 23 and 24 name it.
  private static final String POLLER = "(lcore-worker-|rte-worker-|dpdk-worker)1";

  private final PeerProcess child;
  private final long poller;
  private final int ports;

  private Testpmd(PeerProcess child, int ports, int cpu) {
    this.ports = ports;
    this.child = child;
    child.await(PROMPT, 30);
    this.poller = child.pin(POLLER, cpu);
    command("set fwd io");
  }

  /// The device side: a net_vhost for each of `sockets`, on which it listens. One returns its
  /// frames, two forward to each other.
  static Testpmd netVhost(List<Path> sockets, int cpu) {
    List<String> line = line(cpu, vhosts(sockets), List.of(), List.of());
    return new Testpmd(PeerProcess.start("net_vhost testpmd", line), sockets.size(), cpu);
  }

  /// The address of the driver side's port `i`.
  static long address(int i) {
    return FIRST_MAC + i;
  }

  /// The same as text.
  static String mac(int i) {
    return HexFormat.ofDelimiter(":")
        .formatHex(ByteBuffer.allocate(8).putLong(address(i)).array(), 2, 8);
  }

  /// The driver side: a virtio-user with rings of 256 for each of `sockets`, to which it connects.
  static Testpmd virtioUser(List<Path> sockets, int cpu, RingKind ring) {
    List<String> line = line(cpu, users(sockets, ring), List.of(WIDE_VECTORS), RINGS);
    return new Testpmd(PeerProcess.start("virtio-user testpmd", line), sockets.size(), cpu);
  }

  /// The driver side as net_bonding over a virtio-user for each of `sockets`. It returns its frames
  /// with the addresses swapped.
  ///
  /// @param mode active-backup or balance-alb
  static Testpmd bonding(List<Path> sockets, int cpu, RingKind ring, BondMode mode) {
    List<String> devices = new ArrayList<>(users(sockets, ring));
    devices.add(bond(mode, sockets.size()));
    List<String> options = new ArrayList<>(RINGS);
    options.addAll(List.of("--portlist=" + sockets.size(), "--port-topology=loop"));
    List<String> line = line(cpu, devices, List.of(WIDE_VECTORS), options);
    Testpmd testpmd =
        new Testpmd(PeerProcess.start("net_bonding testpmd", line), devices.size(), cpu);
    testpmd.command("set fwd macswap");
    return testpmd;
  }

  /// A link of a chain through the kernel, which forwards between its two devices; or with one the
  /// end of a chain. Its poller has no more right to the processor than the kernel's threads.
  ///
  /// @param space   where the interfaces of its devices are
  /// @param devices for instance [#vhost], [#user], [#tap]
  static Testpmd chain(Namespace space, int cpu, String... devices) {
    List<String> line = space.within(line(cpu, List.of(devices), List.of(), List.of()));
    return new Testpmd(PeerProcess.startPlain("testpmd", line), devices.length, cpu);
  }

  /// net_bonding over the first virtio-users, for the installed DPDK.
  ///
  /// @param mode active-backup or balance-alb
  static String bond(BondMode mode, int members) {
    String said = Testbed.run(List.of("dpdk-testpmd", "-v", "-h"));
    Matcher version = VERSION.matcher(said);
    if (!version.find()) {
      throw new IllegalStateException("dpdk-testpmd did not print its version:\n" + said);
    }
    // DPDK 23.11 renamed this key, and no version takes both names.
    String key = Integer.parseInt(version.group(1) + version.group(2)) < 2311 ? "slave" : "member";
    return IntStream.range(0, members)
        .mapToObj(i -> key + "=net_virtio_user" + i)
        .collect(
            Collectors.joining(
                ",",
                "net_bonding0,mode=%d,".formatted(mode == BondMode.BALANCE_ALB ? 6 : 1),
                ",primary=net_virtio_user0"));
  }

  /// A TAP that DPDK makes.
  static String tap(String name, String mac) {
    return "net_tap0,iface=%s,mac=%s".formatted(name, mac);
  }

  /// An interface that is there, by a packet socket.
  static String packet(String name) {
    return "net_af_packet0,iface=%s,qdisc_bypass=1,blocksz=65536,framesz=2048,framecnt=1024"
        .formatted(name);
  }

  /// The device side as a DPDK port.
  static String vhost(Path socket, int i) {
    return "net_vhost%d,iface=%s,queues=1".formatted(i, socket);
  }

  /// The driver side as a DPDK port.
  static String user(Path socket, int i, RingKind ring) {
    return "net_virtio_user%d,mac=%s,path=%s,queues=1,queue_size=256,%s"
        .formatted(i, mac(i), socket, ring.properties);
  }

  static List<String> vhosts(List<Path> sockets) {
    return IntStream.range(0, sockets.size()).mapToObj(i -> vhost(sockets.get(i), i)).toList();
  }

  static List<String> users(List<Path> sockets, RingKind ring) {
    return IntStream.range(0, sockets.size()).mapToObj(i -> user(sockets.get(i), i, ring)).toList();
  }

  /// The options of a DPDK program with these ports, except for its processors.
  static List<String> eal(List<String> devices) {
    List<String> eal = new ArrayList<>(List.of("-n", "4", "--no-pci", "--no-telemetry"));
    eal.addAll(List.of("--in-memory", "--single-file-segments", "-m", "128"));
    devices.forEach(device -> eal.addAll(List.of("--vdev", device)));
    return eal;
  }

  private static final List<String> RINGS = List.of("--txd=256", "--rxd=256");

  private static List<String> line(
      int cpu, List<String> devices, List<String> eal, List<String> rings) {
    List<String> line = new ArrayList<>();
    String cores = "0@" + cpu + ",1@" + cpu;
    line.addAll(List.of("stdbuf", "-oL", "dpdk-testpmd", "--lcores", cores));
    line.addAll(eal(devices));
    line.addAll(eal);
    line.addAll(List.of("--", "-i", "--total-num-mbufs=16384"));
    line.addAll(rings);
    return line;
  }

  /// Runs one command and waits for the next prompt.
  void command(String command) {
    child.say(command);
    child.await(PROMPT, 10);
  }

  @Override
  public void start() {
    command("start");
  }

  @Override
  public void stop() {
    command("stop");
  }

  /// Frames that all ports have received per second since the last call.
  double rxPps() {
    double sum = 0;
    for (int i = 0; i < ports; i++) {
      child.say("show port stats " + i);
      Matcher matcher = child.await(RX_PPS, 10);
      child.await(PROMPT, 10);
      sum += Double.parseDouble(matcher.group(1));
    }
    return sum;
  }

  @Override
  public long pollerNanos() {
    return child.runNanos(poller);
  }

  @Override
  public void close() {
    try {
      child.say("quit");
    } catch (IllegalStateException e) {
      // It has ended already.
    }
    child.close();
  }
}
