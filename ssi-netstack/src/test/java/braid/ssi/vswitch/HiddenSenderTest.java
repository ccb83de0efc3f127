package braid.ssi.vswitch;

import static braid.ssi.vswitch.SwitchRig.A;
import static braid.ssi.vswitch.SwitchRig.ALL;
import static braid.ssi.vswitch.SwitchRig.B;
import static braid.ssi.vswitch.SwitchRig.counted;
import static braid.ssi.vswitch.SwitchRig.tagged;
import static braid.ssi.vswitch.SwitchRig.withTag;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import braid.port.FrameSource;
import braid.port.Memory;
import braid.port.Port;
import braid.ssi.bond.Packets;
import braid.ssi.bond.Pools;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A foreign address in ARP or neighbour discovery is found wherever a receiver would find it.
class HiddenSenderTest {
  private static final int ICMPV6 = 58;
  private static final int FRAGMENT = 44;
  private static final int IPV6_END = 54;
  private static final int GSO_TCPV6 = 4;

  @RegisterExtension final Pools pools = new Pools();
  private final SwitchRig rig = new SwitchRig(pools, SwitchConfig.DEFAULT);
  private final Port guest = rig.hub.attach("a", SwitchPortConfig.guest(A).trunk(true));
  private final Arena arena = Arena.ofConfined();
  private final FrameSource nobody = _ -> {};
  private MemorySegment last = MemorySegment.NULL;

  @AfterEach
  void empty() {
    rig.close();
    arena.close();
  }

