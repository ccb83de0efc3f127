package braid.kernel.net;

import braid.kernel.jextract.Sys;
import braid.kernel.sys.CFunction;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// What a TCP socket still holds of the bytes that were written to it (SIOCOUTQ of tcp(7)).
public final class SendQueue {

  private static final CFunction IOCTL = CFunction.of("ioctl");

  private SendQueue() {}

  /// The peer has acknowledged everything; false, too, when the kernel does not tell.
  ///
  /// @param socket a descriptor of another library, which keeps it open meanwhile
  public static boolean empty(int socket) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = arena.allocate(ValueLayout.JAVA_INT);
      return IOCTL.asInt(socket, Sys.SIOCOUTQ(), bytes.address()) == 0
          && bytes.get(ValueLayout.JAVA_INT, 0) == 0;
    }
  }
}
