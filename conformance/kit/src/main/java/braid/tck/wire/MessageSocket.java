package braid.tck.wire;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.socket.UnixSocket;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One end of a vhost-user connection, which sends anything without checks.
///
/// ```
///  0 request u32 | 4 flags u32: version 1 (bits 0-1), reply (2), need_reply (3) | 8 size u32 |
///  12 payload
/// ```
/// One thread.
public class MessageSocket implements AutoCloseable {
  /// A slice of waiting; the loop around it counts patience.
  private static final int SLICE_MILLIS = 10;

  private static final int PAYLOAD_MAX = 4096;

  private final UnixSocket socket;
  private final int patienceMillis;
  private final Arena arena = Arena.ofShared();
  private final MemorySegment in = arena.allocate(Request.HEADER_BYTES + PAYLOAD_MAX);
  private final List<Fd> fds = new ArrayList<>();
  private int inBytes;
  private boolean ended;

  /// Takes a connected socket over.
  ///
  /// @param patienceMillis how long to wait for the other side
  public MessageSocket(UnixSocket socket, int patienceMillis) {
    this.socket = socket;
    this.patienceMillis = patienceMillis;
    sendPatience(patienceMillis);
  }

  /// Limits how long a send waits for a peer that does not read.
  public final void sendPatience(int millis) {
    socket.timeouts(Duration.ofMillis(SLICE_MILLIS), Duration.ofMillis(millis));
  }

  /// Looks for messages without waiting: for a thread that has other things to do.
  public final void quick() {
    socket.fd().nonBlocking();
  }

  /// Sends a well-formed header with any payload.
  ///
  /// @return false when the peer is gone or does not take it
  public final boolean send(int request, int flags, byte[] payload, List<Fd> with) {
    byte[] header = new PayloadBytes().u32(request).u32(flags).u32(payload.length).done();
    return raw(header, payload, with);
  }

  /// Sends a request.
  public final boolean send(int request, byte[] payload, Fd... with) {
    return send(request, Request.VERSION, payload, List.of(with));
  }

  /// Sends bytes as they are.
  public final boolean raw(byte[] header, byte[] payload, List<Fd> with) {
    try (Arena once = Arena.ofConfined()) {
      MemorySegment bytes = once.allocate(header.length + payload.length);
      MemorySegment.copy(header, 0, bytes, ValueLayout.JAVA_BYTE, 0, header.length);
      MemorySegment.copy(payload, 0, bytes, ValueLayout.JAVA_BYTE, header.length, payload.length);
      socket.send(bytes, with);
      return true;
    } catch (LinuxException e) {
      if (e.errorName().equals("EPIPE") || e.errorName().equals("ECONNRESET")) {
        ended = true;
      }
      return false;
    }
  }

  /// Waits for the next message.
  ///
  /// @return null when none came; [#hungUp] shows whether any can
  public final @Nullable WireMessage receive() {
    return receive(() -> {});
  }

  final @Nullable WireMessage receive(Runnable whileWaiting) {
    for (int waited = 0; waited <= patienceMillis; waited += SLICE_MILLIS) {
      whileWaiting.run();
      WireMessage message = next();
      if (message != null || ended) {
        return message;
      }
    }
    return null;
  }

  /// Looks for a message, for a slice of time.
  ///
  /// @return null when there is none
  /// @throws IllegalStateException for one that is too long to be one
  public final @Nullable WireMessage next() {
    fill();
    if (inBytes < Request.HEADER_BYTES) {
      return null;
    }
    int size = in.get(ValueLayout.JAVA_INT_UNALIGNED, 8);
    if (size < 0 || size > PAYLOAD_MAX) {
      throw new IllegalStateException("the peer sent a message of " + size + " bytes");
    }
    if (inBytes < Request.HEADER_BYTES + size) {
      return null;
    }
    WireMessage message =
        new WireMessage(
            in.get(ValueLayout.JAVA_INT_UNALIGNED, 0),
            in.get(ValueLayout.JAVA_INT_UNALIGNED, 4),
            in.asSlice(Request.HEADER_BYTES, size).toArray(ValueLayout.JAVA_BYTE),
            List.copyOf(fds));
    fds.clear();
    inBytes -= Request.HEADER_BYTES + size;
    MemorySegment.copy(in, Request.HEADER_BYTES + size, in, 0, inBytes);
    return message;
  }

  /// Reads no further than the message that has begun: descriptors belong to the message they came
  /// with, and the kernel does not say to which byte.
  private void fill() {
    int wanted = Request.HEADER_BYTES;
    if (inBytes >= wanted) {
      int size = in.get(ValueLayout.JAVA_INT_UNALIGNED, 8);
      wanted += Math.clamp(size, 0, PAYLOAD_MAX);
    }
    while (!ended && inBytes < wanted) {
      int got = socket.receive(in.asSlice(inBytes, wanted - inBytes), fds);
      if (got == UnixSocket.TIMEOUT) {
        return;
      }
      if (got == UnixSocket.END) {
        ended = true;
        return;
      }
      boolean header = inBytes < Request.HEADER_BYTES;
      inBytes += got;
      if (header && inBytes == Request.HEADER_BYTES) {
        wanted += Math.clamp(in.get(ValueLayout.JAVA_INT_UNALIGNED, 8), 0, PAYLOAD_MAX);
      }
    }
  }

  /// A send or an earlier look has found the session closed.
  public final boolean hungUp() {
    return ended;
  }

  /// Looks once, for a slice of time, whether the peer has closed the session. What it said before
  /// is lost.
  public final boolean endedNow() {
    WireMessage message = next();
    while (message != null) {
      message.closeFds();
      message = next();
    }
    return ended;
  }

  /// Waits for the peer to close the session.
  ///
  /// @return false when it did not
  public final boolean ends() {
    for (int waited = 0; waited <= patienceMillis && !ended; waited += SLICE_MILLIS) {
      endedNow();
    }
    return ended;
  }

  /// Ends every wait on it; any thread.
  public final void shutdown() {
    socket.shutdown();
  }

  @Override
  public void close() {
    socket.close();
    fds.forEach(Fd::close);
    arena.close();
  }
}
