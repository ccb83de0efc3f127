package braid.ssi.bond;

import static braid.ssi.bond.NeighbourLab.HOST;
import static braid.ssi.bond.NeighbourLab.HOST_V4;
import static braid.ssi.bond.NeighbourLab.HOST_V6;
import static braid.ssi.bond.NeighbourLab.MS;
import static braid.ssi.bond.ReceiveBalanceTest.CONFIG;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.ssi.BondMode;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// No client keeps a wrong address: each kind of client holds an alias when each event happens.
class AliasEventsTest {
  private static final long NEIGHBOUR = 0x5254_0099_0001L;
  private static final BondConfig PLAIN = CONFIG.withMode(BondMode.ACTIVE_BACKUP);

  /// The aliases that the release 1f4ec5c8 computes for the host on the three members.
  private static final List<Long> RELEASED_ALIASES =
      List.of(0x922ec323680cL, 0x32e63cf8eff2L, 0x52bdb6b66eb9L);

  enum Kind {
    IPV4,
    IPV6,
    IN_VLAN,
    IGNORES_GRATUITOUS_ARP,
    ROUTER
  }

  enum Event {
    MIGRATION,
    MIGRATION_BEFORE_THE_OLD_PORT_CLOSES,
    STOP_AND_START_ELSEWHERE,
    STOP_AND_START_HERE,
    ADDRESS_MOVES_TO_A_NEIGHBOUR,
    ADDRESS_MOVES_TO_A_NEIGHBOUR_WHILE_THE_MODE_CHANGES,
    ADDRESS_MOVES_TO_THE_LAN,
    CHANGE_OF_MODE,
    LENDER_LOSES_CARRIER,
    LENDER_IS_REMOVED,
    FAILOVER,
    ORDERLY_RESTART,
    CRASH_AND_RESTART,
    CRASH_AND_RESTART_WITHOUT_POOLING,
    CRASH_AND_RESTART_AND_MIGRATION,
    HAND_OVER,
    TAKEOVER_FROM_THE_RELEASE_AND_MIGRATION
  }

  @RegisterExtension final Pools pools = new Pools(1024);
  private NeighbourLab lab;
  private String address;

  static Stream<Arguments> cases() {
    return Stream.of(BondMode.BALANCE_ALB, BondMode.FLOWLET)
        .flatMap(mode ->
            Arrays.stream(Event.values())
                .flatMap(event ->
                    Arrays.stream(Kind.values()).map(kind -> Arguments.of(mode, event, kind))));
  }

  @AfterEach
  void close() {
    lab.close();
  }

  @ParameterizedTest
  @MethodSource("cases")
  void everyClientReachesTheAddressAfterwards(BondMode mode, Event event, Kind kind) {
    BondConfig config = CONFIG.withMode(mode).withReceiveBalance(true);
    lab = new NeighbourLab(pools, config, 3, kind == Kind.IN_VLAN ? 7 : 0);
    lab.stations(6);
    lab.stations.forEach(station -> station.strict = kind == Kind.IGNORES_GRATUITOUS_ARP);
    lab.stations.forEach(station -> station.router = kind == Kind.ROUTER);
    address = kind == Kind.IPV6 ? HOST_V6 : HOST_V4;
    lab.load(address);
    assertThat(lab.cached(address)).filteredOn(mac -> mac != HOST).hasSizeGreaterThan(3);

    lab.loaded = null;
    happen(event, config);
    lab.pass(30 * MS);
    if (kind == Kind.IGNORES_GRATUITOUS_ARP && lab.owners.get(address) != HOST) {
      // Without pooling too, such a client learns of a new owner only by asking again.
      lab.stations.forEach(station -> station.cache.put(address, NEIGHBOUR));
    }
    check(event);
    lab.pass(5_000 * MS);
    check(event);
  }

  private void check(Event event) {
    if (event == Event.ADDRESS_MOVES_TO_THE_LAN) {
      assertThat(lab.cached(address)).containsOnly(NEIGHBOUR);
    } else {
      assertThat(Arrays.stream(lab.round(address)).sum()).isEqualTo(6);
    }
  }

