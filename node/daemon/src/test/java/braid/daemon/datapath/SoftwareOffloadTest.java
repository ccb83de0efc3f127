package braid.daemon.datapath;

import static org.assertj.core.api.Assertions.assertThat;

import braid.guest.Offloads;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Memory;
import braid.port.offload.Checksum;
import braid.port.pipe.PipePort;
import braid.virtio.net.NetHeader;
import java.lang.foreign.Arena;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What a NIC's device cannot do is done before it.
class SoftwareOffloadTest {
  private static final int ETHERNET = 14;
  private static final int HEADERS = ETHERNET + 20 + 20;
  private static final Offloads CHECKSUM = new Offloads(true, false, false, false, false);
  private static final Offloads NONE = new Offloads(false, false, false, false, false);

  private final Arena arena = Arena.ofConfined();
  private final FramePool senders = new FramePool(arena.allocate(1 << 18, 64), 16_000, 0);
  private final FramePool segments = new FramePool(arena.allocate(1 << 18, 64), 1600, 0);
  private final PipePort device = new PipePort("nic", "wire", 256);
  private final Frame[] batch = new Frame[256];
  private Offloads can = NONE;
  private final SoftwareOffload port = new SoftwareOffload(device, () -> can, segments);

  @AfterEach
  void everythingComesBack() {
    assertThat(senders.balanced()).isTrue();
    assertThat(segments.balanced()).isTrue();
    arena.close();
  }

  /// A TCP frame over IPv4 whose checksum is left to others.
  private Frame tcp(int payload, int gso, int size) {
    Frame frame = senders.take();
    assertThat(frame).isNotNull();
    byte[] bytes = new byte[HEADERS + payload];
    bytes[12] = 8;
    bytes[ETHERNET] = 0x45;
    bytes[ETHERNET + 9] = 6;
    bytes[ETHERNET + 20 + 12] = 0x50;
    frame.write(bytes);
    frame.put16(ETHERNET + 2, bytes.length - ETHERNET);
    long first = NetHeader.first(NetHeader.F_NEEDS_CSUM, gso, HEADERS, size, ETHERNET + 20);
    Memory.putLong(frame.base(), first);
    Memory.putInt(frame.base() + 8, NetHeader.last(16, 1));
    return frame;
  }

  private int send(Frame frame) {
    batch[0] = frame;
    port.send(batch, 1);
    return device.far().receive(batch, batch.length);
  }

  @Test
  void aLargeFrameIsCutIntoWholeSegments() {
    assertThat(send(tcp(10_000, NetHeader.GSO_TCPV4, 1448))).isEqualTo(7);
    int payload = 0;
    for (int i = 0; i < 7; i++) {
      assertThat(batch[i].hasPlainHeader()).isTrue();
      payload += batch[i].length() - HEADERS;
    }
    assertThat(payload).isEqualTo(10_000);
    Frame.release(batch, 0, 7);
  }

  @Test
  void aChecksumIsFinishedWhenTheDeviceDoesNot() {
    assertThat(send(tcp(10, NetHeader.GSO_NONE, 0))).isEqualTo(1);
    assertThat(batch[0].hasPlainHeader()).isTrue();
    long sum = Checksum.sum(batch[0].head() + ETHERNET + 20, 30);
    assertThat(Checksum.fold(sum)).as("over a finished checksum").isEqualTo(0xffff);
    Frame.release(batch, 0, 1);
  }

  @Test
  void whatTheDeviceFinishesPassesUntouched() {
    can = CHECKSUM;
    Frame frame = tcp(10, NetHeader.GSO_NONE, 0);
    assertThat(send(frame)).isEqualTo(1);
    assertThat(batch[0]).isSameAs(frame);
    frame.release();
    can = Offloads.ALL;
    Frame large = tcp(10_000, NetHeader.GSO_TCPV4, 1448);
    assertThat(send(large)).isEqualTo(1);
    large.release();
  }

  @Test
  void aFrameThatNobodyCanCutIsDroppedAndCounted() {
    assertThat(send(tcp(3000, NetHeader.GSO_TCPV4, 0))).isZero();
    assertThat(device.counters().all())
        .filteredOn(counter -> counter.name().equals("tx_drop_header"))
        .extracting(braid.port.Counter::get)
        .containsExactly(1L);
  }
}
