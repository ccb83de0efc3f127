package braid.daemon.nic.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import braid.daemon.runtime.NodeThreads;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.pipe.PipePort;
import braid.port.time.SimClock;
import braid.ssi.pool.PortLoad;
import braid.ssi.pool.PortLoad.Basis;
import braid.ssi.pool.PortLoad.Rates;
import java.lang.foreign.Arena;
import org.junit.jupiter.api.Test;

class RemoteLoadTest {
  private static final long MAC = 0x0200_0000_0001L;
  private static final Rates RATES = new Rates(900, 500, 100, Rates.UNLIMITED);
  private static final PortLoad LOAD = new PortLoad(Basis.MEASURED, 1000, RATES, Rates.NONE);

  private final SimClock clock = new SimClock(1_000_000_000_000L);
  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(32, 256), 64), 256, 0);
  private final PipePort session = new PipePort("session", "lender", 64);
  private final Frame[] one = new Frame[1];
  private PathLoad.Exit exit = PathLoad.Exit.NONE;
  private final RemoteLoad load =
      new RemoteLoad(session, MAC, new PathLoad(mock(NodeThreads.class), () -> exit), pool, clock);

  RemoteLoadTest() {
    session.carrier(LinkState.UP);
  }

  private void answer(PortLoad report) {
    load.measure(false);
    assertThat(session.far().receive(one, 1)).isOne();
    assertThat(LoadMessage.is(one[0]) && LoadMessage.isRequest(one[0])).isTrue();
    LoadMessage.report(one[0], MAC, report);
    session.far().send(one, 1);
    assertThat(load.receive(one, 1)).as("frames for the bond").isZero();
  }

  @Test
  void aReportArrivesAndExpires() {
    answer(LOAD);
    assertThat(load.load()).isEqualTo(LOAD);
    clock.advance(2_000_000_000L);
    load.measure(false);
    load.measure(false);
    assertThat(load.load()).isEqualTo(PortLoad.of(Basis.PENDING, 1000));
  }

  @Test
  void aLenderThatNeverAnswersCountsAsOneWithoutReports() {
    load.measure(false);
    assertThat(load.load().basis()).isEqualTo(Basis.PENDING);
    load.measure(false);
    assertThat(load.load()).isEqualTo(PortLoad.UNREPORTED);
  }

  @Test
  void impossibleFiguresAreCut() {
    answer(new PortLoad(Basis.MEASURED, -1, new Rates(5, Long.MAX_VALUE, -7, 0), Rates.NONE));
    assertThat(load.load())
        .isEqualTo(
            new PortLoad(Basis.MEASURED, 0, new Rates(5, 5, 0, Rates.UNLIMITED), Rates.NONE));
  }

  @Test
  void aPathThroughTheOwnLanPortBarsTheLender() {
    answer(LOAD);
    exit = new PathLoad.Exit("eth0", true);
    assertThat(load.load().basis()).isEqualTo(Basis.THROUGH_OWN_PORT);
  }
}
