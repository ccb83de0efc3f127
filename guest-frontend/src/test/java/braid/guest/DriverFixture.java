package braid.guest;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Counter;
import braid.port.Frame;
import braid.port.FramePool;
import braid.virtio.Feature;
import braid.virtio.Features;
import braid.virtio.ring.RingFormat;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;

/// A driver and the device that it drives, in one process. All memory must come back at the end.
abstract class DriverFixture {
  private static final long ALL = Negotiation.DRIVER_FEATURES;
  private static final long PACKED_ONLY = Features.of(Feature.RING_PACKED, Feature.IN_ORDER);

  /// What the device offers.
  final long offered;

  final DmaMemory memory = DmaMemory.shared(8 << 20);
  final FramePool pool = new FramePool(memory.take(1 << 20, 64), 4096, 8);
  final Arena elsewhere = Arena.ofConfined();
  final FramePool foreign = new FramePool(elsewhere.allocate(1 << 20, 64), 66_000, 8);
  final Frame[] batch = new Frame[64];
  final InProcessDevice device;
  long now;
  VirtioNetPort port;

  DriverFixture(RingFormat format) {
    offered = format == RingFormat.PACKED ? ALL : ALL & ~PACKED_ONLY;
    device = new InProcessDevice(memory, offered);
    port = port(new VirtioNetPort.Options(64, 32, 0));
  }

  VirtioNetPort port(VirtioNetPort.Options options) {
    return new VirtioNetPort("p", device, memory, () -> now, options).withOffloads();
  }

  @AfterEach
  void everythingComesBack() {
    port.close();
    assertThat(pool.balanced()).isTrue();
    assertThat(foreign.balanced()).isTrue();
    assertThat(port.heldBuffers()).isZero();
    elsewhere.close();
    memory.close();
  }

  static byte[] bytes(int seed, int length) {
    byte[] out = new byte[length];
    new Random(seed).nextBytes(out);
    return out;
  }

  void send(FramePool from, byte[] content) {
    Frame frame = from.take();
    frame.write(content);
    batch[0] = frame;
    port.send(batch, 1);
    port.flush();
  }

  byte[] transmitted() {
    byte[] all = device.transmitted();
    return all == null ? null : Arrays.copyOfRange(all, Frame.HEADER_BYTES, all.length);
  }

  List<byte[]> received() {
    List<byte[]> out = new ArrayList<>();
    int count = port.receive(batch, batch.length);
    for (int i = 0; i < count; i++) {
      out.add(batch[i].toBytes());
      batch[i].release();
    }
    port.flush();
    return out;
  }

  List<byte[]> recalled() {
    List<byte[]> out = new ArrayList<>();
    int count = port.recall(batch, batch.length);
    for (int i = 0; i < count; i++) {
      out.add(batch[i].toBytes());
      batch[i].release();
    }
    return out;
  }

  long count(String counter) {
    return port.counters().all().stream()
        .filter(c -> c.name().equals(counter))
        .mapToLong(Counter::get)
        .findFirst()
        .orElseThrow();
  }
}
