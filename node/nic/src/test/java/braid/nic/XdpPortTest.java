package braid.nic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.kernel.Mapping;
import braid.kernel.net.Link;
import braid.kernel.net.Namespace;
import braid.kernel.net.XdpSocket;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Memory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Ports by AF_XDP on the two ends of a veth pair, `w0` and `w1`.
@Tag("real")
@Timeout(120)
class XdpPortTest extends KernelPortRig {
  private static final int MSS = 1448;

  private Namespace space;

  private void wire(int queuesMax) {
    ring.start();
    space = last(new Namespace("brd-xdp"));
    String queues = " numrxqueues " + queuesMax + " numtxqueues " + queuesMax;
    space.exec("ip link add w0" + queues + " type veth peer name w1" + queues);
    for (int i = 0; i < 2; i++) {
      space.exec("ethtool -K w" + i + " rxvlan off");
      space.exec("ip link set w" + i + " up");
    }
    space.awaitUp("w0", "w1");
  }

  private XdpPort open(String name) throws Exception {
    Link link = link(space, name);
    Mapping memory = last(Mapping.anonymous(XdpPort.MEMORY_BYTES));
    XdpSocket socket =
        space.run(() -> XdpPort.open(link, memory.segment())).get(20, TimeUnit.SECONDS);
    return last(new XdpPort(name, socket, ring, Clock.SYSTEM));
  }

  private XdpPort[] wired() throws Exception {
    wire(1);
    return new XdpPort[] {open("w0"), open("w1")};
  }

  private void send(XdpPort port, int count) {
    port.send(batch, count);
    port.flush();
  }

  @Test
  void framesOfEveryLengthCrossTheWireBothWaysUnchanged() throws Exception {
    XdpPort[] ports = wired();
    Random random = new Random(21);
    for (int way = 0; way < 2; way++) {
      for (int length = 60; length <= 1514; length += 97) {
        byte[] bytes = ether(length, random);
        batch[0] = frame(bytes);
        send(ports[way], 1);
        Frame got = receive(ports[1 - way], 1).getFirst();
        assertThat(got.toBytes()).as("%d bytes", length).isEqualTo(bytes);
        assertThat(got.hasPlainHeader()).isTrue();
        got.release();
      }
      assertThat(drops(ports[way])).isZero();
    }
    assertThat(own.balanced()).isTrue();
  }

  @Test
  void aTcpFrameOf60KilobytesArrivesInSegmentsWithWholeChecksums() throws Exception {
    XdpPort[] ports = wired();
    byte[] bytes = tcp(60_000);
    int count = 60;
    for (int i = 0; i < count; i++) {
      batch[i] = uncut(bytes);
    }
    ports[0].send(batch, count); // more segments than there are chunks
    int payload = 54;
    int segments = 0;
    for (int turn = 0; turn < 1000; turn++) {
      int n = ports[1].receive(batch, 64);
      for (int i = 0; i < n; i++) {
        byte[] segment = batch[i].toBytes();
        if (batch[i].mac(6) == SENDER) {
          int to = payload + segment.length - 54;
          assertThat(Arrays.copyOfRange(segment, 54, segment.length))
              .isEqualTo(Arrays.copyOfRange(bytes, payload, to));
          assertThat(tcpSum(segment)).isEqualTo(0xffff);
          payload = to == bytes.length ? 54 : to;
          segments++;
        }
        batch[i].release();
      }
      if (n == 0) {
        ports[0].flush();
      }
    }
    assertThat(segments).isEqualTo(count * ((60_000 + MSS - 1) / MSS));
    assertThat(own.balanced()).isTrue();
    assertThat(drops(ports[0])).isZero();
    assertThat(ports[0].counters().txFrames.get()).isEqualTo(count);
  }

