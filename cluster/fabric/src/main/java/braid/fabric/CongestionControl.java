package braid.fabric;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.unix.RawUnixChannelOption;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Chooses BBR for a connection of the fabric, which paces at the rate of the path. Linux's
/// default, CUBIC, sends until the slowest queue on the path is full. That delays all else on the
/// link, such as Corosync's token, by as much as a session's window takes: 17 ms at 1 Gbit/s.
///
/// **Thread**: any.
final class CongestionControl {
  private static final Logger LOG = LoggerFactory.getLogger(CongestionControl.class);
  private static final int IPPROTO_TCP = 6;
  private static final int TCP_CONGESTION = 13;
  private static final byte[] BBR = "bbr".getBytes(StandardCharsets.US_ASCII);
  private static final RawUnixChannelOption OPTION =
      new RawUnixChannelOption("TCP_CONGESTION", IPPROTO_TCP, TCP_CONGESTION, BBR.length);
  private static final AtomicBoolean REPORTED = new AtomicBoolean();

  private CongestionControl() {}

  /// Sets it, or leaves the host's default and logs that once. With CAP_NET_ADMIN the kernel loads
  /// the module by itself.
  static void choose(Channel channel) {
    boolean set;
    try {
      set = channel.config().setOption(OPTION, ByteBuffer.wrap(BBR));
    } catch (ChannelException _) {
      set = false;
    }
    if (!set && !REPORTED.getAndSet(true)) {
      LOG.info(
          "fabric: TCP's BBR is not available (module tcp_bbr, or transport nio), so heavy traffic"
              + " may delay other users of a link between nodes");
    }
  }
}
