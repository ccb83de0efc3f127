package braid.kernel.net;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.Mapping;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.sockaddr_xdp;
import braid.kernel.jextract.xdp_desc;
import braid.kernel.jextract.xdp_mmap_offsets;
import braid.kernel.jextract.xdp_options;
import braid.kernel.jextract.xdp_ring_offset;
import braid.kernel.jextract.xdp_statistics;
import braid.kernel.jextract.xdp_umem_reg;
import braid.kernel.socket.LinuxSocket;
import braid.kernel.sys.Linux;
import braid.port.Memory;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An AF_XDP socket, which takes over what arrives at an interface: the host gets none of it.
///
/// **Theory of operation** (Documentation/networking/af_xdp.rst of Linux). Frames lie in memory of
/// ours, the *UMEM*, one in each chunk of [#CHUNK_BYTES]. Chunks change hands in four [XdpRing]s:
/// ```
///   fill        ─► chunks to receive into          tx          ─► frames to send
///   rx          ◄─ frames that arrived             completion  ◄─ chunks whose frames were sent
/// ```
/// An entry of `fill` and `completion` is the offset of a chunk in the UMEM; one of `rx` and `tx`
/// has the offset of a frame's first byte, and its length. A small program ([XdpProgram]) sends the
/// interface's frames here; a packet socket beside it keeps the interface promiscuous. Where the
/// driver can, the NIC itself reads and writes the UMEM; otherwise the kernel copies.
///
/// A socket has one receive queue, so the interface must not spread frames over more than there are
/// sockets. Checksums, segmentation and VLAN tags that driver and stack exchange beside a
/// frame do not pass: frames are as on the wire, both ways.
///
/// **Thread**: [#open] the control thread; the rest the worker's. **Ownership**: the UMEM is the
/// caller's and outlives this.
///
/// The `entry` of [#offset], [#length] and [#describe] is a native address, and is unchecked.
public final class XdpSocket implements Wire {
  /// Bytes of a chunk, the largest that AF_XDP takes: a page.
  public static final int CHUNK_BYTES = 4096;

  /// Where the first byte of a received frame lies in its chunk.
  public static final int HEADROOM_BYTES = Sys.XDP_PACKET_HEADROOM();

  private static final long ADDRESS = xdp_desc.addr$offset();
  private static final long LENGTH = xdp_desc.len$offset();
  private static final long OPTIONS = xdp_desc.options$offset();

  /// An Ethernet header with a VLAN tag.
  private static final int HEADER_BYTES = 18;

  private static final int MTU_MAX = CHUNK_BYTES - HEADROOM_BYTES - HEADER_BYTES;

  /// Offset at which the tx ring is mapped: linux/if_xdp.h; jextract makes a negative int of it.
  private static final long XDP_PGOFF_TX_RING = Integer.toUnsignedLong(Sys.XDP_PGOFF_TX_RING());

  /// A socket that was closed gives its queue back a little later.
  private static final int BUSY_MILLIS = 20;

  private static final int BUSY_TRIES = 50;

  private final String name;
  private final String tried;
  private final MemorySegment umem;

  /// Closed in the opposite order.
  private final List<AutoCloseable> parts = new ArrayList<>();

  private final Fd fd;
  private final XdpRing fill;
  private final XdpRing completion;
  private final XdpRing rx;
  private final XdpRing tx;
  private final String mode;
  private final XdpProgram program;
  private final List<XdpSocket> queues = new ArrayList<>(List.of(this));
  private final MemorySegment statistics = xdp_statistics.allocate(Arena.ofAuto());
  private final MemorySegment length = Arena.ofAuto().allocate(ValueLayout.JAVA_INT);

