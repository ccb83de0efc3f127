package braid.daemon.diagnosis.drill;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import braid.port.FramePool;
import java.lang.foreign.Arena;
import org.junit.jupiter.api.Test;

class TestPacketTest {
  private static final int IP = 14;
  private static final int UDP = IP + 20;

  @Test
  void aSwitchThatDropsEqualAddressesOrPortsLetsItPass() {
    try (Arena arena = Arena.ofConfined()) {
      Frame frame = new FramePool(arena.allocate(FramePool.bytesFor(1, 256), 64), 256, 0).take();
      TestPacket.SMALL.write(frame, 0x0200_0000_0001L, 0x0200_0000_0002L, 77);

      assertThat(frame.u16(IP + 14)).isNotEqualTo(frame.u16(IP + 18));
      assertThat(frame.u16(UDP)).isGreaterThanOrEqualTo(1024);
      assertThat(frame.u16(UDP + 2)).isEqualTo(9);
      assertThat(TestPacket.token(frame)).isEqualTo(77);
      frame.release();
    }
  }
}
