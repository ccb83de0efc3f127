package braid.daemon.nic.bypass;

import static braid.port.Ethernet.BROADCAST;
import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.bpf.StationPrograms.Station;
import braid.kernel.filter.BridgeBypass;
import braid.port.Cable;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.pipe.PipePort;
import braid.ssi.vswitch.PortHooks;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchConfig;
import braid.ssi.vswitch.SwitchPortConfig;
import java.lang.foreign.Arena;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BypassPortTest {
  private static final long HOST = 0x0200_0000_0001L;
  private static final long GUEST = 0x0200_0000_0002L;
  private static final long OWN_GUEST = 0x0200_0000_0004L;
  private static final long ROUTER = 0x0200_0000_0003L;

  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(16, 2048), 64), 2048, 0);
  private final PipePort tap = new PipePort("tap", "kernel", 8);
  private final Port kernel = tap.far();
  private long now;
  private boolean blocked;
  private final PipePort socket = new PipePort("socket", "uplink", 8);
  private final Switch hub = new Switch("switch", SwitchConfig.NIC, () -> now);
  private final Port local = hub.attach("local", SwitchPortConfig.OPEN);
  private final Port borrower = hub.attach("borrower", SwitchPortConfig.OPEN);
  private final BypassPort port =
      new BypassPort(new ZonePort(tap, (_, _) -> {}), hub, () -> now, () -> blocked, () -> {});

  @BeforeEach
  void open() {
    hub.carrier(LinkState.UP);
    PortHooks.zone(hub, "borrower", Bypass.BORROWED_ZONE);
    port.enable(true);
    port.limits(HOST, 1500);
    port.add(List.of(new Station(GUEST, 0)));
    port.useFilters();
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
  void aGuestOfThisNodeNeverLeavesByTheFilters() {
    assertThat(reached(local, OWN_GUEST, ROUTER)).as("a bond's probe").containsExactly(kernel);

    port.guestsSend(() -> true);

    assertThat(reached(local, OWN_GUEST, ROUTER)).isEmpty();
    assertThat(reached(borrower, GUEST, ROUTER)).containsExactly(kernel);
    port.useSocket(socket, 1);
    assertThat(reached(local, OWN_GUEST, ROUTER)).containsExactly(kernel);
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

  /// Sends a frame through the switch too, and returns all ports at which it arrives.
  private List<Port> reached(Port from, long source, long destination) {
    Frame frame = pool.take();
    frame.plainHeader();
    Ethernet.write(frame, 60, destination, source, Ethernet.TYPE_IPV4);
    from.send(new Frame[] {frame}, 1);
    Cable cable = new Cable(hub.uplink(), port);
    cable.pump();
    now += BypassPort.WAIT_NANOS;
    cable.pump();
    return Stream.of(local, borrower, kernel, socket.far()).filter(at -> received(at) > 0).toList();
  }

  @Test
  void besideTheSocketBorrowersAndLocalGuestsMeetOnlyInTheBridge() {
    port.useSocket(socket, 1);
    for (long to : List.of(BROADCAST, GUEST)) {
      assertThat(reached(local, OWN_GUEST, to)).containsExactly(kernel);
      assertThat(reached(socket.far(), OWN_GUEST, to)).containsExactly(borrower);
    }
    for (long to : List.of(BROADCAST, OWN_GUEST)) {
      assertThat(reached(borrower, GUEST, to)).containsExactly(socket.far());
      assertThat(reached(socket.far(), GUEST, to)).as("the echo").isEmpty();
      assertThat(reached(kernel, GUEST, to)).containsExactly(local);
    }
    assertThat(hub.addresses()).isEqualTo(2);
    assertThat(reached(socket.far(), ROUTER, OWN_GUEST)).isEmpty();
    assertThat(reached(borrower, OWN_GUEST, HOST)).containsExactly(socket.far());
    assertThat(reached(borrower, HOST, ROUTER)).isEmpty();
  }

  @Test
  void aGuestThatMigratesToTheLenderIsNoLongerBorrowed() {
    port.useSocket(socket, 1);
    assertThat(reached(borrower, GUEST, ROUTER)).containsExactly(socket.far());
    assertThat(reached(local, GUEST, ROUTER)).containsExactly(kernel);
    assertThat(reached(socket.far(), ROUTER, GUEST)).isEmpty();
    assertThat(reached(kernel, ROUTER, GUEST)).containsExactly(local);
  }

  @Test
  void withoutAWayOnlyTheOperatorLetsBorrowedFramesUseTheTap() {
    port.close();
    assertThat(reached(borrower, GUEST, BROADCAST)).isEmpty();
    assertThat(reached(local, OWN_GUEST, BROADCAST)).containsExactly(kernel);
    port.enable(false);
    assertThat(reached(borrower, GUEST, BROADCAST)).containsExactly(local, kernel);
  }

  @Test
  void tooManyStationsAreServedAndReportedUntilTheyHaveAged() {
    port.useSocket(socket, 1);
    long last = 0x0400_0000_0000L;
    for (int i = 0; i < BridgeBypass.STATIONS_MAX; i++) {
      assertThat(port.overflowed()).isFalse();
      assertThat(reached(borrower, ++last, ROUTER)).containsExactly(socket.far());
    }
    assertThat(reached(socket.far(), last, BROADCAST)).as("an echo").isEmpty();
    assertThat(reached(socket.far(), ROUTER, last)).containsExactly(borrower);
    assertThat(reached(socket.far(), ROUTER, HOST)).isEmpty();
    assertThat(port.overflowed()).isTrue();

    now += BypassPort.AGE_NANOS + 1;

    assertThat(port.overflowed()).isFalse();
    assertThat(port.snapshot().stations()).isEmpty();
  }

  @Test
  void aStationBeyondTheLimitIsReachedOnTheLanAfterItHasReturned() {
    port.useSocket(socket, 1);
    long last = 0x0400_0000_0000L;
    for (int i = 0; i < BridgeBypass.STATIONS_MAX; i++) {
      reached(borrower, ++last, ROUTER);
    }
    Port other = hub.attach("other", SwitchPortConfig.OPEN);
    PortHooks.zone(hub, "other", Bypass.BORROWED_ZONE);
    assertThat(reached(other, GUEST, last)).containsExactly(borrower);

    now += 1_000_000_000L; // until the last of the quick announcements on its own uplink
    reached(socket.far(), last, BROADCAST);

    assertThat(received(other)).as("its announcement").isOne();
    assertThat(reached(other, GUEST, last)).contains(socket.far());
    assertThat(reached(socket.far(), HOST, last)).isEmpty();
    assertThat(port.overflowed()).isTrue();
  }
}
