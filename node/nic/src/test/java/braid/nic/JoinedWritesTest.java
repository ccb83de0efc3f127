package braid.nic;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.net.Namespace;
import braid.kernel.net.Tap;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Joined segments enter a TAP, and Linux forwards them to a second one.
@Tag("real")
@Timeout(120)
class JoinedWritesTest extends KernelPortRig {
  private static final int SEGMENTS = 30;

  private final Random random = new Random(3);
  private Namespace space;
  private Tap exit;
  private KernelPort in;
  private KernelPort out;

  @BeforeEach
  void connect() throws Exception {
    ring.start();
    space = last(new Namespace("brd-gro"));
    Tap entry = Tap.open("bg0-" + ProcessHandle.current().pid());
    exit = Tap.open("bg1-" + ProcessHandle.current().pid());
    in = last(port(entry, POOL));
    out = last(port(exit, POOL));
    space.take(entry);
    space.take(exit);
    space.exec("ip link add br0 up type bridge");
    space.exec("ip link set " + entry.name() + " master br0");
    space.exec("ip link set " + exit.name() + " master br0");
    in.joinSegments(true);
  }

  private List<ByteBuffer> write() {
    TcpSegments flow = new TcpSegments(random, random.nextInt(2), 1001);
    List<ByteBuffer> segments = new ArrayList<>();
    for (int i = 0; i < SEGMENTS; i++) {
      byte[] bytes = flow.next(i + 1 < SEGMENTS ? flow.mss : 77);
      segments.add(ByteBuffer.wrap(bytes));
      batch[i] = flow.fill(own.take(), bytes);
      if (i % 2 == 0) {
        batch[i].headLength(flow.headers);
        batch[i].addPiece(batch[i].head() + flow.headers, flow.mss);
      }
    }
    in.send(batch, SEGMENTS);
    in.drain();
    assertThat(own.balanced()).isTrue();
    return segments;
  }

  private List<ByteBuffer> read(int frames) {
    List<ByteBuffer> segments = new ArrayList<>();
    for (var frame : receive(out, frames)) {
      segments.addAll(TcpSegments.split(frame));
      frame.release();
    }
    return segments;
  }

  @Test
  void linuxGetsOneFrameAndSplitsItIntoTheSameSegments() {
    assertThat(write()).isEqualTo(read(1));

    exit.offload(false, false, false, false, false);
    for (int round = 0; round < 11; round++) {
      assertThat(write()).isEqualTo(read(SEGMENTS));
    }
    assertThat(in.counters().txFrames.get()).isEqualTo(12 * SEGMENTS);
  }

  @Test
  void ethtoolTurnsItOff() throws Exception {
    var link = link(space, in.name());
    assertThat(space.run(link::groEnabled).get()).isTrue();
    space.exec("ethtool -K " + in.name() + " gro off");
    in.joinSegments(space.run(link::groEnabled).get());

    assertThat(write()).isEqualTo(read(SEGMENTS));
  }

  @Test
  void aFailedWriteCountsEachSegment() throws Exception {
    space.exec("ip link set " + in.name() + " down");
    write();

    assertThat(drops(in, "interface_down")).isEqualTo(SEGMENTS);
  }
}