  /// @param first the socket of queue 0, which owns the program; null for that one
  private XdpSocket(
      Link link,
      MemorySegment umem,
      int receives,
      int sends,
      int count,
      @Nullable XdpSocket first) {
    int queue = first == null ? 0 : first.queues.size();
    this.name = link.name();
    this.tried = use(name);
    this.umem = umem;
    try {
      part(PacketSocket.promiscuous(link, tried));
      check(link, count);
      this.program = first == null ? part(XdpProgram.attach(link, count)) : first.program;
      int type = Sys.SOCK_RAW() | Sys.SOCK_CLOEXEC();
      int socket = LinuxSocket.socket(Sys.AF_XDP(), type, 0);
      this.fd = part(new Fd(Linux.check(socket, "socket AF_XDP", tried)));
      register();
      // The kernel may tell that it took a chunk from here after it has given us the frame in it.
      int fills = 2 * receives;
      set(Sys.XDP_UMEM_FILL_RING(), fills);
      set(Sys.XDP_UMEM_COMPLETION_RING(), sends);
      set(Sys.XDP_RX_RING(), receives);
      set(Sys.XDP_TX_RING(), sends);
      try (Arena arena = Arena.ofConfined()) {
        MemorySegment at = xdp_mmap_offsets.allocate(arena);
        get(Sys.XDP_MMAP_OFFSETS(), at, "find the rings of an AF_XDP socket");
        int frame = (int) xdp_desc.sizeof();
        this.fill = ring(xdp_mmap_offsets.fr(at), Sys.XDP_UMEM_PGOFF_FILL_RING(), fills, 8, true);
        this.completion =
            ring(xdp_mmap_offsets.cr(at), Sys.XDP_UMEM_PGOFF_COMPLETION_RING(), sends, 8, false);
        this.rx = ring(xdp_mmap_offsets.rx(at), Sys.XDP_PGOFF_RX_RING(), receives, frame, false);
        this.tx = ring(xdp_mmap_offsets.tx(at), XDP_PGOFF_TX_RING, sends, frame, true);
      }
      bind(link, queue, program.generic());
      program.redirect(queue, fd);
      this.mode = program.generic() ? "generic" : copies() ? "native" : "zero-copy";
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /// Takes over an interface, in the network namespace of the calling thread. The kernel has no
  /// chunks to receive into until some are put into [#fill].
  ///
  /// @param umem     memory for frames: whole chunks, on the border of a page
  /// @param receives most chunks to receive into, a power of two
  /// @param sends    most chunks to send from, a power of two
  /// @throws LinuxException when the interface cannot be used so, with the remedy
  public static XdpSocket open(Link link, MemorySegment umem, int receives, int sends) {
    return open(link, () -> umem, receives, sends, 1);
  }

  /// The same with one of its [#queues] for each of the interface, which may have `most`.
  public static XdpSocket open(
      Link link, Supplier<MemorySegment> umem, int receives, int sends, int most) {
    XdpSocket first = new XdpSocket(link, umem.get(), receives, sends, most, null);
    try {
      while (first.queues.size() < DriverSettings.of(link).queues()) {
        first.queues.add(new XdpSocket(link, umem.get(), receives, sends, most, first));
      }
      return first;
    } catch (RuntimeException e) {
      first.queues.forEach(XdpSocket::close);
      throw e;
    }
  }

  @Override
  public List<XdpSocket> queues() {
    return List.copyOf(queues);
  }

  private <T extends AutoCloseable> T part(T made) {
    parts.addFirst(made);
    return made;
  }

  /// Refuses an interface some of whose frames would be lost or changed. Changes nothing.
  ///
  /// @throws LinuxException with the remedy
  public static void check(Link link) {
    check(link, 1);
  }

  private static void check(Link link, int sockets) {
    String name = link.name();
    DriverSettings driver = DriverSettings.of(link);
    if (driver.queues() > sockets) {
      throw refused(
          name,
          "its driver spreads frames over "
              + driver.queues()
              + " queues, and AF_XDP gets those of one for each worker; raise 'workers', or set fewer ('ethtool -L "
              + name
              + (driver.combined() > 0 ? " combined" : " rx")
              + " "
              + sockets
              + "')");
    }
    if (driver.untags()) {
      throw refused(
          name,
          "its driver takes VLAN tags out of frames, and AF_XDP does not get them; let it leave them"
              + " in ('ethtool -K "
              + name
              + " rxvlan off')");
    }
    if (link.mtu() > MTU_MAX) {
      throw refused(
          name,
          "its MTU is "
              + link.mtu()
              + ", and AF_XDP takes "
              + MTU_MAX
              + " at most; set a smaller one ('ip link set "
              + name
              + " mtu "
              + MTU_MAX
              + "')");
    }
  }

  private static String use(String name) {
    return "use " + name + " by AF_XDP";
  }

  private static LinuxException refused(String name, String why) {
    String said = "cannot " + use(name) + ": " + why + ", or use 'packet'";
    return LinuxException.because("AF_XDP", Sys.EOPNOTSUPP(), said);
  }

  private void register() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment memory = xdp_umem_reg.allocate(arena);
      xdp_umem_reg.addr(memory, umem.address());
      xdp_umem_reg.len(memory, umem.byteSize());
      xdp_umem_reg.chunk_size(memory, CHUNK_BYTES);
      set(Sys.XDP_UMEM_REG(), memory);
    }
  }

  private void set(int option, int value) {
    try (Arena arena = Arena.ofConfined()) {
      set(option, arena.allocateFrom(ValueLayout.JAVA_INT, value));
    }
  }

  private void set(int option, MemorySegment value) {
    int bytes = (int) value.byteSize();
    int result = LinuxSocket.setsockopt(fd, Sys.SOL_XDP(), option, value.address(), bytes);
    Linux.check(result, "setsockopt SOL_XDP", tried);
  }

  private void get(int option, MemorySegment value, String wanted) {
    Linux.check(ask(option, value), "getsockopt SOL_XDP", wanted);
  }

  private int ask(int option, MemorySegment value) {
    length.set(ValueLayout.JAVA_INT, 0, (int) value.byteSize());
    return LinuxSocket.getsockopt(fd, Sys.SOL_XDP(), option, value.address(), length.address());
  }

