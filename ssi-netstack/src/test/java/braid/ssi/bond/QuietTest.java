package braid.ssi.bond;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.pipe.PipePort;
import braid.port.time.SimClock;
import braid.ssi.monitor.ArpTarget;
import braid.ssi.monitor.CcmInterval;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.MepPort;
import braid.ssi.monitor.TargetWatch;
import braid.ssi.wire.LocalAddresses;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What bonds cost that carry nothing: three nodes with three NICs each, on each node some bonds
/// over all nine, in virtual time. And what is found out, and how soon, although they are quiet.
class QuietTest {
  private static final long MS = 1_000_000;
  private static final long SECOND = 1000 * MS;
  private static final long TURN = MS;
  private static final int NODES = 3;
  private static final int NICS = 9;
  private static final long TARGET = 0x0200_0000_0bbbL;
  private static final int TARGET_IP = 0x0a00_0001;
  private static final BondConfig CONFIG =
      BondConfig.DEFAULT.withMonitors(
          Continuity.GUEST.every(CcmInterval.MS_3_33), ArpTarget.of("10.0.0.1"));

  @RegisterExtension final Pools pools = new Pools(2048);

  private final SimClock clock = new SimClock(1_000_000_123_456L);
  private final List<Node> nodes = new ArrayList<>();
  private final Frame[] batch = new Frame[64];
  private final boolean[] silent = new boolean[NICS];
  private final boolean[] hung = new boolean[NODES];

  /// Questions by NIC, of these to all, and continuity messages of bonds.
  private final int[] asked = new int[NICS];

  private int broadcasts;
  private int messages;
  private int changes;
  private long targetMac = TARGET;

  /// A node with its bonds; each has a way of its own to each NIC.
  private final class Node {
    final int index;
    final TargetWatch targets = new TargetWatch();
    final List<Tenant> bonds = new ArrayList<>();

    Node(int index, int count) {
      this.index = index;
      for (int i = 0; i < count; i++) {
        bonds.add(new Tenant(this, i));
      }
    }
  }

  /// A bond and the far ends of its members.
  private final class Tenant implements BondListener {
    final Bond bond;
    final PipePort[] pipes = new PipePort[NICS];
    final MepPort[] far = new MepPort[NICS];
    final Counter[] heard = new Counter[NICS];
    final long host;
    final List<ActiveChange> active = new ArrayList<>();
    final List<Long> at = new ArrayList<>();

    Tenant(Node node, int number) {
      host = 0x0200_0000_a000L + node.index * 256 + number;
      bond =
          new Bond(
              "b" + number,
              LocalAddresses.of(host),
              CONFIG,
              pools.control,
              clock,
              this,
              node.targets);
      for (int nic = 0; nic < NICS; nic++) {
        pipes[nic] = new PipePort("m" + nic, "nic" + nic, 64);
        boolean near = nic % NODES == node.index;
        far[nic] =
            new MepPort(
                pipes[nic].far(), Continuity.NODE, 0x0200_0000_0f00L + nic, pools.control, clock);
        far[nic].uplink(LinkState.UP);
        heard[nic] = far[nic].counters().shared("control_rx");
        long mac = 0x0200_0000_c000L + node.index * 4096 + number * 256 + nic;
        bond.add(pipes[nic], new MemberConfig("n" + nic, mac, 0, near ? 0 : 1, !near));
      }
    }

    void pump() {
      int count = bond.receive(batch, 64);
      for (int i = 0; i < count; i++) {
        batch[i].release();
      }
      bond.flush();
    }

    void pumpFar() {
      for (int nic = 0; nic < NICS; nic++) {
        if (hung[nic % NODES]) {
          continue;
        }
        long before = heard[nic].get();
        int count = far[nic].receive(batch, 64);
        messages += (int) (heard[nic].get() - before);
        for (int i = 0; i < count; i++) {
          lan(nic, batch[i]);
        }
      }
    }

