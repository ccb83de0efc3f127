package braid.fabric;

import braid.kernel.Fd;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Worker;
import io.netty.buffer.ByteBuf;
import io.netty.channel.unix.FileDescriptor;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Carries the bytes of a [Connection] through its TLS connection, on the worker
/// ([TransportKind#WORKER]).
///
/// **Theory of operation.** What the session has written is encrypted and sent within its call;
/// what has come is read and decrypted in the worker's turn. One turn reads once and writes once, a
/// buffer at most, so that other ports wait little. The socket never blocks: when it has no more
/// bytes, or no more room, the worker's io_uring watches it ([Readiness]).
///
/// **Gathering.** A write costs as much as some dozens of small frames. So a burst waits for the
/// next turn, and for as long as each turn brings another, until it is worth a write. Anything less
/// than a burst leaves at once, with all that waits.
///
/// **Backpressure.** Nothing is encrypted until the last buffer has left, so a slow socket fills
/// the outgoing ring, and gets smaller buffers ([SendQueueLimit]); nothing is read until the last
/// buffer is in the incoming ring.
///
/// Netty has made the connection ([SocketHandover]). **Thread**: the worker's; [#over] any.
final class SocketWire implements WorkerWire {
  /// Bytes read at a time: they are still in the cache when they are decrypted.
  private static final int READ_MAX = 256 << 10;

  /// Bytes of a turn that promise more in the next.
  private static final int BURST = 2 << 10;

  /// Bytes that are worth a write.
  private static final int GATHERED = 128 << 10;

  /// A turn has to bring this fraction of what waits, so that a steady trickle is not held for
  /// long.
  private static final int TURNS_MAX = 16;

  /// What lies beside the socket.
  ///
  /// @param ring  where the worker sleeps
  /// @param clock the worker's
  /// @param close gives back what the cipher uses, and closes Netty's channel
  record Surroundings(IoUring ring, Clock clock, Runnable close) {}

  private final Connection connection;
  private final RingCipher cipher;
  private final Fd socket;
  private final FileDescriptor calls;
  private final ByteBuf early;
  private volatile Surroundings around;
  private final SendQueueLimit limit;
  private Readiness input;
  private Readiness output;
  private volatile @Nullable CloseReason gone;

  /// Why it has to end; a call of the session leaves that to the next turn.
  private @Nullable CloseReason broken;

  /// Nothing more will come.
  private boolean deaf;

  /// Bytes that the last turn left waiting for more.
  private int gathered;

  /// The last turn found a new burst.
  private boolean grew;

  /// Its worker is not the session's.
  private boolean apart;

  private boolean armed;
  private boolean closing;
  private boolean ended;
  private long leaveBy = Long.MAX_VALUE;

  /// @param socket does not block; closed by the wire
  /// @param early  encrypted bytes that were read from it before [#begin]
  SocketWire(
      Connection connection, RingCipher cipher, Fd socket, ByteBuf early, Surroundings around) {
    this.connection = connection;
    this.cipher = cipher;
    this.socket = socket;
    this.calls = new FileDescriptor(socket.number());
    this.early = early;
    this.around = around;
    this.limit = new SendQueueLimit(around.clock.nanos());
    this.input = Readiness.toRead(around.ring, socket);
    this.output = Readiness.toWrite(around.ring, socket);
  }

  @Override
  public void begin() {
    if (!apart) {
      connection.carry(this::called);
    }
  }

  /// See [Connection#queue].
  int queue() {
    return connection.queue();
  }

  /// Leaves the session's worker for another, which takes the part of an I/O thread.
  void moveTo(WorkerSide other) {
    IoUring ring = Objects.requireNonNull(other.ring());
    input.close();
    output.close();
    input = Readiness.toRead(ring, socket);
    output = Readiness.toWrite(ring, socket);
    around = new Surroundings(ring, other.clock(), around.close);
    apart = true;
    connection.carry(ring::wake);
    other.begin().accept(this);
  }

  @Override
  public void over(CloseReason why) {
    gone = why;
    around.ring.wake();
  }

  @Override
  public boolean ended() {
    return ended;
  }

  /// The session has written something, misses the peer, or ends the connection.
  private void called() {
    if (ended) {
      return;
    }
    if (connection.doubted()) {
      input.ready(true); // the worker may not have heard of it yet
      in();
    }
    connection.look();
    if (!connection.aborted() && !gathers()) {
      out();
    }
    if (armed && (cipher.unsent() || due())) {
      around.ring.wake(); // the last words before the sleep need a turn
    }
  }

