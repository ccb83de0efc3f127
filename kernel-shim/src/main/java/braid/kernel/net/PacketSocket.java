package braid.kernel.net;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.bpf.HostUnicastFilter;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.cmsghdr;
import braid.kernel.jextract.iovec;
import braid.kernel.jextract.msghdr;
import braid.kernel.jextract.packet_mreq;
import braid.kernel.jextract.sockaddr_ll;
import braid.kernel.jextract.tpacket_auxdata;
import braid.kernel.socket.LinuxSocket;
import braid.kernel.sys.Linux;
import braid.kernel.uring.IoUring;
import braid.port.Ethernet;
import braid.port.Memory;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A packet socket (packet(7)) on an existing interface, beside the host's own use of it.
///
/// It gets every frame that arrives there, whoever it is for: the interface is promiscuous as long
/// as this is open. It does not get frames that this host sends (but see [#receiveFromHost]), and
/// the host does not get those written here; both only go to the wire, through the interface's
/// queueing discipline.
///
/// While the interface is down no frame comes and writes fail with ENETDOWN or ENXIO; when it is up
/// again this works again. After it was deleted only a new socket helps. See [FrameFile] for
/// threads.
public final class PacketSocket implements FrameFile {
  /// Two filters with so many fit into a socket's 20 KiB for options (`net.core.optmem_max`).
  public static final int STATIONS_MAX = 500;

  /// `BPF_MAXINSNS`.
  private static final int INSTRUCTIONS_MAX = Sys.BPF_MAXINSNS();

  /// The kernel has no num_buffers here.
  private static final int OWN_HEADER_BYTES = 10;

  /// The socket's limits. Sent frames are limited by the interface's queue, as a TAP's are;
  /// received ones count with the kernel's overhead, more than 64 KiB for an uncut one.
  private static final int SEND_BYTES = Integer.MAX_VALUE;

  private static final int RECEIVE_BYTES = 8 << 20;

  private static final int EXPERIMENTAL = Sys.ETH_P_802_EX1();

  /// `SO_PRIORITY` of asm-generic/socket.h, and `TC_PRIO_CONTROL` of linux/pkt_sched.h.
  private static final int PRIORITY = Sys.SO_PRIORITY();

  private static final int PRIORITY_CONTROL = Sys.TC_PRIO_CONTROL();

  /// `PACKET_FANOUT`, and its value for a new group by flow hash (linux/if_packet.h).
  private static final int FANOUT = Sys.PACKET_FANOUT();

  private static final int NEW_GROUP =
      (Sys.PACKET_FANOUT_HASH() | Sys.PACKET_FANOUT_FLAG_UNIQUEID()) << 16;

  /// Nothing but the version tells. A vendor may have put USO into an older kernel; there it is not
  /// used, which only costs time.
  private static final boolean CUTS_UDP = since(6, 2);

  private static final long VECTOR_BYTES = iovec.sizeof();
  private static final long BASE = iovec.iov_base$offset();
  private static final long LENGTH = iovec.iov_len$offset();
  private static final long CONTROL_LENGTH = msghdr.msg_controllen$offset();
  private static final long MESSAGE_LENGTH = cmsghdr.cmsg_len$offset();
  private static final long LEVEL = cmsghdr.cmsg_level$offset();
  private static final long TYPE = cmsghdr.cmsg_type$offset();
  private static final long STATUS = tpacket_auxdata.tp_status$offset();
  private static final long VLAN = tpacket_auxdata.tp_vlan_tci$offset();
  private static final long VLAN_TYPE = tpacket_auxdata.tp_vlan_tpid$offset();
  private static final long MESSAGE_HEADER = cmsghdr.sizeof();

  /// Room for the two messages that we ask for.
  private static final long CONTROL_BYTES =
      2 * MESSAGE_HEADER + aligned(Integer.BYTES) + aligned(tpacket_auxdata.sizeof());

  private final Fd fd;
  private final String name;

  private final Message[] messages = new Message[READS_MAX];

  private final List<PacketSocket> queues = new ArrayList<>(List.of(this));
  private long overruns;

  /// What the socket's filter was last made of.
  private record Filter(List<Long> first, boolean hostUnicast, long host, List<Integer> stations) {}