  /// Over the pseudo-header and everything from TCP on: 0xffff when the checksum is right.
  private static int tcpSum(byte[] frame) {
    int sum = 6 + frame.length - 34;
    for (int i = 26; i < frame.length; i += 2) {
      sum += (frame[i] & 0xff) << 8 | (i + 1 < frame.length ? frame[i + 1] & 0xff : 0);
      sum = (sum & 0xffff) + (sum >>> 16);
    }
    return sum;
  }

  @Test
  void aChecksumThatWasLeftToTheDeviceIsFinished() throws Exception {
    XdpPort[] ports = wired();
    byte[] bytes = tcp(333);
    int pseudo = 6 + bytes.length - 34;
    for (int i = 26; i < 34; i += 2) {
      pseudo += (bytes[i] & 0xff) << 8 | (bytes[i + 1] & 0xff);
    }
    pseudo = (pseudo & 0xffff) + (pseudo >>> 16);
    bytes[50] = (byte) (pseudo >>> 8);
    bytes[51] = (byte) pseudo;
    Frame frame = frame(bytes);
    Memory.putByte(frame.base(), (byte) 1); // NEEDS_CSUM
    Memory.putShort(frame.base() + 6, (short) 34);
    Memory.putShort(frame.base() + 8, (short) 16);
    batch[0] = frame;
    batch[1] = frame(bytes);
    Memory.putByte(batch[1].base(), (byte) 1);
    Memory.putShort(batch[1].base() + 6, (short) bytes.length);
    send(ports[0], 2);
    Frame got = receive(ports[1], 1).getFirst();
    assertThat(tcpSum(got.toBytes())).isEqualTo(0xffff);
    got.release();
    assertThat(drops(ports[0], "header_invalid")).isEqualTo(1);
  }

  @Test
  void framesThatAreHeldKeepTheirBytesWhileOthersArrive() throws Exception {
    XdpPort[] ports = wired();
    Random random = new Random(22);
    List<Frame> held = new ArrayList<>();
    List<byte[]> sent = new ArrayList<>();
    for (int i = 0; i < 6000; i++) {
      byte[] bytes = ether(60, random);
      batch[0] = frame(bytes);
      send(ports[0], 1);
      Frame got = receive(ports[1], 1).getFirst();
      if (i % 10 == 0) {
        held.add(got);
        sent.add(bytes);
      } else {
        got.release();
      }
    }
    assertThat(ports[1].outstanding()).isEqualTo(held.size());
    ports[1].close();
    for (int i = 0; i < held.size(); i++) {
      assertThat(held.get(i).toBytes()).isEqualTo(sent.get(i));
      held.get(i).release();
    }
    assertThat(ports[1].outstanding()).isZero();
  }

  @Test
  void aNicThatCompletesNothingKeepsNoBufferOfItsSenders() throws Exception {
    wire(1);
    // A frame is completed when the kernel frees it, which this queue prevents.
    space.exec("tc qdisc add dev w1 root tbf rate 8bit burst 1600 limit 100000000");
    space.exec("tc qdisc add dev w1 ingress");
    space.exec(
        "tc filter add dev w1 ingress u32 match u32 0 0 action mirred egress redirect dev w1");
    XdpPort port = open("w0");
    byte[] bytes = ether(60, new Random(24));
    for (int i = 0; i < 10_000 && own.balanced(); i++) {
      batch[0] = frame(bytes);
      send(port, 1);
    }
    assertThat(own.balanced()).as("a frame waits for the ring").isFalse();

    await()
        .pollInSameThread()
        .until(() -> {
          port.flush();
          return own.balanced();
        });

    assertThat(drops(port, "full")).isEqualTo(1);
    space.exec("tc qdisc delete dev w1 ingress");
    space.exec("tc qdisc delete dev w1 root");
    long before = port.counters().txFrames.get();
    await()
        .pollInSameThread()
        .until(() -> {
          batch[0] = frame(bytes);
          send(port, 1);
          return port.counters().txFrames.get() > before;
        });
  }

