package braid.daemon.bond.localpath;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.runtime.ControlFrames;
import braid.daemon.runtime.SwitchUsers;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.time.SimClock;
import braid.port.wire.VlanTag;
import braid.port.wrap.ThroughPort;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchConfig;
import braid.ssi.vswitch.SwitchPortConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Real switches in virtual time, with a TAP that records what the bridge would get.
class LocalPathTest {
  private static final long GUEST = 0x5254_0000_0001L;
  private static final long HOST = 0x0200_0000_0011L;

  private final SimClock clock = new SimClock(0);
  private final FramePool pool = ControlFrames.of(64).pool();
  private final SwitchUsers bond = new SwitchUsers(new Switch("all", SwitchConfig.DEFAULT, clock));
  private final SwitchUsers nic = new SwitchUsers(new Switch("lan", SwitchConfig.NIC, clock));
  private final List<String> atBridge = new ArrayList<>();

  private final Port tap =
      new ThroughPort(nic.hub().uplink()) {
        @Override
        public int room() {
          return 64;
        }

        @Override
        public void send(Frame[] frames, int count) {
          for (int i = 0; i < count; i++) {
            atBridge.add(
                "%x in %d".formatted(Ethernet.innerType(frames[i]), VlanTag.id(frames[i])));
            frames[i].release();
          }
        }
      };

  private void send(Port port, long from, long to) {
    Frame frame = pool.take();
    Ethernet.write(frame, Ethernet.SHORTEST_BYTES, to, from, 0x88b5);
    port.send(new Frame[] {frame}, 1);
  }

  private static int drain(Port port) {
    Frame[] frames = new Frame[8];
    int count = port.receive(frames, frames.length);
    Frame.release(frames, 0, count);
    return count;
  }

  private LocalPath opened(SwitchUsers guests) {
    LocalPath path = new LocalPath(guests, nic, tap, pool, clock);
    assertThat(path.arm()).isTrue();
    path.pump();
    clock.advance(path.deadline() - clock.nanos());
    path.pump();
    return path;
  }

  @Test
  void aGuestAndItsHostReachEachOtherOnlyWhileTheBondIsDown() {
    Port guest = bond.plug("web", SwitchPortConfig.guest(GUEST), _ -> {});
    LocalPath path = opened(bond);
    send(guest, GUEST, HOST);
    assertThat(path.arm()).isTrue();
    send(nic.hub().uplink(), HOST, GUEST);
    path.pump();
    assertThat(atBridge).containsExactly("8035 in -1", "88b5 in -1");
    assertThat(drain(guest)).isOne();
    assertThat(path.arm()).isFalse();

    bond.link(LinkState.UP);
    send(guest, GUEST, HOST);
    path.pump();
    assertThat(atBridge).hasSize(2);
    assertThat(drain(bond.hub().uplink())).isOne();
    assertThat(nic.hub().ports()).isEmpty();
    assertThat(pool.balanced()).isTrue();
  }

  @Test
  void aShortGapLeavesTheFramesToTheNextUplink() {
    Port guest = bond.plug("web", SwitchPortConfig.guest(GUEST), _ -> {});
    LocalPath path = new LocalPath(bond, nic, tap, pool, clock);
    send(guest, GUEST, HOST);
    path.pump();
    clock.advance(SwitchConfig.DEFAULT.gapNanos() - 1);
    path.pump();
    bond.link(LinkState.UP);
    path.pump();
    assertThat(atBridge).isEmpty();
    assertThat(drain(bond.hub().uplink())).isOne();
    assertThat(path.deadline()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aGuestStaysInItsVlan() {
    Port guest = bond.plug("web", SwitchPortConfig.guest(GUEST).vlan(20).trunk(false), _ -> {});
    LocalPath path = opened(bond);
    send(guest, GUEST, HOST);
    send(nic.hub().uplink(), HOST, GUEST);
    path.pump();
    assertThat(atBridge).containsExactly("8035 in 20", "88b5 in 20");
    assertThat(drain(guest)).isZero();
  }

  @Test
  void aGuestWithoutABondReachesTheBridgeToo() {
    Port guest = nic.plug("web", SwitchPortConfig.guest(GUEST), _ -> {});
    LocalPath path = opened(nic);
    send(guest, GUEST, HOST);
    path.pump();
    assertThat(atBridge).containsExactly("88b5 in -1");
  }
}
