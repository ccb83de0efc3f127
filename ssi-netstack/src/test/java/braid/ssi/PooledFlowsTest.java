package braid.ssi;

import static braid.ssi.Rig.MS;
import static org.assertj.core.api.Assertions.assertThat;

import braid.ssi.pool.PortLoad;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What a bond in mode balance-alb sends, frame by frame.
class PooledFlowsTest {
  @RegisterExtension final Pools pools = new Pools(1024);
  private Rig rig;

  /// The member of each flow's last frame.
  private int[] members;

  @BeforeEach
  void open() {
    rig = Rig.of(pools, Rig.QUIET.withMode(BondMode.BALANCE_ALB), 3);
  }

  @AfterEach
  void close() {
    rig.close();
  }

  /// Each member takes one frame a millisecond, and its flows take turns.
  private void load(int flows, int millis) {
    members = members == null ? new int[flows] : members;
    for (int turn = 0; turn < millis; turn++) {
      int[] before = members.clone();
      for (int member = 0; member < 3; member++) {
        int here = member;
        int[] sharing = IntStream.range(0, flows).filter(flow -> before[flow] == here).toArray();
        if (sharing.length > 0) {
          int flow = sharing[turn % sharing.length];
          members[flow] = rig.route(Rig.tcp(flow, 0x10, 200, turn));
        }
      }
      rig.pass(MS);
    }
  }

  @Test
  void busyFlowsSpreadUnderAliasesAndANewFlowUsesTheActiveMember() {
    load(3, 2_000);
    assertThat(members).containsExactlyInAnyOrder(0, 1, 2);
    for (int flow = 0; flow < 3; flow++) {
      rig.send(Rig.tcp(flow, 0x10, 100, 0));
      long source = Packets.mac(rig.sent(members[flow]).getFirst(), 6);
      assertThat(source == Rig.HOST).isEqualTo(members[flow] == 0);
    }
    assertThat(rig.route(77)).isZero();
    assertThat(rig.changes).as("borrowing is no failover").hasSize(1);
  }

  @Test
  void theFlowsOfADeadMemberReturnAtOnceAndTheOthersStay() {
    load(3, 2_000);
    int[] expected = Arrays.stream(members).map(member -> member == 1 ? 0 : member).toArray();
    rig.carrier(1, false);
    assertThat(IntStream.range(0, 3).map(rig::route).toArray()).isEqualTo(expected);
  }

  @Test
  void aMemberWhoseNodeRefusesAliasesServesOnlyInAFailover() {
    for (String member : new String[] {"m1", "m2"}) {
      rig.bond.pooling().watch(member, () -> PortLoad.of(PortLoad.Basis.ALIASES_REFUSED, 0));
    }
    load(3, 5_000);
    assertThat(members).containsOnly(0);
    assertThat(rig.bond.pooling().explain("m1")).contains("too old");
    rig.carrier(0, false);
    assertThat(rig.route(0)).isEqualTo(1);
  }

  @Test
  void aFullActiveMemberHoldsTheHostBackAsWithoutPooling() {
    for (int i = 0; rig.bond.room() > 0; i++) {
      assertThat(i).isLessThan(256);
      rig.send(Rig.tcp(0, 0x10, 100, i));
    }
    assertThat(rig.sent(0)).hasSizeGreaterThan(200);
  }

  @Test
  void dhcpLeavesFromTheHostsOwnAddressEvenIfItSharesAFlowsGroup() {
    load(3, 2_000);
    for (int server = 0; server < 8_192; server++) {
      byte[] request = Rig.tcp(0, 0, 200, 0);
      ByteBuffer.wrap(request).put(23, (byte) 17).putInt(30, server).putInt(34, 68 << 16 | 67);
      rig.send(request);
      assertThat(rig.sent(0)).containsExactly(request);
    }
  }
}
