package braid.fabric;

import static braid.fabric.FabricPath.Use.ACTIVE;
import static braid.fabric.FabricPath.Use.FAILED;
import static braid.fabric.FabricPath.Use.STANDBY;
import static braid.fabric.FabricPath.Use.UNUSED;
import static braid.fabric.Lab.MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A session with several paths, in virtual time.
class PathsTest {
  private static final FabricPath BACK = path("back", "eth1", 0);
  private static final FabricPath BACK6 = path("back6", "eth1", 0);
  private static final FabricPath LAN = path("lan", "eth0", 1);
  private static final long STEP = MS / 2;

  private final Lab lab = new Lab();
  private final Map<Lab.Wire, FabricPath> wires = new LinkedHashMap<>();
  private final Set<FabricPath> silent = new HashSet<>();

  /// Paths whose connections stall after a few thousand bytes towards the dialling end.
  private final Set<FabricPath> narrow = new HashSet<>();

  /// Paths that pass nothing away from the dialling end.
  private final Set<FabricPath> inwardOnly = new HashSet<>();

  private final List<Integer> back = new ArrayList<>();
  private final FabricPort port =
      FabricPort.multipath(
          "bond1",
          new RemoteNic("b", "n0", LAN.address()),
          lab.at,
          lab.arena.allocate(lab.window.memoryBytes(), 64),
          this::dial);
  private boolean peerStalls;
  private boolean wasDown;
  private int sentThere;
  private int sentBack;

  private static FabricPath path(String host, String links, int rank) {
    return new FabricPath(InetSocketAddress.createUnresolved(host, 1), links, rank);
  }

  private void dial(RemoteNic remote, PathDialer.Outcome outcome) {
    FabricPath path =
        List.of(BACK, BACK6, LAN).stream()
            .filter(each -> each.address().equals(remote.address()))
            .findFirst()
            .orElseThrow();
    if (silent.contains(path)) {
      outcome.failed(new CloseReason(FabricEvent.Kind.UNREACHABLE, "no way"));
      return;
    }
    Lab.Wire wire = lab.wire();
    wires.put(wire, path);
    outcome.dialed(wire.near);
    lab.sessions.accepted(wire.far);
  }

  private void step(boolean traffic) {
    if (traffic && port.room() > 0) {
      lab.send(port, lab.frame(sentThere++, 1500));
    }
    if (traffic && !peerStalls && lab.b().room() > 0) {
      lab.send(lab.b(), lab.frame(sentBack++, 1500));
    }
    lab.take(port, back);
    if (!peerStalls) {
      lab.sessions.pump();
      if (!lab.opened.isEmpty()) {
        lab.take(lab.b(), lab.got);
      }
    }
    wires.keySet().removeIf(wire -> wire.ended);
    wires.forEach((wire, path) -> {
      if (!silent.contains(path)) {
        // In pieces, so that a path falls silent in the middle of a record.
        wire.move(
            inwardOnly.contains(path) ? 0 : 4000,
            narrow.contains(path) && wire.toNear > 0 ? 0 : 4000);
      }
    });
    wasDown |= !port.link().up() || (!lab.opened.isEmpty() && !lab.b().link().up());
    lab.clock.advance(STEP);
  }

  private void pass(long millis, boolean traffic) {
    for (long i = 0; i < millis * MS / STEP; i++) {
      step(traffic);
    }
  }

  private void start(FabricPath... paths) {
    port.paths(List.of(paths));
    pass(50, false);
    wasDown = false;
    lab.events.clear();
  }

  private List<FabricPath.Use> uses() {
    return port.paths().stream().map(FabricPath.Status::use).toList();
  }

  private void assertAllFramesArrivedOnceAndInOrder() {
    pass(100, false);
    assertThat(lab.got).isNotEmpty().isEqualTo(Lab.numbers(0, sentThere));
    assertThat(back).isNotEmpty().isEqualTo(Lab.numbers(0, sentBack));
  }

  @AfterEach
  void close() {
    port.close("end of test");
    lab.close();
  }

