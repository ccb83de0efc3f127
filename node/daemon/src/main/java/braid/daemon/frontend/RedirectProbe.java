package braid.daemon.frontend;

import braid.daemon.guest.KernelAttachment;
import braid.daemon.guest.claim.ClaimMessage;
import braid.kernel.bpf.RedirectPrograms;
import braid.kernel.filter.LeasedRedirect;
import braid.kernel.net.FrameSocket;
import braid.kernel.net.Link;
import braid.port.Frame;
import braid.port.FramePool;
import java.util.Objects;

/// Tests the part of a transparent front-end's path that the claims do not pass: the redirects and
/// the TAP. Once a second it sends a probe in each direction, whichever path the traffic takes.
///
/// A probe repeats the request of [KernelNicQuery], so one that misses the redirect ends at the
/// node, and changes nothing there.
///
/// **Thread**: the control thread; it never waits. **Errors**: [braid.kernel.LinuxException].
final class RedirectProbe implements AutoCloseable {
  /// What the probes have shown.
  enum Result {
    UNKNOWN,
    PASSING,
    FAILING
  }

  /// A little less than the node's tick, so that no tick is skipped.
  private static final long PERIOD_NANOS = 900_000_000;

  private static final int LOST_MAX = 2;

  private final FrameSocket socket = new FrameSocket(0);
  private final FramePool pool = ClaimMessage.pool();
  private final Frame frame = Objects.requireNonNull(pool.take());
  private Result result = Result.UNKNOWN;
  private long sendAt = Long.MIN_VALUE;
  private long readBefore;
  private int outstanding;

  /// Forgets the result, because the redirect is new.
  void reset() {
    result = Result.UNKNOWN;
    sendAt = Long.MIN_VALUE;
    outstanding = 0;
  }

  /// Looks for the last probes, and sends the next when they are due.
  ///
  /// @param now monotonic nanoseconds
  Result follow(LeasedRedirect redirect, Link nic, KernelAttachment tap, long now) {
    // Any frame counts, because a TAP that is full of the machine's traffic may drop the probe.
    long read = tap.port().counters().rxFrames.get();
    if (outstanding > 0 && read != readBefore && redirect.takeProbe()) {
      outstanding = 0;
      result = Result.PASSING;
    }
    if (now >= sendAt) {
      if (outstanding == LOST_MAX) {
        result = Result.FAILING;
      } else {
        outstanding++;
      }
      sendAt = now + PERIOD_NANOS;
      readBefore = read;
      ClaimMessage.request(frame, nic.mac(), RedirectPrograms.PROBE, 0, nic.index());
      socket.bind(nic);
      socket.send(frame);
      LeasedRedirect.writeProbe(tap.file(), frame);
    }
    return result;
  }

  @Override
  public void close() {
    socket.close();
  }
}