  @Test
  void framesThatNobodyReadsAreCounted() throws Exception {
    XdpPort[] ports = wired();
    Random random = new Random(23);
    int sent = 50 * 64;
    for (int i = 0; i < sent; i += 64) {
      for (int k = 0; k < 64; k++) {
        batch[k] = frame(ether(60, random));
      }
      send(ports[0], 64);
    }
    int got = 0;
    for (int n = ports[1].receive(batch, 64); n > 0; n = ports[1].receive(batch, 64)) {
      for (int k = 0; k < n; k++) {
        got += batch[k].mac(6) == SENDER ? 1 : 0;
        batch[k].release();
      }
    }
    assertThat(got).isBetween(1, sent - 1);
    ports[1].close();
    assertThat(counted(ports[1], "rx_drop_full")).isEqualTo(sent - got);
  }

  @Test
  void aFrameInEachDirectionAllocatesNothing() throws Exception {
    XdpPort[] ports = wired();
    allocatesNothing(ports[0], ports[1]);
  }

  @Test
  void aPortLivesThroughTheInterfaceBeingDown() throws Exception {
    XdpPort[] ports = wired();
    Random random = new Random(24);
    space.exec("ip link set w0 down");
    for (int i = 0; i < 2; i++) {
      batch[0] = frame(ether(60, random));
      send(ports[0], 1);
    }
    assertThat(drops(ports[0], "interface_down")).isEqualTo(1);
    space.exec("ip link set w0 up");
    space.awaitUp("w0", "w1");
    byte[] bytes = ether(60, random);
    batch[0] = frame(bytes);
    send(ports[0], 1);
    // The one that found out that the interface is down had been accepted by the kernel.
    List<Frame> got = receive(ports[1], 2);
    assertThat(got.getLast().toBytes()).isEqualTo(bytes);
    got.forEach(Frame::release);
    assertThat(ports[0].pending()).isZero();

    ports[0].setLink(LinkState.DOWN);
    batch[0] = frame(ether(60, random));
    send(ports[0], 1);
    assertThat(drops(ports[0], "interface_down")).as("no carrier").isEqualTo(2);
    assertThat(ports[0].deadline()).isEqualTo(Long.MAX_VALUE);
    assertThat(own.balanced()).isTrue();
  }

  @Test
  void theHostHasTheInterfaceAgainAfterwardsAndTheNextPortToo() throws Exception {
    wire(1);
    String before = space.exec("ip -d link show w0");
    assertThat(before).doesNotContain("xdp", "promiscuity 1");
    for (int i = 0; i < 3; i++) {
      XdpPort port = open("w0");
      assertThat(space.exec("ip -d link show w0"))
          .contains("prog/xdp", "name braid", "promiscuity 1");
      port.close();
      assertThat(space.exec("ip -d link show w0")).isEqualTo(before);
    }
  }

  @Test
  void anInterfaceThatCannotBeTakenOverIsRefusedWithTheRemedy() throws Exception {
    wire(2);
    space.exec("ethtool -L w0 rx 2");
    refused("w0", "over 2 queues", "'ethtool -L w0 rx 1'");
    space.exec("ethtool -L w0 rx 1");
    space.exec("ethtool -K w0 rxvlan on");
    refused("w0", "takes VLAN tags out", "'ethtool -K w0 rxvlan off'");
    space.exec("ethtool -K w0 rxvlan off");
    space.exec("ip link set w0 mtu 9000");
    refused("w0", "its MTU is 9000", "'ip link set w0 mtu 3822'");
    space.exec("ip link set w0 mtu 1500");
    open("w0");
    refused("w0", "attach an XDP program to w0: another program has one there");
  }

  private void refused(String name, String... words) {
    assertThatThrownBy(() -> open(name))
        .isInstanceOf(ExecutionException.class)
        .cause()
        .hasMessageContainingAll(words);
  }
}