    private void lan(int nic, Frame frame) {
      byte[] bytes = frame.toBytes();
      frame.release();
      if (Packets.type(bytes) != Ethernet.TYPE_ARP || Packets.int32(bytes, 38) != TARGET_IP) {
        return;
      }
      asked[nic]++;
      long to = Packets.mac(bytes, 0);
      broadcasts += to == Ethernet.BROADCAST ? 1 : 0;
      if (!silent[nic] && (to == Ethernet.BROADCAST || to == targetMac)) {
        long asker = Packets.mac(bytes, 22);
        byte[] answer = Packets.arp(asker, 2, targetMac, TARGET_IP, asker, 0);
        far[nic].send(new Frame[] {pools.frame(answer)}, 1);
      }
    }

    void sends() {
      bond.send(new Frame[] {pools.frame(Packets.numbered(TARGET, host, 1))}, 1);
    }

    @Override
    public void activeChanged(ActiveChange change) {
      active.add(change);
      at.add(clock.nanos());
    }

    @Override
    public void memberChanged(String member, MemberState from, MemberState to) {
      changes++;
    }
  }

  private void build(int bonds) {
    for (int i = 0; i < NODES; i++) {
      nodes.add(new Node(i, bonds));
    }
    run(4 * SECOND);
    forget();
  }

  private void forget() {
    java.util.Arrays.fill(asked, 0);
    broadcasts = 0;
    messages = 0;
    changes = 0;
  }

  private void run(long nanos) {
    run(nanos, () -> {});
  }

  private void run(long nanos, Runnable each) {
    for (long end = clock.nanos() + nanos; clock.nanos() < end; clock.advance(TURN)) {
      each.run();
      for (Node node : nodes) {
        if (!hung[node.index]) {
          node.bonds.forEach(Tenant::pump);
        }
      }
      nodes.forEach(node -> node.bonds.forEach(Tenant::pumpFar));
    }
  }

  private Tenant tenant() {
    return nodes.getFirst().bonds.getFirst();
  }

  private MemberState state(int nic) {
    return tenant().bond.members().get(nic).state();
  }

