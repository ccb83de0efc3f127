package braid.ssi.bond;

import static braid.ssi.bond.Rig.MS;
import static org.assertj.core.api.Assertions.assertThat;

import braid.ssi.BondMode;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What a bond in mode balance-alb sends, frame by frame.
class PooledFlowsTest {
  private static final int FIN = 1;
  private static final int SYN = 2;
  private static final int RST = 4;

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
  void busyFlowsSpreadUnderAliases() {
    load(3, 2_000);
    assertThat(members).containsExactlyInAnyOrder(0, 1, 2);
    for (int flow = 0; flow < 3; flow++) {
      rig.send(Rig.tcp(flow, 0x10, 100, 0));
      long source = Packets.mac(rig.sent(members[flow]).getFirst(), 6);
      assertThat(source == Rig.HOST).isEqualTo(members[flow] == 0);
    }
    assertThat(rig.changes).as("borrowing is no failover").hasSize(1);
  }

  /// Clients that each fetch one answer after another, on a new connection each time. Each member
  /// takes one frame a millisecond, and its connections take turns.
  private final class Fetching {
    private final List<Queue<int[]>> queues =
        List.of(new ArrayDeque<>(), new ArrayDeque<>(), new ArrayDeque<>());
    private final IntSupplier frames;
    private int connections;

    /// The frames that each connection has sent since the last [#run] began.
    final Map<Integer, Integer> sent = new HashMap<>();

    Fetching(IntSupplier frames) {
      this.frames = frames;
    }

    void connect(int count) {
      for (int i = 0; i < count; i++) {
        int flow = 100 + connections++;
        queues.get(rig.route(Rig.tcp(flow, SYN, 60, 0))).add(new int[] {flow, frames.getAsInt()});
      }
    }

    void reset() {
      queues.forEach(queue -> queue.forEach(flow -> rig.route(Rig.tcp(flow[0], RST, 60, 0))));
      queues.forEach(Queue::clear);
    }

    /// Returns how many ports' worth was sent.
    double run(int millis) {
      sent.clear();
      for (int turn = 0; turn < millis; turn++) {
        queues.stream().map(Queue::poll).filter(Objects::nonNull).toList().forEach(this::send);
        rig.pass(MS);
      }
      return sent.values().stream().mapToInt(count -> count).sum() / (double) millis;
    }

    private void send(int[] flow) {
      sent.merge(flow[0], 1, Integer::sum);
      int member = rig.route(Rig.tcp(flow[0], --flow[1] > 0 ? 0x10 : FIN, 200, 0));
      if (flow[1] > 0) {
        queues.get(member).add(flow);
      } else {
        connect(1);
      }
    }
  }

  @Test
  void shortRequestsFillAllPorts() {
    Random random = new Random(1);
    Fetching clients = new Fetching(() -> random.nextInt(5, 25));
    clients.connect(12);
    clients.run(2_000);
    assertThat(clients.run(2_000)).isGreaterThan(2.9);
  }

  @Test
  void shortTransfersDoNotDelayLaterLongOnes() {
    Fetching clients = new Fetching(() -> Integer.MAX_VALUE);
    for (int pair = 0; pair < 30; pair++) {
      clients.connect(2);
      clients.run(1_250);
      clients.reset();
      rig.pass(50 * MS);
    }
    clients.connect(6);
    clients.run(2_000);
    assertThat(clients.run(1_000)).isGreaterThan(2.9);
  }

  @Test
  void lateFlowsGetAnEvenShare() {
    Fetching clients = new Fetching(() -> Integer.MAX_VALUE);
    clients.connect(3);
    clients.run(3_000);
    clients.connect(9);
    clients.run(3_000);
    clients.run(1_000);
    assertThat(clients.sent.values()).hasSize(12).allMatch(frames -> frames == 250);
  }

  @Test
  void aRepeatedHandshakeUsesTheActiveMember() {
    load(3, 2_000);
    int[] first =
        IntStream.range(10, 19).map(flow -> rig.route(Rig.tcp(flow, SYN, 60, 0))).toArray();
    assertThat(first).contains(1, 2);
    assertThat(IntStream.range(10, 19).map(flow -> rig.route(Rig.tcp(flow, SYN, 60, 0))))
        .containsOnly(0);
  }

  @Test
  void inventedFlowsNeitherMoveNorStarveALongOne() {
    load(3, 2_000);
    int[] before = members.clone();
    for (int turn = 0; turn < 200; turn++) {
      for (int i = 0; i < 100; i++) {
        rig.route(Rig.tcp(100 + 100 * turn + i, i % 2 == 0 ? SYN : RST, 60, 0));
      }
      load(3, 1);
      assertThat(members).isEqualTo(before);
    }
  }

  @Test
  void theFlowsOfADeadMemberReturnAtOnceAndTheOthersStay() {
    load(3, 2_000);
    int[] expected = Arrays.stream(members).map(member -> member == 1 ? 0 : member).toArray();
    rig.carrier(1, false);
    assertThat(IntStream.range(0, 3).map(rig::route).toArray()).isEqualTo(expected);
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