  @Test
  void theBestPathCarriesTheSessionAndOneOfEachOtherPairOfLinksIsReady() {
    start(LAN, BACK, BACK6);
    pass(20_000, false);
    assertThat(port.paths()).extracting(FabricPath.Status::path).containsExactly(BACK, BACK6, LAN);
    assertThat(uses()).containsExactly(ACTIVE, UNUSED, STANDBY);
    assertThat(wires).hasSize(2);
    assertThat(lab.events).isEmpty();
  }

  @Test
  void aSilentPathIsLeftBeforeAContinuityCheckFailsAndNoFrameIsLost() {
    start(BACK, LAN);
    pass(20, true);
    silent.add(BACK);
    pass(20, true);
    assertThat(uses()).containsExactly(FAILED, ACTIVE);
    assertThat(port.room()).isPositive();
    assertAllFramesArrivedOnceAndInOrder();
    assertThat(wasDown).isFalse();
    assertThat(lab.kinds()).containsOnly(FabricEvent.Kind.CONNECTED);
    assertThat(lab.events).extracting(FabricEvent::address).contains(LAN.address());
  }

  @Test
  void afterAMoveThePeerMayBeLateBeforeItHasALifeline() {
    start(BACK, LAN);
    silent.add(BACK);
    pass(50, true);
    assertThat(uses()).containsExactly(FAILED, ACTIVE);

    peerStalls = true;
    for (int millis = 0; millis < 100; millis++) {
      assertThat(port.graceUntil(5 * MS)).isGreaterThan(lab.clock.nanos());
      pass(1, false);
    }
  }

  @Test
  void aPathThatIsCutOutwardsIsLeftThoughThePeerIsStillHeard() {
    start(BACK, LAN);
    pass(20, true);
    inwardOnly.add(BACK);
    for (int i = 0; i < 10; i++) {
      lab.send(port, lab.frame(sentThere++, 100));
      lab.send(lab.b(), lab.frame(sentBack++, 100));
      pass(5, false);
    }
    assertThat(uses()).containsExactly(FAILED, ACTIVE);
    assertAllFramesArrivedOnceAndInOrder();
    assertThat(wasDown).isFalse();
  }

  @Test
  void anIdleSessionLeavesASilentPathToo() {
    start(BACK, LAN);
    silent.add(BACK);
    pass(900, false);
    assertThat(uses()).containsExactly(FAILED, ACTIVE);
    assertThat(wasDown).isFalse();
  }

  @Test
  void theSessionReturnsToTheBetterPathAfterItsHoldTime() {
    start(BACK, LAN);
    silent.add(BACK);
    pass(30, true);
    silent.clear();
    pass(1500, true);
    assertThat(uses()).containsExactly(STANDBY, ACTIVE);
    pass(2500, true);
    assertThat(uses()).containsExactly(ACTIVE, STANDBY);
    assertAllFramesArrivedOnceAndInOrder();
    assertThat(wasDown).isFalse();
  }

  @Test
  void aGoodbyeDoesNotCountAgainstItsPath() {
    start(BACK, LAN);
    lab.b().close(new Goodbye(Goodbye.TAKEOVER, "upgraded"));
    pass(1500, false);
    assertThat(lab.kinds()).contains(FabricEvent.Kind.PEER_CLOSED);
    assertThat(uses()).containsExactly(ACTIVE, STANDBY);
  }

  @Test
  void aPeerThatWaitsForAProcessorCausesNoMove() {
    start(BACK, LAN);
    peerStalls = true;
    pass(120, true);
    peerStalls = false;
    pass(50, true);
    assertThat(uses()).containsExactly(ACTIVE, STANDBY);
    assertThat(lab.kinds()).doesNotContain(FabricEvent.Kind.CONNECTED);
    assertAllFramesArrivedOnceAndInOrder();
  }

  @Test
  void aPeerThatLosesItsProcessorRightAfterAnsweringAStandbyCausesNoMove() {
    start(BACK, LAN);
    peerStalls = true;
    pass(20, true);
    lab.sessions.pump();
    pass(20, true);
    peerStalls = false;
    pass(50, true);
    assertThat(uses()).containsExactly(ACTIVE, STANDBY);
    assertThat(lab.kinds()).doesNotContain(FabricEvent.Kind.CONNECTED);
    assertAllFramesArrivedOnceAndInOrder();
  }