  @Override
  public boolean turn() {
    armed = false;
    CloseReason why = gone;
    if (connection.aborted()) {
      end(CloseReason.GIVEN_UP);
      return true;
    }
    if (!apart) {
      connection.awake();
    }
    if (why != null || broken != null) {
      input.ready(true); // a goodbye may have come before
    }
    boolean came = in();
    boolean went = gather() || out();
    CloseReason reason = broken != null ? broken : why;
    if (connection.hangingUp() && left()) {
      end(CloseReason.GIVEN_UP);
    } else if (reason != null && !came) {
      end(reason);
    } else {
      watch();
    }
    return came || went || ended;
  }

  /// The goodbye is in the kernel, or has had its time.
  private boolean left() {
    if (leaveBy == Long.MAX_VALUE) {
      leaveBy = around.clock.nanos() + Connection.FAREWELL_NANOS;
    }
    if (!closing && !cipher.unsent()) {
      closing = true;
      cipher.close();
      out();
    }
    return !cipher.unsent() || around.clock.nanos() >= leaveBy;
  }

  private boolean in() {
    if (deaf || (cipher.hungry() && !input.ready())) {
      return false;
    }
    Worker.settle();
    boolean moved = false;
    try {
      moved = cipher.hungry() && read();
      moved |= cipher.decrypt();
      if (cipher.peerClosed()) {
        throw new EOFException();
      }
    } catch (IOException e) {
      deaf = true;
      fail(e);
    }
    connection.arrived();
    return moved;
  }

  private boolean read() throws IOException {
    ByteBuffer to = cipher.toFill();
    try {
      if (early.isReadable()) {
        early.readBytes(to.limit(Math.min(to.limit(), to.position() + early.readableBytes())));
        return true;
      }
      to.limit(Math.min(to.limit(), READ_MAX));
      int bytes = calls.read(to, to.position(), to.limit());
      if (bytes < 0) {
        throw new EOFException();
      }
      input.ready(bytes == to.remaining());
      to.position(to.position() + bytes);
      return bytes > 0;
    } finally {
      cipher.filled();
    }
  }

  private boolean gathers() {
    int waiting = connection.outgoing().readable();
    return waiting < GATHERED
        && waiting - gathered >= Math.max(BURST, waiting / TURNS_MAX)
        && !due()
        && output.ready();
  }

  private boolean gather() {
    int waiting = connection.outgoing().readable();
    // The worker pumps there and back, so two turns may follow with no cable between them.
    boolean again = grew && waiting > 0 && waiting == gathered && !due();
    grew = gathers();
    boolean more = grew || again;
    gathered = more ? waiting : 0;
    return more;
  }

  private boolean out() {
    gathered = 0;
    if (broken != null || !output.ready() || !cipher.unsent()) {
      return false;
    }
    Worker.settle();
    try {
      cipher.encrypt(limit.bytes());
      connection.departed();
      ByteBuffer from = cipher.toSend();
      int bytes = from.hasRemaining() ? calls.write(from, from.position(), from.limit()) : 0;
      output.ready(bytes == from.remaining());
      from.position(from.position() + bytes);
      limit.count(bytes, around.clock.nanos());
      return bytes > 0;
    } catch (IOException e) {
      fail(e);
      return false;
    }
  }

  private void fail(IOException how) {
    if (broken == null) {
      broken = how instanceof EOFException ? CloseReason.NO_GOODBYE : Refusal.of(how);
    }
  }

  /// @return false when the kernel cannot be asked to
  private boolean watch() {
    boolean watched = input.watch();
    return output.watch() && watched;
  }

  /// It is to end, and no turn has seen that yet.
  private boolean due() {
    return gone != null
        || broken != null
        || connection.aborted()
        || (connection.hangingUp() && leaveBy == Long.MAX_VALUE);
  }

  @Override
  public boolean arm() {
    armed = true;
    if (apart) {
      // Only now: a worker that is awake needs no call.
      connection.look();
    }
    boolean unwatched = !watch();
    return unwatched
        || due()
        || (cipher.hungry()
            ? input.ready()
            : (apart ? !connection.wantSpace() : connection.incoming().free() > 0))
        || (output.ready() && cipher.unsent());
  }

  @Override
  public long deadline() {
    return leaveBy;
  }

  @Override
  public void end(CloseReason why) {
    if (!ended) {
      ended = true;
      input.close();
      output.close();
      socket.close();
      connection.ended(why);
      around.close.run();
    }
  }
}
