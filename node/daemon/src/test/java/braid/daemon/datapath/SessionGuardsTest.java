package braid.daemon.datapath;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.pipe.PipePort;
import braid.port.time.SimClock;
import java.lang.foreign.Arena;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SessionGuardsTest {
  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(64, 256), 64), 256, 0);
  private final PipePort pipe = new PipePort("near", "far", 32);

  @AfterEach
  void allFramesAreBack() {
    pipe.drain();
    assertThat(pool.balanced()).isTrue();
  }

  private static byte[] tcp(int tags, String from, int fromPort, String to, int toPort) {
    byte[] source = InetAddress.ofLiteral(from).getAddress();
    ByteBuffer bytes = ByteBuffer.allocate(100).position(12);
    for (int i = 0; i < tags; i++) {
      bytes.putInt(0x8100_0007);
    }
    if (source.length == 4) {
      bytes.putShort((short) 0x0800).putInt(0x4500_0028).putInt(0x4000).putInt(0x4006_0000);
    } else {
      bytes.putShort((short) 0x86dd).putInt(0x6000_0000).putInt(0x0014_0640);
    }
    bytes.put(source).put(InetAddress.ofLiteral(to).getAddress());
    return bytes.putShort((short) fromPort).putShort((short) toPort).array();
  }

  private void send(Port port, byte[] bytes) {
    Frame frame = pool.take();
    frame.write(bytes);
    port.send(new Frame[] {frame}, 1);
  }

  private static int received(Port port) {
    Frame[] frames = new Frame[32];
    int count = port.receive(frames, frames.length);
    Frame.release(frames, 0, count);
    return count;
  }

  private Port guard() {
    FabricEndpoints endpoints = new FabricEndpoints();
    endpoints.set(
        List.of(new InetSocketAddress("192.0.2.1", 7400), new InetSocketAddress("fd00::1", 7400)));
    return new FabricLoopGuard(pipe, endpoints);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 192.0.2.1, 7400, 192.0.2.2, 40000, 0",
    "2, 192.0.2.2, 40000, 192.0.2.1, 7400, 0",
    "1, fd00::1, 7400, fd00::2, 40000, 0",
    "0, fd00::2, 40000, fd00::1, 7400, 0",
    "0, 192.0.2.1, 22, 192.0.2.2, 7400, 1",
    "0, fd00::3, 7400, fd00::1, 22, 1"
  })
  void onlyTheFabricsOwnSegmentsStayOutOfASession(
      int tags, String from, int fromPort, String to, int toPort, int passed) {
    send(guard(), tcp(tags, from, fromPort, to, toPort));
    assertThat(received(pipe.far())).isEqualTo(passed);
  }

  @Test
  void aFrameThatEndsBeforeItsPortsPasses() {
    Port guard = guard();
    byte[] whole = tcp(1, "fd00::1", 7400, "fd00::2", 40000);
    for (int length = 14; length < 14 + 4 + 40 + 4; length++) {
      send(guard, Arrays.copyOf(whole, length));
      assertThat(received(pipe.far())).as("%d bytes", length).isOne();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theLenderLearnsWhetherTheBondIsAggregatedAndPassesNoNoticeOn(boolean aggregated) {
    SimClock clock = new SimClock(1);
    Port borrower = new LagNotice.Sender(pipe, 0x0200_0000_0001L, () -> aggregated, pool, clock);
    LagNotice.Listener lender = new LagNotice.Listener(pipe.far(), clock);
    send(lender, new byte[60]);
    assertThat(received(borrower)).isOne();
    assertThat(received(lender)).isZero();
    assertThat(lender.aggregated()).isEqualTo(aggregated);
  }

  @Test
  void aLenderDropsFramesWhileItBorrowsAndAfterItsOwnStall() {
    AtomicLong now = new AtomicLong();
    AtomicBoolean borrowing = new AtomicBoolean();
    Port gate = new LendingGate(pipe, borrowing::get, now::get);
    now.set(gate.deadline());
    assertThat(through(gate)).as("after an idle second").isOne();

    borrowing.set(true);
    assertThat(through(gate)).isZero();
    borrowing.set(false);
    now.addAndGet(3_000_000_000L);
    assertThat(through(gate)).as("after a stall").isZero();
    now.addAndGet(200_000_000L);
    assertThat(through(gate)).isOne();
  }

  @Test
  void aStandbyPortPassesFramesOnlyUntilItsTimeIsOver() {
    AtomicLong now = new AtomicLong();
    StandbyGate gate = new StandbyGate(pipe, 0xfe00_0000_0001L, now::get);
    assertThat(through(gate)).isZero();

    gate.openUntil(10);
    assertThat(through(gate)).isOne();
    now.set(10);
    assertThat(through(gate)).isZero();
    send(gate, new byte[60]);
    assertThat(received(pipe.far())).isZero();
  }

  private int through(Port gate) {
    send(pipe.far(), new byte[60]);
    return received(gate);
  }
}
