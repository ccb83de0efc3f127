package braid.kernel.net;

import braid.kernel.Poll;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.nlmsgerr;
import braid.kernel.jextract.nlmsghdr;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.NetlinkSocket;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.Consumer;

/// Netlink requests that go to the kernel in one write. The kernel runs all of them before the
/// write returns, so the death of the process cannot come between two.
final class NetlinkBatch {
  private static final int ANSWER_MILLIS = 10_000;

  private final MemorySegment bytes;

  /// @param messages at least one of them asks for an acknowledgement
  NetlinkBatch(List<NetlinkMessage> messages) {
    List<MemorySegment> parts = messages.stream().map(message -> message.finish(1)).toList();
    bytes = Arena.ofAuto().allocate(parts.stream().mapToLong(MemorySegment::byteSize).sum(), 8);
    long at = 0;
    for (MemorySegment part : parts) {
      bytes.asSlice(at).copyFrom(part);
      at += part.byteSize();
    }
  }

  /// Sends the requests, and reads all answers.
  ///
  /// @param data gets the body of each answer that is not an acknowledgement
  /// @return the first errno of the answers, 0 for none
  int send(NetlinkSocket socket, String tried, Consumer<MemorySegment> data) {
    socket.send(bytes, tried);
    if (!Poll.readable(socket.fd(), ANSWER_MILLIS)) {
      return Sys.ETIMEDOUT();
    }
    int[] errno = {0};
    do {
      socket.receive((header, body) -> {
        if (nlmsghdr.nlmsg_type(header) != Sys.NLMSG_ERROR()) {
          data.accept(body);
        } else if (errno[0] == 0) {
          errno[0] = -nlmsgerr.error(body);
        }
      });
    } while (Poll.readable(socket.fd(), 0));
    return errno[0];
  }
}
