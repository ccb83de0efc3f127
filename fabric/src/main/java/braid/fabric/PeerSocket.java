package braid.fabric;

import braid.kernel.net.SendQueue;
import io.netty.channel.Channel;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/// The peer's kernel behind a socket on which nothing else is sent. The I/O thread's.
final class PeerSocket implements PeerKernel {
  private static final ByteBuffer QUESTION = ByteBuffer.allocateDirect(1);

  private final UnixChannel channel;
  private boolean sent;

  private PeerSocket(UnixChannel channel) {
    this.channel = channel;
  }

  /// Empty where the transport hides its socket.
  static Optional<PeerKernel> of(Channel channel) {
    return channel instanceof UnixChannel unix
        ? Optional.of(new PeerSocket(unix))
        : Optional.empty();
  }

  @Override
  public void ask() {
    // Not through the channel: io_uring would send it when this thread has done its other tasks,
    // and that time would count against the peer.
    try {
      sent = channel.isActive() && channel.fd().write(QUESTION, 0, 1) == 1;
    } catch (IOException _) {
      sent = false;
    }
  }

  @Override
  public boolean answered() {
    // Before it is sent there is nothing to acknowledge either.
    boolean left = sent && channel.isActive();
    // Not TCP_INFO's segments in flight: a byte for which there is no route is not among them.
    return left && SendQueue.empty(channel.fd().intValue());
  }
}
