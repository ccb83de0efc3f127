package braid.daemon.host.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.kernel.filter.BridgeBypass;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import braid.kernel.net.Namespace;
import braid.kernel.net.Netlink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The monitor against the kernel, in a namespace with the bridge `br0` and its port `guest0`.
@Tag("real")
class HostMonitorTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  @TempDir Path folder;
  private Namespace host;
  private HostMonitor monitor;

  @BeforeEach
  void start() throws IOException {
    host = new Namespace("snapshot");
    host.exec("sysctl -qw net.ipv6.conf.default.disable_ipv6=1");
    batch("ip", Stream.of("link add br0 up type bridge"));
    batch("ip", port(0));
    host.exec("bridge fdb add 02:00:00:00:00:01 dev guest0 master static");
    monitor = host.run(HostMonitor::start).join();
    monitor.select(this, HostMonitorTest::guestPorts);
    awaitRead();
  }

  @AfterEach
  void stop() {
    monitor.close();
    host.close();
  }

  @Test
  void itFollowsAPortsIsolationWhicheverToolSetsIt() {
    assertThat(isolated()).isFalse();
    host.exec("bridge link set dev guest0 isolated on");
    assertThat(isolated()).isTrue();
    host.exec("ip link set guest0 mtu 1400");
    assertThat(isolated()).isTrue();
    host.exec("ip link set guest0 type bridge_slave isolated off");
    assertThat(isolated()).isFalse();
  }

  @Test
  void noEntryIsPutBackAtAPortThatDoesNotLearn() {
    assertThat(putBack(0x0200_0000_0002L)).isPositive();
    host.exec("bridge link set dev guest0 learning off");
    assertThat(putBack(0x0200_0000_0003L)).isZero();
  }

  private int putBack(long mac) {
    return host.run(
            () -> {
              try (Netlink netlink = new Netlink()) {
                Link port = netlink.requireLink("guest0");
                BridgeDatabase database = new BridgeDatabase(netlink, port.master());
                database.learn(new BridgeDatabase.FdbEntry(mac, 0, port.index()));
                return database.portOf(mac, 0);
              }
            })
        .join();
  }

  private boolean isolated() {
    HostSnapshot now = current();
    return now.details(now.link("guest0").orElseThrow()).isolated();
  }

  private static Set<Integer> guestPorts(HostSnapshot now) {
    return now.links().stream()
        .filter(link -> link.name().startsWith("guest") && link.master() != 0)
        .map(Link::index)
        .collect(Collectors.toSet());
  }

  private static Stream<String> port(int number) {
    return Stream.of(
        "link add guest%d up master br0 type veth peer name far%1$d".formatted(number),
        "link set far%d up".formatted(number));
  }

  private static Stream<String> entries(int port, int count, String kind) {
    return IntStream.range(0, count)
        .mapToObj(i ->
            "fdb add 06:00:%02x:%02x:%02x:%02x dev guest%d master %s"
                .formatted(port, i >> 16, i >> 8 & 0xff, i & 0xff, port, kind));
  }

  private void batch(String program, Stream<String> lines) throws IOException {
    host.exec(program + " -batch " + Files.write(folder.resolve("batch"), lines.toList()));
  }

  private HostSnapshot current() {
    return host.run(monitor::current).join();
  }

  private HostSnapshot awaitRead() {
    return await()
        .pollDelay(Duration.ZERO)
        .atMost(LONG)
        .until(this::current, now -> now.stations().read().equals(guestPorts(now)));
  }

  private List<Long> stations() {
    return current().stations().fdb().stream()
        .filter(entry -> entry.vlan() == 0)
        .map(BridgeDatabase.FdbEntry::mac)
        .toList();
  }

  private void assertSameAsTheKernel() {
    try (Netlink netlink = host.run(Netlink::new).join()) {
      // The kernel reports a carrier up to a second late.
      await()
          .pollDelay(Duration.ZERO)
          .atMost(LONG)
          .untilAsserted(() ->
              assertThat(current().links()).containsExactlyInAnyOrderElementsOf(netlink.links()));
      assertThat(current().addresses()).containsExactlyInAnyOrderElementsOf(netlink.addresses());
    }
  }

  /// Otherwise a bypass, which looks at the qdisc after each such change, would never come to rest.
  @Test
  void readingAQdiscIsNoChangeOfAPort() {
    host.exec("tc qdisc add dev guest0 clsact");
    Link port = monitor.current().link("guest0").orElseThrow();
    AtomicInteger changes = new AtomicInteger();
    monitor.onPortChange(this, changes::incrementAndGet);

    try (Netlink netlink = host.run(Netlink::new).join()) {
      assertThat(BridgeBypass.qdisc(netlink, port)).isEqualTo("clsact");
      monitor.current();
      assertThat(changes).hasValue(0);

      host.exec("tc qdisc delete dev guest0 clsact");
      assertThat(BridgeBypass.qdisc(netlink, port)).isEmpty();
      monitor.current();
      assertThat(changes).hasPositiveValue();
    }
  }

  @Test
  void aCallerSeesItsOwnChangesWithoutAFullRead() {
    host.exec("ip address add 10.9.0.2/24 dev br0");
    host.exec("ip link set guest0 mtu 1400");
    host.exec("ip link set br0 type bridge stp_state 1");

    HostSnapshot now = current();

    assertThat(now.addresses()).map(IpAddress::toString).contains("10.9.0.2/24");
    assertThat(now.link("guest0").orElseThrow().mtu()).isEqualTo(1400);
    assertThat(now.details(now.link("br0").orElseThrow()).spanningTree()).isTrue();
    host.exec("ip link delete br0");
    assertSameAsTheKernel();
    assertThat(stations()).isEmpty();
    assertThat(monitor.fullReads()).isEqualTo(1);
  }

  @Test
  void listenersHearOfChangesWithoutBeingAsked() {
    AtomicInteger calls = new AtomicInteger();
    monitor.onChange(calls::incrementAndGet);

    host.exec("ip link add br1 type bridge");

    await().atMost(LONG).until(() -> calls.get() > 0 && monitor.latest().link("br1").isPresent());
  }

  @Test
  void aDefaultRouteIsGoneWithItsAddressAlthoughTheKernelDoesNotSaySo() {
    host.exec("ip address add 10.9.0.2/24 dev br0");
    host.exec("ip neighbour add 10.9.0.1 lladdr 02:00:00:00:00:fe dev br0");
    host.exec("ip route add default via 10.9.0.1");
    assertThat(current().routes())
        .isEqualTo(
            new DefaultRoutes(
                List.of("br0"), Map.of("br0", 0x0a090001), Map.of("br0", 0x0200000000feL)));

    host.exec("ip neighbour replace 10.9.0.1 lladdr 02:00:00:00:00:ff dev br0");
    assertThat(current().routes().gatewayMacs()).containsValue(0x0200000000ffL);

    host.exec("ip address delete 10.9.0.2/24 dev br0");
    assertThat(current().routes()).isEqualTo(DefaultRoutes.NONE);
  }

  @Test
  void stationsAndGroupsFollowNotifications() throws IOException {
    assertThat(stations()).containsExactly(0x020000000001L);
    batch("ip", port(1));
    host.exec("bridge fdb add 02:00:00:00:00:02 dev guest1 master static");
    host.exec("bridge fdb del 02:00:00:00:00:01 dev guest0 master");
    host.exec("bridge mdb add dev br0 port guest1 grp 239.1.2.3 permanent");

    assertThat(stations()).containsExactly(0x020000000002L);
    assertThat(current().stations().mdb())
        .anyMatch(entry -> entry.group().getHostAddress().equals("239.1.2.3"));

    host.exec("ip link delete guest1");
    assertThat(stations()).isEmpty();
    assertThat(current().stations().mdb())
        .noneMatch(entry -> entry.group().getHostAddress().equals("239.1.2.3"));
    assertThat(monitor.portReads()).isEqualTo(1);
  }

  /// The permanent entries stand for those that a port has in each of its VLANs.
  @Test
  void trunkPortsAndLargeRoutingTablesCostNoReading() throws IOException {
    host.exec("ip address add 10.9.0.2/24 dev br0");
    batch("ip", IntStream.rangeClosed(1, 10).boxed().flatMap(HostMonitorTest::port));
    current();

    // The lock stops the monitor, so any notification that is not filtered out piles up.
    synchronized (monitor) {
      batch(
          "bridge",
          IntStream.rangeClosed(1, 10).boxed().flatMap(port -> entries(port, 4093, "permanent")));
      batch(
          "ip",
          IntStream.range(0, 20_000)
              .mapToObj(i -> "route add 11.0.%d.%d via 10.9.0.1".formatted(i >> 8, i & 0xff)));
    }

    assertThat(stations()).containsExactly(0x020000000001L);
    assertThat(monitor.fullReads()).isEqualTo(1);
    assertThat(monitor.portReads()).isEqualTo(1);
  }

  @Test
  void anOverflowBy200000StationsIsMendedInBoundedMemory() throws IOException {
    batch("ip", port(1));

    synchronized (monitor) {
      batch("bridge", entries(1, 200_000, "dynamic"));
      host.exec("bridge fdb add 02:00:00:00:00:02 dev guest0 master static");
      host.exec("bridge fdb del 02:00:00:00:00:01 dev guest0 master");
      host.exec("ip link add late type bridge");
      host.exec("ip address add 10.9.0.2/24 dev late");
    }

    assertThat(awaitRead().stations().fdb())
        .hasSizeBetween(StationCache.PORT_STATIONS_MAX, StationCache.PORT_STATIONS_MAX + 2);
    assertThat(stations()).contains(0x020000000002L).doesNotContain(0x020000000001L);
    assertSameAsTheKernel();
    assertThat(monitor.fullReads()).isEqualTo(2);
  }

  @Test
  void fiveHundredInterfacesComeAndGoWithoutATrace() throws IOException {
    batch(
        "ip",
        IntStream.rangeClosed(1, 250)
            .boxed()
            .flatMap(n -> Stream.concat(port(n), Stream.of("link set guest" + n + " group 7"))));
    batch("bridge", IntStream.rangeClosed(1, 250).boxed().flatMap(n -> entries(n, 1, "static")));
    assertThat(awaitRead().links()).hasSizeGreaterThan(500);
    assertThat(stations()).hasSize(251);

    host.exec("ip link delete group 7");

    assertSameAsTheKernel();
    HostSnapshot after = awaitRead();
    assertThat(after.details()).hasSameSizeAs(after.links());
    assertThat(stations()).containsExactly(0x020000000001L);
  }
}
