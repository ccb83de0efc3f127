package braid.ssi.vswitch;

import static braid.ssi.vswitch.SwitchRig.A;
import static braid.ssi.vswitch.SwitchRig.ALL;
import static braid.ssi.vswitch.SwitchRig.B;
import static braid.ssi.vswitch.SwitchRig.C;
import static braid.ssi.vswitch.SwitchRig.FAR;
import static braid.ssi.vswitch.SwitchRig.counted;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.Port;
import braid.port.wire.VlanTag;
import braid.ssi.bond.Pools;
import braid.ssi.wire.FrameRuns;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The switch decides once for a run of similar frames. No frame may pass because of its
/// neighbours, so a batch must have the same effect as its frames one by one.
class SwitchRunTest {
  private static final int BATCH = 8;
  private static final long[] ADDRESSES = {A, B, C, FAR, ALL, A ^ 1L << 16, A ^ 1L << 41};
  private static final int[] TYPES = {
    Ethernet.TYPE_IPV4, Ethernet.TYPE_IPV6, Ethernet.TYPE_ARP, Ethernet.TYPE_VLAN
  };
  private static final int[] TAGS = {
    VlanTag.NONE, VlanTag.NONE, VlanTag.NONE, 7, 9, 0, 0xa000, 4095
  };

  /// TCP, UDP, ICMPv6 and a fragment header.
  private static final int[] PROTOCOLS = {6, 17, 58, 44};

  @RegisterExtension final Pools pools = new Pools();

  /// A frame, and the first eight bytes of its virtio_net_hdr.
  private record Sent(ByteBuffer bytes, long header, byte zone) {}

  private record Flow(long to, long from, int tag, int type, int protocol) {
    static Flow any(Random random) {
      return new Flow(
          ADDRESSES[random.nextInt(ADDRESSES.length)],
          random.nextBoolean() ? A : ADDRESSES[random.nextInt(ADDRESSES.length)],
          TAGS[random.nextInt(TAGS.length)],
          TYPES[random.nextInt(random.nextBoolean() ? 2 : TYPES.length)],
          PROTOCOLS[random.nextInt(PROTOCOLS.length)]);
    }
  }

  @ParameterizedTest
  @CsvSource({"0, true", "7, true", "0, false", "7, false"})
  void aBatchHasTheEffectOfItsFramesOneByOne(int vlan, boolean trunk) {
    SwitchRig together = rig(vlan, trunk);
    SwitchRig apart = rig(vlan, trunk);
    Random random = new Random(1);
    for (int round = 0; round < 4000; round++) {
      Flow flow = Flow.any(random);
      int sender = random.nextInt(senders(together).size());
      List<Sent> batch = Stream.generate(() -> next(flow, random)).limit(BATCH).toList();
      PortHooks.separateZones(together.hub, round % 2 == 0);
      PortHooks.separateZones(apart.hub, round % 2 == 0);

      senders(together)
          .get(sender)
          .send(batch.stream().map(this::frame).toArray(Frame[]::new), BATCH);
      batch.forEach(sent -> senders(apart).get(sender).send(new Frame[] {frame(sent)}, 1));

      assertThat(effect(together)).as("round %d", round).isEqualTo(effect(apart));
      assertThat(stations(together)).as("round %d", round).isEqualTo(stations(apart));
    }
    senders(together).forEach(port -> assertThat(counted(port, "tx_frames")).isGreaterThan(1000));
    Port guarded = senders(together).getFirst();
    assertThat(counted(guarded, "tx_drop_spoofed")).isPositive();
    assertThat(counted(guarded, "tx_drop_neighbour_spoofed")).isPositive();
    together.close();
    apart.close();
  }

  @ParameterizedTest
  @CsvSource({"-1, 0x0800", "-1, 0x86dd", "7, 0x0800", "7, 0x86dd"})
  void aRunFromTheUplinkIsDecidedOnce(int tag, int type) {
    SwitchRig rig = rig(0, true);
    AtomicInteger decisions = new AtomicInteger();
    PortHooks.observe(rig.hub, _ -> decisions.incrementAndGet());
    byte[] bytes = bytes(new Flow(A, FAR, tag, type, PROTOCOLS[0]), new Random(1));

    rig.net.send(
        Stream.generate(() -> pools.frame(bytes)).limit(BATCH).toArray(Frame[]::new), BATCH);

    assertThat(rig.take(rig.hub.ports().getFirst())).hasSize(BATCH).containsOnly(bytes);
    assertThat(decisions).hasValue(1);
    rig.close();
  }

