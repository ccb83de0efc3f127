package braid.ssi.bond;

import static braid.ssi.bond.NeighbourLab.HOST;
import static braid.ssi.bond.NeighbourLab.HOST_V4;
import static braid.ssi.bond.NeighbourLab.MS;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.pipe.PipePort;
import braid.port.time.SimClock;
import braid.ssi.monitor.ArpLimiter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The ARP requests of several pooling bonds at one port.
class SharedArpLimitTest {
  private static final int BONDS = 8;

  @RegisterExtension final Pools pools = new Pools(1024);
  private final SimClock clock = new SimClock(0);
  private final PipePort device = new PipePort("nic", "wire", 256);
  private final Frame[] batch = new Frame[BONDS];
  private final List<byte[]> trials = new ArrayList<>();
  private final ArpLimiter port = new ArpLimiter(device, pools.control, clock);

  /// Records what a bond sends to a switch that drops its aliases.
  @BeforeEach
  void recordTrials() {
    NeighbourLab lab = new NeighbourLab(pools, ReceiveBalanceTest.CONFIG, 2, 0);
    lab.stations(6);
    lab.inspected.addAll(List.of(0, 1));
    lab.load(HOST_V4);
    lab.pass(8_000 * MS);
    lab.wire.stream()
        .filter(frame -> Packets.type(frame) == Ethernet.TYPE_ARP && frame[21] == 1)
        .filter(frame -> Packets.mac(frame, 0) != Ethernet.BROADCAST)
        .forEach(trials::add);
    lab.close();
  }

  private byte[] request(boolean alias) {
    return trials.stream()
        .filter(frame -> (Packets.mac(frame, 22) != HOST) == alias)
        .findFirst()
        .orElseThrow();
  }

  /// How many reach the wire if each bond sends this frame.
  private int passed(byte[] frame) {
    for (int i = 0; i < BONDS; i++) {
      batch[i] = pools.frame(frame);
    }
    port.send(batch, BONDS);
    return released(device.far().receive(batch, BONDS));
  }

  private int released(int count) {
    for (int i = 0; i < count; i++) {
      batch[i].release();
    }
    return count;
  }

  private void answer(byte[] request) {
    long stated = Packets.mac(request, 22);
    byte[] reply = Packets.arp(stated, 2, Packets.mac(request, 0), 1, stated, 2);
    device.far().send(new Frame[] {pools.frame(reply)}, 1);
    assertThat(released(port.receive(batch, BONDS))).isOne();
  }

  @Test
  void allBondsTogetherSendTwoRequestsASecond() {
    int passed = 0;
    for (int i = 0; i < 100; i++) {
      passed += passed(trials.get(i % trials.size()));
      clock.advance(100 * MS);
    }
    assertThat(passed).isBetween(15, 20);
  }

  @Test
  void anAnswerToAnAliasLiftsTheLimitOfItsVlanForAWhile() {
    assertThat(passed(request(true))).isOne();
    answer(request(true));

    assertThat(passed(request(true))).isEqualTo(BONDS);
    assertThat(passed(Neighbours.tagged(request(true), 7))).isZero();
    clock.advance(11_000 * MS);
    assertThat(passed(request(true))).isOne();
  }

  @Test
  void anAnswerToTheOwnAddressLiftsNothing() {
    assertThat(passed(request(false))).isOne();
    answer(request(false));

    assertThat(passed(request(true))).isZero();
  }

  @Test
  void theGuestsOwnRequestsAreNotLimited() {
    assertThat(passed(Packets.arp(Ethernet.BROADCAST, 1, HOST, 1, 0, 2))).isEqualTo(BONDS);
  }
}
