package braid.tck.device;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.wire.Bits;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.junit.jupiter.api.Test;

class NetCardTest {
  private static final long OFFLOADS = Bits.CTRL_GUEST_OFFLOADS | Bits.GUEST_CSUM | Bits.GUEST_TSO4;

  private final NetCard card = new NetCard(0x02_00_00_00_00_01L);

  private boolean setOffloads(long bits) {
    ByteBuffer command = ByteBuffer.allocate(2 + Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    return card.order(command.put((byte) 5).put((byte) 0).putLong(bits).array()) == 0;
  }

  @Test
  void guestHdrlenMayStandAmongTheOffloadsIfItWasNegotiated() {
    card.features(OFFLOADS);
    assertThat(setOffloads(Bits.GUEST_CSUM | Bits.GUEST_HDRLEN)).isFalse();
    assertThat(card.takes()).isEqualTo(OFFLOADS);

    card.features(OFFLOADS | Bits.GUEST_HDRLEN);
    assertThat(setOffloads(Bits.GUEST_CSUM | Bits.GUEST_HDRLEN)).isTrue();
    assertThat(card.takes() & OFFLOADS).isEqualTo(OFFLOADS & ~Bits.GUEST_TSO4);
  }
}
