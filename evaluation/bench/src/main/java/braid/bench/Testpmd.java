package braid.bench;

import braid.vm.Namespace;
import braid.vm.Testbed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One `dpdk-testpmd`: Debian's stock package, driven by its prompt.
///
/// The main thread and the polling one sit on the same processor (testpmd wants two); the main one
/// sleeps on standard input. Memory is one file, so that the vhost-user memory table stays small.
final class Testpmd implements Side.Driver {
  /// Huge pages of 2 MiB that one process needs.
  static final int HUGE_PAGES = 64;

  private static final Pattern PROMPT = Pattern.compile("testpmd> ");
  private static final Pattern RX_PPS = Pattern.compile("Rx-pps:\\s+(\\d+)");
  private static final Pattern VERSION = Pattern.compile("RTE Version: 'DPDK (\\d\\d)\\.(\\d\\d)");
  private static final int MAC_LAST = 0x4410;

  /// The thread of lcore 1, as DPDK 20 to 21, 22 to 23 and 24 name it.
  private static final String POLLER = "(lcore-worker-|rte-worker-|dpdk-worker)1";

  private final PeerProcess child;
  private final long poller;
  private final int ports;
  private int firstPort;
  private int size;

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
    List<String> devices = new ArrayList<>();
    for (Path socket : sockets) {
      devices.add(vhost(socket, devices.size()));
    }
    return new Testpmd(
        PeerProcess.start("net_vhost testpmd", line(cpu, devices, List.of(), List.of())),
        sockets.size(),
        cpu);
  }

  /// The address of the driver side's port `i`.
  static String mac(int i) {
    return "00:11:22:33:%02x:%02x".formatted((MAC_LAST + i) >> 8, (MAC_LAST + i) & 0xff);
  }

  /// The driver side: a virtio-user with rings of 256 for each of `sockets`, to which it connects.
  /// Of two, each sends to the other.
  static Testpmd virtioUser(List<Path> sockets, int cpu, RingKind ring) {
    List<String> devices = new ArrayList<>();
    for (Path socket : sockets) {
      devices.add(user(socket, devices.size(), ring));
    }
    List<String> eal =
        List.of("--log-level=pmd.net.virtio.init:info", "--force-max-simd-bitwidth=512");
    Testpmd testpmd =
        new Testpmd(
            PeerProcess.start("virtio-user testpmd", line(cpu, devices, eal, RINGS)),
            sockets.size(),
            cpu);
    for (int i = 0; sockets.size() > 1 && i < sockets.size(); i++) {
      testpmd.command("set eth-peer %d %s".formatted(i, mac(sockets.size() - 1 - i)));
    }
    return testpmd;
  }

  /// The device side for a bond: each net_vhost returns its own frames, with the addresses swapped.
  static Testpmd swappingNetVhost(List<Path> sockets, int cpu) {
    List<String> devices = new ArrayList<>();
    sockets.forEach(socket -> devices.add(vhost(socket, devices.size())));
    List<String> line = line(cpu, devices, List.of(), List.of("--port-topology=loop"));
    Testpmd testpmd =
        new Testpmd(PeerProcess.start("net_vhost testpmd", line), sockets.size(), cpu);
    testpmd.command("set fwd macswap");
    return testpmd;
  }

  /// The driver side as net_bonding in active-backup over two virtio-users with packed rings. It
  /// swaps the addresses too.
  static Testpmd bonding(Path first, Path second, int cpu) {
    List<String> devices =
        List.of(user(first, 0, RingKind.PACKED), user(second, 1, RingKind.PACKED), bond());
    List<String> options = new ArrayList<>(RINGS);
    options.addAll(List.of("--portmask=0x4", "--port-topology=loop"));
    List<String> line = line(cpu, devices, List.of("--force-max-simd-bitwidth=512"), options);
    Testpmd testpmd = new Testpmd(PeerProcess.start("net_bonding testpmd", line), 3, cpu);
    testpmd.firstPort = 2;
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

  /// net_bonding in active-backup over the first two virtio-users, for the installed DPDK.
  static String bond() {
    String said = Testbed.run(List.of("dpdk-testpmd", "-v", "-h"));
    Matcher version = VERSION.matcher(said);
    if (!version.find()) {
      throw new IllegalStateException("dpdk-testpmd did not print its version:\n" + said);
    }
    // DPDK 23.11 renamed this key, and no version takes both names.
    String key = Integer.parseInt(version.group(1) + version.group(2)) < 2311 ? "slave" : "member";
    return "net_bonding0,mode=1,%s=net_virtio_user0,%s=net_virtio_user1,primary=net_virtio_user0"
        .formatted(key, key);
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

  private static final List<String> RINGS = List.of("--txd=256", "--rxd=256");

  private static List<String> line(
      int cpu, List<String> devices, List<String> eal, List<String> rings) {
    List<String> line = new ArrayList<>();
    String cores = "0@" + cpu + ",1@" + cpu;
    line.addAll(List.of("stdbuf", "-oL", "dpdk-testpmd", "--lcores", cores, "-n", "4"));
    line.addAll(List.of("--no-pci", "--in-memory", "--single-file-segments", "-m", "128"));
    line.add("--no-telemetry");
    devices.forEach(device -> line.addAll(List.of("--vdev", device)));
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
  public void start(int bytes) {
    if (bytes != size) {
      command("set txpkts " + bytes);
      size = bytes;
    }
    command("start tx_first 32");
  }

  @Override
  public void stop() {
    command("stop");
  }

  /// By all ports.
  @Override
  public double rxPps() {
    double sum = 0;
    for (int i = firstPort; i < ports; i++) {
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
