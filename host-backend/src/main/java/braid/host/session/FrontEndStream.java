package braid.host.session;

import braid.kernel.Fd;
import braid.kernel.process.FastCloseRelay;
import braid.kernel.socket.UnixSocket;
import braid.virtio.ProtocolException;
import braid.virtio.SpecLimits;
import braid.virtio.vhostuser.VhostUserHeader;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The messages of a front-end, one after the other, and the way back to it.
///
/// **Two processes.** When a node is replaced while its guests run, the stream ends in the old
/// process between two messages ([#part]), and the connection goes to the new one. There the stream
/// begins with what the old process tells ([IncomingSession]) and goes on with the connection. While
/// both have the connection, the old one still reads IOTLB messages ([SharedConnection]).
///
/// **Thread**: the session's control thread; [#hangUp] and [#part] any.
final class FrontEndStream implements AutoCloseable {
  /// vhost-user: request, flags, size, 32 bits each.
  private static final FastCloseRelay.Framing FRAMING =
      new FastCloseRelay.Framing(VhostUserHeader.BYTES, 8);

  private final String name;
  private final Arena arena = Arena.ofShared();
  private final MemorySegment buffer =
      arena.allocate(VhostUserHeader.BYTES + (long) SpecLimits.MESSAGE_BYTES_MAX, 8);
  private final List<Fd> fds = new ArrayList<>();
  private int payloadBytes;
  private volatile UnixSocket socket;
  private volatile @Nullable FastCloseRelay relay;
  private @Nullable IncomingSession inherited;
  private volatile @Nullable OutgoingSession parting;
  private @Nullable SharedConnection shared;
  private volatile boolean over;
  private Runnable takenOver = () -> {};

  /// @param name of the guest
  private FrontEndStream(String name, UnixSocket socket) {
    this.name = name;
    this.socket = socket;
  }

  /// The stream of a connection that was just made, which is not used any more afterwards.
  static FrontEndStream of(String name, UnixSocket connection) {
    FrontEndStream stream = new FrontEndStream(name, connection);
    try {
      stream.hold(connection);
      return stream;
    } catch (RuntimeException | OutOfMemoryError e) {
      // No descriptors or threads left: the front-end must not wait for an answer.
      stream.close();
      throw e;
    }
  }

  /// The stream of a session that began in another process.
  static FrontEndStream of(String name, IncomingSession from) {
    FrontEndStream stream = new FrontEndStream(name, from.told());
    stream.inherited = from;
    return stream;
  }

  private void hold(UnixSocket connection) {
    FastCloseRelay next = FastCloseRelay.before(connection, FRAMING, "outpost " + name);
    relay = next;
    socket = next.socket();
    if (over) {
      socket.shutdown();
    }
  }

  /// Waits for the next message and reads it whole. Descriptors of the one before that are still in
  /// [#fds] are closed.
  ///
  /// @return null at the end
  @Nullable VhostUserHeader next() throws ProtocolException {
    closeFds();
    MemorySegment head = buffer.asSlice(0, VhostUserHeader.BYTES);
    int got = receiveHeader(head);
    while (got == 0) {
      if (!goesOn()) {
        return null;
      }
      got = receiveHeader(head);
    }
    requireWhole(got, VhostUserHeader.BYTES);
    VhostUserHeader header = VhostUserHeader.parse(head.asByteBuffer());
    payloadBytes = header.size();
    if (payloadBytes > 0) {
      requireWhole(current().receiveFully(payload(), fds), payloadBytes);
    }
    return header;
  }

  /// @return 0 when nothing more is to be read from the present socket
  private int receiveHeader(MemorySegment head) {
    return shared == null || shared.awaitIotlbMessage(buffer)
        ? current().receiveFully(head, fds)
        : 0;
  }

  /// [#hangUp] must not end a shared connection, so that is never the [#socket].
  private UnixSocket current() {
    return shared == null ? socket : shared.socket();
  }

  private static void requireWhole(int got, int wanted) throws ProtocolException {
    if (got != wanted) {
      throw new ProtocolException(
          "Message Specification", "cut short after " + got + " of " + wanted + " bytes");
    }
  }

  /// The socket has ended; the stream may go on with another.
  private boolean goesOn() {
    if (shared != null) {
      Optional<UnixSocket> kept = shared.awaitDecision();
      shared = null;
      kept.ifPresent(this::hold);
      return kept.isPresent();
    }
    IncomingSession from = inherited;
    OutgoingSession leaving = parting;
    FastCloseRelay before = relay;
    if (over || (from != null && !from.ours().getAsBoolean())) {
      return false;
    }
    inherited = null;
    parting = null;
    if (from != null) {
      socket.close();
      hold(from.connection());
      takenOver.run();
      return true;
    }
    if (leaving == null || before == null) {
      return false;
    }
    Optional<UnixSocket> connection = before.takeBack();
    before.close();
    shared = leaving.share(connection).orElse(null);
    return shared != null;
  }

  /// The session ends. If a message has broken it during a takeover, this hangs up for both
  /// processes, and waits until the takeover no longer needs the session.
  void abandonDeparture() {
    if (shared != null) {
      shared.socket().shutdown();
      shared.awaitDecision().ifPresent(UnixSocket::close);
      shared = null;
    }
  }

  /// Whether the present message comes from the process that had the session before, and not from
  /// the front-end.
  boolean replayed() {
    return inherited != null;
  }

  /// Sets what [#next] runs when an inherited stream goes on with the front-end's own messages.
  void whenTakenOver(Runnable action) {
    takenOver = action;
  }

  /// What came behind the header.
  MemorySegment payload() {
    return buffer.asSlice(VhostUserHeader.BYTES, payloadBytes);
  }

  /// The descriptors that came with the message; take out what is to stay open.
  List<Fd> fds() {
    return fds;
  }

  private void closeFds() {
    fds.forEach(Fd::close);
    fds.clear();
  }

  /// Sends a message; the payload is void afterwards.
  ///
  /// @param with descriptors, which stay the caller's
  void send(byte[] bytes, List<Fd> with) throws ProtocolException {
    MemorySegment out = buffer.asSlice(0, bytes.length);
    MemorySegment.copy(bytes, 0, out, ValueLayout.JAVA_BYTE, 0, bytes.length);
    if (shared == null) {
      socket.send(out, with);
    } else {
      shared.reply(out);
    }
  }

  /// Lets the stream end behind the present message, so that another process can go on with it.
  ///
  /// @return empty when that cannot be
  Optional<OutgoingSession> part(VhostUserSession session) {
    FastCloseRelay now = relay;
    if (now == null || over) {
      return Optional.empty();
    }
    OutgoingSession begun = new OutgoingSession(session);
    parting = begun;
    return now.part() ? Optional.of(begun) : Optional.empty();
  }

  /// Ends the connection, and so the stream.
  void hangUp() {
    over = true;
    socket.shutdown();
  }

  @Override
  public void close() {
    closeFds();
    IncomingSession unused = inherited;
    if (unused != null) {
      unused.connection().close();
    }
    FastCloseRelay open = relay;
    if (open != null) {
      open.close();
    }
    socket.close();
    arena.close();
  }
}
