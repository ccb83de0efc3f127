package braid.ssi.bond;

import static braid.ssi.bond.NeighbourLab.HOST;
import static braid.ssi.bond.NeighbourLab.HOST_V4;
import static braid.ssi.bond.NeighbourLab.HOST_V6;
import static braid.ssi.bond.NeighbourLab.MS;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.ssi.bond.NeighbourLab.Request;
import braid.ssi.pool.AliasAddress;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Pooling at a switch that drops the aliases, and shuts a port down if it sends much ARP.
class ArpInspectionTest {
  private static final int CLIENTS = 18;

  @RegisterExtension final Pools pools = new Pools(1024);
  private NeighbourLab lab;

  @BeforeEach
  void open() {
    lab = new NeighbourLab(pools, ReceiveBalanceTest.CONFIG, 3, 0);
    lab.stations(CLIENTS);
  }

  @AfterEach
  void close() {
    lab.close();
  }

  private List<Request> requestsAt(int member) {
    return lab.requests.stream().filter(request -> request.member() == member).toList();
  }

  private void assertAtMostTwoRequestsASecond(int member) {
    List<Request> sent = requestsAt(member);
    for (int i = 2; i < sent.size(); i++) {
      assertThat(sent.get(i).at() - sent.get(i - 2).at()).isGreaterThan(1_000 * MS);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {HOST_V4, HOST_V6})
  void aPortIsTriedWithOneClientAfterAnotherAndEverMoreRarely(String host) {
    lab.inspected.addAll(List.of(0, 1, 2));
    lab.load(host);
    lab.pass(38_000 * MS);
    for (int member = 0; member < 3; member++) {
      assertAtMostTwoRequestsASecond(member);
    }
    List<Request> sent = requestsAt(1);
    assertThat(sent).hasSizeBetween(6, 10);
    for (int i = 4; i < sent.size(); i += 2) {
      assertThat(sent.get(i).to()).isNotEqualTo(sent.get(i - 2).to());
      assertThat(sent.get(i).at() - sent.get(i - 2).at())
          .isGreaterThan(sent.get(i - 2).at() - sent.get(i - 4).at());
    }
    assertThat(lab.bond.pooling().explain("m1")).contains("receiving: not used: no client has");
    assertThat(lab.round(host)).containsExactly(CLIENTS, 0, 0);
  }

  @Test
  void clientsThatFollowOnOnePortDoNotLiftTheLimitOfAnother() {
    lab.inspected.add(2);
    lab.load(HOST_V4);
    lab.pass(20_000 * MS);
    assertAtMostTwoRequestsASecond(2);
    assertThat(lab.round(HOST_V4)[1]).isGreaterThan(CLIENTS / 4);
  }

  @Test
  void theLimitReturnsWhenNoClientHasFollowedForAWhile() {
    lab.load(HOST_V4);
    lab.loaded = null;
    lab.pass(15_000 * MS);
    lab.requests.clear();
    lab.inspected.addAll(List.of(0, 1, 2));
    lab.load(HOST_V4);
    lab.pass(5_000 * MS);
    assertThat(requestsAt(1)).isNotEmpty();
    for (int member = 0; member < 3; member++) {
      assertAtMostTwoRequestsASecond(member);
    }
  }

  @Test
  void aClientOnTrialThatAsksForTheHostGetsAnAnswerThatPasses() {
    lab.inspected.addAll(List.of(0, 1, 2));
    lab.meet(HOST_V4);
    lab.loaded = HOST_V4;
    for (int i = 0; i < 2_000 && lab.requests.isEmpty(); i++) {
      lab.pass(MS);
    }
    assertThat(lab.requests).isNotEmpty();
    lab.stations.forEach(station -> station.cache.clear());
    lab.round(HOST_V4);
    assertThat(lab.cached(HOST_V4)).containsOnly(HOST);
  }

  @Test
  void inventedUsersOfAnAliasDoNotLiftTheLimit() {
    lab.meet(HOST_V4);
    long alias = AliasAddress.of(HOST, AliasAddress.key(NeighbourLab.MEMBER + 1));
    for (int i = 0; i < 3_000; i++) {
      ByteBuffer packet = Packets.ethernet(alias, 0x0044_0000_0000L + i, Ethernet.TYPE_IPV4);
      lab.lan(packet.putInt(26, i).putInt(30, Neighbours.v4(HOST_V4)).array(), lab);
      lab.pass(MS);
    }
    assertThat(requestsAt(0)).isNotEmpty();
    assertAtMostTwoRequestsASecond(0);
  }
}
