package braid.ssi.pool;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.PortCounters;
import braid.ssi.pool.PortLoad.Basis;
import braid.ssi.pool.PortLoad.Flag;
import braid.ssi.pool.PortLoad.Rates;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Two guests whose devices lead to one full port of 100 Mbit/s, which nobody else uses.
class SharedLoadTest implements LoadSource {
  private static final long SECOND = 1_000_000_000;
  private static final long MBIT = 1_000_000;

  private final SharedLoad shared = new SharedLoad();
  private final PortCounters mine = new PortCounters();
  private final PortCounters theirs = new PortCounters();
  private final SharedLoad.User me = shared.join(mine);
  private final SharedLoad.User other = shared.join(theirs);
  private final List<Boolean> requests = new ArrayList<>();
  private long now;

  SharedLoadTest() {
    shared.source(this);
    me.load(false, now);
    requests.clear();
  }

  @Override
  public PortLoad load() {
    return new PortLoad(
        Basis.MEASURED, 100, Rates.NONE, new Rates(90 * MBIT, 0, 0, Rates.UNLIMITED));
  }

  @Override
  public void measure(boolean active) {
    requests.add(active);
  }

  /// Lets a second pass in which the guests send so many megabits, and returns what the first sees.
  private PortLoad second(long first, long second) {
    mine.txBytes.add(first * MBIT / 8);
    theirs.txBytes.add(second * MBIT / 8);
    now += SECOND;
    return me.load(false, now);
  }

  @Test
  void aGuestThatDoesNotAskNeedsThePortAndKeepsItsPrecedenceAtTheLender() {
    PortLoad seen = second(50, 40);

    assertThat(seen.out()).isEqualTo(new Rates(90 * MBIT, 40 * MBIT, 40 * MBIT, Rates.UNLIMITED));
    assertThat(requests).containsExactly(true);
    assertThat(new LoadFlags().next(seen, false, 0, 0))
        .isEqualTo(new PortLoad(Basis.MEASURED, 100, Rates.NONE, Rates.of(Set.of(Flag.values()))));
  }

  @Test
  void aGuestThatBorrowsTooDoesNotNeedIt() {
    other.load(false, now);

    assertThat(second(50, 40).out()).isEqualTo(new Rates(90 * MBIT, 40 * MBIT, 0, Rates.UNLIMITED));
    assertThat(requests).containsExactly(false);
    assertThat(second(50, 40).out().own()).as("once it no longer asks").isEqualTo(40 * MBIT);
  }

  @Test
  void aGuestsOwnTrafficRaisesNoFlag() {
    other.leave();

    assertThat(new LoadFlags().next(second(90, 0), false, 0, 0))
        .isEqualTo(PortLoad.of(Basis.MEASURED, 100));
  }

  @Test
  void aFloodOfRequestsCausesTenMeasurementsASecond() {
    for (; now <= SECOND; now += SECOND / 1000) {
      me.load(false, now);
      other.load(true, now);
    }
    assertThat(requests).hasSize(10);
  }
}
