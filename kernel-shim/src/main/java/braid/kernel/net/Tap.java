package braid.kernel.net;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifreq;
import braid.kernel.sys.Linux;
import braid.kernel.uring.IoUring;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// A TAP: an Ethernet interface of the kernel whose other end is a file descriptor.
///
/// A macvtap is one too, with a physical interface directly below it ([#of]).
///
/// Each read gives, and each write takes, one frame behind a virtio_net_hdr of 12 bytes, so that
/// checksums are left undone and frames of 64 KiB uncut ([#offload]). Unless it was made
/// persistent before, the interface disappears when this is closed.
///
/// See [FrameFile] for threads.
public final class Tap implements FrameFile {
  private static final String DEVICE = "/dev/net/tun";
  private static final int NAME_BYTES_MAX = Sys.IFNAMSIZ() - 1;

  /// TUN_F_USO4 and TUN_F_USO6 of linux/if_tun.h, since Linux 6.2. Linux
  /// takes both or none.
  private static final int TUN_F_USO = 0x20 | 0x40;

  private static final int UDEV_WAITS = 150;
  private static final long UDEV_WAIT_NANOS = 20_000_000;

  private Fd fd;
  private final String name;
  private final boolean uso;
  private final List<Tap> queues = new ArrayList<>(List.of(this));
  private @Nullable Fd writer;
  private boolean multiQueue;

  /// False before Linux 6.4, where only a read(2) of our own returns when there is no frame.
  private boolean ringKnowsWhenEmpty = true;

  /// @param fd of a TAP that has its interface
  private Tap(Fd fd, String name) {
    this.fd = fd;
    this.name = name;
    // A kernel without USO refuses bits that it does not know.
    this.uso = Linux.ioctl(fd, Sys.TUNSETOFFLOAD(), Sys.TUN_F_CSUM() | TUN_F_USO) >= 0;
  }

  /// Makes a TAP, or takes over a persistent one that no process holds; of one with several queues
  /// it uses one. It is down at first; full offload is on.
  ///
  /// @param name interface name, 1 to 15 bytes; with `%d` the kernel puts the first free number
  /// @throws LinuxException EBUSY when another process holds it, EPERM without CAP_NET_ADMIN
  public static Tap open(String name) {
    return open(name, 1);
  }

  /// The same with so many [#queues]; a persistent TAP that was made for one queue has one.
  ///
  /// Linux moves a flow to the queue that its last answer was written to, which can reorder it. It
  /// does not for a detached queue, so each has one of those to write to.
  public static Tap open(String name, int queues) {
    if (queues > 1) {
      checkUnused(name);
    }
    Tap first = openQueue(name, queues > 1);
    try {
      for (int i = 0; first.multiQueue && queues > 1 && i < queues; i++) {
        if (i > 0) {
          first.queues.add(openQueue(first.name, true));
        }
        Tap queue = first.queues.get(i);
        detach(queue.fd, first.name);
        Fd reader = openQueue(first.name, true).fd;
        queue.writer = queue.fd;
        queue.fd = reader;
      }
      return first;
    } catch (RuntimeException e) {
      first.queues.forEach(Tap::close);
      throw e;
    }
  }

  /// The kernel lets any process add a queue, which would take a part of the frames.
  private static void checkUnused(String name) {
    try (Netlink netlink = new Netlink()) {
      if (netlink
          .link(name)
          .filter(
              link -> link.kind().equals("tun") && LinkDetails.of(netlink, link).tapQueues() > 0)
          .isPresent()) {
        throw new LinuxException("ioctl TUNSETIFF", Sys.EBUSY(), "make TAP " + name);
      }
    }
  }

