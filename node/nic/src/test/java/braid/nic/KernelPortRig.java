package braid.nic;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.net.FrameFile;
import braid.kernel.net.Link;
import braid.kernel.net.Namespace;
import braid.kernel.net.Netlink;
import braid.kernel.net.Tap;
import braid.kernel.uring.IoUring;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Memory;
import braid.port.Worker;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;

/// What tests of [UplinkPort]s share: a ring, frames, and the two measurements that each kind of
/// file must pass.
abstract class KernelPortRig {
  static final long SENDER = 0x02_00_00_00_0a_01L;
  static final int POOL = 160;

  final Arena arena = Arena.ofAuto();
  final List<AutoCloseable> closed = new ArrayList<>();
  final IoUring ring = new IoUring(1024);
  final FramePool own =
      new FramePool(arena.allocate(FramePool.bytesFor(300, 2048), 64), 2048, Frame.PIECES_MAX);
  final Frame[] batch = new Frame[300];

  <T extends AutoCloseable> T last(T resource) {
    closed.addFirst(resource);
    return resource;
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable resource : closed) {
      resource.close();
    }
    ring.close();
  }

  static Link link(Namespace space, String name) throws Exception {
    return space
        .run(() -> {
          try (Netlink netlink = new Netlink()) {
            return netlink.requireLink(name);
          }
        })
        .get(20, TimeUnit.SECONDS);
  }

  /// Gives a TAP to a namespace, as host 1 or 2 of a LAN of two: 10.213.0.x, fd00::x, and the last
  /// byte of its MAC address.
  static void join(Namespace space, Tap tap, int host) throws Exception {
    int other = 3 - host;
    space.exec("sysctl -q -w net.ipv6.conf.all.disable_ipv6=0");
    space.take(tap);
    space.exec("ip link set " + tap.name() + " address 02:00:00:00:0a:0" + host);
    space.exec("ip addr add 10.213.0." + host + "/24 dev " + tap.name());
    space.exec("ip addr add fd00::" + host + "/64 nodad dev " + tap.name());
    for (String address : List.of("10.213.0." + other, "fd00::" + other)) {
      space.exec(
          "ip neigh add " + address + " lladdr 02:00:00:00:0a:0" + other + " dev " + tap.name());
    }
  }

  /// Bytes of a datagram, the same for the same length.
  static byte[] data(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  /// The next frames for host 2; what else the kernel sends is released.
  List<Frame> sent(KernelPort from, int count) {
    List<Frame> got = new ArrayList<>();
    for (int turns = 0; turns < 1000 && got.size() < count; turns++) {
      int taken = from.receive(batch, 64);
      for (int i = 0; i < taken; i++) {
        if (batch[i].mac(0) == SENDER + 1) {
          got.add(batch[i]);
        } else {
          batch[i].release();
        }
      }
      if (taken == 0) {
        turn();
      }
    }
    assertThat(got).hasSize(count);
    return got;
  }

  KernelPort port(FrameFile file, int frames) {
    MemorySegment memory = arena.allocate(KernelPort.memoryFor(frames), 64);
    return new KernelPort(file.name(), file, ring, Clock.SYSTEM, memory);
  }

  /// An Ethernet frame of a private ethertype with random bytes.
  byte[] ether(int length, Random random) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    for (int i = 0; i < 6; i++) {
      bytes[i] = (byte) (i == 0 ? 2 : 0x0b);
      bytes[6 + i] = (byte) (SENDER >>> (40 - 8 * i));
    }
    bytes[12] = (byte) 0x88;
    bytes[13] = (byte) 0xb5;
    return bytes;
  }

  Frame frame(byte[] bytes) {
    Frame frame = own.take();
    frame.write(bytes);
    return frame;
  }

  void turn() {
    if (ring.poll() == 0) {
      ring.await(10_000_000);
    }
  }

  /// Receives frames of [#SENDER]; what else the kernel sends is released.
  List<Frame> receive(UplinkPort from, int count) {
    List<Frame> got = new ArrayList<>();
    for (int i = 0; i < 1000 && got.size() < count; i++) {
      int n = from.receive(batch, 64);
      for (int k = 0; k < n; k++) {
        if (batch[k].mac(6) == SENDER) {
          got.add(batch[k]);
        } else {
          batch[k].release();
        }
      }
      if (n == 0) {
        turn();
      }
    }
    assertThat(got).hasSize(count);
    return got;
  }

  /// Receives and releases all that has arrived.
  ///
  /// @return how many frames [#SENDER] had sent
  int receiveAll(UplinkPort from) {
    int got = 0;
    int moved = 1;
    while (moved > 0) {
      int n = from.receive(batch, 64);
      for (int k = 0; k < n; k++) {
        got += batch[k].mac(6) == SENDER ? 1 : 0;
        batch[k].release();
      }
      moved = n + ring.poll();
    }
    return got;
  }

  static long drops(UplinkPort port) {
    return port.counters().all().stream()
        .filter(c -> c.name().startsWith("tx_drop"))
        .mapToLong(Counter::get)
        .sum();
  }

  static long drops(UplinkPort port, String name) {
    return counted(port, "tx_drop_" + name);
  }

  static long counted(UplinkPort port, String name) {
    return port.counters().all().stream()
        .filter(c -> c.name().equals(name))
        .mapToLong(Counter::get)
        .sum();
  }

  static void tcpHeader(byte[] b) {
    b[12] = 8;
    b[13] = 0;
    int total = b.length - 14;
    byte[] ip = {
      0x45,
      0,
      (byte) (total >> 8),
      (byte) total,
      0,
      1,
      0x40,
      0,
      64,
      6,
      0,
      0,
      10,
      1,
      0,
      1,
      10,
      1,
      0,
      2
    };
    int sum = 0;
    for (int i = 0; i < 20; i += 2) {
      sum += (ip[i] & 0xff) << 8 | (ip[i + 1] & 0xff);
    }
    sum = ~((sum & 0xffff) + (sum >> 16));
    ip[10] = (byte) (sum >> 8);
    ip[11] = (byte) sum;
    System.arraycopy(ip, 0, b, 14, 20);
    b[46] = 0x50; // data offset 5 words
    b[47] = 0x10; // ACK
  }

  static byte[] send(int bytes) throws Exception {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    byte[] chunk = new byte[64 * 1024];
    Random random = new Random(99);
    try (Socket socket = new Socket(InetAddress.getByName("10.213.0.2"), 7000)) {
      for (int at = 0; at < bytes; at += chunk.length) {
        random.nextBytes(chunk);
        digest.update(chunk);
        socket.getOutputStream().write(chunk);
      }
    }
    return digest.digest();
  }

  static byte[] digestOf(ServerSocket server, int bytes)
      throws IOException, java.security.NoSuchAlgorithmException {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    try (Socket socket = server.accept();
        InputStream in = socket.getInputStream()) {
      byte[] chunk = new byte[64 * 1024];
      int total = 0;
      for (int n = in.read(chunk); n > 0; n = in.read(chunk)) {
        digest.update(chunk, 0, n);
        total += n;
      }
      assertThat(total).isEqualTo(bytes);
    }
    return digest.digest();
  }

  /// A TCP frame with a payload of so many bytes.
  byte[] tcp(int payload) {
    byte[] bytes = ether(54 + payload, new Random(7));
    tcpHeader(bytes);
    return bytes;
  }

  /// The same as a frame to be cut into segments of 1,448 bytes, its payload in pages.
  Frame uncut(byte[] bytes) {
    int payload = bytes.length - 54;
    Frame frame = own.take();
    frame.plainHeader();
    Memory.putByte(frame.base(), (byte) 1); // NEEDS_CSUM
    Memory.putByte(frame.base() + 1, (byte) 1); // TCPV4
    Memory.putShort(frame.base() + 2, (short) 54);
    Memory.putShort(frame.base() + 4, (short) 1448);
    Memory.putShort(frame.base() + 6, (short) 34);
    Memory.putShort(frame.base() + 8, (short) 16);
    Memory.write(bytes, 0, frame.head(), 54);
    frame.headLength(54);
    MemorySegment rest = arena.allocate(payload);
    Memory.write(bytes, 54, rest.address(), payload);
    for (int at = 0; at < payload; at += 4096) {
      frame.addPiece(rest.address() + at, Math.min(4096, payload - at));
    }
    return frame;
  }

  /// Moves 48 MiB by TCP from `left`, 10.213.0.1 behind `a`, to `right`, 10.213.0.2 behind `b`.
  void transfer(Namespace left, Namespace right, KernelPort a, KernelPort b, Worker worker)
      throws Exception {
    worker.add(new Cable(a, b));
    int bytes = 48 << 20;
    try (Worker started = worker.start()) {
      ServerSocket server = right.run(() -> new ServerSocket(7000)).get(20, TimeUnit.SECONDS);
      CompletableFuture<byte[]> received = right.run(() -> digestOf(server, bytes));
      byte[] sent = left.run(() -> send(bytes)).get(90, TimeUnit.SECONDS);
      assertThat(received.get(90, TimeUnit.SECONDS)).isEqualTo(sent);
      server.close();
      assertThat(started.failure()).isNull();
    }
    a.close();
    b.close();
    assertThat(drops(a) + drops(b)).isZero();
    assertThat(b.counters().txFrames.get()).isEqualTo(a.counters().rxFrames.get());
    assertThat(a.counters().rxBytes.get()).isGreaterThan(bytes);
    assertThat(a.counters().rxFrames.get()).as("uncut").isLessThan(bytes / 3000);
  }

  /// Sends frames into `a` that come out of `b`.
  void allocatesNothing(UplinkPort a, UplinkPort b) {
    byte[] bytes = ether(60, new Random(5));
    var threads =
        (com.sun.management.ThreadMXBean) java.lang.management.ManagementFactory.getThreadMXBean();
    long smallest = Long.MAX_VALUE;
    for (int round = 0; round < 2000 && smallest >= 1000; round++) {
      long before = threads.getCurrentThreadAllocatedBytes();
      int got = 0;
      for (int i = 0; i < 256; i++) {
        Frame frame = own.take();
        frame.write(bytes);
        batch[0] = frame;
        a.send(batch, 1);
        a.flush();
        ring.poll();
        int n = b.receive(batch, 64);
        for (int k = 0; k < n; k++) {
          batch[k].release();
        }
        got += n;
      }
      smallest = Math.min(smallest, threads.getCurrentThreadAllocatedBytes() - before);
      assertThat(got).isPositive();
    }
    assertThat(smallest).as("bytes in 256 frames").isLessThan(1000);
  }
}
