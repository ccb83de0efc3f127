package braid.ssi.bond;

import static braid.ssi.bond.Lab.MS;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.LinkState;
import braid.port.wrap.FaultyPort;
import braid.ssi.monitor.ArpTarget;
import braid.ssi.monitor.Continuity;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A bond in a guest on a busy host, where the guest and its nodes wait for a processor at times.
class BondStallTest {
  /// As in the demo `failover`: a continuity message and an ARP probe every 10 ms.
  private static final BondConfig CONFIG =
      BondConfig.DEFAULT.withMonitors(Continuity.GUEST, ArpTarget.of("10.0.0.1")).withPrimary("m0");

  /// With the 10 ms since the last message, this is less than the 35 ms that count as loss.
  private static final long TOLERATED_STALL = 20 * MS;

  @RegisterExtension final Pools pools = new Pools();

  private final Lab lab = new Lab(pools, CONFIG, 2, 1);
  private final Lab.Node primary = lab.nodes.get(0);
  private final Lab.Node backup = lab.nodes.get(1);

  @AfterEach
  void close() {
    lab.close();
  }

  private void traffic(long nanos) {
    for (long end = lab.clock.nanos() + nanos; lab.clock.nanos() < end; ) {
      if (lab.hostRuns) {
        lab.hostSendsUpTo(1);
      }
      lab.peerSends();
      lab.run(MS);
    }
  }

  private void settle() {
    traffic(1200 * MS);
    assertThat(lab.bond.activeMember()).isEqualTo("m0");
    lab.changes.clear();
  }

  private static void pullCable(Lab.Node node) {
    node.blackhole(true);
    node.mep.uplink(LinkState.DOWN);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void stallsThatTheContinuityCheckToleratesFailNoMember(int seed) {
    settle();
    Random random = new Random(seed);
    for (int i = 0; i < 50; i++) {
      lab.hostRuns = random.nextBoolean();
      primary.running = random.nextBoolean();
      backup.running = random.nextBoolean();
      traffic(random.nextLong(TOLERATED_STALL));
      lab.hostRuns = true;
      primary.running = true;
      backup.running = true;
      traffic(MS + random.nextLong(50 * MS));
    }

    assertThat(lab.changes).isEmpty();
    assertThat(lab.bond.members()).allMatch(member -> member.failures() == 0);
  }

  /// The node reports the guest's silence, and withdraws the report when the guest runs again.
  @Test
  void aRemoteDefectFromOurOwnStallDoesNotCountWhileItsWithdrawalIsUnread() {
    settle();
    lab.hostRuns = false;
    for (int i = 0; i < 60; i++) {
      lab.peerSends();
      lab.peerSends();
      traffic(MS);
    }

    lab.hostRuns = true;
    lab.hostRoom = 1;
    lab.run(200 * MS);

    assertThat(lab.changes).isEmpty();
  }

  /// A node that has lately stalled may be silent for as long again, so it can withdraw its report
  /// only late.
  @Test
  void aRemoteDefectFromOurOwnStallDoesNotCountWhileTheNodeStalls() {
    settle();
    primary.running = false;
    traffic(100 * MS);
    primary.running = true;
    settle();
    lab.hostRuns = false;
    traffic(60 * MS);

    lab.hostRuns = true;
    primary.running = false;
    traffic(60 * MS);
    primary.running = true;
    traffic(100 * MS);

    assertThat(lab.changes).isEmpty();
  }

  @Test
  void aRemoteDefectCountsAlthoughTheReceiveQueueIsNeverEmpty() {
    settle();
    lab.hostRoom = 1;
    primary.member.outward(FaultyPort.Faults.BLACKHOLE);
    for (int i = 0; i < 400 && lab.changes.isEmpty(); i++) {
      lab.peerSends();
      lab.run(Lab.TURN);
    }

    assertThat(lab.lastChange().reason()).isEqualTo(Reason.REMOTE_DEFECT);
  }

  @Test
  void aNodeThatHangsIsLeftWhenTheContinuityCheckFails() {
    settle();
    primary.running = false;
    traffic(37 * MS);

    assertThat(lab.bond.activeMember()).isEqualTo("m1");
    assertThat(lab.lastChange().reason()).isEqualTo(Reason.CONTINUITY);
  }

  @Test
  void aMemberWhoseCableIsOutIsNotUsedWhenItsNodeStalls() {
    settle();
    pullCable(primary);
    pullCable(backup);
    traffic(20 * MS);
    assertThat(lab.bond.activeMember()).isEqualTo(ActiveChange.NONE);
    lab.changes.clear();

    primary.running = false;
    traffic(100 * MS);

    assertThat(lab.changes).isEmpty();
    assertThat(lab.bond.link().up()).isFalse();
  }

  @Test
  void aMemberWhoseCableCameBackDuringAStallIsUsedAgain() {
    settle();
    pullCable(primary);
    traffic(20 * MS);
    primary.running = false;
    traffic(100 * MS);

    primary.running = true;
    primary.blackhole(false);
    primary.mep.uplink(LinkState.UP);
    traffic(1100 * MS);

    assertThat(lab.bond.activeMember()).isEqualTo("m0");
  }
}
