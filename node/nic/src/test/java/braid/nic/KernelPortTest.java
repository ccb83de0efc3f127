package braid.nic;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.net.Namespace;
import braid.kernel.net.Tap;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Memory;
import braid.port.Worker;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Two TAPs with the kernel between them: as members of one bridge, or as the wire of two
/// namespaces with a cable of ours in the middle.
@Tag("real")
@Timeout(120)
class KernelPortTest extends KernelPortRig {
  private static final int EOPNOTSUPP = 95;

  private int taps;
  private Namespace space;

  private Tap newTap() {
    return Tap.open("bt" + ++taps + "-" + ProcessHandle.current().pid());
  }

  /// Two ports whose TAPs are members of one bridge in a namespace.
  private KernelPort[] bridged(int frames) {
    ring.start();
    space = last(new Namespace("brd-tap"));
    space.exec("ip link add br0 type bridge mcast_snooping 0");
    space.exec("ip link set br0 up");
    KernelPort[] ports = new KernelPort[2];
    for (int i = 0; i < 2; i++) {
      Tap tap = newTap();
      ports[i] = last(port(tap, frames));
      space.take(tap);
      space.exec("ip link set " + tap.name() + " master br0");
    }
    return ports;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void framesCrossTheKernelInOrderAndUnchangedWhereverTheirBytesLie(boolean readsEnd) {
    KernelPort[] ports = bridged(POOL);
    if (!readsEnd) {
      // What Linux before 6.4 says of a TAP.
      assertThat(ports[1].file().bytesRead(0, -EOPNOTSUPP)).isNegative();
    }
    long seed = 20250;
    Random random = new Random(seed);
    MemorySegment elsewhere = arena.allocate(200 * 2048L, 64);
    List<byte[]> sent = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      byte[] bytes = ether(60 + random.nextInt(1440), random);
      sent.add(bytes);
      Frame frame = own.take();
      int head = i % 3 == 0 ? bytes.length : 14 + random.nextInt(46);
      frame.plainHeader();
      Memory.write(bytes, 0, frame.head(), head);
      frame.headLength(head);
      long at = elsewhere.address() + i * 2048L;
      Memory.write(bytes, head, at, bytes.length - head);
      int pieces = 1 + random.nextInt(5);
      int part = (bytes.length - head) / pieces;
      for (int p = 0; p < pieces && head < bytes.length; p++) {
        int length = p == pieces - 1 ? bytes.length - head - p * part : part;
        frame.addPiece(at + (long) p * part, length);
      }
      batch[i] = frame;
    }
    ports[0].send(batch, 100);
    assertThat(ports[0].inFlight()).isEqualTo(100);
    List<Frame> got = receive(ports[1], 100);
    assertThat(own.balanced()).as("seed " + seed).isTrue();
    for (int i = 0; i < 100; i++) {
      assertThat(got.get(i).toBytes()).as("frame " + i + ", seed " + seed).isEqualTo(sent.get(i));
      assertThat(Memory.getShort(got.get(i).base() + 10)).isEqualTo((short) 1);
      got.get(i).release();
    }
    assertThat(ports[0].counters().txFrames.get()).isEqualTo(100);
    assertThat(drops(ports[0])).isZero();
  }

  @Test
  void aTcpFrameOf60KilobytesStaysWhole() {
    KernelPort[] ports = bridged(POOL);
    int payload = 60_000;
    byte[] bytes = tcp(payload);
    batch[0] = uncut(bytes);
    ports[0].send(batch, 1);
    Frame got = receive(ports[1], 1).getFirst();
    assertThat(got.length()).isEqualTo(54 + payload);
    assertThat(Memory.getByte(got.base() + 1)).as("gso_type").isEqualTo((byte) 1);
    assertThat(Memory.getShort(got.base() + 4)).as("gso_size").isEqualTo((short) 1448);
    byte[] out = got.toBytes();
    assertThat(out).isEqualTo(bytes);
    got.release();
  }

  @Test
  void withoutRoomFramesAreDroppedAndCounted() {
    KernelPort[] ports = bridged(16);
    assertThat(ports[0].room()).isEqualTo(KernelPort.WRITES_MAX);
    Random random = new Random(1);
    int count = KernelPort.WRITES_MAX + 10;
    for (int i = 0; i < count; i++) {
      batch[i] = frame(ether(60, random));
    }
    ports[0].send(batch, count);
    assertThat(ports[0].room()).isZero();
    assertThat(drops(ports[0], "full")).isEqualTo(10);
    ports[0].drain();
    assertThat(own.balanced()).isTrue();
    assertThat(ports[0].counters().txFrames.get()).isEqualTo(KernelPort.WRITES_MAX);
  }

