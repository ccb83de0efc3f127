package braid.tck;

import static org.assertj.core.api.Assertions.assertThat;

import braid.guest.DmaMemory;
import braid.guest.Offloads;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
import braid.host.NetDevice;
import braid.host.VhostNetDevice;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.net.Namespace;
import braid.kernel.net.Tap;
import braid.kernel.net.UsoSocket;
import braid.kernel.uring.IoUring;
import braid.nic.KernelPort;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.Worker;
import braid.virtio.Feature;
import braid.virtio.Features;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// UDP that a socket leaves uncut, on the way of a bond in a guest: through our driver and device.
/// ```
///   socket ─ bridge ─ TAP ─ KernelPort ─ VirtioNetPort
///              └─ TAP: what the kernel makes of it  ║
///   socket ─ bridge ─ TAP ─ KernelPort ─ VhostNetDevice
///              └─ TAP: what arrives
/// ```
/// The two TAPs at the sides take no offloads, so the kernel cuts what it has for them.
@Tag("real")
@Timeout(120)
@Tag("extended")
class UsoPathTest {
  private static final long USO =
      Features.of(Feature.HOST_USO, Feature.GUEST_USO4, Feature.GUEST_USO6);
  private static final int SIZE = 1399;
  private static final int LENGTH = 20_011;
  private static final int SEGMENTS = (LENGTH + SIZE - 1) / SIZE;
  private static final int PORT = 7001;

  @TempDir Path folder;

  private final List<AutoCloseable> closed = new ArrayList<>();
  private final Arena arena = Arena.ofAuto();
  private final IoUring ring = new IoUring(1024);
  private final IoUring guestRing = new IoUring(1024);
  private final Worker host = new Worker("host", Clock.SYSTEM, ring, 0);
  private final Worker guest = new Worker("guest", Clock.SYSTEM, guestRing, 0);

  /// One end of the way.
  private final class Side {
    final Namespace space;
    final Tap tap;
    final KernelPort port;

    /// Owned by the test's thread, with the ring.
    final IoUring probeRing = last(new IoUring(128));

    final KernelPort probe;

    Side(String name, IoUring ring, int number) {
      space = last(new Namespace("brd-" + name));
      tap = tap(name + "0");
      Tap second = tap(name + "1");
      port = port(tap, ring);
      probe = port(second, probeRing);
      probeRing.start();
      second.offload(false, false, false, false, false);
      space.exec("sysctl -q -w net.ipv6.conf.all.disable_ipv6=0");
      space.exec("ip link add br0 type bridge mcast_snooping 0");
      for (Tap each : List.of(tap, second)) {
        space.take(each);
        space.exec("ip link set " + each.name() + " master br0");
      }
      space.exec("ip addr add 10.213.0." + number + "/24 dev br0");
      space.exec("ip addr add fd00::" + number + "/64 nodad dev br0");
      space.exec("ip link set br0 up");
    }

    private KernelPort port(Tap tap, IoUring ring) {
      MemorySegment memory = arena.allocate(KernelPort.memoryFor(64), 64);
      return last(new KernelPort(tap.name(), tap, ring, Clock.SYSTEM, memory));
    }

    private Tap tap(String name) {
      return Tap.open(name + "-" + ProcessHandle.current().pid());
    }

    /// A socket here for an address of that kind.
    UsoSocket socket(String address) throws Exception {
      return last(
          space.run(() -> new UsoSocket(address.contains(":"), SIZE)).get(20, TimeUnit.SECONDS));
    }

    /// An address that all hosts on the bridge have, as soon as this one has it, too.
    InetAddress all(String address) throws Exception {
      InetAddress all = InetAddress.getByName(address);
      if (all instanceof Inet4Address) {
        return all;
      }
      while (!space.exec("ip -6 route show table all dev br0").contains("ff00::/8")) {
        Thread.sleep(20);
      }
      int scope = Integer.parseInt(space.exec("cat /sys/class/net/br0/ifindex").strip());
      return Inet6Address.getByAddress(null, all.getAddress(), scope);
    }

