package braid.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/// The budget of heap for guests, with several workers.
class GuestPoolTest {
  @Test
  void anyWorkerMayUseTheWholeBudgetAndAllTogetherNoMore() {
    List<GuestPool> pools = GuestPool.forWorkers(16, 4 << 20);
    pools.getFirst().reserve(1 << 20, "a ring");
    assertThatThrownBy(() -> pools.getLast().reserve(1, "another"))
        .isInstanceOf(NoMemoryException.class);
    pools.getFirst().free(1 << 20);
    pools.getLast().reserve(1, "another");
    assertThat(pools.getFirst().reserved()).isEqualTo(1);
  }
}
