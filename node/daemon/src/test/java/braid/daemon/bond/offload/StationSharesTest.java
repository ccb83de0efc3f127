package braid.daemon.bond.offload;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.bond.offload.StationShares.Demand;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class StationSharesTest {
  @Test
  void guestsWithManyStationsShareWhatTheOthersLeave() {
    List<Demand> demands =
        List.of(new Demand(1, 500), new Demand(1, 40), new Demand(1, 2), new Demand(2, 500));

    assertThat(StationShares.of(demands)).containsExactly(31, 31, 2, 64);
  }

  @Test
  void onlyTheGuestsBeyondTheLimitGetNothing() {
    List<Integer> shares = StationShares.of(Collections.nCopies(66, new Demand(1, 1)));

    assertThat(shares.subList(0, 64)).containsOnly(1);
    assertThat(shares.subList(64, 66)).containsOnly(0);
  }
}
