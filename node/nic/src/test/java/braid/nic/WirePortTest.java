package braid.nic;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.net.FrameFile;
import braid.kernel.net.Link;
import braid.kernel.net.Namespace;
import braid.kernel.net.Netlink;
import braid.kernel.net.PacketSocket;
import braid.kernel.net.Tap;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Memory;
import braid.port.Worker;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Ports on existing interfaces: the two ends of a veth pair, or one end of each of two pairs whose
/// other ends are hosts.
@Tag("real")
@Timeout(120)
@Tag("extended")
class WirePortTest extends KernelPortRig {
  private static final int UNCUT = 30_000;

  /// What a port can use an existing interface by.
  enum Kind {
    PACKET,
    MACVTAP
  }

  private FrameFile open(Kind kind, Namespace space, String name) throws Exception {
    Link link = link(space, name);
    return switch (kind) {
      case PACKET -> space.run(() -> PacketSocket.open(link)).get(20, TimeUnit.SECONDS);
      case MACVTAP -> {
        int index = ThreadLocalRandom.current().nextInt(1 << 24, 1 << 29);
        String upper = "m-" + name;
        space
            .run(() -> {
              try (Netlink netlink = new Netlink()) {
                netlink.createMacvtap(upper, index, link.index());
                netlink.setUp(index, true);
                return index;
              }
            })
            .get(20, TimeUnit.SECONDS);
        yield Tap.of(link(space, upper));
      }
    };
  }

  /// The two ends of a wire.
  private KernelPort[] wired(Kind kind, Namespace space) throws Exception {
    ring.start();
    wire(space);
    KernelPort[] ports = new KernelPort[2];
    for (int i = 0; i < 2; i++) {
      ports[i] = last(port(open(kind, space, "w" + i), POOL));
    }
    return ports;
  }

  private static void wire(Namespace space) {
    space.exec("ip link add w0 type veth peer name w1");
    space.exec("ip link set w0 up");
    space.exec("ip link set w1 up");
    space.awaitUp("w0", "w1");
  }

  @ParameterizedTest
  @EnumSource
  void framesOfEveryLengthCrossTheWireBothWaysUnchanged(Kind kind) throws Exception {
    KernelPort[] ports = wired(kind, last(new Namespace("brd-wire")));
    Random random = new Random(11);
    for (int way = 0; way < 2; way++) {
      for (int length = 60; length <= 1514; length += 97) {
        byte[] bytes = ether(length, random);
        batch[0] = frame(bytes);
        ports[way].send(batch, 1);
        Frame got = receive(ports[1 - way], 1).getFirst();
        assertThat(got.toBytes()).as("%d bytes", length).isEqualTo(bytes);
        assertThat(got.hasPlainHeader()).isTrue();
        got.release();
      }
      byte[] bytes = tcp(UNCUT - 54);
      batch[0] = uncut(bytes);
      ports[way].send(batch, 1);
      Frame got = receive(ports[1 - way], 1).getFirst();
      assertThat(got.toBytes()).isEqualTo(bytes);
      assertThat(Memory.getByte(got.base() + 1)).as("gso_type").isEqualTo((byte) 1);
      assertThat(Memory.getShort(got.base() + 4)).as("gso_size").isEqualTo((short) 1448);
      got.release();
      assertThat(drops(ports[way])).isZero();
    }
    assertThat(own.balanced()).isTrue();
  }

  /// The kernel takes tags out of frames before a socket gets them.
  @ParameterizedTest
  @EnumSource
  void aVlanTagArrives(Kind kind) throws Exception {
    KernelPort[] ports = wired(kind, last(new Namespace("brd-wire")));
    Random random = new Random(12);
    for (int type : new int[] {0x8100, 0x88a8}) {
      byte[] bytes = ether(300, random);
      bytes[12] = (byte) (type >>> 8);
      bytes[13] = (byte) type;
      bytes[14] = (byte) 0xa0; // priority 5, VLAN 7
      bytes[15] = 7;
      bytes[16] = (byte) 0x88;
      bytes[17] = (byte) 0xb5;
      batch[0] = frame(bytes);
      ports[0].send(batch, 1);
      Frame got = receive(ports[1], 1).getFirst();
      assertThat(got.toBytes()).as("%x", type).isEqualTo(bytes);
      got.release();
    }
  }

  @ParameterizedTest
  @EnumSource
  void tcpBetweenTwoHostsRunsThroughACableWithoutLossOrCutting(Kind kind) throws Exception {
    Namespace left = last(new Namespace("brd-left"));
    Namespace right = last(new Namespace("brd-right"));
    left.exec("ip link add l0 type veth peer name w0");
    right.exec("ip link add r0 type veth peer name w1");
    for (String up : List.of("l0", "w0")) {
      left.exec("ip link set " + up + " up");
    }
    for (String up : List.of("r0", "w1")) {
      right.exec("ip link set " + up + " up");
    }
    left.exec("ip addr add 10.213.0.1/24 dev l0");
    right.exec("ip addr add 10.213.0.2/24 dev r0");
    Worker worker = new Worker("wire-test", Clock.SYSTEM, ring, 20_000);
    transfer(
        left,
        right,
        port(open(kind, left, "w0"), POOL),
        port(open(kind, right, "w1"), POOL),
        worker);
  }