  private Filter filter = new Filter(List.of(), true, 0, List.of());

  private PacketSocket(Fd fd, String name) {
    this.fd = fd;
    this.name = name;
    MemorySegment memory = Arena.ofAuto().allocate(READS_MAX * Message.BYTES, Long.BYTES);
    for (int i = 0; i < READS_MAX; i++) {
      messages[i] = new Message(memory.asSlice(i * Message.BYTES, Message.BYTES));
    }
  }

  /// The kernel is at least version `major.minor`.
  private static boolean since(int major, int minor) {
    String[] running = System.getProperty("os.version", "0.0").split("\\D", 3);
    int first = Integer.parseInt(running[0]);
    return first > major || (first == major && Integer.parseInt(running[1]) >= minor);
  }

  private static long aligned(long bytes) {
    return (bytes + 7) & ~7;
  }

  /// Opens a socket on `link`, in the network namespace of the calling thread.
  ///
  /// @throws LinuxException EPERM without CAP_NET_RAW and CAP_NET_ADMIN, ENODEV when the interface
  ///     is gone
  public static PacketSocket open(Link link) {
    String tried = "exchange frames with interface " + link.name();
    return bind(promiscuous(link, tried), link, tried);
  }

  /// The same with so many [#queues]: a fanout group, over which the kernel spreads the flows.
  public static PacketSocket open(Link link, int queues) {
    if (queues == 1) {
      return open(link);
    }
    String tried = "exchange frames with interface " + link.name();
    List<Fd> all = new ArrayList<>();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment group = arena.allocateFrom(ValueLayout.JAVA_INT, NEW_GROUP);
      MemorySegment length = arena.allocateFrom(ValueLayout.JAVA_INT, Integer.BYTES);
      while (all.size() < queues) {
        Fd fd = promiscuous(link, tried);
        all.add(fd);
        // Until it has joined it would get a copy of every frame.
        set(
            fd,
            Sys.SOL_SOCKET(),
            HostUnicastFilter.ATTACH,
            HostUnicastFilter.nothing(arena),
            tried);
        set(bind(fd, link, tried).fd, Sys.SOL_PACKET(), FANOUT, group, tried);
        Linux.check(
            LinuxSocket.getsockopt(fd, Sys.SOL_PACKET(), FANOUT, group.address(), length.address()),
            "getsockopt",
            tried);
      }
      PacketSocket first = of(all, link.name());
      first.receiveHostUnicast(true);
      return first;
    } catch (RuntimeException e) {
      all.forEach(Fd::close);
      throw e;
    }
  }

  /// Opens a socket that sees what `link` receives and what others send on it, as far as [#select]
  /// lets that pass. It receives nothing before that call.
  ///
  /// @throws LinuxException as [#open]
  public static PacketSocket openBothWays(Link link) {
    String tried = "exchange frames with interface " + link.name();
    Fd fd = promiscuous(link, tried);
    try (Arena arena = Arena.ofConfined()) {
      set(fd, Sys.SOL_SOCKET(), HostUnicastFilter.ATTACH, HostUnicastFilter.nothing(arena), tried);
      PacketSocket socket = bind(fd, link, tried);
      set(fd, Sys.SOL_PACKET(), Sys.PACKET_IGNORE_OUTGOING(), 0, tried);
      return socket;
    } catch (RuntimeException e) {
      fd.close();
      throw e;
    }
  }

  /// Replaces the whole filter of a socket of [#openBothWays]. Any thread.
  ///
  /// @param code classic BPF; each element is a `struct sock_filter`
  /// @throws LinuxException ENOMEM when the old and the new one exceed `net.core.optmem_max`
  public void select(List<Long> code) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment program =
          HostUnicastFilter.program(arena, code.stream().mapToLong(Long::longValue).toArray());
      set(fd, Sys.SOL_SOCKET(), HostUnicastFilter.ATTACH, program, "filter frames of " + name);
    }
  }

  /// The same, which also receives for the address `alias`.
  public static PacketSocket openForProbes(Link link, long alias) {
    String tried = "send probes on interface " + link.name();
    Fd fd = unbound(tried);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment program =
          HostUnicastFilter.only(arena, alias, alias, Ethernet.TYPE_ARP, EXPERIMENTAL);
      set(fd, Sys.SOL_SOCKET(), HostUnicastFilter.ATTACH, program, tried);
      set(fd, Sys.SOL_SOCKET(), PRIORITY, PRIORITY_CONTROL, tried);
    } catch (RuntimeException e) {
      fd.close();
      throw e;
    }
    return bind(fd, link, tried);
  }

  /// Lets a socket of [#openForProbes] receive for the address of the interface's bridge, too. Any
  /// thread.
  ///
  /// @throws LinuxException when the kernel refuses
  public void receiveProbesFor(long alias, long bridge) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment program =
          HostUnicastFilter.only(arena, alias, bridge, Ethernet.TYPE_ARP, EXPERIMENTAL);
      set(fd(), Sys.SOL_SOCKET(), HostUnicastFilter.ATTACH, program, "filter replies to probes");
    }
  }

  private static Fd unbound(String tried) {
    int type = Sys.SOCK_RAW() | Sys.SOCK_CLOEXEC();
    return new Fd(Linux.check(LinuxSocket.socket(Sys.AF_PACKET(), type, 0), "socket", tried));
  }

  /// Closes `fd` when it fails.
  private static PacketSocket bind(Fd fd, Link link, String tried) {
    try (Arena arena = Arena.ofConfined()) {
      Linux.check(SocketBuffer.SEND.resize(fd, SEND_BYTES), "setsockopt", tried);
      Linux.check(SocketBuffer.RECEIVE.resize(fd, RECEIVE_BYTES), "setsockopt", tried);
      set(fd, Sys.SOL_SOCKET(), Sys.SO_RXQ_OVFL(), 1, tried);
      set(fd, Sys.SOL_PACKET(), Sys.PACKET_VNET_HDR(), 1, tried);
      set(fd, Sys.SOL_PACKET(), Sys.PACKET_AUXDATA(), 1, tried);
      set(fd, Sys.SOL_PACKET(), Sys.PACKET_IGNORE_OUTGOING(), 1, tried);
      MemorySegment address = sockaddr_ll.allocate(arena);
      sockaddr_ll.sll_family(address, (short) Sys.AF_PACKET());
      sockaddr_ll.sll_protocol(address, Short.reverseBytes((short) Sys.ETH_P_ALL()));
      sockaddr_ll.sll_ifindex(address, link.index());
      int bound = LinuxSocket.bind(fd, address.address(), (int) address.byteSize());
      Linux.check(bound, "bind AF_PACKET", tried);
      fd.nonBlocking();
      return new PacketSocket(fd, link.name());
    } catch (RuntimeException e) {
      fd.close();
      throw e;
    }
  }

  /// Chooses whether unicast for the interface's own address, the host's traffic, is received. A
  /// new socket receives it; when it does not, the kernel drops it before any copy. Any thread.
  ///
  /// @throws LinuxException when the kernel refuses
  public void receiveHostUnicast(boolean receive) {
    filter(receive, 0, new int[0]);
  }

  /// Leaves out the host's unicast as [#receiveHostUnicast], and receives a copy of what the host
  /// sends to `stations`, with its multicast and ARP replies if there are any. Any thread.
  ///
  /// @param host     the interface's address
  /// @param stations low 32 bits of their addresses; [#STATIONS_MAX] at most
  /// @throws LinuxException when the kernel refuses
  public void receiveFromHost(long host, int[] stations) {
    filter(false, host, stations);
  }

  /// Sets classic BPF instructions that run before the other filters. They either drop a frame or
  /// go on after their end. Does nothing on a closed socket. Any thread.
  ///
  /// @param code each element is a `struct sock_filter`; empty for none
  /// @throws LinuxException when the kernel refuses
  public synchronized void prefilter(List<Long> code) {
    if (queues.stream().allMatch(queue -> queue.fd.isOpen())) {
      attach(new Filter(List.copyOf(code), filter.hostUnicast, filter.host, filter.stations));
    }
  }

  private synchronized void filter(boolean hostUnicast, long host, int[] stations) {
    attach(new Filter(filter.first, hostUnicast, host, Arrays.stream(stations).boxed().toList()));
  }

  private void attach(Filter next) {
    int[] stations = next.stations.stream().mapToInt(Integer::intValue).toArray();
    String tried = "filter frames of " + name;
    try (Arena arena = Arena.ofConfined()) {
      // A fanout group does not heed PACKET_IGNORE_OUTGOING.
      MemorySegment program =
          HostUnicastFilter.program(
              arena, next.hostUnicast, stations.length == 0 ? 0 : next.host, stations, next.first);
      queues.forEach(
          queue -> set(queue.fd, Sys.SOL_SOCKET(), HostUnicastFilter.ATTACH, program, tried));
    }
    set(fd, Sys.SOL_PACKET(), Sys.PACKET_IGNORE_OUTGOING(), stations.length == 0 ? 1 : 0, tried);
    filter = next;
  }

  /// The stations last given to [#receiveFromHost], also by another process.
  ///
  /// @throws LinuxException when the kernel refuses
  public int[] stations() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment code = arena.allocate(ValueLayout.JAVA_LONG, INSTRUCTIONS_MAX);
      // This option's length counts instructions.
      MemorySegment length = arena.allocateFrom(ValueLayout.JAVA_INT, INSTRUCTIONS_MAX);
      int result =
          LinuxSocket.getsockopt(
              fd, Sys.SOL_SOCKET(), HostUnicastFilter.ATTACH, code.address(), length.address());
      Linux.check(result, "getsockopt", "read the filter of " + name);
      return HostUnicastFilter.stations(code.toArray(ValueLayout.JAVA_LONG));
    }
  }

  /// Takes over a socket that [#open] made in another process.
  ///
  /// @param name of the interface
  public static PacketSocket of(Fd fd, String name) {
    return new PacketSocket(fd, name);
  }

  /// The same for all its [#queues].
  public static PacketSocket of(List<Fd> queues, String name) {
    PacketSocket first = of(queues.getFirst(), name);
    queues.stream().skip(1).forEach(queue -> first.queues.add(of(queue, name)));
    return first;
  }

  /// Two ends of a wire that is inside this process: no interface, and no rights needed.
  ///
  /// @param name of both
  /// @throws LinuxException when the kernel refuses
  public static List<PacketSocket> pair(String name) {
    int type = Sys.SOCK_DGRAM() | Sys.SOCK_CLOEXEC();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment both = arena.allocate(ValueLayout.JAVA_INT, 2);
      int result = LinuxSocket.socketpair(Sys.AF_UNIX(), type, 0, both.address());
      Linux.check(result, "socketpair", "make a wire inside this process");
      return List.of(
          of(new Fd(both.getAtIndex(ValueLayout.JAVA_INT, 0)).nonBlocking(), name),
          of(new Fd(both.getAtIndex(ValueLayout.JAVA_INT, 1)).nonBlocking(), name));
    }
  }

  /// A packet socket that gets no frames, and keeps `link` promiscuous as long as it is open.
  ///
  /// @throws LinuxException as [#open]
  static Fd promiscuous(Link link, String tried) {
    Fd fd = unbound(tried);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment member = packet_mreq.allocate(arena);
      packet_mreq.mr_ifindex(member, link.index());
      packet_mreq.mr_type(member, (short) Sys.PACKET_MR_PROMISC());
      set(fd, Sys.SOL_PACKET(), Sys.PACKET_ADD_MEMBERSHIP(), member, tried);
      return fd;
    } catch (RuntimeException e) {
      fd.close();
      throw e;
    }
  }

  private static void set(Fd fd, int level, int option, int value, String tried) {
    try (Arena arena = Arena.ofConfined()) {
      set(fd, level, option, arena.allocateFrom(ValueLayout.JAVA_INT, value), tried);
    }
  }

  private static void set(Fd fd, int level, int option, MemorySegment value, String tried) {
    int result = LinuxSocket.setsockopt(fd, level, option, value.address(), (int) value.byteSize());
    Linux.check(result, "setsockopt", tried);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Fd fd() {
    return fd;
  }

  @Override
  public List<PacketSocket> queues() {
    return List.copyOf(queues);
  }

  /// The kernel doubles the value.
  @Override
  public boolean limitSending(int bytes) {
    return SocketBuffer.SEND.resize(fd, bytes == 0 ? SEND_BYTES : bytes) >= 0;
  }

  @Override
  public int writtenHeaderBytes() {
    return OWN_HEADER_BYTES;
  }

  @Override
  public boolean cutsUdp() {
    return CUTS_UDP;
  }

  @Override
  public long read(
      IoUring ring, int index, long address, int bytes, IoUring.Completion completion) {
    return ring.receive(fd, messages[index].over(address, bytes), Sys.MSG_TRUNC(), completion);
  }

  @Override
  public long readNow(
      IoUring ring, int index, long address, int bytes, IoUring.Completion completion) {
    int flags = Sys.MSG_TRUNC() | Sys.MSG_DONTWAIT();
    return ring.receive(fd, messages[index].over(address, bytes), flags, completion);
  }

  @Override
  public long bytesRead(int index, int result) {
    return messages[index].bytesRead(result);
  }

  /// Memory for recvmsg: the header, two vectors and what the kernel tells about a frame.
  private final class Message {
    private static final long BYTES = aligned(msghdr.sizeof() + 2 * VECTOR_BYTES + CONTROL_BYTES);

    private final MemorySegment memory;
    private final long vectors;
    private final long control;
    private int tag;

    Message(MemorySegment memory) {
      this.memory = memory;
      vectors = memory.address() + msghdr.sizeof();
      control = vectors + 2 * VECTOR_BYTES;
      msghdr.msg_iov(memory, MemorySegment.ofAddress(vectors));
      msghdr.msg_iovlen(memory, 2);
      msghdr.msg_control(memory, MemorySegment.ofAddress(control));
      Memory.putLong(vectors + LENGTH, OWN_HEADER_BYTES);
    }

    long over(long address, int bytes) {
      Memory.putLong(vectors + BASE, address);
      Memory.putLong(vectors + VECTOR_BYTES + BASE, address + HEADER_BYTES);
      Memory.putLong(vectors + VECTOR_BYTES + LENGTH, bytes - HEADER_BYTES);
      Memory.putLong(memory.address() + CONTROL_LENGTH, CONTROL_BYTES);
      return memory.address();
    }

    long bytesRead(int result) {
      tag = 0;
      if (result < 0) {
        // Reported once when the interface is set down; frames may have arrived before.
        return result == -Sys.ENETDOWN() ? -Sys.EAGAIN() : result;
      }
      // With MSG_TRUNC the result is the frame's length even if it did not fit.
      long length = (long) result - OWN_HEADER_BYTES;
      if (length > Memory.getLong(vectors + VECTOR_BYTES + LENGTH)) {
        return -Sys.EMSGSIZE();
      }
      parseControl();
      return HEADER_BYTES + length;
    }

    /// Reads the messages that came with a frame.
    private void parseControl() {
      long end = control + Memory.getLong(memory.address() + CONTROL_LENGTH);
      long at = control;
      while (at + MESSAGE_HEADER < end) {
        long body = at + MESSAGE_HEADER;
        int level = Memory.getInt(at + LEVEL);
        int type = Memory.getInt(at + TYPE);
        if (level == Sys.SOL_PACKET() && type == Sys.PACKET_AUXDATA()) {
          tag = tagIn(body);
        } else if (level == Sys.SOL_SOCKET() && type == Sys.SO_RXQ_OVFL()) {
          // 32 bits that wrap.
          overruns += Memory.getInt(body) - (int) overruns;
        }
        at += aligned(Memory.getLong(at + MESSAGE_LENGTH));
      }
    }
  }

  private static int tagIn(long told) {
    int status = Memory.getInt(told + STATUS);
    if ((status & Sys.TP_STATUS_VLAN_VALID()) == 0) {
      return 0;
    }
    int type =
        (status & Sys.TP_STATUS_VLAN_TPID_VALID()) == 0
            ? Ethernet.TYPE_VLAN
            : Memory.getShort(told + VLAN_TYPE) & 0xffff;
    return type << 16 | (Memory.getShort(told + VLAN) & 0xffff);
  }

  @Override
  public int tag(int index) {
    return messages[index].tag;
  }

  @Override
  public long overruns() {
    return overruns;
  }

  @Override
  public void close() {
    fd.close();
  }

  @Override
  public String toString() {
    return "packet socket on " + name;
  }
}
