package braid.host.session;

import braid.kernel.Poll;
import braid.kernel.socket.LinuxSocket;
import braid.kernel.socket.UnixSocket;
import braid.virtio.ProtocolException;
import braid.virtio.vhostuser.VhostUserHeader;
import braid.virtio.vhostuser.VhostUserRequest;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/// A front-end's connection during a takeover, while the new process has it too but does not read
/// it yet.
///
/// The guest's rings still run here, and behind an IOMMU they need translations. IOTLB messages
/// change nothing that the new process has been told, so the old one goes on serving them. Any
/// other message stays in the socket for whichever process ends up with the session.
///
/// **Thread**: the session's, except [#stopReading].
final class SharedConnection {
  /// POLLOUT of `poll.h`.
  private static final int WRITABLE = 4;

  /// MSG_DONTWAIT and MSG_NOSIGNAL of `sys/socket.h`.
  private static final int SEND_FLAGS = 0x40 | 0x4000;

  private static final int POLL_MILLIS = 10;
  private static final int REPLY_MILLIS = 500;

  private final UnixSocket socket;
  private final CompletableFuture<Boolean> stays;

  /// Held by the session's thread from seeing a message until it has answered.
  private final ReentrantLock serving = new ReentrantLock(true);

  private volatile boolean stopped;

  /// @param socket is this object's until [#awaitDecision]
  /// @param stays  completes with whether the session goes on in this process
  SharedConnection(UnixSocket socket, CompletableFuture<Boolean> stays) {
    this.socket = socket;
    this.stays = stays;
  }

  UnixSocket socket() {
    return socket;
  }

  /// Waits until an IOTLB message can be read without blocking, so that no front-end can hold up
  /// [#stopReading]. The message before it must have been answered.
  ///
  /// @param scratch native memory for the longest message
  /// @return false when no further message is to be read before the decision
  boolean awaitIotlbMessage(MemorySegment scratch) {
    finishMessage();
    while (!stopped && !stays.isDone()) {
      if (Poll.readable(socket.fd(), POLL_MILLIS)) {
        serving.lock();
        return !stopped && wholeIotlbMessage(scratch);
      }
    }
    return false;
  }

  private boolean wholeIotlbMessage(MemorySegment scratch) {
    int bytes = socket.peek(scratch);
    if (bytes < VhostUserHeader.BYTES) {
      return false;
    }
    try {
      VhostUserHeader header =
          VhostUserHeader.parse(scratch.asSlice(0, VhostUserHeader.BYTES).asByteBuffer());
      return header.request(VhostUserRequest.Side.FRONT_END).orElse(null)
              == VhostUserRequest.IOTLB_MSG
          && bytes >= VhostUserHeader.BYTES + header.size();
    } catch (ProtocolException _) {
      return false; // The process that gets the session reports it.
    }
  }

  /// Sends a reply. A timeout on the socket would also apply to the other process, so none is set.
  ///
  /// @throws ProtocolException when the front-end does not read its replies
  void reply(MemorySegment bytes) throws ProtocolException {
    if (!sent(bytes) && (Poll.any(REPLY_MILLIS, WRITABLE, socket.fd()) == 0 || !sent(bytes))) {
      throw new ProtocolException("Communication", "the front-end takes no reply");
    }
  }

  private boolean sent(MemorySegment bytes) {
    long length = bytes.byteSize();
    return LinuxSocket.send(socket.fd(), bytes.address(), length, SEND_FLAGS) == length;
  }

  private void finishMessage() {
    if (serving.isHeldByCurrentThread()) {
      serving.unlock();
    }
  }

  /// Returns when the last message that this process reads has been answered. Any other thread.
  void stopReading() {
    serving.lock();
    try {
      stopped = true;
    } finally {
      serving.unlock();
    }
  }

  /// Waits until it is decided which process has the session.
  ///
  /// @return the connection if that is this process; otherwise our descriptor of it is closed
  Optional<UnixSocket> awaitDecision() {
    finishMessage();
    if (stays.join()) {
      return Optional.of(socket);
    }
    socket.close();
    return Optional.empty();
  }
}
