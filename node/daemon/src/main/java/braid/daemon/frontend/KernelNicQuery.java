package braid.daemon.frontend;

import braid.daemon.guest.claim.ClaimMessage;
import braid.kernel.net.FrameSocket;
import braid.kernel.net.Link;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.ssi.view.NicList;
import braid.ssi.view.ViewMessage;
import braid.ssi.view.ViewReader;
import java.lang.foreign.Arena;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Talks to the node behind an interface of the kernel, which it does not change. It sends the
/// interface's index as the tag of [ClaimMessage], and asks for the list of NICs.
///
/// It does so once a second, and every ten seconds after ten requests without an answer.
///
/// **Thread**: the control thread; it never waits. **Errors**: [braid.kernel.LinuxException].
final class KernelNicQuery implements AutoCloseable {
  /// A little less than the node's tick, so that no tick is skipped.
  private static final long PERIOD_NANOS = 900_000_000;

  private static final int UNANSWERED_MAX = 10;
  private static final int READS_MAX = 128;

  private final FrameSocket sender = new FrameSocket(0);
  private final FrameSocket receiver = new FrameSocket(Ethernet.TYPE_CFM);
  private final ViewReader reader = new ViewReader();
  private final FramePool pool =
      new FramePool(
          Arena.ofAuto().allocate(FramePool.bytesFor(1, ViewMessage.FRAME_BYTES), 64),
          ViewMessage.FRAME_BYTES,
          0);
  private final Frame frame = Objects.requireNonNull(pool.take());
  private @Nullable NicList list;
  private int unanswered;
  private long askAt = Long.MIN_VALUE;

  /// Reads the answers that have come, and asks again when that is due.
  ///
  /// @param upper the interface that receives for `link`: its bridge or bond, or itself
  void follow(Link link, Link upper, long now) {
    receiver.bind(upper);
    for (int i = 0; i < READS_MAX && receiver.receive(frame, 0); i++) {
      byte[] encoded = ViewMessage.isAnswer(frame) ? reader.accept(frame) : null;
      if (encoded != null) {
        list = NicList.decode(encoded).orElse(null);
        unanswered = 0;
        askAt = Math.min(askAt, now + PERIOD_NANOS);
      }
    }
    if (now < askAt) {
      return;
    }
    if (unanswered < UNANSWERED_MAX) {
      unanswered++;
      askAt = now + PERIOD_NANOS;
    } else {
      list = null;
      askAt = now + UNANSWERED_MAX * PERIOD_NANOS;
    }
    sender.bind(link);
    ClaimMessage.request(frame, link.mac(), 0, 0, link.index());
    sender.send(frame);
    ViewMessage.request(frame, link.mac(), 0);
    sender.send(frame);
  }

  /// The node's list; empty when it sends none.
  Optional<NicList> list() {
    return Optional.ofNullable(list);
  }

  @Override
  public void close() {
    sender.close();
    receiver.close();
  }
}
