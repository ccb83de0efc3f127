package braid.ssi.vswitch;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Memory;
import braid.port.Port;
import braid.ssi.bond.Pools;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Flooded frames of every length reach every port.
class SwitchJumboTest {
  private static final long GROUP = 0x0100_5e01_0101L;
  private static final int HEAD = 256;

  @RegisterExtension final Pools pools = new Pools();

  private final MemorySegment pages = Arena.ofAuto().allocate(Frame.BYTES_MAX);
  private final FramePool heads =
      new FramePool(
          Arena.ofAuto().allocate(FramePool.bytesFor(300, 2 * HEAD), 64),
          2 * HEAD,
          Frame.PIECES_MAX);
  private final SwitchRig rig = new SwitchRig(pools, SwitchConfig.DEFAULT);
  private final List<Port> ports =
      Stream.of("a", "b", "c").<Port>map(n -> rig.hub.attach(n, SwitchPortConfig.OPEN)).toList();

  @AfterEach
  void close() {
    rig.close();
    assertThat(heads.balanced()).isTrue();
  }

  private static byte[] bytes(long source, int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    System.arraycopy(SwitchRig.frame(GROUP, source, 0), 0, bytes, 0, 14);
    return bytes;
  }

  /// As a guest's: a short head, and the rest in pages.
  private void send(Port from, byte[] bytes) {
    Frame frame = heads.take();
    frame.write(Arrays.copyOf(bytes, HEAD));
    Memory.write(bytes, 0, pages.address(), bytes.length);
    for (int at = HEAD; at < bytes.length; at += 4093) {
      frame.addPiece(pages.address() + at, Math.min(4093, bytes.length - at));
    }
    from.send(new Frame[] {frame}, 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {2048, 2049, 2053, 9014, 10_240, 10_241, Frame.BYTES_MAX})
  void aLongMulticastReachesAllPorts(int length) {
    byte[] fromLan = bytes(SwitchRig.FAR, length);
    send(rig.net, fromLan);
    assertThat(ports).allSatisfy(port -> assertThat(rig.take(port)).containsExactly(fromLan));

    byte[] fromGuest = bytes(SwitchRig.A, length);
    send(ports.getFirst(), fromGuest);
    assertThat(List.of(rig.net, ports.get(1), ports.get(2)))
        .allSatisfy(port -> assertThat(rig.take(port)).containsExactly(fromGuest));
  }

  @Test
  void aPortThatTakesNothingLeavesMemoryForTheOthers() {
    byte[] bytes = bytes(SwitchRig.FAR, 60_000);
    for (int i = 0; i < 200; i++) {
      send(rig.net, bytes);
      assertThat(rig.count(ports.get(1))).isEqualTo(1);
      assertThat(rig.count(ports.get(2))).isEqualTo(1);
    }
    assertThat(SwitchRig.counted(ports.getFirst(), "rx_drop_no_copy")).isPositive();
  }
}
