package braid.daemon.host.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.host.snapshot.StationCache.BridgePort;
import braid.kernel.net.BridgeDatabase.FdbEntry;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StationCacheTest {
  private static final int BRIDGE = 1;
  private static final int UPLINK = 2;

  private final StationCache cache = new StationCache();

  private static Set<BridgePort> ports(IntStream indexes) {
    return indexes.mapToObj(port -> new BridgePort(BRIDGE, port)).collect(Collectors.toSet());
  }

  private void join(IntStream indexes) {
    Set<BridgePort> ports = ports(indexes);
    cache.select(ports, ports.stream().map(BridgePort::port).collect(Collectors.toSet()));
  }

  private void report(int port, int count, boolean present) {
    for (long i = 0; i < count; i++) {
      cache.station(BRIDGE, new FdbEntry((long) port << 24 | i, 0, port), present);
    }
  }

  private long count(int port) {
    return cache.entries().fdb().stream().filter(entry -> entry.port() == port).count();
  }

  @Test
  void aStationFollowsItsMovesAndIsGoneWhenItMovesToTheUplink() {
    join(IntStream.of(3, 4));
    cache.station(BRIDGE, new FdbEntry(0xa, 20, 3), true);
    cache.station(BRIDGE, new FdbEntry(0xa, 30, 3), true);

    cache.station(BRIDGE, new FdbEntry(0xa, 20, 4), true);
    cache.station(BRIDGE, new FdbEntry(0xa, 30, UPLINK), true);
    cache.station(9, new FdbEntry(0xa, 20, 10), true);

    assertThat(cache.entries().fdb()).containsExactly(new FdbEntry(0xa, 20, 4));
    assertThat(cache.hasUnread()).isFalse();
  }

  @Test
  void notificationsThatComeDuringAReadingOutrankIt() {
    cache.select(ports(IntStream.of(3)), Set.of());
    cache.station(BRIDGE, new FdbEntry(0xd, 0, 3), true);
    BridgePort port = cache.beginRead().orElseThrow();
    cache.station(BRIDGE, new FdbEntry(0xa, 0, 3), false);
    cache.station(BRIDGE, new FdbEntry(0xb, 0, 3), true);
    assertThat(cache.entries().read()).isEmpty();

    cache.endRead(port, List.of(new FdbEntry(0xa, 0, 3), new FdbEntry(0xc, 0, 3)));

    assertThat(cache.entries().fdb()).extracting(FdbEntry::mac).containsOnly(0xbL, 0xcL);
    assertThat(cache.entries().read()).containsExactly(3);
  }

  @Test
  void anOverflowKeepsTheStationsAndSpoilsAReadingUnderWay() {
    cache.select(ports(IntStream.of(3)), Set.of());
    report(3, 5, true);
    BridgePort port = cache.beginRead().orElseThrow();

    cache.invalidate();
    assertThat(count(3)).isEqualTo(5);
    cache.endRead(port, List.of());

    assertThat(cache.beginRead()).contains(port);
  }

  @Test
  void floodsAreBoundedAndLeaveRoomForOtherPorts() {
    join(IntStream.range(3, 9));
    IntStream.range(3, 8).forEach(port -> report(port, 40_000, true));
    report(8, 3, true);

    assertThat(count(3)).isEqualTo(StationCache.PORT_STATIONS_MAX);
    assertThat(count(7)).isEqualTo(StationCache.PORT_STATIONS_LEAST);
    assertThat(count(8)).isEqualTo(3);
  }

  @Test
  void manyFloodedPortsReachTheTotalLimit() {
    join(IntStream.range(3, 503));
    IntStream.range(3, 503).forEach(port -> report(port, 400, true));

    assertThat(cache.entries().fdb()).hasSize(StationCache.STATIONS_MAX);
  }

  @Test
  void aPortThatWasFullIsReadAgainWhenItHasRoom() {
    join(IntStream.of(3));
    report(3, StationCache.PORT_STATIONS_MAX + 1, true);
    assertThat(cache.hasUnread()).isFalse();

    report(3, StationCache.PORT_STATIONS_MAX / 2, false);

    assertThat(cache.beginRead()).contains(new BridgePort(BRIDGE, 3));
  }
}
