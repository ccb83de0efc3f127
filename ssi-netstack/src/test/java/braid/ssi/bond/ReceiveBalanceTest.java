package braid.ssi.bond;

import static braid.ssi.bond.NeighbourLab.HOST;
import static braid.ssi.bond.NeighbourLab.HOST_V4;
import static braid.ssi.bond.NeighbourLab.HOST_V6;
import static braid.ssi.bond.NeighbourLab.MS;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.ssi.BondMode;
import braid.ssi.monitor.Carrier;
import braid.ssi.pool.AliasAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReceiveBalanceTest {
  private static final long STRANGER = 0x5254_0099_0001L;
  private static final String STRANGER_V4 = "00000000000000000000ffff0a000063";
  static final BondConfig CONFIG =
      BondConfig.DEFAULT
          .withMode(BondMode.BALANCE_ALB)
          .withMonitors(Carrier.ONLY)
          .withHold(0, 0, 0);

  @RegisterExtension final Pools pools = new Pools(1024);
  private NeighbourLab lab;

  private NeighbourLab lab(int members, int stations) {
    return lab(CONFIG, members, stations, 0);
  }

  private NeighbourLab lab(BondConfig config, int members, int stations, int vlan) {
    lab = new NeighbourLab(pools, config, members, vlan);
    lab.stations(stations);
    return lab;
  }

  @AfterEach
  void close() {
    lab.close();
  }

  @ParameterizedTest
  @CsvSource({HOST_V4 + ",0", HOST_V4 + ",7", HOST_V6 + ",0", HOST_V6 + ",7"})
  void busyStationsAreSpreadWithinTwoSecondsAndComeBackAfterwards(String host, int vlan) {
    lab(CONFIG, 3, 9, vlan);
    lab.load(host);
    assertThat(lab.round(host)).containsExactly(3, 3, 3);
    lab.pass(20_000 * MS);
    assertThat(lab.counted("clients_told")).as("each moves once").isEqualTo(6);
    assertThat(lab.bond.pooling().explain("m1")).contains("receiving: carries busy traffic");
    lab.loaded = null;
    lab.pass(3_000 * MS);
    assertThat(lab.cached(host)).containsOnly(HOST);
    assertThat(lab.bond.pooling().explain("m1")).isEqualTo("not needed");
    assertThat(lab.counted("active_changes")).as("the first choice").isOne();
  }

  @Test
  void theLanSeesOnlyTheOwnAddressOfAQuietHostEvenInAFailover() {
    lab(3, 9);
    for (int second = 0; second < 70; second++) {
      lab.round(HOST_V4);
      lab.sends(Packets.done(Packets.ethernet(STRANGER, HOST, Ethernet.TYPE_IPV4)));
      lab.carrier(0, second != 40);
      lab.pass(1_000 * MS);
    }
    assertThat(lab.wire.stream().map(frame -> Packets.mac(frame, 6))).containsOnly(HOST);
    assertThat(lab.counted("clients_told")).isZero();
  }

  @Test
  void threeBusyStationsOfTwelveGetAPortEach() {
    lab(3, 12);
    lab.stations.forEach(station -> station.busy = lab.stations.indexOf(station) % 3 == 1);
    lab.stations.get(1).busy = false;
    lab.load(HOST_V4);
    assertThat(lab.round(HOST_V4)).containsExactly(10, 1, 1);
  }

  @Test
  void lateClientsGetAnEvenShare() {
    lab(3, 12);
    lab.stations.forEach(station -> station.busy = lab.stations.indexOf(station) < 3);
    lab.load(HOST_V4);
    lab.stations.forEach(station -> station.busy = true);
    lab.pass(4_000 * MS);
    assertThat(lab.round(HOST_V4)).containsExactly(4, 4, 4);
  }

  @Test
  void aLoneStationStays() {
    lab(3, 1);
    lab.load(HOST_V4);
    lab.pass(10_000 * MS);
    assertThat(lab.counted("clients_told")).isZero();
  }

  @Test
  void flowletDoesItWhenItIsAskedTo() {
    BondConfig flowlet = CONFIG.withMode(BondMode.FLOWLET);
    lab(flowlet, 2, 4, 0);
    lab.load(HOST_V4);
    assertThat(lab.cached(HOST_V4)).containsOnly(HOST);
    lab.bond.reconfigure(flowlet.withReceiveBalance(true));
    lab.pass(2_000 * MS);
    assertThat(lab.round(HOST_V4)).as("nobody had to ask").containsExactly(2, 2);
  }

  @ParameterizedTest
  @ValueSource(strings = {HOST_V4, HOST_V6})
  void whatGoesToADeadMemberArrivesAtOnce(String host) {
    lab(3, 12);
    lab.load(host);
    List<Long> before = lab.cached(host);
    lab.stations.forEach(station -> station.deaf = true);
    lab.carrier(1, false);
    lab.pass(2 * MS);
    // The announcement is out, and no station has learned anything yet.
    assertThat(lab.round(host)).containsExactly(8, 0, 4);
    assertThat(lab.cached(host)).isEqualTo(before);
    lab.stations.forEach(station -> station.deaf = false);
    lab.pass(500 * MS);
    assertThat(lab.cached(host)).filteredOn(mac -> mac == HOST).hasSize(8);
    lab.carrier(1, true);
    lab.pass(2_000 * MS);
    assertThat(lab.round(host)).containsExactly(4, 4, 4);
  }

  @Test
  void aDrainedMemberLosesItsClientsAndNoFrame() {
    lab(2, 6);
    lab.load(HOST_V4);
    assertThat(lab.round(HOST_V4)).containsExactly(3, 3);
    assertThat(lab.bond.drain("m1")).isTrue();
    for (int i = 0; i < 20; i++) {
      lab.round(HOST_V4);
    }
    assertThat(lab.round(HOST_V4)).containsExactly(6, 0);
  }

  @Test
  void broadcastsOfTheHostNeitherGatherTheClientsNorCauseAStorm() {
    lab(3, 9);
    lab.load(HOST_V4);
    for (int i = 0; i < 2_000; i++) {
      lab.sends(Neighbours.arp(Ethernet.BROADCAST, 1, HOST, HOST_V4, 0, STRANGER_V4));
      lab.pass(MS);
    }
    assertThat(lab.counted("clients_told")).isLessThan(100);
    lab.pass(15_000 * MS);
    assertThat(lab.round(HOST_V4)).doesNotContain(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {HOST_V4, HOST_V6})
  void aMovedStationThatAsksAgainIsToldItsAlias(String host) {
    lab(3, 3);
    lab.load(host);
    List<Long> before = lab.cached(host);
    lab.stations.forEach(station -> station.cache.clear());
    lab.round(host);
    assertThat(lab.cached(host)).isEqualTo(before).doesNotHaveDuplicates();
  }

  @Test
  void aFrameThatASwitchSendsEverywhereArrivesOnceAndTheSwitchLearnsAgain() {
    lab(3, 3);
    lab.load(HOST_V4);
    lab.loaded = null;
    lab.pass(10 * MS);
    lab.flush();
    int before = lab.got.size();
    long elsewhere = lab.counted("rx_drop_inactive");
    for (NeighbourLab.Station station : lab.stations) {
      station.sends(HOST_V4);
    }
    lab.pass(10 * MS);
    assertThat(lab.got).hasSize(before + 3);
    assertThat(lab.counted("rx_drop_inactive")).isEqualTo(elsewhere + 6);
    lab.round(HOST_V4);
    assertThat(lab.counted("rx_drop_inactive"))
        .as("sent everywhere no more")
        .isEqualTo(elsewhere + 6);
  }

  @Test
  void stationsWithStaticEntriesAreAskedRarely() {
    lab(3, 3);
    lab.meet(HOST_V4);
    lab.stations.forEach(station -> station.deaf = true);
    lab.load(HOST_V4);
    lab.pass(60_000 * MS);
    assertThat(lab.counted("clients_told")).isBetween(4L, 100L);
    assertThat(lab.round(HOST_V4)).containsExactly(3, 0, 0);
  }

  @Test
  void theClientsOfAHostThatRoutesAreSpreadToo() {
    lab(2, 2);
    lab.meet(HOST_V4);
    lab.loaded = STRANGER_V4;
    for (int i = 0; i < 200; i++) {
      lab.stations.forEach(station -> station.cache.put(STRANGER_V4, station.cache.get(HOST_V4)));
      lab.pass(10 * MS);
    }
    assertThat(lab.round(HOST_V4)).containsExactly(1, 1);
  }

  @Test
  void anAliasThatAnotherHostTakesAsItsOwnAddressIsGivenUp() {
    lab(2, 2);
    lab.load(HOST_V4);
    lab.hosts.add(lab.cached(HOST_V4).stream().filter(mac -> mac != HOST).findAny().orElseThrow());
    lab.pass(30 * MS);
    assertThat(lab.cached(HOST_V4)).containsOnly(HOST);
    lab.pass(30_000 * MS);
    assertThat(lab.stations).allMatch(station -> station.heard.size() <= 4);
  }

  @Test
  void otherStationsBehindTheHostAreLeftAlone() {
    lab(2, 1);
    NeighbourLab.Station station = lab.stations.getFirst();
    byte[] answer = Neighbours.arp(station.mac, 2, STRANGER, STRANGER_V4, station.mac, station.v4);
    lab.sends(answer);
    lab.turn();
    assertThat(lab.wire.getLast()).isEqualTo(answer);
    assertThat(station.cache).containsEntry(STRANGER_V4, STRANGER);
  }

  /// Offsets in an ARP reply: hardware type, protocol, both lengths.
  @ParameterizedTest
  @ValueSource(ints = {15, 17, 18, 19})
  void arpOfAnotherKindIsLeftAlone(int at) {
    lab(2, 1);
    NeighbourLab.Station station = lab.stations.getFirst();
    byte[] odd = Neighbours.arp(station.mac, 2, HOST, HOST_V4, station.mac, station.v4);
    odd[at]++;
    station.deaf = true;
    lab.sends(odd);
    lab.sends(Arrays.copyOf(odd, 30));
    lab.turn();
    assertThat(lab.wire).contains(odd, Arrays.copyOf(odd, 30));
    assertThat(lab.counted("clients_told")).isZero();
  }

  @Test
  void severalHostsAreToldApart() {
    lab(2, 4);
    lab.hosts.add(STRANGER);
    lab.owners.put(STRANGER_V4, STRANGER);
    lab.meet(STRANGER_V4);
    lab.load(HOST_V4);
    assertThat(lab.round(HOST_V4)).containsExactly(2, 2);
    assertThat(lab.round(STRANGER_V4)).containsExactly(4, 0);
  }

  /// Somebody in the LAN asks in the name of stations that do not exist, and sends from them to an
  /// alias. Another host answers stations that do not exist.
  @Test
  void inventedStationsNeitherDisplaceRealOnesNorCauseAStorm() {
    lab(2, 6);
    lab.hosts.add(STRANGER);
    lab.meet(HOST_V4);
    lab.loaded = HOST_V4;
    long alias = AliasAddress.of(HOST, AliasAddress.key(NeighbourLab.MEMBER + 1));
    for (int i = 0; i < 5_000; i++) {
      long mac = 0x0044_0000_0000L + i;
      String ip = "00000000000000000000ffff0a01%04x".formatted(i);
      lab.lan(Neighbours.arp(Ethernet.BROADCAST, 1, mac, ip, 0, HOST_V4), lab);
      ByteBuffer packet = Packets.ethernet(alias, mac + 0x1_0000, Ethernet.TYPE_IPV4);
      lab.lan(packet.putInt(26, i).putInt(30, Neighbours.v4(HOST_V4)).array(), lab);
      lab.sends(Neighbours.arp(mac, 2, STRANGER, STRANGER_V4, mac, ip));
      lab.pass(MS);
    }
    // The invented packets make the second port look faster.
    assertThat(lab.round(HOST_V4)[1]).isBetween(3, 4);
    assertThat(lab.counted("clients_told")).isLessThan(700);
    assertThat(lab.refusals).isEmpty();
  }
}