  /// As a guest's frames are: the head is a copy, the rest stays in the guest's memory.
  private Frame inPlace(byte[] bytes) {
    int own = Frame.HEADER_BYTES + Frame.HEAD_BYTES + 4;
    Frame frame = new Frame(nobody, arena.allocate(own, 64).address(), own, 1).open(0);
    int head = Math.min(bytes.length, Frame.HEAD_BYTES);
    frame.write(SwitchRig.first(bytes, head));
    last = arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes);
    if (bytes.length > head) {
      frame.addPiece(last.address() + head, bytes.length - head);
    }
    return frame;
  }

  private Frame offloaded(byte[] bytes, int gsoType, int start, int offset) {
    Frame frame = inPlace(bytes);
    Memory.putLong(frame.base(), 1 | gsoType << 8 | 1000L << 32 | (long) start << 48);
    Memory.putShort(frame.base() + 8, (short) offset);
    return frame;
  }

  private boolean passes(Frame frame) {
    long refused = counted(guest, "tx_drop_neighbour_spoofed");
    guest.send(new Frame[] {frame}, 1);
    int left = rig.count(rig.net);
    assertThat(counted(guest, "tx_drop_neighbour_spoofed") - refused + left).isOne();
    return left == 1;
  }

  private boolean passes(byte[] bytes) {
    return passes(inPlace(bytes));
  }

  private void assertOnlyOwnPasses(LongFunction<byte[]> stating) {
    assertThat(passes(stating.apply(A))).as("its own address").isTrue();
    assertThat(passes(stating.apply(B))).as("another's").isFalse();
  }

  private static byte[] arp(long sender) {
    byte[] bytes = Packets.arp(ALL, 2, A, 0x0a00_0005, 0, 0x0a00_0005);
    Packets.mac(ByteBuffer.wrap(bytes).position(22), sender);
    return bytes;
  }

  private static byte[] ipv6(int next, byte[]... parts) {
    ByteBuffer bytes = ByteBuffer.allocate(4096);
    Packets.mac(bytes, 0x3333_0000_0001L);
    Packets.mac(bytes, A);
    bytes.putShort((short) 0x86dd).putInt(0x6000_0000).putShort((short) 0);
    bytes.put((byte) next).put((byte) 255).put(new byte[32]);
    List.of(parts).forEach(bytes::put);
    return Packets.done(bytes.putShort(18, (short) (bytes.position() - IPV6_END)));
  }

  /// A neighbour advertisement with `filler` bytes of another option before the address.
  private static byte[] advertisement(long target, int filler) {
    ByteBuffer bytes = ByteBuffer.allocate(32 + filler).put((byte) 136);
    bytes.put(24, (byte) 200).put(25, (byte) (filler / 8));
    Packets.mac(bytes.position(24 + filler).put((byte) 2).put((byte) 1), target);
    return bytes.array();
  }

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }

  @ParameterizedTest
  @ValueSource(ints = {0x8100, 0x88a8, 0x9100, 0x9200})
  void behindAnyNumberOfTags(int type) {
    for (int count : new int[] {1, 2, 3, 55, 80}) {
      assertOnlyOwnPasses(mac -> tags(type, count, arp(mac)));
      assertOnlyOwnPasses(mac -> tagged(0, tags(type, count, ipv6(ICMPV6, advertisement(mac, 0)))));
    }
  }

  private static byte[] tags(int type, int count, byte[] frame) {
    return count == 0 ? frame : withTag(type, 0, tags(type, count - 1, frame));
  }

  @Test
  void behindSnap() {
    assertOnlyOwnPasses(mac ->
        ByteBuffer.allocate(68)
            .put(arp(mac), 0, 12)
            .put(hex("0036 aaaa03 000000"))
            .put(arp(mac), 12, 48)
            .array());
  }

  @ParameterizedTest
  @CsvSource({
    "0, 3a00 0104 00000000",
    "60, 3a00 0104 00000000",
    "43, 3a00 0400 00000000",
    "51, 3a01 0000 00000001 00000001",
    "0, 3c00 0104 00000000 2b00 0104 00000000 3a00 0400 00000000"
  })
  void behindExtensionHeaders(int first, String headers) {
    assertOnlyOwnPasses(mac -> ipv6(first, hex(headers), advertisement(mac, 0)));
  }

  @Test
  void behindTheHead() {
    byte[] options = ByteBuffer.allocate(400).put((byte) ICMPV6).put((byte) 49).array();
    assertOnlyOwnPasses(mac -> ipv6(60, options, advertisement(mac, 0)));
    assertOnlyOwnPasses(mac -> ipv6(ICMPV6, advertisement(mac, 800)));
  }

  @Test
  void whatTheGuestWritesAfterTheCheckDoesNotLeave() {
    byte[] honest = ipv6(ICMPV6, advertisement(A, 800));
    guest.send(new Frame[] {inPlace(honest)}, 1);
    last.copyFrom(MemorySegment.ofArray(ipv6(ICMPV6, advertisement(B, 800))));
    assertThat(rig.take(rig.net)).containsExactly(honest);
  }

  @Test
  void fragmentsPassUnlessTheyMayHideNeighbourDiscovery() {
    byte[] first = hex("3a00 0001 00000007");
    assertThat(passes(ipv6(FRAGMENT, first, hex("8000000000000000")))).as("ping").isTrue();
    assertThat(passes(ipv6(FRAGMENT, hex("3a00 0008 00000007"), advertisement(B, 0))))
        .as("a later fragment is payload")
        .isTrue();
    assertThat(passes(ipv6(FRAGMENT, first, advertisement(A, 0)))).isFalse();
    assertThat(passes(ipv6(FRAGMENT, hex("3a00 0000 00000007"), advertisement(B, 0)))).isFalse();
    byte[] noType = ipv6(FRAGMENT, hex("3c00 0001 00000007 3a00 0104 00000000"));
    assertThat(passes(noType)).isFalse();
    byte[] padded = SwitchRig.first(noType, noType.length + 8);
    padded[noType.length] = (byte) 128;
    assertThat(passes(padded)).as("padding is not its ICMPv6 type").isFalse();
  }

  @Test
  void aChecksumCannotBeWrittenIntoWhatWasChecked() {
    byte[] honest = ipv6(ICMPV6, advertisement(A, 0));
    byte[] tcp = ipv6(6, new byte[2000]);
    assertThat(passes(offloaded(honest, 0, IPV6_END, 2))).isTrue();
    assertThat(passes(offloaded(tcp, GSO_TCPV6, IPV6_END, 16))).isTrue();
    assertThat(passes(offloaded(arp(A), 0, 20, 6))).as("ARP's sender").isFalse();
    assertThat(passes(offloaded(honest, 0, IPV6_END, 30))).as("the option").isFalse();
    assertThat(passes(offloaded(honest, GSO_TCPV6, IPV6_END, 2))).isFalse();
    assertThat(passes(offloaded(ipv6(ICMPV6, new byte[32]), 0, IPV6_END, 0))).as("type").isFalse();
    assertThat(passes(offloaded(tcp, 0, 14, 6))).as("next header").isFalse();
    assertThat(passes(offloaded(tagged(0, Packets.numbered(ALL, A, 1)), 0, 14, 2)))
        .as("the type behind a tag")
        .isFalse();
  }
}
