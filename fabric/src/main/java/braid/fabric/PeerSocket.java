package braid.fabric;

import braid.kernel.net.SendQueue;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.unix.UnixChannel;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The peer's kernel behind a socket on which nothing else is sent. The I/O thread's.
final class PeerSocket implements PeerKernel {
  private final UnixChannel channel;
  private @Nullable ChannelFuture sent;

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
    sent = channel.writeAndFlush(channel.alloc().buffer(1).writeByte(0));
  }

  @Override
  public boolean answered() {
    // Before it is sent there is nothing to acknowledge either.
    boolean left = sent != null && sent.isSuccess() && channel.isActive();
    // Not TCP_INFO's segments in flight: a byte for which there is no route is not among them.
    return left && SendQueue.empty(channel.fd().intValue());
  }
}
