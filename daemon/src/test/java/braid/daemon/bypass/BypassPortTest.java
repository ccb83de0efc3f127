package braid.daemon.bypass;

import static braid.port.Ethernet.BROADCAST;
import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.bpf.StationPrograms.Station;
import braid.kernel.filter.BridgeBypass;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.PipePort;
import braid.port.Port;
import java.lang.foreign.Arena;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BypassPortTest {
  private static final long HOST = 0x0200_0000_0001L;
  private static final long GUEST = 0x0200_0000_0002L;
  private static final long ROUTER = 0x0200_0000_0003L;

  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(16, 2048), 64), 2048, 0);
  private final PipePort tap = new PipePort("tap", "kernel", 8);
  private final Port kernel = tap.far();
  private long now;
  private boolean blocked;
  private final BypassPort port = new BypassPort(tap, () -> now, () -> blocked, () -> {});

  @BeforeEach
  void open() {
    port.learn(true);
    port.open(HOST, 1500, List.of(new Station(GUEST, 0)));
  }

  @AfterEach
  void allFramesAreBack() {
    port.close();
    tap.drain();
    assertThat(pool.balanced()).isTrue();
  }

  /// Sends a frame, and returns whether it arrives.
  private boolean passes(Port from, Port to, long source, long destination, int vlan, int bytes) {
    Frame frame = pool.take();
    int type = vlan == 0 ? Ethernet.TYPE_IPV4 : Ethernet.TYPE_VLAN;
    Ethernet.write(frame, bytes, destination, source, type);
    frame.put16(Ethernet.HEADER_BYTES, vlan);
    from.send(new Frame[] {frame}, 1);
    return received(to) == 1;
  }

  private static int received(Port at) {
    Frame[] frames = new Frame[8];
    int count = at.receive(frames, frames.length);
    Frame.release(frames, 0, count);
    return count;
  }

  private boolean leaves(long source, long destination) {
    return passes(port, kernel, source, destination, 0, 60);
  }

  private boolean arrives(long source, long destination) {
    return passes(kernel, port, source, destination, 0, 60);
  }

  @Test
  void echoesAreDroppedAndAFurtherBroadcastShowsThatTheStationHasLeft() {
    assertThat(leaves(GUEST, BROADCAST)).isTrue();
    for (int i = 0; i < BridgeBypass.ECHOES; i++) {
      assertThat(arrives(GUEST, BROADCAST)).isFalse();
    }
    assertThat(arrives(ROUTER, GUEST)).isTrue();

    assertThat(arrives(GUEST, BROADCAST)).isTrue();

    assertThat(port.snapshot().stations()).isEmpty();
    assertThat(arrives(ROUTER, GUEST)).isFalse();
  }

  @Test
  void lostEchoesAreNotExpectedForEver() {
    leaves(GUEST, BROADCAST);
    now += 3_000_000_000L;
    assertThat(port.snapshot().stations()).hasSize(1);

    assertThat(arrives(GUEST, BROADCAST)).isTrue();
  }

  @Test
  void theSameAddressInAnotherVlanIsAnotherStation() {
    assertThat(passes(kernel, port, GUEST, BROADCAST, 20, 60)).isTrue();

    assertThat(port.snapshot().stations()).containsExactly(new Station(GUEST, 0));
  }

  @Test
  void aNewStationWaitsForTheFiltersThatKnowIt() {
    long earlier = port.snapshot().version();
    assertThat(leaves(GUEST + 100, ROUTER)).isFalse();
    assertThat(port.room()).isZero();
    port.installed(earlier);
    assertThat(received(kernel)).isZero();

    port.installed(port.snapshot().version());

    assertThat(received(kernel)).isOne();
    assertThat(port.snapshot().peers()).containsExactly(new Station(ROUTER, 0));
  }

  @Test
  void aNewStationDoesNotWaitForEver() {
    leaves(GUEST + 100, ROUTER);

    now = port.deadline();
    received(port);

    assertThat(now).isEqualTo(BypassPort.WAIT_NANOS);
    assertThat(received(kernel)).isOne();
  }

  @Test
  void nothingPassesABlockedUplink() {
    blocked = true;

    assertThat(leaves(GUEST, ROUTER)).isFalse();
    assertThat(arrives(ROUTER, GUEST)).isFalse();
    assertThat(arrives(ROUTER, BROADCAST)).isFalse();
  }

  @Test
  void framesThatTheBridgeWouldNotForwardAreDropped() {
    long lacp = 0x0180_c200_0002L;
    assertThat(leaves(GUEST, lacp)).isFalse();
    assertThat(arrives(ROUTER, lacp)).isFalse();
    assertThat(passes(port, kernel, GUEST, ROUTER, 0, 1518)).isTrue();
    assertThat(passes(port, kernel, GUEST, ROUTER, 0, 1519)).isFalse();
  }

  @Test
  void aFrameForTheNearestBridgeBringsAStationBack() {
    assertThat(arrives(GUEST, BROADCAST)).isTrue();

    assertThat(leaves(GUEST, 0x0180_c200_000eL)).isFalse();

    assertThat(arrives(ROUTER, GUEST)).isTrue();
  }

  @Test
  void noStationCanDrawTheHostsTraffic() {
    assertThat(leaves(HOST, BROADCAST)).isFalse();

    assertThat(port.snapshot().stations()).containsExactly(new Station(GUEST, 0));
    assertThat(arrives(ROUTER, HOST)).isFalse();
  }

  @Test
  void tooManyStationsAreReportedUntilTheyHaveAged() {
    port.close();
    for (int i = 0; i < BridgeBypass.STATIONS_MAX; i++) {
      assertThat(port.overflowed()).isFalse();
      assertThat(leaves(0x0400_0000_0000L + i, ROUTER)).isTrue();
    }
    assertThat(port.overflowed()).isTrue();

    now += BypassPort.AGE_NANOS + 1;

    assertThat(port.overflowed()).isFalse();
    assertThat(port.snapshot().stations()).isEmpty();
  }
}