  @Test
  void anInterfaceThatIsDownAndAHeaderThatIsWrongAreCountedApart() {
    KernelPort[] ports = bridged(16);
    Random random = new Random(2);
    batch[0] = frame(ether(60, random));
    Memory.putByte(batch[0].base() + 1, (byte) 0x55);
    ports[0].send(batch, 1);
    ports[0].drain();
    assertThat(drops(ports[0], "header_invalid")).isEqualTo(1);
    space.exec("ip link set " + ports[0].name() + " down");
    batch[0] = frame(ether(60, random));
    ports[0].send(batch, 1);
    ports[0].drain();
    assertThat(drops(ports[0], "interface_down")).isEqualTo(1);
    assertThat(drops(ports[0])).isEqualTo(2);
    assertThat(own.balanced()).isTrue();
  }

  @Test
  void aDeletedInterfaceIsADeadLinkUntilAnotherTapIsAttached() {
    KernelPort[] ports = bridged(16);
    KernelPort port = ports[0];
    assertThat(port.link()).isEqualTo(LinkState.UP);
    port.receive(batch, 64);
    space.exec("ip link del " + port.name());
    for (int i = 0; i < 1000 && !port.gone(); i++) {
      int n = port.receive(batch, 64);
      for (int k = 0; k < n; k++) {
        batch[k].release();
      }
      turn();
    }
    assertThat(port.gone()).isTrue();
    assertThat(port.link()).isEqualTo(LinkState.DOWN);
    assertThat(port.arm()).as("nothing to stay awake for").isFalse();
    batch[0] = frame(ether(60, new Random(3)));
    port.send(batch, 1);
    port.drain();
    assertThat(drops(port)).isEqualTo(1);

    Tap other = newTap();
    port.attach(other);
    space.take(other);
    space.exec("ip link set " + other.name() + " master br0");
    assertThat(port.link()).isEqualTo(LinkState.UP);
    batch[0] = frame(ether(60, new Random(3)));
    port.send(batch, 1);
    receive(ports[1], 1).getFirst().release();
  }

  @Test
  void whenAllFramesAreOutThePortAsksToBeLookedAtSoonAndGoesOn() {
    KernelPort[] ports = bridged(2);
    Random random = new Random(4);
    for (int i = 0; i < 5; i++) {
      batch[i] = frame(ether(60, random));
    }
    ports[0].send(batch, 5);
    List<Frame> held = receive(ports[1], 2);
    assertThat(ports[1].receive(batch, 64)).isZero();
    assertThat(ports[1].arm()).isFalse();
    assertThat(ports[1].deadline()).isLessThan(Long.MAX_VALUE);
    held.forEach(Frame::release);
    held = receive(ports[1], 2);
    held.forEach(Frame::release);
    receive(ports[1], 1).forEach(Frame::release);
    while (ports[1].receive(batch, 64) > 0) {
      batch[0].release();
    }
    assertThat(ports[1].arm()).isFalse();
    assertThat(ports[1].deadline()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void tcpBetweenTwoNamespacesRunsThroughACableWithoutLossOrCutting() throws Exception {
    Namespace left = last(new Namespace("brd-left"));
    Namespace right = last(new Namespace("brd-right"));
    Worker worker = new Worker("tap-test", Clock.SYSTEM, ring, 20_000);
    KernelPort a = port(newTap(), POOL);
    KernelPort b = port(newTap(), POOL);
    left.take(a.file());
    right.take(b.file());
    left.exec("ip addr add 10.213.0.1/24 dev " + a.name());
    right.exec("ip addr add 10.213.0.2/24 dev " + b.name());
    transfer(left, right, a, b, worker);
  }

  /// As libvirt and others make them for guests with several queues.
  @Test
  void aPersistentTapWithSeveralQueuesIsTakenOver() throws Exception {
    ring.start();
    Namespace left = last(new Namespace("brd-many"));
    left.exec("ip tuntap add dev many mode tap multi_queue");
    left.exec("ip link set many up");
    KernelPort port = last(port(left.run(() -> Tap.open("many")).get(20, TimeUnit.SECONDS), POOL));
    batch[0] = frame(ether(60, new Random(1)));
    port.send(batch, 1);
    port.drain();
    assertThat(left.exec("cat /sys/class/net/many/statistics/rx_packets").strip()).isEqualTo("1");
  }

  @Test
  void aFrameInEachDirectionAllocatesNothing() {
    KernelPort[] ports = bridged(POOL);
    allocatesNothing(ports[0], ports[1]);
  }
}