  @Test
  void aPathThatDropsLongPacketsIsPassedOver() {
    narrow.add(BACK);
    start(BACK, LAN);
    pass(3000, true);
    assertThat(uses()).containsExactly(FAILED, ACTIVE);
    assertThat(port.paths().getFirst().fault()).contains("MTU");
    assertThat(lab.events).as("the session itself has no fault").isEmpty();
  }

  @Test
  void aDeadStandbyIsNoticedAndItsTwinTakesItsPlace() {
    start(BACK, BACK6, LAN);
    silent.add(BACK);
    pass(1500, true);
    assertThat(uses()).containsExactly(UNUSED, ACTIVE, STANDBY);
    silent.add(LAN);
    pass(3500, true);
    assertThat(uses()).containsExactly(UNUSED, ACTIVE, FAILED);
    assertAllFramesArrivedOnceAndInOrder();
  }

  @Test
  void aWithdrawnPathIsLeftWithoutALoss() {
    start(BACK, LAN);
    pass(20, true);
    port.paths(List.of(LAN));
    pass(20, true);
    assertThat(port.paths()).containsExactly(new FabricPath.Status(LAN, ACTIVE, ""));
    assertAllFramesArrivedOnceAndInOrder();
    assertThat(wasDown).isFalse();
  }

  @Test
  void aBetterPathThatAppearsIsUsed() {
    start(LAN);
    port.paths(List.of(BACK, LAN));
    pass(50, true);
    assertThat(uses()).containsExactly(ACTIVE, STANDBY);
    assertAllFramesArrivedOnceAndInOrder();
  }

  @Test
  void anExcludedPathIsNeverDialled() {
    start(new FabricPath(LAN.address(), LAN.links(), FabricPath.EXCLUDED));
    pass(3000, false);
    assertThat(wires).isEmpty();
    port.paths(List.of(LAN));
    pass(3000, false);
    assertThat(port.connected()).isTrue();
  }

  /// A node with one address may be of a version that knows no probes.
  @Test
  void theOnlyPathIsGreetedWithoutAProbe() {
    lab.take(port, back);
    assertThat(wires.keySet().iterator().next().near.outgoing().getInt(0)).isEqualTo(Records.HELLO);
  }

  @Test
  void aPathThatFallsSilentInTheMiddleOfARecordIsGivenUp() {
    start(LAN);
    lab.send(lab.b(), lab.frame(0, 20_000));
    step(false);
    silent.add(LAN);
    pass(2000, false);
    assertThat(port.connected()).isFalse();
  }

  @Test
  void withoutAnyPathTheFaultIsReportedAndTheSessionComesBack() {
    start(BACK, LAN);
    silent.addAll(List.of(BACK, LAN));
    pass(5000, false);
    assertThat(uses()).containsExactly(FAILED, FAILED);
    assertThat(lab.kinds()).contains(FabricEvent.Kind.HUNG, FabricEvent.Kind.UNREACHABLE);
    silent.remove(LAN);
    pass(1500, false);
    assertThat(uses()).containsExactly(FAILED, ACTIVE);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void whileOnePathIsLeftNoAcceptedFrameIsLost(long seed) {
    var random = new java.util.Random(seed);
    start(BACK, LAN);
    for (int i = 0; i < 6; i++) {
      FabricPath active = uses().getFirst() == ACTIVE ? BACK : LAN;
      if (random.nextBoolean()) {
        silent.add(active);
      } else {
        wires.keySet().stream()
            .filter(wire -> wires.get(wire).equals(active))
            .forEach(Lab.Wire::cut);
      }
      pass(random.nextInt(1, 60), true);
      silent.clear();
      pass(400, true);
    }
    assertAllFramesArrivedOnceAndInOrder();
  }

  @Test
  void wrongListsAreRefused() {
    assertThatIllegalArgumentException().isThrownBy(() -> port.paths(List.of()));
    assertThatIllegalArgumentException().isThrownBy(() -> port.paths(List.of(LAN, LAN)));
  }
}