  private XdpRing ring(MemorySegment at, long place, int size, int entryBytes, boolean writer) {
    XdpRing.Offsets offsets =
        new XdpRing.Offsets(
            xdp_ring_offset.producer(at),
            xdp_ring_offset.consumer(at),
            xdp_ring_offset.desc(at),
            xdp_ring_offset.flags(at));
    long bytes = offsets.entries() + (long) size * entryBytes;
    Mapping memory = part(Mapping.populated(fd, place, bytes));
    return new XdpRing(memory.segment(), offsets, size, entryBytes, writer);
  }

  private void bind(Link link, int queue, boolean copy) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = sockaddr_xdp.allocate(arena);
      sockaddr_xdp.sxdp_family(address, (short) Sys.AF_XDP());
      int flags = Sys.XDP_USE_NEED_WAKEUP() | (copy ? Sys.XDP_COPY() : 0);
      sockaddr_xdp.sxdp_flags(address, (short) flags);
      sockaddr_xdp.sxdp_ifindex(address, link.index());
      sockaddr_xdp.sxdp_queue_id(address, queue);
      int bytes = (int) address.byteSize();
      int result = LinuxSocket.bind(fd, address.address(), bytes);
      for (int i = 0; i < BUSY_TRIES && result == -Sys.EBUSY(); i++) {
        Linux.poll(0, 0, BUSY_MILLIS); // only waits
        result = LinuxSocket.bind(fd, address.address(), bytes);
      }
      if (result == -Sys.EBUSY()) {
        throw LinuxException.because(
            "bind AF_XDP",
            Sys.EBUSY(),
            "cannot "
                + tried
                + ": another program has an AF_XDP socket there; end that program, or use"
                + " 'packet'");
      }
      Linux.check(result, "bind AF_XDP", tried);
    }
  }

  private boolean copies() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment options = xdp_options.allocate(arena);
      get(Sys.XDP_OPTIONS(), options, tried);
      return (xdp_options.flags(options) & Sys.XDP_OPTIONS_ZEROCOPY()) == 0;
    }
  }

  @Override
  public String name() {
    return name;
  }

  /// The socket, for waiting until a frame arrives; stays owned by this.
  public Fd fd() {
    return fd;
  }

  /// Memory of the frames.
  public MemorySegment umem() {
    return umem;
  }

  /// Chunks to receive into: the caller writes their offsets, 64 bits each.
  public XdpRing fill() {
    return fill;
  }

  /// Chunks whose frames were sent: their offsets, 64 bits each.
  public XdpRing completion() {
    return completion;
  }

  /// Frames that arrived, see [#offset] and [#length].
  public XdpRing rx() {
    return rx;
  }

  /// Frames to send, see [#describe].
  public XdpRing tx() {
    return tx;
  }

  /// Offset in the UMEM of the first byte of the frame in an `entry` of [#rx].
  public static long offset(long entry) {
    return Memory.getLong(entry + ADDRESS);
  }

  /// Bytes of the frame in an `entry` of [#rx].
  public static int length(long entry) {
    return Memory.getInt(entry + LENGTH);
  }

  /// Writes an `entry` of [#tx].
  ///
  /// @param offset in the UMEM, of the first byte
  /// @param bytes  all in one chunk
  public static void describe(long entry, long offset, int bytes) {
    Memory.putLong(entry + ADDRESS, offset);
    Memory.putInt(entry + LENGTH, bytes);
    Memory.putInt(entry + OPTIONS, 0);
  }

  /// Lets the kernel send what is in [#tx], unless it does so by itself.
  ///
  /// @return 0 or a negative error number: EAGAIN when there is more to do, ENETDOWN or ENXIO when
  ///     the interface is down or gone
  public int transmit() {
    return waits(tx) ? (int) LinuxSocket.send(fd, 0, 0, Sys.MSG_DONTWAIT()) : 0;
  }

  /// Tells a driver that ran out of chunks that [#fill] has some.
  public void refilled() {
    if (waits(fill)) {
      LinuxSocket.recv(fd, 0, 0, Sys.MSG_DONTWAIT());
    }
  }

  private static boolean waits(XdpRing ring) {
    return (ring.flags() & Sys.XDP_RING_NEED_WAKEUP()) != 0;
  }

  /// Frames that arrived and were lost so far because nobody read them in time, as far as the
  /// kernel copies them: in zero-copy mode the NIC counts its own. A system call.
  public long lost() {
    return ask(Sys.XDP_STATISTICS(), statistics) < 0
        ? 0
        : xdp_statistics.rx_dropped(statistics) + xdp_statistics.rx_ring_full(statistics);
  }

  /// Ends it. The rings must not be used afterwards.
  @Override
  public void close() {
    // The rings before the socket: a mapped ring keeps it, and with it the interface's queue.
    for (AutoCloseable part : parts) {
      try {
        part.close();
      } catch (Exception e) {
        throw new AssertionError("parts throw nothing checked", e);
      }
    }
    parts.clear();
  }

  /// As in `AF_XDP socket on eth0 (zero-copy)`; `native`: the driver's program, and a copy;
  /// `generic`: the kernel's.
  @Override
  public String toString() {
    return "AF_XDP socket on " + name + " (" + mode + ")";
  }
}
