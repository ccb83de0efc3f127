package braid.bench;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.pipe.PipePort;
import java.lang.foreign.Arena;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FlowSourceTest {
  private final PipePort port = new PipePort("guest", "node", 16);
  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(8, 128), 64), 128, 0);
  private final FlowSource source = new FlowSource(port, pool);
  private final Frame[] frames = new Frame[16];

  @ParameterizedTest
  @CsvSource({"1, 1", "10000, 1", "1, 10000"})
  void itSendsFromExactlySoManyStationsAndPorts(int stations, int flows) {
    Set<Long> macs = new HashSet<>();
    Set<Integer> ports = new HashSet<>();
    source.begin(stations, flows);
    for (int turn = 0; turn < 3_000; turn++) {
      source.pump();
      int count = port.far().receive(frames, frames.length);
      for (int i = 0; i < count; i++) {
        macs.add(frames[i].mac(Ethernet.SOURCE));
        ports.add(frames[i].u16(FlowSource.SOURCE_PORT));
      }
      Frame.release(frames, 0, count);
    }
    source.end();

    assertThat(macs).hasSize(stations).noneMatch(Ethernet::group);
    assertThat(ports).hasSize(flows);
    assertThat(source.pump()).isZero();
    assertThat(pool.balanced()).isTrue();
  }

  @Test
  void aFrameIsUdpWithAValidIpHeader() {
    source.begin(1, 1);
    source.pump();
    assertThat(port.far().receive(frames, 1)).isOne();
    Frame frame = frames[0];

    assertThat(frame.length()).isEqualTo(60);
    assertThat(Ethernet.type(frame)).isEqualTo(Ethernet.TYPE_IPV4);
    assertThat(frame.u16(16)).isEqualTo(60 - 14);
    assertThat(frame.u8(23)).isEqualTo(17);
    assertThat(frame.u16(38)).isEqualTo(60 - 14 - 20);
    assertThat(IntStream.range(0, 10).map(word -> frame.u16(14 + 2 * word)).sum() % 0xffff)
        .isZero();
  }
}
