package braid.kernel.socket;

import braid.kernel.Fd;
import braid.kernel.sys.CFunction;

/// System calls on sockets; the conventions are those of [CFunction]. Native addresses and their
/// lengths are unchecked.
public final class LinuxSocket {
  private static final CFunction SOCKET = CFunction.of("socket");
  private static final CFunction SOCKETPAIR = CFunction.of("socketpair");
  private static final CFunction BIND = CFunction.of("bind");
  private static final CFunction LISTEN = CFunction.of("listen");
  private static final CFunction ACCEPT4 = CFunction.of("accept4");
  private static final CFunction CONNECT = CFunction.of("connect");
  private static final CFunction SHUTDOWN = CFunction.of("shutdown");
  private static final CFunction SENDMSG = CFunction.of("sendmsg");
  private static final CFunction RECVMSG = CFunction.of("recvmsg");
  private static final CFunction RECV = CFunction.of("recv");
  private static final CFunction SEND = CFunction.of("send");
  private static final CFunction SETSOCKOPT = CFunction.of("setsockopt");
  private static final CFunction GETSOCKOPT = CFunction.of("getsockopt");

  private LinuxSocket() {}

  /// Makes a socket.
  public static int socket(int domain, int type, int protocol) {
    return SOCKET.asInt(domain, type, protocol);
  }

  /// Makes two joined sockets; their numbers go to `pair`, an int[2].
  public static int socketpair(int domain, int type, int protocol, long pair) {
    return SOCKETPAIR.asInt(domain, type, protocol, pair, 0, 0, 0);
  }

  /// Gives a socket its address.
  public static int bind(Fd fd, long address, int length) {
    return BIND.asInt(fd, address, length);
  }

  /// Lets a socket accept connections.
  static int listen(Fd fd, int backlog) {
    return LISTEN.asInt(fd, backlog, 0);
  }

  /// Accepts a connection; the peer's address is not asked for.
  static int accept(Fd fd, int flags) {
    return ACCEPT4.asInt(fd, 0, 0, flags, 0);
  }

  /// Connects a socket.
  public static int connect(Fd fd, long address, int length) {
    return CONNECT.asInt(fd, address, length);
  }

  /// Ends a connection for all who hold it.
  static int shutdown(Fd fd, int how) {
    return SHUTDOWN.asInt(fd, how, 0);
  }

  /// Sends what a `struct msghdr` describes.
  public static long sendmsg(Fd fd, long message, int flags) {
    return SENDMSG.asLong(fd, message, flags, 0);
  }

  /// Receives into what a `struct msghdr` describes.
  public static long recvmsg(Fd fd, long message, int flags) {
    return RECVMSG.asLong(fd, message, flags, 0);
  }

  /// Receives bytes.
  public static long recv(Fd fd, long address, long length, int flags) {
    return RECV.asLong(fd, address, length, flags);
  }

  /// Sends bytes.
  public static long send(Fd fd, long address, long length, int flags) {
    return SEND.asLong(fd, address, length, flags);
  }

  /// Reads an option of a socket; `length`, an int, is the room for it.
  public static int getsockopt(Fd fd, int level, int option, long value, long length) {
    return GETSOCKOPT.asInt(fd, level, option, value, length);
  }

  /// Sets an option of a socket.
  public static int setsockopt(Fd fd, int level, int option, long value, int length) {
    return SETSOCKOPT.asInt(fd, level, option, value, length);
  }
}
