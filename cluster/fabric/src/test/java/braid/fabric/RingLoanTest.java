package braid.fabric;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import java.lang.foreign.Arena;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RingLoanTest {
  private final Arena arena = Arena.ofConfined();
  private final ByteRing ring = new ByteRing(arena.allocate(8));
  private final RingLoan loan = new RingLoan(ring);

  @AfterEach
  void free() {
    arena.close();
  }

  private void put(String text) {
    assertThat(ring.free()).isGreaterThanOrEqualTo(text.length());
    ring.put(arena.allocateFrom(text).address(), text.length());
    ring.publish();
  }

  private String take() {
    ByteBuf lent = loan.lend(ring.contiguousReadable());
    String text = lent.toString(US_ASCII);
    lent.release();
    assertThat(loan.settle()).isTrue();
    return text;
  }

  @Test
  void bytesAreLentInOrderAroundTheEnd() {
    put("abcdef");
    assertThat(take()).isEqualTo("abcdef");
    put("ghijk");
    assertThat(take()).isEqualTo("gh");
    assertThat(take()).isEqualTo("ijk");
    assertThat(ring.readable()).isZero();
  }

  @Test
  void theirPlaceIsNotFreeWhileAnyPartIsOut() {
    put("abcdef");
    ByteBuf lent = loan.lend(6);
    ByteBuf part = lent.readRetainedSlice(2);
    lent.release();
    assertThat(loan.settle()).isFalse();
    assertThat(ring.unread()).isEqualTo(6);

    part.release();
    assertThat(loan.settle()).isTrue();
    assertThat(loan.settle()).isTrue();
    assertThat(ring.taken()).isEqualTo(6);
  }

  /// Netty appends a small write to the one before it, if that has room.
  @Test
  void aLoanHasNoRoomToWriteInto() {
    put("abc");
    assertThat(loan.lend(3).maxWritableBytes()).isZero();
  }
}
