package braid.kernel.process;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.socket.LinuxSocket;
import braid.kernel.socket.UnixSocket;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// A message to a Unix datagram socket that another program listens at.
final class Datagram {
  private Datagram() {}

  /// Sends one, without waiting.
  ///
  /// @param to   a path, or a zero and an abstract name; at most 107 bytes
  /// @param text the message
  /// @param fds  descriptors to pass with it; they stay the caller's
  /// @return false when nobody listens, or it was not taken
  static boolean send(String to, String text, List<Fd> fds) {
    try (Fd fd = HeldName.socket("reach " + to.replace('\0', '@'));
        Arena arena = Arena.ofConfined()) {
      MemorySegment address = HeldName.sunPath(arena, to);
      if (LinuxSocket.connect(fd, address.address(), (int) address.byteSize()) != 0) {
        return false;
      }
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      MemorySegment message = arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes);
      if (fds.isEmpty()) {
        int flags = Sys.MSG_NOSIGNAL() | Sys.MSG_DONTWAIT();
        return LinuxSocket.send(fd, message.address(), bytes.length, flags) == bytes.length;
      }
      new UnixSocket(fd.nonBlocking()).send(message, fds);
      return true;
    } catch (LinuxException _) {
      return false;
    }
  }
}
