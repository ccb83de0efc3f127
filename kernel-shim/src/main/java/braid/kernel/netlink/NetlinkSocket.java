package braid.kernel.netlink;

import braid.kernel.Fd;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.nlmsghdr;
import braid.kernel.jextract.sockaddr_nl;
import braid.kernel.socket.LinuxSocket;
import braid.kernel.sys.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// A socket of rtnetlink: sends requests, and splits the datagrams that come into messages. One
/// thread at a time.
public final class NetlinkSocket implements AutoCloseable {
  /// Takes one received message.
  @FunctionalInterface
  public interface Receiver {
    /// One message.
    ///
    /// @param header its netlink header
    /// @param body   what follows the header
    void message(MemorySegment header, MemorySegment body);
  }

  /// The kernel never puts more than 32 KiB into one datagram.
  private static final int BUFFER_BYTES = 64 * 1024;

  /// `NETLINK_GET_STRICT_CHK` of linux/netlink.h.
  private static final int GET_STRICT_CHECK = Sys.NETLINK_GET_STRICT_CHK();

  private final Fd fd;
  private final MemorySegment buffer = Arena.ofAuto().allocate(BUFFER_BYTES, 8);

  /// Opens it.
  ///
  /// @param groups RTMGRP_* bits to listen to, 0 for answers only
  /// @throws LinuxException when the kernel refuses
  public NetlinkSocket(int groups) {
    this(Sys.NETLINK_ROUTE(), groups, "talk to rtnetlink");
  }

  /// Takes over a socket that another process has opened.
  public NetlinkSocket(Fd fd) {
    this.fd = fd;
  }

  /// Opens one of another netlink protocol.
  public NetlinkSocket(int protocol, int groups, String tried) {
    fd =
        new Fd(
            Linux.check(
                LinuxSocket.socket(Sys.AF_NETLINK(), Sys.SOCK_RAW() | Sys.SOCK_CLOEXEC(), protocol),
                "socket",
                tried));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = sockaddr_nl.allocate(arena);
      sockaddr_nl.nl_family(address, (short) Sys.AF_NETLINK());
      sockaddr_nl.nl_groups(address, groups);
      Linux.check(
          LinuxSocket.bind(fd, address.address(), (int) sockaddr_nl.sizeof()), "bind", tried);
      // Answers without an echo of the request, and with the kernel's own error texts.
      for (int option : new int[] {Sys.NETLINK_CAP_ACK(), Sys.NETLINK_EXT_ACK()}) {
        Linux.check(enable(option), "setsockopt", tried);
      }
    } catch (RuntimeException e) {
      fd.close();
      throw e;
    }
  }

  private long enable(int option) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment one = arena.allocateFrom(ValueLayout.JAVA_INT, 1);
      return LinuxSocket.setsockopt(fd, Sys.SOL_NETLINK(), option, one.address(), Integer.BYTES);
    }
  }

  /// Lets the kernel filter dumps. One that cannot (before Linux 4.20) sends everything.
  void checkStrictly() {
    enable(GET_STRICT_CHECK);
  }

  /// Its descriptor, which stays owned by this object.
  public Fd fd() {
    return fd;
  }

  /// Sends a request.
  ///
  /// @throws LinuxException when the kernel refuses
  public void send(MemorySegment message, String tried) {
    Linux.check(LinuxSocket.send(fd, message.address(), message.byteSize(), 0), "send", tried);
  }

  /// Waits for a datagram and gives its messages to `receiver`.
  ///
  /// @return false when the kernel had to drop some (ENOBUFS): ask for everything again
  /// @throws LinuxException for anything else
  public boolean receive(Receiver receiver) {
    return receive(receiver, 0) != -Sys.ENOBUFS();
  }

  /// The same with flags of recv(2).
  ///
  /// @return the datagram's length, -ENOBUFS, or with MSG_DONTWAIT also -EAGAIN
  public long receive(Receiver receiver, int flags) {
    long bytes;
    do {
      bytes = LinuxSocket.recv(fd, buffer.address(), BUFFER_BYTES, flags);
    } while (bytes == -Sys.EINTR());
    if (bytes == -Sys.ENOBUFS() || (bytes == -Sys.EAGAIN() && flags == Sys.MSG_DONTWAIT())) {
      return bytes;
    }
    Linux.check(bytes, "recv", "hear from rtnetlink");
    long at = 0;
    while (at + nlmsghdr.sizeof() <= bytes) {
      MemorySegment header = buffer.asSlice(at, nlmsghdr.sizeof());
      long length = Integer.toUnsignedLong(nlmsghdr.nlmsg_len(header));
      if (length < nlmsghdr.sizeof() || length > bytes - at) {
        break;
      }
      receiver.message(header, buffer.asSlice(at + nlmsghdr.sizeof(), length - nlmsghdr.sizeof()));
      at += (length + 3) & -4L;
    }
    return bytes;
  }

  @Override
  public void close() {
    fd.close();
  }
}
