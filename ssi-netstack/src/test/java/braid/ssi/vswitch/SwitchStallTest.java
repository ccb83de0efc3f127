package braid.ssi.vswitch;

import static braid.ssi.vswitch.SwitchRig.ALL;
import static braid.ssi.vswitch.SwitchRig.MS;
import static braid.ssi.vswitch.SwitchRig.counted;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Cable;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.hold.DelayedReceiver;
import braid.port.pipe.PipePort;
import braid.port.time.SimClock;
import braid.port.wrap.ThroughPort;
import java.lang.foreign.Arena;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A bond's switch behind a NIC's switch, as in a node, with one stalled party at a time.
class SwitchStallTest {
  private static final int UNLIMITED = 1_000_000;
  private static final int BUFFERS = 128;

  private final Arena arena = Arena.ofConfined();
  private final SimClock clock = new SimClock(0);
  private final Switch nic = new Switch("nic", SwitchConfig.NIC, clock);
  private final Switch bond = new Switch("bond", SwitchConfig.DEFAULT, clock);
  private final List<Cable> cables = new ArrayList<>();
  private final List<Party> parties = new ArrayList<>();
  private final Party lan = new Party(nic.uplink());
  private final Party guest = attach(bond, "guest");
  private int frameBytes = 60;

  SwitchStallTest() {
    nic.carrier(LinkState.UP);
    bond.carrier(LinkState.UP);
    nic.feed(lan, true);
    cables.add(new Cable(bond.uplink(), nic.attach("member", SwitchPortConfig.OPEN)));
  }

  /// Sends in order from as few buffers as a NIC has, and takes frames at a given rate.
  private final class Party extends ThroughPort {
    final long mac = SwitchRig.A + parties.size();
    final Port switchPort;
    final FramePool buffers =
        new FramePool(arena.allocate(FramePool.bytesFor(BUFFERS, 20_100), 64), 20_100, 0);
    final ArrayDeque<Long> unsent = new ArrayDeque<>();
    final List<Integer> received = new ArrayList<>();
    int framesPerMilli = UNLIMITED;
    int room;
    int sent;

    Party(Port switchPort) {
      super(new PipePort("party", "unused", 1));
      this.switchPort = switchPort;
      parties.add(this);
      cables.add(new Cable(this, switchPort));
    }

    void offer(long destination, int count) {
      unsent.addAll(Collections.nCopies(count, destination));
    }

    @Override
    public int receive(Frame[] into, int max) {
      int count = Math.min(max, Math.min(unsent.size(), buffers.available()));
      for (int i = 0; i < count; i++) {
        into[i] = buffers.take();
        into[i].write(SwitchRig.frame(unsent.remove(), mac, sent++));
        into[i].headLength(frameBytes);
      }
      return count;
    }

    @Override
    public int room() {
      return room;
    }

    @Override
    public void send(Frame[] frames, int count) {
      room -= count;
      for (int i = 0; i < count; i++) {
        if (frames[i].length() == frameBytes) {
          received.add(frames[i].i32(Ethernet.HEADER_BYTES));
        }
        frames[i].release();
      }
    }
  }

  private Party attach(Switch hub, String name) {
    return new Party(hub.attach(name, SwitchPortConfig.OPEN));
  }

  private void run(int millis, Runnable eachMilli) {
    for (int i = 0; i < millis; i++) {
      eachMilli.run();
      parties.forEach(party -> party.room = party.framesPerMilli);
      int moved;
      do {
        moved = cables.stream().mapToInt(Cable::pump).sum();
      } while (moved > 0);
      clock.advance(MS);
    }
  }

  private void run(int millis) {
    run(millis, () -> {});
  }

  private void learnAddresses() {
    parties.forEach(party -> party.offer(ALL, 1));
    run(1);
    parties.forEach(party -> party.received.clear());
  }

  /// After `graceMillis`, each frame for `healthy` arrives within its millisecond.
  private void assertUndisturbed(Party sender, Party stalled, Party healthy, int graceMillis) {
    Runnable traffic =
        () -> {
          sender.offer(stalled.mac, 16);
          sender.offer(healthy.mac, 1);
          sender.offer(ALL, 1);
        };
    run(graceMillis, traffic);
    for (int millis = graceMillis + 1; millis < 1_500; millis++) {
      run(1, traffic);
      assertThat(healthy.received.size()).as("after %d ms", millis).isEqualTo(2 * millis);
    }
    assertThat(sender.buffers.balanced()).as("the sender has all its buffers").isTrue();
  }

  private void assertResumes(Party sender, Party stalled) {
    stalled.framesPerMilli = UNLIMITED;
    run(1);
    stalled.received.clear();
    sender.offer(stalled.mac, 1_000);
    run(1);
    assertThat(stalled.received).hasSize(1_000).isSorted();

    stalled.framesPerMilli = 0;
    sender.offer(stalled.mac, 1);
    run(1);
    assertThat(sender.buffers.balanced()).as("frames wait by reference again").isFalse();
  }

  @AfterEach
  void allBuffersComeBack() {
    try (arena) {
      parties.forEach(party -> party.framesPerMilli = UNLIMITED);
      run(2);
      assertThat(parties).allMatch(party -> party.buffers.balanced());
      assertThat(nic.copiesInUse() + bond.copiesInUse()).isZero();
    }
  }