  private void happen(Event event, BondConfig config) {
    switch (event) {
      case MIGRATION -> migrate();
      case MIGRATION_BEFORE_THE_OLD_PORT_CLOSES -> lab.arriveElsewhere();
      case STOP_AND_START_ELSEWHERE -> {
        stop();
        lab.arriveElsewhere();
      }
      case STOP_AND_START_HERE -> {
        stop();
        lab.hosts.add(HOST);
      }
      case ADDRESS_MOVES_TO_A_NEIGHBOUR -> neighbourTakesOver();
      case ADDRESS_MOVES_TO_A_NEIGHBOUR_WHILE_THE_MODE_CHANGES -> {
        lab.bond.reconfigure(PLAIN);
        lab.pass(MS);
        neighbourTakesOver();
        stop();
      }
      case ADDRESS_MOVES_TO_THE_LAN -> {
        lab.owners.put(address, NEIGHBOUR);
        lab.fromLan(announcement());
        lab.pass(MS);
        stop();
      }
      case CHANGE_OF_MODE -> {
        lab.bond.reconfigure(PLAIN);
        lab.pass(MS);
        assertThat(lab.cached(address)).containsOnly(HOST);
      }
      case LENDER_LOSES_CARRIER -> lab.carrier(1, false);
      case LENDER_IS_REMOVED -> assertThat(lab.bond.remove("m2")).isTrue();
      case FAILOVER -> lab.carrier(0, false);
      case ORDERLY_RESTART -> {
        lab.bond.pooling().suspend();
        lab.pass(MS);
        lab.bond.close();
        assertThat(lab.cached(address)).containsOnly(HOST);
        lab.start(config);
      }
      case CRASH_AND_RESTART -> lab.start(config);
      case CRASH_AND_RESTART_WITHOUT_POOLING -> {
        lab.start(PLAIN);
        sendUnchecked();
      }
      case CRASH_AND_RESTART_AND_MIGRATION -> {
        lab.start(config);
        lab.round(address);
        migrate();
      }
      case HAND_OVER -> {
        lab.bond.pooling().suspend();
        lab.loaded = address;
        lab.pass(3_000 * MS);
        assertThat(lab.cached(address)).as("any release serves these").containsOnly(HOST);
      }
      case TAKEOVER_FROM_THE_RELEASE_AND_MIGRATION -> {
        assertThat(lab.cached(address)).containsAll(RELEASED_ALIASES.subList(1, 3));
        lab.stations.getLast().cache.put(address, RELEASED_ALIASES.getFirst());
        lab.start(config);
        lab.round(address);
        migrate();
      }
    }
  }

  /// The first frame for an alias at a standby member is lost, and moves the alias.
  private void sendUnchecked() {
    lab.sends(announcementOf(HOST, "00000000000000000000ffff0a0000fe"));
    for (NeighbourLab.Station station : lab.stations) {
      station.sends(address);
      lab.pass(2 * MS);
    }
  }

  private void migrate() {
    lab.hosts.remove(HOST);
    lab.arriveElsewhere();
  }

  private void stop() {
    lab.hosts.remove(HOST);
    lab.pass(10_000 * MS);
  }

  private void neighbourTakesOver() {
    lab.hosts.add(NEIGHBOUR);
    lab.owners.put(address, NEIGHBOUR);
    lab.sends(announcement());
  }

  private byte[] announcement() {
    return announcementOf(NEIGHBOUR, address);
  }

  private static byte[] announcementOf(long mac, String ip) {
    String everyone = "ff020000000000000000000000000001";
    return ip.equals(HOST_V6)
        ? Neighbours.discovery(0x3333_0000_0001L, mac, ip, everyone, 136, ip, mac)
        : Neighbours.arp(Ethernet.BROADCAST, 1, mac, ip, 0, ip);
  }
}
