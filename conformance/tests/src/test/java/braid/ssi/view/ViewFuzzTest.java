package braid.ssi.view;

import static org.assertj.core.api.Assertions.assertThat;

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

/// Any bytes as a list of NICs, as frames for a guest's reader, and as frames for a node's port.
///
/// ```
/// frames  0 u8 bit 0: to the guest; bit 1: the bytes are laid over a valid message
///         1 u8 milliseconds until then    2 u8 offset in that message    3 u8 length    4 the
// bytes
/// ```
/// **What must hold**: no exception; a list that is read has only printable names, and is written
/// as the same list; every frame comes back to its maker; the node sends at most ten answers a
/// second.
class ViewFuzzTest {
  private static final long MS = 1_000_000;
  private static final long MAC = 0x0200_0000_0001L;
  private static final FramePool FRAMES =
      new FramePool(Arena.global().allocate(FramePool.bytesFor(64, 2048), 64), 2048, 0);
  private static final byte[] LIST =
      new NicList(
              "a",
              false,
              0,
              List.of(new NicList.Nic("a/b", NicList.State.ACTIVE, NicList.Cause.NONE, 1, 1500)))
          .encode();

  private final Frame[] batch = new Frame[64];

  @FuzzTest
  void anyBytesAreReadOrRefused(byte[] bytes) {
    checkList(bytes);
    SimClock clock = new SimClock(0);
    PipePort toNode = new PipePort("guest", "attachment", 16);
    PipePort toGuest = new PipePort("node", "device", 16);
    ViewPort node = new ViewPort(toNode.far(), MAC, clock);
    ViewClientPort guest = new ViewClientPort(toGuest.far(), MAC, clock, ViewFuzzTest::checkList);
    int answers = 0;
    for (ByteBuffer input = ByteBuffer.wrap(bytes); input.remaining() >= 4; ) {
      int flags = input.get();
      boolean forGuest = (flags & 1) != 0;
      clock.advance(Byte.toUnsignedInt(input.get()) * MS);
      batch[0] = frame(input, forGuest, (flags & 2) != 0);
      (forGuest ? toGuest : toNode).send(batch, 1);
      node.publish(LIST);
      drain(node);
      drain(guest);
      drain(toGuest);
      answers += drain(toNode);
    }

    assertThat(answers).isLessThanOrEqualTo(1 + (int) (clock.nanos() / (100 * MS)));
    assertThat(FRAMES.balanced()).isTrue();
  }

  private static void checkList(byte[] bytes) {
    NicList.decode(bytes == null ? new byte[0] : bytes)
        .ifPresent(list -> {
          assertThat(list.toString()).matches("[ -~]*");
          assertThat(NicList.decode(list.encode())).contains(list);
        });
  }

  private static Frame frame(ByteBuffer input, boolean answer, boolean overValid) {
    int offset = Byte.toUnsignedInt(input.get());
    int length = Math.min(Byte.toUnsignedInt(input.get()), input.remaining());
    Frame frame = FRAMES.take();
    if (answer) {
      ViewMessage.fragment(frame, MAC, ViewMessage.versionOf(LIST, LIST.length), LIST, 0);
    } else {
      ViewMessage.request(frame, MAC, 0);
    }
    int at = overValid ? offset : 0;
    byte[] whole =
        Arrays.copyOf(frame.toBytes(), overValid ? Math.max(frame.length(), at + length) : length);
    input.get(whole, at, length);
    frame.write(whole);
    return frame;
  }

  private int drain(Port port) {
    int count = port.receive(batch, batch.length);
    Frame.release(batch, 0, count);
    return count;
  }
}
