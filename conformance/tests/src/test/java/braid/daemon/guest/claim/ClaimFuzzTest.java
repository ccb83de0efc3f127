package braid.daemon.guest.claim;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Cable;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.pipe.PipePort;
import braid.port.time.SimClock;
import com.code_intelligence.jazzer.junit.FuzzTest;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/// Any bytes as the frames of a hostile transparent guest, on both of its devices.
///
/// Each step has four bytes (flags, milliseconds to wait, an offset and a length), and then that
/// many bytes, which are laid over a valid request at that offset.
///
/// **What must hold**: no exception; no request reaches the LAN; only a request on the added device
/// is answered; claims keep their limits; the LAN's frames reach exactly one device; every frame
/// returns to its pool.
class ClaimFuzzTest {
  private static final int ON_ADDED_DEVICE = 1;
  private static final int TRUNCATED = 2;
  private static final int RELEASE = 4;
  private static final int RESET = 8;
  private static final int WITHOUT_KERNEL_DRIVER = 16;
  private static final long MS = 1_000_000;
  private static final long MAC = 0x0200_0000_0001L;
  private static final FramePool FRAMES =
      new FramePool(Arena.global().allocate(FramePool.bytesFor(16, 1024), 64), 1024, 0);

  static Stream<byte[]> seeds() {
    Random random = new Random(1);
    return Stream.generate(
            () -> {
              byte[] bytes = new byte[1024];
              random.nextBytes(bytes);
              return bytes;
            })
        .limit(16);
  }

  @MethodSource("seeds")
  @FuzzTest
  void claimsKeepTheirLimits(byte[] bytes) {
    Host host = new Host();
    for (ByteBuffer input = ByteBuffer.wrap(bytes); input.remaining() >= 4; ) {
      host.step(input);
    }
    host.clock.advance(10_000 * MS);
    host.cables.forEach(Cable::pump);
    assertThat(host.claim.claimed()).as("a claim after 10 s of silence").isFalse();
    host.assertOneReceiver();
    assertThat(FRAMES.balanced()).isTrue();
  }

  private static Frame frame(ByteBuffer input, int flags) {
    int offset = input.get() & 127;
    int length = Math.min(input.get() & 15, input.remaining());
    Frame frame = FRAMES.take();
    ClaimMessage.request(frame, MAC, 0, (flags & RELEASE) == 0 ? 0xffff : 0, 1);
    int kept = (flags & TRUNCATED) == 0 ? frame.length() : 0;
    byte[] whole = Arrays.copyOf(frame.toBytes(), Math.max(kept, offset + length));
    input.get(whole, offset, length);
    frame.write(whole);
    return frame;
  }

  /// The node's ports for one guest.
  private static final class Host {
    private final SimClock clock = new SimClock(0);
    private final PipePort kernel = new PipePort("kernel", "vm", 16);
    private final PipePort added = new PipePort("added", "vm:2", 16);
    private final PipePort lan = new PipePort("lan", "switch", 16);
    private final TransparentGuest guest = new TransparentGuest();
    private long endedAt = Long.MIN_VALUE;
    private boolean kernelReady;
    private final ClaimPort claim =
        new ClaimPort(added.far(), guest, true, MAC, clock, () -> endedAt = clock.nanos());
    private final ClaimPort tags = new ClaimPort(kernel.far(), guest, false, MAC, clock, () -> {});
    private final List<Cable> cables =
        List.of(
            new Cable(tags, guest.connectKernelNic(lan.far(), true, () -> kernelReady)),
            new Cable(claim, guest.connectAddedDevice(claim, null)));

    void step(ByteBuffer input) {
      int flags = input.get();
      boolean onAdded = (flags & ON_ADDED_DEVICE) != 0;
      kernelReady = (flags & WITHOUT_KERNEL_DRIVER) == 0;
      clock.advance(Byte.toUnsignedInt(input.get()) * MS);
      if ((flags & RESET) != 0) {
        (onAdded ? claim : tags).reset();
      }
      Frame frame = frame(input, flags);
      boolean asks = onAdded && ClaimMessage.isRequest(frame);
      boolean claimedBefore = claim.claimed();
      send(onAdded ? added : kernel, frame);

      if (claim.claimed() && !claimedBefore) {
        assertThat(asks && kernelReady).as("the claim was requested and admissible").isTrue();
        assertThat(clock.nanos()).isGreaterThanOrEqualTo(endedAt + 100 * MS);
      }
      assertThat(drain(added)).isEqualTo(asks ? 1 : 0);
      assertThat(drain(kernel)).isZero();
      assertThat(drain(lan)).isLessThanOrEqualTo(onAdded && !kernelReady ? 0 : 1);
      assertOneReceiver();
    }

    void assertOneReceiver() {
      Frame frame = FRAMES.take();
      Ethernet.write(frame, 60, Ethernet.BROADCAST, MAC + 1, Ethernet.TYPE_ARP);
      send(lan, frame);
      assertThat(drain(claim.claimed() ? added : kernel)).isOne();
      assertThat(drain(claim.claimed() ? kernel : added)).isZero();
    }

    private void send(Port port, Frame frame) {
      port.send(new Frame[] {frame}, 1);
      cables.forEach(Cable::pump);
    }

    private static int drain(Port port) {
      Frame[] frames = new Frame[16];
      int count = port.receive(frames, frames.length);
      for (int i = 0; i < count; i++) {
        assertThat(ClaimMessage.isRequest(frames[i])).isFalse();
        frames[i].release();
      }
      return count;
    }
  }
}
