package braid.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The judge of the simulation condemns what it should: each rule, broken on purpose.
class FrameLedgerTest {
  private static final int FLOW = 0;

  private final EventQueue time = new EventQueue();
  private final SimLan lan =
      new SimLan(time, RandomGeneratorFactory.of("L64X128MixRandom").create(1));
  private final SimNic one = new SimNic("one", 0, time, lan);
  private final SimNic other = new SimNic("other", 1, time, lan);
  private final FrameLedger ledger = new FrameLedger(1, time, ordered(), 2);

  /// Some plan whose mode keeps flows in order.
  private static Plan ordered() {
    return Stream.iterate(1L, seed -> seed + 1)
        .map(seed -> Plan.of(RandomGeneratorFactory.of("L64X128MixRandom").create(seed)))
        .filter(Plan::keepsOrder)
        .findFirst()
        .orElseThrow();
  }

  @BeforeEach
  void framesOfOneFlow() {
    ledger.changed();
    time.runUntil(time.now() + 1);
    for (int number = 0; number < 4; number++) {
      ledger.accept(number, FLOW);
    }
  }

  private static void condemned(ThrowingCallable what, String why) {
    assertThatThrownBy(what).isInstanceOf(Violation.class).hasMessageContaining(why);
  }

  private void passes(int number, SimNic nic) {
    ledger.handed(number, nic.index());
    ledger.leaves(number, nic, true);
    ledger.released(number);
  }

  @Test
  void aFrameThatTakesItsWayIsFine() {
    for (int number = 0; number < 4; number++) {
      passes(number, one);
    }
    ledger.assertLeft(0, 4);
    assertThat(ledger.repeated()).isZero();
    assertThat(ledger.dropped()).isZero();
  }

  @Test
  void aFrameSentMoreOftenThanHandedOver() {
    ledger.handed(0, 0);
    ledger.leaves(0, one, true);
    condemned(() -> ledger.leaves(0, one, true), "more often than it was handed over");
  }

  @Test
  void aFrameSentWhereItWasNotHandedOver() {
    ledger.handed(0, 0);
    condemned(() -> ledger.leaves(0, other, true), "more often than it was handed over");
  }

  @Test
  void aFrameThatOvertakesOnItsNic() {
    ledger.handed(0, 0);
    ledger.handed(1, 0);
    ledger.leaves(1, one, true);
    condemned(() -> ledger.leaves(0, one, true), "before what was handed over earlier");
  }

  @Test
  void aFrameThatOvertakesByAnotherNic() {
    ledger.handed(0, 0);
    ledger.handed(1, 1);
    ledger.leaves(1, other, true);
    condemned(() -> ledger.leaves(0, one, true), "overtaken");
  }

  @Test
  void overtakingIsExcusedByAChange() {
    ledger.handed(0, 0);
    ledger.handed(1, 1);
    ledger.leaves(1, other, true);
    ledger.changed();
    ledger.leaves(0, one, true);
    assertThat(ledger.repeated()).isZero();
  }

  @Test
  void framesHandedOverOutOfOrder() {
    ledger.handed(1, 0);
    condemned(() -> ledger.handed(0, 0), "handed over after");
  }

  @Test
  void aFrameDroppedWhileAWayWasThere() {
    condemned(() -> ledger.released(0), "dropped though a way was there");
    ledger.lossAllowed(true);
    ledger.released(1);
    assertThat(ledger.dropped()).isEqualTo(2);
  }

  @Test
  void aFrameReleasedTwice() {
    passes(0, one);
    condemned(() -> ledger.released(0), "released twice");
  }

  @Test
  void aFrameTakenTwice() {
    condemned(() -> ledger.accept(3, FLOW), "taken twice");
  }

  @Test
  void aFrameThatNeverLeft() {
    passes(0, one);
    condemned(() -> ledger.assertLeft(0, 2), "did not leave");
  }

  @Test
  void aRepeatedFrameIsCounted() {
    ledger.handed(0, 0);
    ledger.leaves(0, one, true);
    ledger.recalled(0);
    ledger.handed(0, 1);
    ledger.leaves(0, other, true);
    assertThat(ledger.repeated()).isEqualTo(1);
  }

  @Test
  void theGuestsWaitIsThatOfItsOldestBuffer() {
    passes(0, one);
    time.runUntil(time.now() + 5_000_000);
    assertThat(ledger.waiting()).isEqualTo(5_000_000);
  }
}
