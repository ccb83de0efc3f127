package braid.fabric;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/// TLS between two rings of plain bytes and two buffers of encrypted ones: the engine reads from
/// one ring and writes into the other, without a copy in between.
///
/// The engine is Netty's over BoringSSL, as an `SslHandler` has it, and its handshake is over.
/// Unlike the JDK's it gives a record in parts, where the ring ends or is full.
///
/// No I/O. **Thread**: that of the rings' far sides, which is the worker.
final class RingCipher {
  /// Plain bytes in a record of TLS, at most (RFC 8446, 5.1).
  private static final int RECORD = 16 << 10;

  /// Room for a record and for what TLS may send before it: tickets, a new key.
  private static final int RECORD_ROOM = 2 * RECORD;

  private final SSLEngine engine;
  private final ByteRing outgoing;
  private final ByteRing incoming;
  private final ByteBuffer outgoingView;
  private final ByteBuffer incomingView;
  private final ByteBuffer toSend;
  private final ByteBuffer received;

  /// There may be something to decrypt, in [#received] or in the engine.
  private boolean undecrypted = true;

  /// TLS has something of its own to send.
  private boolean owing;

  private boolean peerClosed;

  /// @param outgoing taken from here
  /// @param incoming put and not published here
  /// @param toSend   for encrypted bytes, 64 KiB or more
  /// @param received the same
  RingCipher(
      SSLEngine engine,
      ByteRing outgoing,
      ByteRing incoming,
      MemorySegment toSend,
      MemorySegment received) {
    this.engine = engine;
    this.outgoing = outgoing;
    this.incoming = incoming;
    this.outgoingView = outgoing.memory().asByteBuffer();
    this.incomingView = incoming.memory().asByteBuffer();
    this.toSend = toSend.asByteBuffer().limit(0);
    this.received = received.asByteBuffer().limit(0);
  }

  // Out

  /// Encrypted bytes from its position to its limit; who sends some moves the position.
  ByteBuffer toSend() {
    return toSend;
  }

  /// Something has not been sent yet, plain or encrypted.
  boolean unsent() {
    return toSend.hasRemaining() || owing || outgoing.readable() > 0;
  }

  /// Fills [#toSend] from the ring, if it is empty.
  ///
  /// @param most bytes, which the last record may exceed
  /// @throws SSLException when TLS has ended, by what the peer sent
  void encrypt(int most) throws SSLException {
    if (toSend.hasRemaining()) {
      return;
    }
    toSend.clear();
    try {
      while (toSend.position() < most
          && toSend.remaining() >= RECORD_ROOM
          && (owing || outgoing.readable() > 0)) {
        wrap(Math.min(RECORD, outgoing.contiguousReadable()));
      }
    } finally {
      toSend.flip();
    }
  }

  private void wrap(int bytes) throws SSLException {
    int at = outgoing.takeOffset();
    SSLEngineResult result = engine.wrap(outgoingView.limit(at + bytes).position(at), toSend);
    outgoing.consume(result.bytesConsumed());
    boolean moved = result.bytesProduced() > 0;
    if (!moved && bytes > 0) {
      throw new SSLException("it encrypts no more: " + result.getStatus());
    }
    // An alert comes in one call, and its exception in the next.
    owing = moved && result.bytesConsumed() == 0;
  }

  /// Tells the peer that nothing follows. The ring is empty, and stays so.
  void close() {
    engine.closeOutbound();
    owing = true;
  }

  // In

  /// All that was received has been decrypted, and more is welcome.
  boolean hungry() {
    return !undecrypted && !peerClosed;
  }

  /// Room for encrypted bytes from its position to its limit. Who puts some moves the position, and
  /// calls [#filled] in any case.
  ByteBuffer toFill() {
    return received.compact();
  }

  /// See [#toFill].
  void filled() {
    undecrypted = received.flip().hasRemaining();
  }

  /// Decrypts into the ring as far as that has room.
  ///
  /// @return true when the ring got some
  /// @throws SSLException when the bytes are not the peer's
  boolean decrypt() throws SSLException {
    boolean moved = false;
    while (undecrypted && incoming.free() > 0) {
      int at = incoming.putOffset();
      int room = incoming.contiguousFree();
      SSLEngineResult result = engine.unwrap(received, incomingView.limit(at + room).position(at));
      int plain = result.bytesProduced();
      incoming.advance(plain);
      moved |= plain > 0;
      owing |= result.getHandshakeStatus() == HandshakeStatus.NEED_WRAP;
      peerClosed = result.getStatus() == SSLEngineResult.Status.CLOSED;
      boolean stands = plain == 0 && result.bytesConsumed() == 0;
      undecrypted = !peerClosed && !stands && (received.hasRemaining() || plain == room);
    }
    return moved;
  }

  /// The peer has said that nothing follows, and all before is in the ring.
  boolean peerClosed() {
    return peerClosed;
  }
}