    /// The frames of the test that the kernel has for the probe.
    List<byte[]> seen() {
      List<byte[]> out = new ArrayList<>();
      Frame[] batch = new Frame[SEGMENTS];
      for (int i = 0; i < 1000 && out.size() < SEGMENTS; i++) {
        int count = probe.receive(batch, SEGMENTS - out.size());
        for (int k = 0; k < count; k++) {
          byte[] frame = batch[k].toBytes();
          batch[k].release();
          int udp = frame[12] == 8 ? 34 : 54;
          if (frame.length > udp + 8 && ByteBuffer.wrap(frame).getShort(udp + 2) == PORT) {
            out.add(frame);
          }
        }
        if (count == 0) {
          probeRing.await(10_000_000);
        }
      }
      return out;
    }
  }

  private <T extends AutoCloseable> T last(T resource) {
    closed.addFirst(resource);
    return resource;
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable each : closed) {
      each.close();
    }
    ring.close();
    guestRing.close();
    assertThat(guest.failure()).isNull();
    assertThat(host.failure()).isNull();
  }

  /// Joins the two sides by driver and device.
  private void join(Side near, Side far, boolean uso) {
    NetDevice all = NetDevice.of(0x0200_0000_0042L, 1500).withOffloads();
    NetDevice card =
        new NetDevice(all.mac(), all.mtu(), 1, uso ? all.features() : all.features() & ~USO);
    VhostNetDevice device = new VhostNetDevice("device", host.clock(), ring);
    host.add(new Cable(device.pair(0), far.port));
    last(host).start();
    Path path = folder.resolve("s");
    last(
        new VhostUserEndpoint(
                new VhostUserEndpoint.Settings("vm", path, false, card),
                device,
                host,
                Clock.SYSTEM,
                () -> false)
            .start());
    DmaMemory memory = last(DmaMemory.shared(DmaMemory.BYTES_DEFAULT));
    VhostUserTransport transport =
        VhostUserTransport.connect(path, memory, 0, guest::submit, Duration.ofSeconds(20));
    VirtioNetPort driver =
        new VirtioNetPort("driver", transport, memory, guest.clock(), VirtioNetPort.Options.DEFAULT)
            .withOffloads();
    driver.open();
    Offloads offloads = driver.offloads();
    assertThat(offloads.uso()).isEqualTo(uso);
    near.tap.offload(
        offloads.checksum(), offloads.tso4(), offloads.tso6(), offloads.ecn(), offloads.uso());
    guest.add(new Cable(near.port, driver));
    last(guest).start();
    last(() -> guest.run(driver::close));
    guest.submit(() -> driver.watch(guestRing));
  }

  @ParameterizedTest
  @CsvSource({
    "10.213.0.255, true, true",
    "10.213.0.255, true, false",
    "10.213.0.255, false, true",
    "10.213.0.255, false, false",
    "ff02::1, true, true",
    "ff02::1, true, false",
    "ff02::1, false, true",
    "ff02::1, false, false"
  })
  void whatArrivesIsWhatTheKernelMakesOfTheSameSend(String to, boolean fromGuest, boolean uso)
      throws Exception {
    Side near = new Side("usog", guestRing, 1);
    Side far = new Side("usoh", ring, 2);
    join(near, far, uso);
    Side sender = fromGuest ? near : far;
    Side receiver = fromGuest ? far : near;
    UsoSocket socket = receiver.socket(to);
    socket.listen(PORT);
    byte[] data = new byte[LENGTH];
    new Random(LENGTH).nextBytes(data);
    receiver.all(to);
    Counter written = receiver.port.counters().txFrames;
    long before = written.get();
    InetAddress address = sender.all(to);

    sender.socket(to).send(data, address, PORT);

    List<byte[]> kernels = sender.seen();
    assertThat(kernels).hasSize(SEGMENTS);
    assertThat(receiver.seen()).containsExactlyElementsOf(kernels);
    // A frame is counted after the kernel has it, in the turn that wrote it.
    (fromGuest ? host : guest).run(() -> {});
    assertThat(written.get() - before < SEGMENTS).as("uncut on the whole way").isEqualTo(uso);
    for (int at = 0; at < LENGTH; at += SIZE) {
      assertThat(socket.receive())
          .isEqualTo(Arrays.copyOfRange(data, at, Math.min(at + SIZE, LENGTH)));
    }
  }
}
