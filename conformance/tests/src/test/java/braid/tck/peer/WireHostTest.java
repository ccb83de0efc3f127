package braid.tck.peer;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The kit's host leases an address, and accepts only an exact reply to a ping.
class WireHostTest {
  private static final int GUEST = 0x0a09_0902;
  private static final int HOST = 0x0a09_0901;

  private final List<Packet> sent = new ArrayList<>();
  private final WireHost host = new WireHost(GUEST, sent::add);

  private byte[] reply(Probe ping) {
    byte[] request = ping.packet().frame();
    host.prober().learn(Ipv4Frames.HOST_MAC, GUEST, GUEST ^ 3);
    int bytes = request.length - 34;
    byte[] reply =
        Ipv4Frames.ipv4(Ipv4Frames.HOST_MAC, GUEST, HOST, Ipv4Frames.ICMP, bytes)
            .put(request, 34, bytes)
            .array();
    reply[34] = 0;
    Ipv4Frames.balanceIcmp(reply, 36);
    return reply;
  }

  @Test
  void noChangedOrTruncatedReplyCounts() {
    Probe ping = host.prober().ping(100);
    byte[] reply = reply(ping);
    for (int at = 0; at < reply.length; at++) {
      byte[] changed = reply.clone();
      changed[at] ^= 0x10;
      host.gets(Packet.of(changed));
      host.gets(Packet.of(Arrays.copyOf(reply, at)));
      assertThat(ping.answered()).as("byte %d", at).isFalse();
    }
    assertThat(host.prober().takeDamage()).contains("a wrong address");
    host.gets(Packet.of(Arrays.copyOf(reply, reply.length + 12)));
    assertThat(host.prober().takeDamage()).contains("has 154 bytes");
    host.gets(Packet.of(reply));
    assertThat(ping.answered()).isTrue();
    host.gets(Packet.of(reply));
    assertThat(host.prober().takeDamage()).contains("came twice");
  }

  @Test
  void aReplyMayComeInFragments() {
    Probe ping = host.prober().ping(1992);
    byte[] whole = reply(ping);
    for (int offset : new int[] {1000, 0}) {
      assertThat(ping.answered()).isFalse();
      ByteBuffer fragment =
          Ipv4Frames.ipv4(Ipv4Frames.HOST_MAC, GUEST, HOST, Ipv4Frames.ICMP, 1000);
      fragment.putShort(20, (short) (offset == 0 ? 0x2000 : offset / 8));
      host.gets(Packet.of(fragment.put(whole, 34 + offset, 1000).array()));
    }
    assertThat(ping.answered()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "00350101ff, 2, true",
    "35010332040a090902ff, 5, true",
    "35010332040a00020fff, 6, false"
  })
  void leasesOnlyTheGuestsAddress(String options, byte type, boolean leased) {
    ByteBuffer request = Ipv4Frames.ipv4(TestFrames.BROADCAST, 0, -1, Ipv4Frames.UDP, 308);
    request.putShort(36, (short) 67).put(42, (byte) 1).putInt(46, 77);
    request.put(278, HexFormat.of().parseHex("63825363" + options));
    for (int bytes = 0; bytes <= request.capacity(); bytes++) {
      host.gets(Packet.of(Arrays.copyOf(request.array(), bytes)));
    }
    ByteBuffer reply = ByteBuffer.wrap(sent.getLast().frame());
    assertThat(reply.getInt(46)).as("transaction").isEqualTo(77);
    assertThat(reply.get(284)).isEqualTo(type);
    assertThat(reply.getInt(58)).isEqualTo(leased ? GUEST : 0);
  }
}
