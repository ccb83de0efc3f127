package braid.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import braid.daemon.host.snapshot.BridgeEntries;
import braid.daemon.host.snapshot.DefaultRoutes;
import braid.daemon.host.snapshot.HostMonitor;
import braid.daemon.host.snapshot.HostSnapshot;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReconcilerTest {
  private final HostMonitor host = mock(HostMonitor.class);
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private long version;
  private boolean unfinished;
  private int passes;
  private Runnable duringPass = () -> {};
  private final Reconciler reconciler =
      new Reconciler(
          host,
          tasks::add,
          () -> unfinished,
          () -> {
            passes++;
            duringPass.run();
          });

  @BeforeEach
  void start() {
    when(host.current())
        .thenAnswer(_ ->
            new HostSnapshot(
                version,
                List.of(),
                Map.of(),
                Map.of(),
                List.of(),
                DefaultRoutes.NONE,
                BridgeEntries.NONE));
    reconciler.tick();
    passes = 0;
  }

  private void change() {
    version++;
    reconciler.hostChanged();
  }

  @Test
  void onlyUnfinishedWorkCausesAPassOnAQuietHost() {
    reconciler.tick();
    assertThat(passes).isZero();

    unfinished = true;
    reconciler.tick();
    assertThat(passes).isOne();
  }

  @Test
  void aBurstOfChangesSharesOnePass() {
    for (int i = 0; i < 500; i++) {
      change();
    }
    tasks.remove().run();
    reconciler.tick();

    assertThat(tasks).isEmpty();
    assertThat(passes).isOne();
  }

  @Test
  void aChangeDuringAPassCausesAnother() {
    duringPass = this::change;
    change();
    tasks.remove().run();
    duringPass = () -> {};
    tasks.remove().run();

    assertThat(passes).isEqualTo(2);
  }

  @Test
  void aPassThatFailsIsRepeated() {
    duringPass =
        () -> {
          throw new IllegalStateException();
        };
    version++;
    assertThatIllegalStateException().isThrownBy(reconciler::tick);
    duringPass = () -> {};
    reconciler.tick();

    assertThat(passes).isEqualTo(2);
  }

  @Test
  void aNodeThatHasHandedOverLeavesTheHostAlone() {
    change();
    reconciler.stop();
    tasks.remove().run();

    assertThat(passes).isZero();
  }
}
