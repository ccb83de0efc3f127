package braid.ssi.bond;

import static braid.ssi.bond.Rig.HOST;
import static braid.ssi.bond.Rig.MS;
import static braid.ssi.bond.Rig.PEER;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Memory;
import braid.port.Port;
import braid.ssi.BondMode;
import braid.ssi.pool.AliasAddress;
import braid.ssi.wire.LocalAddresses;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A bond decides once for a run of data frames. No frame may pass because of its neighbours, so a
/// batch must have the same effect with and without runs.
class BondRunTest {
  private static final int MEMBERS = 3;
  private static final int BATCH = 8;
  private static final int ROUNDS = 2500;
  private static final long PROBE = 0x0200_0000_c001L;
  private static final long ALIAS = AliasAddress.of(HOST, AliasAddress.key(PROBE));

  /// Stations behind a bond that learns them; they also show up on the LAN.
  private static final long STATION = 0x0200_0000_5000L;

  private static final long[] ADDRESSES = {
    HOST, PEER, PEER + 1, STATION, STATION + 1, PROBE, ALIAS, 0, Ethernet.BROADCAST, HOST | 1L << 40
  };
  private static final int[] TYPES = {
    Ethernet.TYPE_IPV4,
    Ethernet.TYPE_IPV6,
    Ethernet.TYPE_ARP,
    Ethernet.TYPE_SLOW,
    Ethernet.TYPE_CFM,
    Ethernet.TYPE_VLAN
  };
  private static final int[] TAGS = {-1, -1, -1, 7, 9, 0, 0xa007};

  /// TCP, UDP, ICMPv6 and a fragment header.
  private static final int[] PROTOCOLS = {6, 17, 58, 44};

  @RegisterExtension final Pools pools = new Pools();
  @RegisterExtension final Pools otherPools = new Pools();
  private final Random random = new Random(1);

  private record Flow(long to, long from, int tag, int type, int protocol) {}

  /// @param header the first eight bytes of its virtio_net_hdr
  private record Sent(byte[] bytes, long header) {
    Frame frame(Rig rig) {
      Frame frame = rig.pools.frame(bytes);
      Memory.putLong(frame.base(), header);
      return frame;
    }
  }

  @ParameterizedTest
  @EnumSource
  void runsChangeNothingForOneHost(BondMode mode) {
    LocalAddresses host = LocalAddresses.of(HOST);
    compare(rig(pools, host, mode), rig(otherPools, host, mode));
  }

  @ParameterizedTest
  @EnumSource
  void runsChangeNothingForLearnedHosts(BondMode mode) {
    compare(rig(pools, new LearnedHosts(1), mode), rig(otherPools, new LearnedHosts(1), mode));
  }

  @Test
  void theDestinationOfARunIsLookedUpOnceHoweverManySourcesItHas() {
    List<Long> asked = new ArrayList<>();
    LocalAddresses host =
        new LocalAddresses() {
          @Override
          public boolean contains(long mac) {
            asked.add(mac);
            return mac == HOST;
          }

          @Override
          public long first() {
            return HOST;
          }
        };
    Rig rig = rig(pools, host, BondMode.ACTIVE_BACKUP);
    List<Sent> batch = new ArrayList<>();
    for (int i = 0; i < 64; i++) {
      batch.add(new Sent(bytes(new Flow(HOST, PEER + i, -1, TYPES[i % 2], 17)), 0));
    }
    asked.clear();

    send(rig.ports.getFirst().far(), rig, batch, true);

    assertThat(rig.turn()).hasSize(64);
    assertThat(asked).filteredOn(mac -> mac == HOST).hasSizeLessThan(3);
    rig.close();
  }

  private void compare(Rig together, Rig apart) {
    Consumer<Consumer<Rig>> both = step -> Stream.of(together, apart).forEach(step);
    for (int round = 0; round < ROUNDS; round++) {
      int member = random.nextInt(MEMBERS);
      boolean inward = random.nextBoolean();
      Flow flow = flow(inward);
      List<Sent> batch = Stream.generate(() -> next(flow)).limit(BATCH).toList();

      send(inward ? together.ports.get(member).far() : together.bond, together, batch, true);
      send(inward ? apart.ports.get(member).far() : apart.bond, apart, batch, false);
      List<byte[]> upTogether = together.turn();
      List<byte[]> upApart = apart.turn();
      if (random.nextInt(20) == 0) {
        boolean up = random.nextInt(3) > 0;
        both.accept(rig -> rig.carrier(member, up));
      }
      long pause = random.nextInt(10) == 0 ? 700 * MS : MS;
      both.accept(rig -> rig.pass(pause));

      assertThat(effect(together, upTogether))
          .as("round %d", round)
          .isEqualTo(effect(apart, upApart));
    }
    assertThat(together.counted("rx_drop_own")).isGreaterThan(100);
    if (together.bond.config().mode() != BondMode.LACP) {
      assertThat(List.of("rx_frames", "tx_frames"))
          .allSatisfy(name -> assertThat(together.counted(name)).isGreaterThan(2000));
    }
    both.accept(Rig::close);
  }

