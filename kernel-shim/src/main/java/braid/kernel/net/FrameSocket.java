package braid.kernel.net;

import braid.kernel.Fd;
import braid.kernel.Poll;
import braid.kernel.bpf.HostUnicastFilter;
import braid.kernel.bpf.StationPrograms;
import braid.kernel.bpf.StationPrograms.Station;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.sockaddr_ll;
import braid.kernel.socket.LinuxSocket;
import braid.kernel.sys.Linux;
import braid.port.Frame;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;

/// A packet socket for a few frames of a control thread. What it sends on a bridge port bypasses
/// the bridge.
///
/// One thread. Frames stay the caller's, and have all their bytes in their head.
public final class FrameSocket implements AutoCloseable {
  private final Fd fd;

  /// Opens it, in the network namespace of the calling thread.
  ///
  /// @param type the EtherType to receive, 0 for none
  /// @throws LinuxException EPERM without CAP_NET_RAW
  public FrameSocket(int type) {
    int protocol = Short.toUnsignedInt(Short.reverseBytes((short) type));
    fd =
        new Fd(
                Linux.check(
                    LinuxSocket.socket(
                        Sys.AF_PACKET(), Sys.SOCK_RAW() | Sys.SOCK_CLOEXEC(), protocol),
                    "socket",
                    "send frames"))
            .nonBlocking();
  }

  /// Opens one that receives the unicast for an address, also on a bridge port. It may receive for
  /// other addresses with the same low 32 bits. The kernel removes VLAN tags.
  ///
  /// @throws LinuxException ENODEV when the interface is gone
  public static FrameSocket forAddress(Link link, long mac) {
    return filtered(link, StationPrograms.to(List.of(new Station(mac, 0))));
  }

  /// Opens one that receives ICMP over IPv4.
  ///
  /// @throws LinuxException ENODEV when the interface is gone
  public static FrameSocket forIcmp(Link link) {
    return filtered(link, StationPrograms.icmp());
  }

  private static FrameSocket filtered(Link link, List<Long> program) {
    FrameSocket socket = new FrameSocket(0);
    try (Arena arena = Arena.ofConfined()) {
      long[] code = program.stream().mapToLong(Long::longValue).toArray();
      MemorySegment filter = HostUnicastFilter.program(arena, code);
      socket.set(Sys.SOL_SOCKET(), HostUnicastFilter.ATTACH, filter, link);
      MemorySegment on = arena.allocateFrom(ValueLayout.JAVA_INT, 1);
      socket.set(Sys.SOL_PACKET(), Sys.PACKET_IGNORE_OUTGOING(), on, link);
      socket.bind(link, Sys.ETH_P_ALL());
      return socket;
    } catch (RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  private void set(int level, int option, MemorySegment value, Link link) {
    Linux.check(
        LinuxSocket.setsockopt(fd, level, option, value.address(), (int) value.byteSize()),
        "setsockopt",
        "filter frames of " + link.name());
  }

  /// Sends and receives on this interface from now on.
  ///
  /// @throws LinuxException ENODEV when it is gone
  public void bind(Link link) {
    bind(link, 0);
  }

  /// @param type the EtherType to receive; 0 keeps the present one
  private void bind(Link link, int type) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = sockaddr_ll.allocate(arena);
      sockaddr_ll.sll_family(address, (short) Sys.AF_PACKET());
      sockaddr_ll.sll_protocol(address, Short.reverseBytes((short) type));
      sockaddr_ll.sll_ifindex(address, link.index());
      Linux.check(
          LinuxSocket.bind(fd, address.address(), (int) address.byteSize()),
          "bind AF_PACKET",
          "send frames on " + link.name());
      // Frames that a hung NIC holds count against this limit, whichever interface is used next.
      SocketBuffer.SEND.resize(fd, Integer.MAX_VALUE);
    }
  }

  /// Sends a frame; it is lost if the interface is down or full.
  public void send(Frame frame) {
    LinuxSocket.send(fd, frame.head(), frame.headLength(), 0);
  }

  /// Reads the next frame, cut to the capacity of `into`.
  ///
  /// @return false when none came in that time
  public boolean receive(Frame into, int milliseconds) {
    long bytes =
        Poll.readable(fd, milliseconds)
            ? LinuxSocket.recv(fd, into.head(), into.headCapacity(), 0)
            : 0;
    into.headLength((int) Math.max(0, bytes));
    return bytes > 0;
  }

  @Override
  public void close() {
    fd.close();
  }
}
