package braid.ssi.ip;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Any frames for an IP host.
///
/// ```
/// frames  0 u8 the sample that the bytes are laid over   1 u8 bit 0: make the checksums right;
///         bit 1: the frame ends with the bytes; the rest: 10 ms until then
///         2 u8 offset in the sample   3 u8 length   4 the bytes
/// ```
/// **What must hold**: no exception and no read beyond the frame; what it sends is from its own MAC
/// address, fits the MTU and has right checksums; every frame comes back to its pool.
class IpHostFuzzTest {
  private static final List<byte[]> SAMPLES = List.copyOf(IpFrames.samples().values());

  @FuzzTest
  void anyFrameIsAnsweredOrDropped(byte[] bytes) {
    IpLab lab = new IpLab();
    for (ByteBuffer input = ByteBuffer.wrap(bytes); input.remaining() >= 4; ) {
      byte[] sample = SAMPLES.get((input.get() & 0xff) % SAMPLES.size());
      int flags = input.get() & 0xff;
      int offset = (input.get() & 0xff) % sample.length;
      int length = Math.min(input.get() & 0xff, input.remaining());
      byte[] frame =
          Arrays.copyOf(sample, Math.max((flags & 2) == 0 ? sample.length : 0, offset + length));
      input.get(frame, offset, length);
      lab.clock.advance((flags >> 2) * 10 * IpLab.MS);
      for (byte[] sent : lab.exchange((flags & 1) == 0 ? frame : IpFrames.withChecksums(frame))) {
        assertThat(sent).hasSizeBetween(42, 1514).matches(IpFrames::checksumsHold);
        assertThat(Arrays.copyOfRange(sent, 6, 12)).isEqualTo(IpFrames.bytes(IpFrames.HOST));
      }
    }
    lab.host.close();
    assertThat(lab.pool.balanced() && lab.lan.balanced()).isTrue();
  }

  @Test
  void randomChangesOfEachSample() {
    SplittableRandom random = new SplittableRandom(1);
    ByteBuffer input = ByteBuffer.allocate(500_000);
    while (input.remaining() >= 8) {
      int length = random.nextInt(4);
      input.put((byte) random.nextInt()).put((byte) random.nextInt()).put((byte) random.nextInt());
      input.put((byte) length);
      for (int i = 0; i < length; i++) {
        input.put((byte) random.nextInt(random.nextBoolean() ? 64 : 256));
      }
    }
    anyFrameIsAnsweredOrDropped(input.array());
  }
}
