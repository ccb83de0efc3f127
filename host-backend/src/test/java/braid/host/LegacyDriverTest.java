package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Memory;
import braid.virtio.Feature;
import braid.virtio.Features;
import braid.virtio.ring.DriverQueue;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A driver without VERSION_1 (VIRTIO 1.3, 5.1.6.1), whose frames come back to it.
@Timeout(60)
class LegacyDriverTest implements OnWorkers {
  private static final int SHORT_HEADER = 10;
  private static final byte UNTOUCHED = 0x55;

  private final TestNode node = TestNode.withWorkers(workers());
  private final TestGuest guest = new TestGuest();

  @AfterEach
  void close() {
    node.close();
    guest.close();
  }

  private TestFrontEnd connect(Feature... features) {
    VhostNetDevice device = node.loop("legacy");
    node.serve(device, false);
    TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest);
    frontEnd.likeQemu(Features.of(features));
    return frontEnd;
  }

  /// Firmware gives the header a descriptor of its own; Linux does so without ANY_LAYOUT.
  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void framesPassBothWaysBehindTheHeaderOfTheLegacyInterface(boolean merged, boolean apart) {
    int header = merged ? 12 : SHORT_HEADER;
    Random random = new Random(9);
    try (TestFrontEnd frontEnd = merged ? connect(Feature.MRG_RXBUF) : connect()) {
      for (int length : new int[] {14, 60, 127, 128, 129, 1514}) {
        byte[] frame = new byte[length];
        random.nextBytes(frame);
        byte[] back = echo(frontEnd, new byte[header], frame, apart);
        assertThat(Arrays.copyOf(back, SHORT_HEADER)).containsOnly(0);
        assertThat(Arrays.copyOfRange(back, header, back.length)).isEqualTo(frame);
      }
    }
  }

  @Test
  void theShortHeaderCarriesOffloads() {
    // NEEDS_CSUM, from byte 34 on, to be stored 6 bytes further.
    byte[] header = {1, 0, 0, 0, 0, 0, 34, 0, 6, 0};
    byte[] frame = new byte[300];
    new Random(9).nextBytes(frame);
    try (TestFrontEnd frontEnd = connect(Feature.CSUM, Feature.GUEST_CSUM)) {
      for (boolean apart : new boolean[] {false, true}) {
        byte[] back = echo(frontEnd, header, frame, apart);
        assertThat(back).startsWith(header).endsWith(frame).hasSize(SHORT_HEADER + frame.length);
      }
    }
  }

  /// Sends a frame, and offers a buffer that is exactly long enough for it.
  ///
  /// @param apart the header has a descriptor of its own, both ways
  /// @return what the device wrote
  private byte[] echo(TestFrontEnd frontEnd, byte[] header, byte[] frame, boolean apart) {
    int bytes = header.length + frame.length;
    long at = TestGuest.GUEST + TestGuest.BUFFERS;
    guest.map.segment().asSlice(TestGuest.BUFFERS, bytes + 1).fill(UNTOUCHED);
    DriverQueue receive = guest.queue(0);
    int[] lengths = apart ? new int[] {header.length, frame.length} : new int[] {bytes};
    receive.add(new long[] {at, at + header.length}, lengths, 0, lengths.length, 0);
    receive.publish();
    frontEnd.kicks[0].signal();
    guest.transmit(header, frame, apart ? new int[] {header.length} : new int[0]);
    frontEnd.kicks[1].signal();
    VhostUserSessionTest.until("back", () -> receive.poll() == DriverQueue.TAKEN);
    assertThat(Memory.getByte(guest.at(TestGuest.BUFFERS + bytes))).isEqualTo(UNTOUCHED);
    byte[] back = new byte[receive.usedWritten()];
    Memory.read(guest.at(TestGuest.BUFFERS), back, 0, back.length);
    return back;
  }
}