  @AfterEach
  void drain() {
    for (Node node : nodes) {
      for (Tenant tenant : node.bonds) {
        tenant.bond.close();
        for (PipePort pipe : tenant.pipes) {
          pipe.drain();
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 4})
  void idleNicsAreAskedAFewTimesASecondWhateverTheNumberOfBonds(int bonds) {
    build(bonds);
    run(10 * SECOND);
    for (int nic = 0; nic < NICS; nic++) {
      assertThat(asked[nic]).as("questions in 10 s through NIC %s", nic).isBetween(10, 40);
    }
    assertThat(broadcasts).as("questions to all").isZero();
    int sessions = bonds * NODES * (NICS - NICS / NODES);
    assertThat(messages)
        .as("continuity messages of %s sessions", sessions)
        .isBetween(5 * sessions, 15 * sessions);
    assertThat(changes).as("changes of a member's state").isZero();
  }

  /// A switch floods the unicast for a station whose port has failed, so it reaches every bond.
  @Test
  void onlyUnicastForItsOwnHostsWakesABond() {
    build(1);
    assertThat(messagesWhileReceiving(Ethernet.BROADCAST)).isLessThan(40);
    assertThat(messagesWhileReceiving(tenant().host + 1)).isLessThan(40);
    assertThat(messagesWhileReceiving(tenant().host)).isGreaterThan(1000);
  }

  private int messagesWhileReceiving(long destination) {
    forget();
    MepPort active = tenant().far[Integer.parseInt(tenant().bond.activeMember().substring(1))];
    byte[] bytes = Packets.numbered(destination, TARGET, 1);
    run(SECOND, () -> active.send(new Frame[] {pools.frame(bytes)}, 1));
    return messages;
  }

  @Test
  void ofAllBondsOneAsksAlsoUnderTrafficAndOneHostAlone() {
    build(4);
    run(SECOND, tenant()::sends);
    for (int nic = 0; nic < NICS; nic++) {
      assertThat(asked[nic]).as("questions in 1 s through NIC %s", nic).isBetween(90, 120);
    }
    assertThat(broadcasts).isZero();
    assertThat(changes).isZero();
  }

  @Test
  void theFirstFrameAfterQuietFindsAPathThatHangsInTheTimeOfTheRhythm() {
    build(2);
    run(500 * MS);
    run(100 * MS);
    int before = tenant().active.size();
    String first = tenant().bond.activeMember();
    silent[Integer.parseInt(first.substring(1))] = true;
    long began = clock.nanos();
    run(60 * MS, tenant()::sends);
    assertThat(tenant().active).hasSize(before + 1);
    assertThat(tenant().active.getLast().reason()).isEqualTo(Reason.TARGET);
    assertThat(tenant().at.getLast() - began).isBetween(30 * MS, 40 * MS);
    assertThat(nodes.getFirst().bonds.get(1).bond.activeMember())
        .as("another bond of the node, which is idle, knows it, too")
        .isEqualTo(tenant().bond.activeMember());
  }

  @Test
  void aNodeThatHangsIsMissedUnderTrafficInThreeAndAHalfIntervals() {
    build(1);
    run(50 * MS, tenant()::sends);
    hung[1] = true;
    run(14 * MS, tenant()::sends);
    assertThat(state(1)).isEqualTo(MemberState.PROBING);
    assertThat(state(0)).isEqualTo(MemberState.UP);
    assertThat(state(2)).isEqualTo(MemberState.UP);
  }

  @Test
  void withoutTrafficAHungNodeAndASilentLanAreMissedInLittleMoreThanASecond() {
    build(2);
    hung[1] = true;
    silent[0] = true;
    run(SECOND + 250 * MS);
    assertThat(state(0)).isEqualTo(MemberState.PROBING);
    assertThat(state(1)).isEqualTo(MemberState.PROBING);
    assertThat(state(2)).isEqualTo(MemberState.UP);
  }

  @Test
  void aHostThatIsLostIsAskedByAllWaysForASecondAndThenRarely() {
    build(3);
    java.util.Arrays.fill(silent, true);
    run(4 * SECOND);
    forget();
    run(10 * SECOND);
    for (int nic = 0; nic < NICS; nic++) {
      assertThat(asked[nic]).as("questions in 10 s through NIC %s", nic).isBetween(10, 40);
    }
    assertThat(broadcasts).as("its address may be another now").isPositive();
    assertThat(changes).isZero();
    java.util.Arrays.fill(silent, false);
    run(2 * SECOND);
    for (int nic = 0; nic < NICS; nic++) {
      assertThat(state(nic)).isEqualTo(MemberState.UP);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHostThatAnswersAtAnotherAddressFromNowOnWasNeverLost(boolean traffic) {
    build(2);
    targetMac++;
    run(3 * SECOND, traffic ? tenant()::sends : () -> {});
    assertThat(changes).isZero();
    assertThat(broadcasts).as("it had to be found again").isPositive();
    forget();
    run(SECOND);
    assertThat(broadcasts).isZero();
  }

  @Test
  void aFarEndThatStandsStillForALittleIsNotLostWhileNobodyWaits() {
    build(1);
    for (int i = 0; i < 20; i++) {
      hung[1] = true;
      run(80 * MS);
      hung[1] = false;
      run(963 * MS);
    }
    assertThat(changes).isZero();
  }

  @Test
  void burstsOfTrafficMoveNothing() {
    build(1);
    for (int i = 0; i < 20; i++) {
      run(50 * MS, tenant()::sends);
      run(950 * MS + i * 7 * MS);
      run(i * 13 * MS);
    }
    assertThat(changes).isZero();
  }
}
