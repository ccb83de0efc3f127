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
import braid.ssi.Pools;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The switch decides once for a run of similar frames. No frame may pass because of its
/// neighbours, so a batch must have the same effect as its frames one by one.
class SwitchRunTest {
  private static final int BATCH = 8;
  private static final long[] ADDRESSES = {A, B, C, FAR, ALL, A ^ 1L << 16, A ^ 1L << 41};
  private static final int[] TYPES = {Ethernet.TYPE_ARP, Ethernet.TYPE_VLAN, Ethernet.TYPE_IPV6};

  @RegisterExtension final Pools pools = new Pools();

  /// A frame, and the first eight bytes of its virtio_net_hdr.
  private record Sent(ByteBuffer bytes, long header) {}

  @ParameterizedTest
  @CsvSource({"0, true", "0, false", "7, false"})
  void aBatchHasTheEffectOfItsFramesOneByOne(int vlan, boolean trunk) {
    SwitchRig together = rig(vlan, trunk);
    SwitchRig apart = rig(vlan, trunk);
    Port batches = together.hub.ports().getFirst();
    Port singles = apart.hub.ports().getFirst();
    Random random = new Random(1);
    for (int round = 0; round < 500; round++) {
      long to = ADDRESSES[random.nextInt(ADDRESSES.length)];
      long from = random.nextInt(8) == 0 ? B : A;
      List<Sent> batch = Stream.generate(() -> next(to, from, random)).limit(BATCH).toList();
      batches.send(batch.stream().map(this::frame).toArray(Frame[]::new), BATCH);
      batch.forEach(sent -> singles.send(new Frame[] {frame(sent)}, 1));
      assertThat(effect(together)).as("round %d", round).isEqualTo(effect(apart));
    }
    assertThat(counted(batches, "tx_frames")).isGreaterThan(1000);
    assertThat(counted(batches, "tx_drop_spoofed")).isPositive();
    assertThat(counted(batches, "tx_drop_neighbour_spoofed")).isPositive();
    together.close();
    apart.close();
  }

  private SwitchRig rig(int vlan, boolean trunk) {
    SwitchRig rig = new SwitchRig(pools, SwitchConfig.DEFAULT);
    rig.hub.attach("a", SwitchPortConfig.guest(A).vlan(vlan).trunk(trunk));
    rig.hub.attach("b", SwitchPortConfig.guest(B).vlan(vlan).trunk(trunk));
    rig.hub.attach("c", SwitchPortConfig.guest(C).vlan(9).trunk(false));
    return rig;
  }

  /// IPv4 between the two addresses; every third frame differs in one respect.
  private static Sent next(long to, long from, Random random) {
    byte[] bytes = new byte[60];
    random.nextBytes(bytes);
    long other = ADDRESSES[random.nextInt(ADDRESSES.length)];
    int change = random.nextInt(18);
    ByteBuffer.wrap(bytes)
        .put(octets(change == 0 ? other : to))
        .put(octets(change == 1 ? other : from))
        .putShort((short) (change == 2 ? TYPES[random.nextInt(TYPES.length)] : Ethernet.TYPE_IPV4));
    // NEEDS_CSUM or a gso_type, with a csum_start inside or behind the Ethernet header.
    long offload = (change == 3 ? 1 : change == 4 ? 1 << 8 : 0) | random.nextLong(12, 16) << 48;
    return new Sent(ByteBuffer.wrap(Arrays.copyOf(bytes, change == 5 ? 13 : 60)), offload);
  }

  private static byte[] octets(long mac) {
    return Arrays.copyOfRange(ByteBuffer.allocate(8).putLong(mac).array(), 2, 8);
  }

  private Frame frame(Sent sent) {
    Frame frame = pools.frame(sent.bytes().array());
    Memory.putLong(frame.base(), sent.header());
    return frame;
  }

  /// The frames that wait at each port, and its counters.
  private static List<String> effect(SwitchRig rig) {
    return Stream.concat(Stream.of(rig.net), rig.hub.ports().stream())
        .map(
            port ->
                rig.take(port).stream().map(HexFormat.of()::formatHex).toList()
                    + " "
                    + port.counters())
        .toList();
  }
}
