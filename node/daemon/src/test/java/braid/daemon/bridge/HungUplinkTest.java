package braid.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.nic.uplink.AbsentPort;
import braid.kernel.link.NicBacklog;
import braid.kernel.net.QdiscCounts;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.time.SimClock;
import braid.port.wrap.ThroughPort;
import braid.ssi.bond.ActiveChange;
import braid.ssi.bond.Bond;
import braid.ssi.bond.BondConfig;
import braid.ssi.bond.BondListener;
import braid.ssi.bond.LanRank;
import braid.ssi.bond.MemberConfig;
import braid.ssi.monitor.Carrier;
import braid.ssi.wire.LocalAddresses;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A bridge's bond and the detector in virtual time. The NIC sends a few frames after each reset,
/// and the node is so overloaded that its beacons need seconds to find the port silent again.
class HungUplinkTest implements BondListener {
  private static final long SECOND = 1_000_000_000;
  private static final long NOTICED = 7 * SECOND;

  private final SimClock clock = new SimClock(0);
  private final Bond bond =
      new Bond(
          "vmbr0",
          LocalAddresses.of(0x0200_0000_0001L),
          BondConfig.DEFAULT
              .withMonitors(new Carrier())
              .withPrimary("uplink")
              .withAnnouncements(0, 1_000_000),
          new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(320, 192), 64), 192, 0),
          clock,
          this);
  private final NicHangDetector detector = new NicHangDetector();
  private final List<Long> resets = new ArrayList<>();
  private long silentAt;
  private int returns;

  HungUplinkTest() {
    for (String name : List.of("uplink", "lender")) {
      bond.add(
          new ThroughPort(new AbsentPort(name)) {
            @Override
            public LinkState link() {
              return LinkState.UP;
            }
          },
          new MemberConfig(name, 0x0200_0000_0100L + bond.members().size(), 0, 0, false));
    }
  }

  @Override
  public void activeChanged(ActiveChange change) {
    returns += change.to().equals("uplink") ? 1 : 0;
  }

  private void run(int seconds, boolean hung, boolean holdsDown) {
    for (int i = 0; i < 5 * seconds; i++) {
      long now = clock.nanos();
      bond.lanRank("uplink", hung && now >= silentAt ? LanRank.SILENT : LanRank.NORMAL);
      bond.receive(new Frame[1], 0);
      NicBacklog queue = new NicBacklog(new QdiscCounts(0, hung ? 100 : 0), 0);
      if (bond.activeMember().equals("lender") && detector.hangs(resets.size(), () -> queue, now)) {
        long pause = detector.pause(now);
        bond.holdDown("uplink", holdsDown ? pause : 0);
        resets.add(now / SECOND);
        silentAt = now + NOTICED;
      }
      clock.advance(SECOND / 5);
    }
  }

  @Test
  void theOrdinaryHoldTimeAloneLetsTheBridgeReturnAfterEachReset() {
    run(140, true, false);

    assertThat(returns).isEqualTo(resets.size()).isGreaterThan(3);
  }

  @Test
  void theBridgeStaysAwayUntilTheNicWorks() {
    run(140, true, true);
    assertThat(resets).containsExactly(2L, 12L, 32L, 72L);
    assertThat(returns).isZero();

    run(15, false, true);
    assertThat(returns).isOne();
  }

  @Test
  void anUplinkThatIsHeldDownIsUsedWhenTheLenderFails() {
    run(3, true, true);
    bond.lanRank("lender", LanRank.SILENT);
    run(1, false, true);

    assertThat(bond.activeMember()).isEqualTo("uplink");
  }

  @Test
  void thePausesStartAnewAfterTenGoodMinutes() {
    run(140, true, true);
    run(660, false, true);
    run(15, true, true);

    assertThat(resets).endsWith(72L, 802L, 812L);
  }
}
