package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.config.GuestSpec;
import braid.daemon.datapath.OwnerGuard;
import braid.daemon.guest.GuestUnit;
import braid.daemon.nic.uplink.NicLoads;
import braid.daemon.runtime.LinkWatch;
import braid.daemon.runtime.SwitchUsers;
import braid.directory.NicMap;
import braid.directory.Ownership;
import braid.directory.Staleness;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.pipe.PipePort;
import braid.port.time.SimClock;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchConfig;
import braid.ssi.vswitch.SwitchPortConfig;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The small ports and pumps that the node puts between the big ones.
class PortsInsideTest {
  private static final long OURS = 0x02_00_00_00_00_01L;
  private static final long THEIRS = 0x02_00_00_00_00_02L;

  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(64, 256), 64), 256, 0);
  private final PipePort pipe = new PipePort("near", "far", 32);

  @AfterEach
  void allFramesAreBack() {
    pipe.drain();
    assertThat(pool.balanced()).isTrue();
  }

  private void arrives(long source) {
    byte[] bytes = new byte[60];
    ByteBuffer.wrap(bytes)
        .putShort((short) 0xffff)
        .putInt(-1)
        .putShort((short) (source >> 32))
        .putInt((int) source);
    Frame frame = pool.take();
    assertThat(frame).isNotNull();
    frame.write(bytes);
    pipe.far().send(new Frame[] {frame}, 1);
  }

  private static List<Long> sources(Frame[] frames, int count) {
    List<Long> sources = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      sources.add(frames[i].mac(6));
      frames[i].release();
    }
    return sources;
  }

  @Test
  void anOwnerThatIsAbsentOrInAStaleMapBlocksNobody() {
    List<Ownership> owners = List.of(new Ownership(OURS, "a", 7));
    List<String> both = List.of("a", "b");
    Staleness stale = new Staleness("no majority", Instant.EPOCH);
    OwnerGuard guard = new OwnerGuard(pipe, "b", Clock.SYSTEM);
    Frame[] frames = new Frame[32];
    for (NicMap map :
        List.of(
            new NicMap(1, List.of("b"), 1, List.of(), owners, null),
            new NicMap(2, both, 1, List.of(), owners, stale))) {
      guard.follow(map);
      arrives(OURS);
      assertThat(sources(frames, guard.receive(frames, 32))).containsExactly(OURS);
    }
    guard.follow(new NicMap(3, both, 1, List.of(), owners, null));
    arrives(OURS);
    assertThat(guard.receive(frames, 32)).isZero();
  }

  @Test
  void onlyDropsThatGoOnAreReported() {
    AtomicLong seconds = new AtomicLong();
    OwnerGuard guard = new OwnerGuard(pipe, "b", () -> seconds.get() * 1_000_000_000);
    guard.owners(List.of(new Ownership(OURS, "a", 7)));
    for (long second : new long[] {0, 0, 0, 0, 0, 60, 61, 62, 63}) {
      assertThat(guard.keepsDropping()).isEmpty();
      seconds.set(second);
      arrives(OURS);
      assertThat(guard.receive(new Frame[1], 1)).isZero();
    }
    assertThat(guard.keepsDropping()).hasValue(OURS);
    seconds.set(80);
    assertThat(guard.keepsDropping()).isEmpty();
  }

  @Test
  void whatAnotherNodeOwnsDoesNotPassAndWhatNobodyOwnsDoes() {
    OwnerGuard guard = new OwnerGuard(pipe, "b", Clock.SYSTEM);
    Frame[] frames = new Frame[32];
    arrives(OURS);
    assertThat(sources(frames, guard.receive(frames, 32))).containsExactly(OURS);

    guard.owners(List.of(new Ownership(OURS, "a", 7), new Ownership(THEIRS, "b", 8)));
    arrives(OURS);
    arrives(THEIRS);
    arrives(OURS + 0x100);
    assertThat(sources(frames, guard.receive(frames, 32))).containsExactly(THEIRS, OURS + 0x100);
    assertThat(guard.counters().all().toString()).contains("rx_drop_not_owner=1");

    guard.owners(List.of(new Ownership(OURS, "b", 9)));
    arrives(OURS);
    assertThat(sources(frames, guard.receive(frames, 32))).containsExactly(OURS);
  }

  @Test
  void aLinkIsToldWhenItIsAnother() {
    List<LinkState> told = new ArrayList<>();
    pipe.carrier(LinkState.DOWN);
    LinkWatch watch = new LinkWatch(pipe, told::add);
    watch.pump();
    assertThat(watch.arm()).isFalse();
    pipe.carrier(new LinkState(true, 1000));
    assertThat(watch.arm()).as("the worker must not sleep over it").isTrue();
    watch.pump();
    pipe.carrier(new LinkState(true, 1000));
    watch.pump();
    pipe.carrier(new LinkState(true, 2000));
    watch.pump();
    pipe.carrier(LinkState.DOWN);
    watch.pump();
    assertThat(told)
        .containsExactly(new LinkState(true, 1000), new LinkState(true, 2000), LinkState.DOWN);
  }

  @Test
  void whoIsPluggedInHearsOfTheLinkFromTheStartToTheEnd() {
    SwitchUsers users = new SwitchUsers(new Switch("s", SwitchConfig.DEFAULT, new SimClock(0)));
    List<LinkState> told = new ArrayList<>();
    LinkState fast = new LinkState(true, 1000);
    users.link(fast);
    users.plug("vm1", SwitchPortConfig.guest(OURS), told::add);
    users.link(fast);
    users.link(LinkState.DOWN);
    users.unplug("vm1");
    users.link(fast);
    assertThat(told).containsExactly(fast, LinkState.DOWN);
    assertThat(users.hub().ports()).isEmpty();
    assertThat(users.link()).isEqualTo(fast);
  }

  @Test
  void aGuestsEndIsWhatItsConfigurationSays() {
    SwitchPortConfig plain = GuestUnit.endOf(GuestSpec.option("vm1=/s,nic=a0"), OURS);
    assertThat(plain.macs()).containsExactly(OURS);
    assertThat(plain.trunk()).isTrue();
    assertThat(GuestUnit.endOf(GuestSpec.option("vm1=/s,nic=a0"), 0).macs())
        .as("not known yet")
        .isEmpty();
    SwitchPortConfig tagged =
        GuestUnit.endOf(
            GuestSpec.option(
                "vm1=/s,nic=a0,vlan=7,rate=100,mac=02:00:00:00:00:01,allow=02:00:00:00:00:02"),
            OURS);
    assertThat(tagged.macs()).containsExactly(OURS, THEIRS);
    assertThat(tagged.vlan()).isEqualTo(7);
    assertThat(tagged.trunk()).isFalse();
    assertThat(tagged.sending().bitsPerSecond()).isEqualTo(100_000_000);
    assertThat(GuestUnit.endOf(GuestSpec.option("vm1=/s,nic=a0,anti-spoof=off"), OURS).macs())
        .isEmpty();
  }

  @Test
  void aLoadIsAShareOfTheLineRate() {
    assertThat(NicLoads.percent(125_000_000, 1_000_000_000, 1000)).isEqualTo(100);
    assertThat(NicLoads.percent(12_500_000, 1_000_000_000, 1000)).isEqualTo(10);
    assertThat(NicLoads.percent(1_000_000_000, 1_000_000_000, 1000)).isEqualTo(100);
    assertThat(NicLoads.percent(1, 1_000_000_000, 0)).isZero();
  }
}