  @ParameterizedTest
  @CsvSource({"true, 60", "true, 20000", "false, 60", "false, 20000"})
  void aFrozenGuestDoesNotStopTheNic(boolean alone, int bytes) {
    Party other = attach(alone ? nic : bond, "other");
    frameBytes = bytes;
    learnAddresses();
    guest.framesPerMilli = 0;

    assertUndisturbed(lan, guest, other, 45);
    assertResumes(lan, guest);
  }

  @ParameterizedTest
  @CsvSource({"true, 1000, 256", "false, 1000, 256", "true, 1150, 0"})
  void aDelayedGuestsFramesWaitForASecond(boolean fromLan, int millis, int kept) {
    Party neighbour = attach(bond, "neighbour");
    learnAddresses();
    guest.framesPerMilli = 0;
    PortHooks.allowDelay(bond, "guest", () -> DelayedReceiver.STILL);

    (fromLan ? lan : neighbour).offer(guest.mac, 256);
    run(millis);
    guest.framesPerMilli = UNLIMITED;
    run(1);

    assertThat(guest.received).hasSize(kept).isSorted();
  }

  @Test
  void aDelayedGuestDoesNotStopItsNeighbour() {
    Party neighbour = attach(bond, "neighbour");
    learnAddresses();
    guest.framesPerMilli = 0;
    PortHooks.allowDelay(bond, "guest", () -> DelayedReceiver.STILL);

    assertUndisturbed(lan, guest, neighbour, 45);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFrozenGuestDoesNotStopAGuestThatSendsLargeFramesToIt(boolean alone) {
    Party sender = attach(alone ? nic : bond, "sender");
    frameBytes = 20_000;
    learnAddresses();
    guest.framesPerMilli = 0;

    assertUndisturbed(sender, guest, lan, 45);
    assertResumes(sender, guest);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10})
  void aGuestThatIsSlowerThanItsTrafficDoesNotSlowTheNic(int framesPerMilli) {
    Party borrower = attach(nic, "borrower");
    learnAddresses();
    guest.framesPerMilli = framesPerMilli;

    assertUndisturbed(lan, guest, borrower, 250);
    assertThat(guest.received).hasSize(1_499 * framesPerMilli).isSorted();
  }

  @ParameterizedTest
  @CsvSource({"true, 60", "true, 20000", "false, 60"})
  void guestsReachEachOtherWhileTheNicTakesNothing(boolean sameBond, int bytes) {
    Party other = attach(sameBond ? bond : nic, "other");
    frameBytes = bytes;
    learnAddresses();
    lan.framesPerMilli = 0;

    assertUndisturbed(guest, lan, other, 205);
    assertResumes(guest, lan);
  }

  @Test
  void guestsReachEachOtherWhileTheirBondHasNoMember() {
    Party other = attach(bond, "other");
    learnAddresses();
    bond.carrier(LinkState.DOWN);

    assertUndisturbed(guest, lan, other, 105);
    bond.carrier(LinkState.UP);
    assertResumes(guest, lan);
  }

  @Test
  void theNicIsStillReadWhileItsOnlyGuestIsFrozen() {
    guest.framesPerMilli = 0;

    run(1_100, () -> lan.offer(guest.mac, 10));

    assertThat(lan.unsent.size()).isZero();
    assertThat(counted(guest.switchPort, "rx_drop_stale")).isPositive();
    assertResumes(lan, guest);
  }

  @ParameterizedTest
  @ValueSource(ints = {60, 20_000})
  void aSlowGuestThatHasTheNicForItselfLosesNothing(int bytes) {
    frameBytes = bytes;
    lan.offer(guest.mac, 2_000);

    for (int i = 0; i < 10; i++) {
      guest.framesPerMilli = 0;
      run(900);
      guest.framesPerMilli = 1;
      run(200);
    }

    assertThat(guest.received).isEqualTo(IntStream.range(0, 2_000).boxed().toList());
  }

  @Test
  void aGuestAmongOthersLosesNothingInShortPauses() {
    attach(bond, "other");
    attach(nic, "borrower");
    learnAddresses();

    for (int i = 0; i < 20; i++) {
      lan.offer(guest.mac, 2_000);
      guest.framesPerMilli = 0;
      run(19);
      guest.framesPerMilli = UNLIMITED;
      run(1);
    }

    assertThat(guest.received.size()).isEqualTo(40_000);
  }

  @Test
  void aSlowNicHoldsItsGuestsBackWithoutLoss() {
    attach(bond, "other");
    lan.framesPerMilli = 1;
    guest.offer(lan.mac, 5_000);

    run(5_000);

    assertThat(lan.received).isEqualTo(IntStream.range(0, 5_000).boxed().toList());
  }

  @Test
  void aSleepingWorkerIsWokenToReleaseTheBuffers() {
    guest.framesPerMilli = 0;
    lan.framesPerMilli = 0;
    lan.offer(guest.mac, 1);
    guest.offer(lan.mac, 1);

    run(1);

    assertThat(guest.switchPort.deadline()).isEqualTo(20 * MS);
    assertThat(lan.switchPort.deadline()).isEqualTo(200 * MS);
    run(200);
    assertThat(cables)
        .allMatch(cable -> cable.deadline() == Long.MAX_VALUE || cable.deadline() == 1_000 * MS);
  }
}