  private static void detach(Fd queue, String name) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment request = ifreq.allocate(arena);
      ifreq.ifr_ifru.ifru_flags(ifreq.ifr_ifru(request), (short) Sys.IFF_DETACH_QUEUE());
      control(
          queue, Sys.TUNSETQUEUE(), "TUNSETQUEUE", request.address(), "add a queue to TAP " + name);
    }
  }

  private static Tap openQueue(String name, boolean multiQueue) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    if (bytes.length == 0 || bytes.length > NAME_BYTES_MAX) {
      throw new IllegalArgumentException(
          "interface name of " + bytes.length + " bytes, 1 to " + NAME_BYTES_MAX + " fit: " + name);
    }
    String tried = "make TAP " + name;
    Fd fd = openDevice(tried);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment request = ifreq.allocate(arena);
      MemorySegment.copy(bytes, 0, request, ValueLayout.JAVA_BYTE, 0, bytes.length);
      int flags =
          Sys.IFF_TAP()
              | Sys.IFF_NO_PI()
              | Sys.IFF_VNET_HDR()
              | (multiQueue ? Sys.IFF_MULTI_QUEUE() : 0);
      int result = attach(fd, request, flags);
      if (result == -Sys.EINVAL()) {
        // The flag has to be as it was when a persistent TAP was made.
        flags ^= Sys.IFF_MULTI_QUEUE();
        result = attach(fd, request, flags);
      }
      Linux.check(result, "ioctl TUNSETIFF", tried);
      Tap tap = new Tap(fd, request.getString(0));
      tap.multiQueue = (flags & Sys.IFF_MULTI_QUEUE()) != 0;
      return ready(tap);
    } catch (RuntimeException e) {
      fd.close();
      throw e;
    }
  }

  private static int attach(Fd fd, MemorySegment request, int flags) {
    ifreq.ifr_ifru.ifru_flags(ifreq.ifr_ifru(request), (short) flags);
    return Linux.ioctl(fd, Sys.TUNSETIFF(), request.address());
  }

  /// Opens the other end of a macvtap, which stays when this is closed; full offload is on.
  ///
  /// When the interface is down or was deleted, it takes frames and drops them without an error.
  /// Waits up to 3 s for the permission to open its device file.
  ///
  /// @throws LinuxException ENOENT when /dev does not show it, EBUSY when too many hold it
  public static Tap of(Link macvtap) {
    String device = "/dev/tap" + macvtap.index();
    String tried = "open macvtap " + macvtap.name();
    int result = openWhenAllowed(() -> Linux.open(device, Sys.O_RDWR() | Sys.O_CLOEXEC()));
    if (result == -Sys.ENOENT()) {
      throw LinuxException.because(
          "open",
          Sys.ENOENT(),
          "cannot "
              + tried
              + ": there is no "
              + device
              + "; a container needs the host's /dev for that, use 'packet' there");
    }
    Fd fd = new Fd(Linux.check(result, "open " + device, tried));
    try {
      return ready(new Tap(fd, macvtap.name()));
    } catch (RuntimeException e) {
      fd.close();
      throw e;
    }
  }

  /// The same with so many [#queues].
  public static Tap of(Link macvtap, int queues) {
    Tap first = of(macvtap);
    try {
      while (first.queues.size() < queues) {
        first.queues.add(of(macvtap));
      }
      return first;
    } catch (RuntimeException e) {
      first.queues.forEach(Tap::close);
      throw e;
    }
  }

  /// The kernel makes the device file for root only; udev gives it its group a moment later.
  ///
  /// @param open gives a descriptor, or a negative errno
  static int openWhenAllowed(IntSupplier open) {
    int result = open.getAsInt();
    for (int i = 0; i < UDEV_WAITS && result == -Sys.EACCES(); i++) {
      LockSupport.parkNanos(UDEV_WAIT_NANOS);
      result = open.getAsInt();
    }
    return result;
  }

  /// Takes over a descriptor of a TAP or macvtap that another process made.
  ///
  /// @param name of the interface
  /// @throws LinuxException when it is none
  public static Tap of(Fd fd, String name) {
    return ready(new Tap(fd, name));
  }

  /// The same for all its [#queues].
  ///
  /// @param writers one for each queue, or none
  public static Tap of(List<Fd> readers, List<Fd> writers, String name) {
    Tap first = of(readers.getFirst(), name);
    readers.stream().skip(1).forEach(reader -> first.queues.add(of(reader, name)));
    for (int i = 0; i < writers.size(); i++) {
      first.queues.get(i).writer = writers.get(i);
    }
    return first;
  }

  private static Tap ready(Tap tap) {
    tap.setNumber(Sys.TUNSETVNETHDRSZ(), "TUNSETVNETHDRSZ", HEADER_BYTES);
    tap.offload(true, true, true, true, true);
    // A read or write that would wait returns EAGAIN, and io_uring then waits by itself. On a
    // blocking TAP Linux 6.1 would send each operation to a thread of its own.
    tap.fd.nonBlocking();
    return tap;
  }

  private static Fd openDevice(String tried) {
    int result = Linux.open(DEVICE, Sys.O_RDWR() | Sys.O_CLOEXEC());
    if (result == -Sys.ENOENT() || result == -Sys.ENODEV()) {
      throw LinuxException.because(
          "open",
          -result,
          "cannot "
              + tried
              + ": there is no "
              + DEVICE
              + "; load the module ('modprobe tun'), or give the container that device");
    }
    return new Fd(Linux.check(result, "open " + DEVICE, tried));
  }

  private static void control(Fd fd, long request, String call, long argument, String tried) {
    Linux.check(Linux.ioctl(fd, request, argument), "ioctl " + call, tried);
  }

  private void setNumber(long request, String call, int number) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment value = arena.allocateFrom(ValueLayout.JAVA_INT, number);
      control(fd, request, call, value.address(), "set up TAP " + name);
    }
  }

  /// Sets which offloads the reader of the TAP supports; the kernel does the others itself.
  ///
  /// @param checksum frames with an unfinished checksum; without it, none of the others
  /// @param tso4     TCP over IPv4 frames of up to 64 KiB
  /// @param tso6     TCP over IPv6 frames of up to 64 KiB
  /// @param ecn      such frames with ECN
  /// @param udp      UDP frames of up to 64 KiB, if the kernel has them
  /// @throws LinuxException when the kernel refuses
  public void offload(boolean checksum, boolean tso4, boolean tso6, boolean ecn, boolean udp) {
    long flags =
        (checksum ? Sys.TUN_F_CSUM() : 0)
            | (checksum && tso4 ? Sys.TUN_F_TSO4() : 0)
            | (checksum && tso6 ? Sys.TUN_F_TSO6() : 0)
            | (checksum && ecn && (tso4 || tso6) ? Sys.TUN_F_TSO_ECN() : 0)
            | (checksum && udp && uso ? TUN_F_USO : 0);
    control(fd, Sys.TUNSETOFFLOAD(), "TUNSETOFFLOAD", flags, "set offloads of TAP " + name);
  }

  /// Lets the interface outlive this descriptor, or not. Only root and holders of CAP_NET_ADMIN can
  /// open it then.
  ///
  /// @throws LinuxException when the kernel refuses
  public void persist(boolean on) {
    control(fd, Sys.TUNSETOWNER(), "TUNSETOWNER", 0, "set the owner of TAP " + name);
    control(fd, Sys.TUNSETPERSIST(), "TUNSETPERSIST", on ? 1 : 0, "keep TAP " + name);
  }

  /// Sets the interface's carrier.
  ///
  /// @throws LinuxException when the kernel refuses
  public void carrier(boolean up) {
    setNumber(Sys.TUNSETCARRIER(), "TUNSETCARRIER", up ? 1 : 0);
  }

  /// Sets the speed that the interface reports, if it is in the caller's network namespace.
  ///
  /// @param mbps Mbit/s, 0 for unknown
  /// @throws LinuxException when the kernel refuses
  public void speed(int mbps) {
    DriverSettings.setSpeed(name, mbps);
  }

  /// The interface's name as it was made.
  @Override
  public String name() {
    return name;
  }

  @Override
  public Fd fd() {
    return fd;
  }

  @Override
  public Fd writeFd() {
    return writer == null ? fd : writer;
  }

  @Override
  public List<Tap> queues() {
    return List.copyOf(queues);
  }

  /// The kernel changes no detached queue's limit.
  @Override
  public boolean limitSending(int bytes) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment value =
          arena.allocateFrom(ValueLayout.JAVA_INT, bytes == 0 ? Integer.MAX_VALUE : 2 * bytes);
      return writer == null && Linux.ioctl(fd, Sys.TUNSETSNDBUF(), value.address()) >= 0;
    }
  }

  @Override
  public int writtenHeaderBytes() {
    return HEADER_BYTES;
  }

  @Override
  public boolean cutsUdp() {
    return uso;
  }

  @Override
  public long read(
      IoUring ring, int index, long address, int bytes, IoUring.Completion completion) {
    return ring.read(fd, address, bytes, completion);
  }

  @Override
  public long readNow(
      IoUring ring, int index, long address, int bytes, IoUring.Completion completion) {
    if (!ringKnowsWhenEmpty) {
      completion.complete((int) Linux.read(fd, address, bytes), 0);
      return 0;
    }
    return ring.readNow(fd, address, bytes, completion);
  }

  @Override
  public long bytesRead(int index, int result) {
    if (result == -Sys.EOPNOTSUPP()) {
      ringKnowsWhenEmpty = false;
      return -Sys.EAGAIN();
    }
    return result;
  }

  /// A tag stays in the frame.
  @Override
  public int tag(int index) {
    return 0;
  }

  /// The interface counts them.
  @Override
  public long overruns() {
    return 0;
  }

  @Override
  public void close() {
    fd.close();
    if (writer != null) {
      writer.close();
    }
  }

  @Override
  public String toString() {
    return "TAP " + name;
  }
}
