package braid.fabric;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.net.SendQueue;
import io.netty.channel.Channel;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/// The peer's kernel behind a socket on which nothing else is sent.
///
/// **Thread**: one at a time, the channel's or the worker. So it has a descriptor of its own, whose
/// number stays this socket's while it is used, whenever the channel closes.
final class PeerSocket implements PeerKernel {
  private static final ByteBuffer QUESTION = ByteBuffer.allocateDirect(1);

  private final Fd socket;
  private final FileDescriptor calls;
  private boolean sent;

  private PeerSocket(Fd socket) {
    this.socket = socket;
    this.calls = new FileDescriptor(socket.number());
  }

  /// Empty where the transport hides its socket, or the process has no descriptor left.
  ///
  /// @param channel stays open meanwhile
  static Optional<PeerKernel> of(Channel channel) {
    if (!(channel instanceof UnixChannel unix)) {
      return Optional.empty();
    }
    try {
      PeerSocket made = new PeerSocket(Fd.duplicate(unix.fd().intValue()));
      channel.closeFuture().addListener(_ -> made.socket.close());
      return Optional.of(made);
    } catch (LinuxException _) {
      return Optional.empty();
    }
  }

  @Override
  public void ask() {
    sent = false;
    if (!socket.hold()) {
      return;
    }
    // Not through the channel: io_uring would send it when its thread has done its other tasks,
    // and that time would count against the peer.
    try {
      sent = calls.write(QUESTION, 0, 1) == 1;
    } catch (IOException _) {
      // not sent, so never answered
    } finally {
      socket.release();
    }
  }

  @Override
  public boolean answered() {
    // Before it is sent there is nothing to acknowledge either.
    if (!sent || !socket.hold()) {
      return false;
    }
    try {
      // Not TCP_INFO's segments in flight: a byte for which there is no route is not among them.
      return SendQueue.empty(socket.held());
    } finally {
      socket.release();
    }
  }
}