  private static Rig rig(Pools pools, LocalAddresses hosts, BondMode mode) {
    BondConfig config = Rig.QUIET.withMode(mode).withAnnouncements(1, 100 * MS);
    Rig rig = new Rig(pools, hosts, config);
    if (hosts instanceof LearnedHosts learned) {
      learned.fix(HOST, rig.clock.nanos());
    }
    for (int i = 0; i < MEMBERS; i++) {
      rig.add(new LinkState(true, 1000), 0);
    }
    rig.turn();
    return rig;
  }

  /// @param runs false gives each frame a zone of its own, which ends each run and means nothing
  ///     else to a bond
  private static void send(Port port, Rig rig, List<Sent> batch, boolean runs) {
    Frame[] frames = batch.stream().map(sent -> sent.frame(rig)).toArray(Frame[]::new);
    for (int i = 0; !runs && i < frames.length; i++) {
      frames[i].zone((byte) i);
    }
    port.send(frames, frames.length);
  }

  /// What the hosts and each member have got, the counters, and the members' state and load.
  private static List<String> effect(Rig rig, List<byte[]> up) {
    List<String> all = new ArrayList<>(hex(up));
    for (int i = 0; i < MEMBERS; i++) {
      all.add(hex(rig.sent(i)).toString());
    }
    all.add(rig.bond.counters() + " " + rig.bond.members() + " " + rig.bond.addresses());
    return all;
  }

  private static List<String> hex(List<byte[]> frames) {
    return frames.stream().map(HexFormat.of()::formatHex).toList();
  }

  /// Mostly data between the host and its peer.
  private Flow flow(boolean inward) {
    return new Flow(
        random.nextBoolean() ? (inward ? HOST : PEER) : address(),
        random.nextBoolean() ? (inward ? PEER : HOST) : address(),
        TAGS[random.nextInt(TAGS.length)],
        TYPES[random.nextInt(random.nextBoolean() ? 2 : TYPES.length)],
        PROTOCOLS[random.nextInt(PROTOCOLS.length)]);
  }

  private long address() {
    return ADDRESSES[random.nextInt(ADDRESSES.length)];
  }

  /// A frame of the flow; about every other one differs in one respect.
  private Sent next(Flow usual) {
    Flow other = flow(random.nextBoolean());
    int change = random.nextInt(18);
    byte[] bytes =
        bytes(
            new Flow(
                change == 0 ? address() : usual.to,
                change == 1 ? address() : usual.from,
                (change == 2 ? other : usual).tag,
                (change == 3 ? other : usual).type,
                (change == 4 ? other : usual).protocol));
    int nearEndOfHeader = random.nextInt(10, 20) + (random.nextBoolean() ? 40 : 0);
    // NEEDS_CSUM, DATA_VALID or a gso_type, and csum_start.
    long offload = change == 5 ? 1 : change == 6 ? 2 : change == 7 ? 1 << 8 : 0;
    return new Sent(
        Arrays.copyOf(bytes, change == 8 ? nearEndOfHeader : bytes.length),
        offload | (long) nearEndOfHeader << 48);
  }

  /// As ARP or ICMPv6 it states one of a few IP addresses.
  private byte[] bytes(Flow flow) {
    ByteBuffer bytes = ByteBuffer.allocate(128);
    int ip = 0x0a00_0001 + random.nextInt(4);
    if (flow.type == Ethernet.TYPE_ARP) {
      bytes.put(Packets.arp(flow.to, 1 + random.nextInt(2), flow.from, ip, flow.to, 0x0a00_0009));
    } else {
      Packets.mac(bytes, flow.to);
      Packets.mac(bytes, flow.from);
      bytes.putShort((short) flow.type).position(90 + random.nextInt(30));
      if (flow.type == Ethernet.TYPE_IPV6) {
        bytes.put(14, (byte) 0x60).putShort(18, (short) 24).put(20, (byte) flow.protocol);
        bytes.put(21, (byte) 255).putInt(22, ip).put(54, (byte) 136).putInt(62, ip);
      } else {
        bytes.put(14, (byte) 0x45).put(23, (byte) flow.protocol).putInt(26, ip).putInt(30, 9);
      }
    }
    byte[] plain = Packets.done(bytes);
    return flow.tag < 0
        ? plain
        : ByteBuffer.allocate(plain.length + 4)
            .put(plain, 0, 12)
            .putInt(Ethernet.TYPE_VLAN << 16 | flow.tag)
            .put(plain, 12, plain.length - 12)
            .array();
  }
}