  @ParameterizedTest
  @EnumSource
  void aFrameInEachDirectionAllocatesNothing(Kind kind) throws Exception {
    KernelPort[] ports = wired(kind, last(new Namespace("brd-wire")));
    allocatesNothing(ports[0], ports[1]);
  }

  @ParameterizedTest
  @EnumSource
  void aPortLivesThroughTheInterfaceBeingDown(Kind kind) throws Exception {
    Namespace space = last(new Namespace("brd-wire"));
    KernelPort[] ports = wired(kind, space);
    Random random = new Random(13);
    space.exec("ip link set w0 down");
    receiveAll(ports[0]);
    batch[0] = frame(ether(60, random));
    ports[0].send(batch, 1);
    ports[0].drain();
    assertThat(drops(ports[0], "interface_down")).isEqualTo(kind == Kind.PACKET ? 1 : 0);
    assertThat(ports[0].gone()).isFalse();
    assertThat(ports[0].link()).isEqualTo(LinkState.UP);
    space.exec("ip link set w0 up");
    space.awaitUp("w0", "w1");
    if (kind == Kind.MACVTAP) {
      space.awaitUp("m-w0", "m-w1");
    }
    exchange(ports, random);
  }

  @ParameterizedTest
  @EnumSource
  void aPortOnADeletedInterfaceGoesOnWithTheNextOne(Kind kind) throws Exception {
    Namespace space = last(new Namespace("brd-wire"));
    KernelPort[] ports = wired(kind, space);
    Random random = new Random(15);
    exchange(ports, random);
    space.exec("ip link del w0"); // and w1 with it
    for (KernelPort port : ports) {
      receiveAll(port);
      batch[0] = frame(ether(60, random));
      port.send(batch, 1);
      port.drain();
      // A macvtap takes frames and drops them.
      assertThat(drops(port)).isEqualTo(kind == Kind.PACKET ? 1 : 0);
    }
    assertThat(own.balanced()).isTrue();
    wire(space);
    for (int i = 0; i < 2; i++) {
      ports[i].attach(open(kind, space, "w" + i));
    }
    exchange(ports, random);
  }

  /// One frame each way.
  private void exchange(KernelPort[] ports, Random random) {
    for (int way = 0; way < 2; way++) {
      batch[0] = frame(ether(60, random));
      ports[way].send(batch, 1);
      receive(ports[1 - way], 1).getFirst().release();
    }
  }

  @Test
  void aFrameThatIsTooLongForTheWireAndOnesThatNobodyReadsAreCounted() throws Exception {
    KernelPort[] ports = wired(Kind.PACKET, last(new Namespace("brd-wire")));
    Random random = new Random(14);
    batch[0] = frame(ether(1600, random));
    ports[0].send(batch, 1);
    ports[0].drain();
    assertThat(drops(ports[0], "too_long")).isEqualTo(1);
    int sent = 0;
    for (int i = 0; i < 400; i++) {
      for (int k = 0; k < 128; k++) {
        batch[k] = frame(ether(1514, random));
      }
      ports[0].send(batch, 128);
      ports[0].drain();
      sent += 128;
    }
    long got = receiveAll(ports[1]);
    // The next frame tells how many were lost before it.
    batch[0] = frame(ether(60, random));
    ports[0].send(batch, 1);
    receive(ports[1], 1).getFirst().release();
    assertThat(got).isLessThan(sent);
    assertThat(counted(ports[1], "rx_drop_full")).isEqualTo(sent - got);
  }

  @Test
  void aHostOnTheSameInterfaceKeepsItsTrafficAndItsOwnFramesAreNotSeen() throws Exception {
    ring.start();
    Namespace host = last(new Namespace("brd-host"));
    Namespace lan = last(new Namespace("brd-lan"));
    host.exec("ip link add eth0 type veth peer name lan0 netns " + lan.name());
    host.exec("ip link set eth0 up");
    lan.exec("ip link set lan0 up");
    host.awaitUp("eth0");
    lan.awaitUp("lan0");
    host.exec("ip addr add 10.213.1.1/24 dev eth0");
    lan.exec("ip addr add 10.213.1.2/24 dev lan0");
    KernelPort port = last(port(open(Kind.PACKET, host, "eth0"), POOL));
    assertThat(host.exec("ping -c 3 -i 0.2 -W 1 10.213.1.2")).contains("3 received");
    long mac = link(host, "eth0").mac();
    int seen = 0;
    for (int i = 0; i < 100; i++) {
      int n = port.receive(batch, 64);
      for (int k = 0; k < n; k++) {
        assertThat(batch[k].mac(6)).as("source").isNotEqualTo(mac);
        seen++;
        batch[k].release();
      }
      ring.poll();
    }
    assertThat(seen).as("answers to the host").isGreaterThanOrEqualTo(3);
  }
}
