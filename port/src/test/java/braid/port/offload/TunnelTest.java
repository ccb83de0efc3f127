package braid.port.offload;

import static braid.port.offload.Layers.MSS;
import static braid.port.offload.Layers.packet;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import braid.port.Memory;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A merged frame with a tunnel is cut into exactly the frames that its sender made.
class TunnelTest {
  private static final byte[] DATA = new byte[3 * MSS + 17];

  static {
    new Random(1).nextBytes(DATA);
  }

  private final Frame frame = new SegmentMemory().frame();
  private final Segmenter segmenter = new Segmenter(new SegmentMemory());

  @ParameterizedTest
  @ValueSource(
      strings = {
        "eth ip4 ip4 tcp",
        "eth ip4 ip6 tcp",
        "eth ip6 ip4 tcp",
        "eth ip6 options ip6 options tcp",
        "eth tag tag ip4 ip4 tcp",
        "eth ip4 gre ip4 tcp",
        "eth ip4 gre-sum eth tag ip6 tcp",
        "eth ip6 gre-sum ip4 udp",
        "eth ip4 udp vxlan eth ip4 tcp",
        "eth ip4 udp-nosum vxlan eth ip4 tcp",
        "eth tag ip6 udp vxlan eth tag ip6 tcp",
        "eth ip4 udp vxlan eth ip4 udp",
        "eth ip6 udp geneve eth ip6 tcp",
        "eth ip4 udp ip4 tcp",
        "eth mpls ip4 tcp",
        "eth tag pppoe ip4 tcp"
      })
  void segmentsAreWhatTheSenderSent(String stack) {
    List<String> layers = List.of(stack.split(" "));
    merged(layers);
    assertThat(new Tunnel().carries(frame)).isTrue();
    assertThat(segmenter.start(frame, MSS)).isTrue();
    for (int at = 0; at < DATA.length; at += MSS) {
      byte[] payload = Arrays.copyOfRange(DATA, at, Math.min(DATA.length, at + MSS));
      assertThat(segmenter.build().toBytes()).isEqualTo(packet(layers, at / MSS, payload));
      segmenter.advance();
    }
    assertThat(segmenter.more()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "eth ip4 tcp",
        "eth tag ip6 options tcp",
        "eth ip4 udp",
        "eth ip4 gre-seq ip4 tcp"
      })
  void otherFramesAreNotTakenForOne(String stack) {
    merged(List.of(stack.split(" ")));
    assertThat(new Tunnel().carries(frame)).isFalse();
  }

  @Test
  void damagedHeadersNeverLeadOutsideTheFrame() {
    Random random = new Random(2);
    int cut = 0;
    for (int i = 0; i < 5000; i++) {
      merged(List.of("eth", "ip6", "options", "udp", "vxlan", "eth", "ip4", "tcp"));
      for (int k = 0; k < 3; k++) {
        Memory.putByte(frame.base() + 2 + random.nextInt(160), (byte) random.nextInt(256));
      }
      frame.headLength(i % 2 == 0 ? frame.headLength() : 14 + random.nextInt(200));
      if (segmenter.start(frame, MSS)) {
        assertThat(segmenter.build().length()).isLessThanOrEqualTo(frame.length());
        cut++;
      }
    }
    assertThat(cut).isPositive();
  }

  /// As a packet socket gives it.
  private void merged(List<String> layers) {
    boolean udp = layers.getLast().equals("udp");
    frame.write(packet(layers, 0, DATA));
    Memory.putByte(frame.base(), (byte) 1);
    Memory.putByte(frame.base() + 1, (byte) (udp ? 5 : 1));
    Memory.putShort(frame.base() + 4, (short) MSS);
    Memory.putShort(frame.base() + 6, (short) (frame.length() - DATA.length - (udp ? 8 : 20)));
    Memory.putShort(frame.base() + 8, (short) (udp ? 6 : 16));
  }
}
