package braid.relay;

import braid.kernel.EventFd;
import braid.kernel.Fd;
import braid.kernel.MemFd;
import braid.kernel.socket.UnixSocket;

/// What a descriptor is, as far as a back-end cares: told in a trace, and made again from that.
final class FileKind {
  private static final long PAGE = 4096;

  private FileKind() {}

  /// `e`, `s`, or `m` and a size in bytes.
  static String of(Fd file) {
    if (file.isEventFd()) {
      return "e";
    }
    return UnixSocket.isUnix(file) ? "s" : "m" + file.size();
  }

  /// Another one of that kind; a file is full of zeros.
  ///
  /// @throws IllegalArgumentException when it is no kind
  static Fd make(String kind) {
    if (kind.equals("e")) {
      return EventFd.create().fd();
    }
    if (kind.equals("s")) {
      // Nobody reads what the back-end asks there; it is never much.
      return UnixSocket.pair().getLast().fd();
    }
    if (!kind.matches("m\\d{1,18}")) {
      throw new IllegalArgumentException("'" + kind + "' is no kind of descriptor");
    }
    long size = Long.parseLong(kind, 1, kind.length(), 10);
    return MemFd.create("replay", Math.max(PAGE, (size + PAGE - 1) & -PAGE)).fd();
  }
}
