package braid.fabric;

import braid.port.time.GraceSource;
import org.jspecify.annotations.Nullable;

/// Finds out why a peer is silent: its process may get no processor while its node and the network
/// are well.
///
/// **The peer.** A kernel acknowledges what reaches a socket even while the process that owns it
/// does not run. So while something is missing, a byte is sent to a socket that the peer only reads
/// ([Lifeline]); its acknowledgement proves everything but the process. The session's own socket is
/// no witness: there the kernel waits 40 ms for an answer that it could send along.
///
/// **Our own I/O thread** may be late as well: until it has looked, what the peer sent may wait in
/// its socket, and silence means nothing.
///
/// **Thread**: [#graceUntil] the worker's, the others the I/O thread's, or a [WorkerWire]'s.
final class PeerKernelProbe {
  /// A kernel acknowledges 16 bytes at once, and further ones after 40 ms, until nothing came for
  /// as long as its retransmission timeout.
  private static final int PROMPT = 14;

  private static final long REST_NANOS = 250_000_000;
  private static final long SLOW_NANOS = 60_000_000;

  /// How often it is asked again while the process stays silent.
  private static final long AGAIN_NANOS = 25_000_000;

  private static final long UNSENT = Long.MAX_VALUE;

  private volatile @Nullable PeerKernel kernel;

  /// How often the worker has called the I/O thread, and the last call that this has answered.
  private volatile int called;

  private volatile int looked;

  /// Number of the last question to the peer's kernel, and the last that this has answered.
  private volatile int asked;

  private volatile int answered;

  /// The last that was sent; the I/O thread's.
  private int sent;

  private long calledAt;
  private long askedAt;

  /// When the worker knew that the last question was sent.
  private long sentAt;

  private long patience;
  private long silenceAt;
  private long receivedThen;
  private boolean fresh = true;

  /// Questions since the last rest.
  private int spent;

  PeerKernelProbe() {}

  /// Calls the I/O thread, which must [#look], and judges what it found before.
  ///
  /// @param least    patience with the kernel; a new silence begins after as long without a call
  /// @param received bytes from the peer so far. Without new ones the silence is the same, and it
  ///                 was the worker that paused
  /// @return as [GraceSource#graceUntil]
  long graceUntil(long least, long received, long now) {
    fresh |= now - silenceAt > least && received != receivedThen;
    receivedThen = received;
    silenceAt = now;
    int call = called;
    if (looked != call) {
      return now + least;
    }
    long known = calledAt;
    int question = asked;
    boolean proven = answered == question;
    if (fresh || (proven && now - sentAt >= AGAIN_NANOS)) {
      spent = now - askedAt >= REST_NANOS ? 1 : spent + 1;
      askedAt = now;
      patience = fresh && spent <= PROMPT ? least * 9 / 10 : SLOW_NANOS;
      fresh = false;
      sentAt = UNSENT;
      asked = question + 1;
    } else if (sentAt == UNSENT) {
      sentAt = now;
    }
    calledAt = now;
    called = call + 1;
    if (sentAt == UNSENT || proven || known - sentAt < patience) {
      return now + least;
    }
    return kernel == null ? GraceSource.NO_GRACE : now;
  }

  /// The peer's kernel can be asked from now on.
  void kernel(PeerKernel peer) {
    kernel = peer;
  }

  /// A [#look] is due.
  boolean waiting() {
    return looked != called;
  }

  /// The I/O thread was called.
  void look() {
    int call = called;
    int question = asked;
    PeerKernel peer = kernel;
    if (peer != null && answered != question) {
      if (sent != question) {
        sent = question;
        peer.ask();
      } else if (peer.answered()) {
        answered = question;
      }
    }
    looked = call;
  }
}
