package braid.guest.discovery;

import braid.kernel.net.FrameSocket;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.Mep;
import braid.ssi.view.NicList;
import braid.ssi.view.ViewMessage;
import braid.ssi.view.ViewReader;
import java.lang.foreign.Arena;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Finds out whether a node is behind a kernel interface, by its continuity check. The interface
/// is not changed, and must be up.
///
/// **Thread**: any that may wait for two seconds. **Errors**: [braid.kernel.LinuxException] when
/// the interface does not exist, or the process lacks CAP_NET_RAW.
public final class NodeProbe {
  /// How many probes must stay unanswered before an interface counts as having no node. On a busy
  /// host, the answer can take longer than one probe lasts.
  public static final int SILENT_PROBES_MAX = 3;

  private static final int ATTEMPTS = 10;
  private static final long ATTEMPT_NANOS = 200_000_000;

  /// How many attempts wait for the list, once a node has answered.
  private static final int LIST_ATTEMPTS = 3;

  private static final long MILLISECOND = 1_000_000;

  /// What a probe has found.
  ///
  /// @param answered a node is behind the interface
  /// @param list     its list of NICs; null when it sends none
  record Result(boolean answered, @Nullable NicList list) {}

  private final Mep mep = new Mep(Continuity.GUEST, 0);
  private final ViewReader reader = new ViewReader();
  private boolean answered;
  private @Nullable NicList list;

  private NodeProbe() {}

  /// Whether a node answers on this interface.
  public static boolean answers(String interfaceName) {
    try (Netlink netlink = new Netlink()) {
      return new NodeProbe().run(netlink.requireLink(interfaceName), 0).answered;
    }
  }

  /// The same, with the node's list.
  static Result ask(Link link) {
    return new NodeProbe().run(link, LIST_ATTEMPTS);
  }

  private Result run(Link link, int listAttempts) {
    try (Arena arena = Arena.ofConfined();
        FrameSocket socket = new FrameSocket(Ethernet.TYPE_CFM)) {
      long bytes = FramePool.bytesFor(1, ViewMessage.FRAME_BYTES);
      FramePool pool = new FramePool(arena.allocate(bytes, 64), ViewMessage.FRAME_BYTES, 0);
      Frame frame = Objects.requireNonNull(pool.take());
      socket.bind(link);
      for (int i = 0; i < ATTEMPTS && !answered; i++) {
        mep.write(frame, link.mac(), true, Clock.SYSTEM.nanos());
        socket.send(frame);
        listen(socket, frame);
      }
      for (int i = 0; answered && list == null && i < listAttempts; i++) {
        ViewMessage.request(frame, link.mac(), 0);
        socket.send(frame);
        listen(socket, frame);
      }
      return new Result(answered, list);
    }
  }

  /// Reads until the node's first answer or its list has come, or the attempt is over.
  private void listen(FrameSocket socket, Frame frame) {
    boolean before = answered;
    long end = Clock.SYSTEM.nanos() + ATTEMPT_NANOS;
    long left = ATTEMPT_NANOS;
    while (left > 0 && answered == before && list == null) {
      if (socket.receive(frame, (int) Math.ceilDiv(left, MILLISECOND))) {
        read(frame);
      }
      left = end - Clock.SYSTEM.nanos();
    }
  }

  private void read(Frame frame) {
    if (ViewMessage.isAnswer(frame)) {
      list = Optional.ofNullable(reader.accept(frame)).flatMap(NicList::decode).orElse(null);
    } else if (mep.claims(frame)) {
      // The probe of another guest on the same LAN has our own number, and does not count.
      answered |= mep.heard(frame, true, Clock.SYSTEM.nanos());
    }
  }
}