  /// Otherwise a guest that alternates two VLANs would cause quadratic work.
  @ParameterizedTest
  @CsvSource({"9, 6", "7, 58"})
  void theSearchReadsNothingBehindTheFirstFrameThatDiffers(int tag, int protocol) {
    Frame first = pools.frame(bytes(new Flow(A, FAR, 7, Ethernet.TYPE_IPV6, 6), new Random(1)));
    Frame other =
        pools.frame(bytes(new Flow(A, FAR, tag, Ethernet.TYPE_IPV6, protocol), new Random(1)));

    assertThat(FrameRuns.endOfDestination(new Frame[] {first, other, null}, 0, 3)).isEqualTo(1);
    first.release();
    other.release();
  }

  private SwitchRig rig(int vlan, boolean trunk) {
    SwitchRig rig = new SwitchRig(pools, SwitchConfig.DEFAULT);
    rig.hub.attach("a", SwitchPortConfig.guest(A).vlan(vlan).trunk(trunk));
    rig.hub.attach("b", SwitchPortConfig.guest(B).vlan(vlan).trunk(trunk));
    rig.hub.attach("c", SwitchPortConfig.guest(C).vlan(9).trunk(false));
    rig.hub.attach("open", SwitchPortConfig.OPEN);
    return rig;
  }

  /// A guarded port, an open one and the uplink.
  private static List<Port> senders(SwitchRig rig) {
    return List.of(rig.hub.ports().getFirst(), rig.hub.ports().getLast(), rig.net);
  }

  /// A frame of the flow; every third one differs in one respect.
  private static Sent next(Flow usual, Random random) {
    Flow other = Flow.any(random);
    int change = random.nextInt(27);
    byte[] bytes =
        bytes(
            new Flow(
                (change == 0 ? other : usual).to,
                (change == 1 ? other : usual).from,
                (change == 2 ? other : usual).tag,
                (change == 3 ? other : usual).type,
                (change == 4 ? other : usual).protocol),
            random);
    int nearEndOfHeader = random.nextInt(12, 20) + (random.nextBoolean() ? 40 : 0);
    // NEEDS_CSUM or a gso_type, and csum_start.
    long offload = (change == 5 ? 1 : change == 6 ? 1 << 8 : 0) | (long) nearEndOfHeader << 48;
    return new Sent(
        ByteBuffer.wrap(Arrays.copyOf(bytes, change == 7 ? nearEndOfHeader : bytes.length)),
        offload,
        (byte) (change == 8 ? 2 : 0));
  }

  /// As ICMPv6 it is a router solicitation that states a random address.
  private static byte[] bytes(Flow flow, Random random) {
    byte[] bytes = new byte[70];
    random.nextBytes(bytes);
    ByteBuffer.wrap(bytes)
        .put(octets(flow.to))
        .put(octets(flow.from))
        .putShort((short) flow.type)
        .put(20, (byte) flow.protocol)
        .put(54, (byte) 133)
        .putShort(62, (short) 0x0101);
    return flow.tag == VlanTag.NONE ? bytes : SwitchRig.tagged(flow.tag, bytes);
  }

  private static byte[] octets(long mac) {
    return Arrays.copyOfRange(ByteBuffer.allocate(8).putLong(mac).array(), 2, 8);
  }

  private Frame frame(Sent sent) {
    Frame frame = pools.frame(sent.bytes().array());
    Memory.putLong(frame.base(), sent.header());
    frame.zone(sent.zone());
    return frame;
  }

  /// What the switch has learned, and how often.
  private static String stations(SwitchRig rig) {
    return rig.hub.counters() + " " + rig.hub.stations().entries(rig.hub.now());
  }

  /// The frames that wait at each port, and its counters.
  private static List<String> effect(SwitchRig rig) {
    return Stream.concat(Stream.of(rig.net), rig.hub.ports().stream())
        .map(port ->
            rig.take(port).stream().map(HexFormat.of()::formatHex).toList() + " " + port.counters())
        .toList();
  }
}
