package braid.fabric;

import braid.port.time.GraceSource;
import java.lang.invoke.VarHandle;
import java.net.SocketAddress;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// One TLS connection between two threads: the worker, whose session puts and takes records, and
/// the I/O thread, which moves bytes between the rings and a socket (or, in a simulation, another
/// connection's rings).
///
/// **Waking each other.** The worker calls the I/O thread once; a flag saves further calls until
/// that has begun to look. The I/O thread wakes the worker only if it sleeps: the worker sets a
/// flag ([#arm]) and looks once more before it sleeps; the I/O thread publishes, then checks the
/// flag. Both have a full fence in between, so one of the two sees the other.
///
/// **Backpressure.** When there is no room for incoming bytes, the I/O thread stops reading its
/// socket and sets a flag ([#wantSpace]); the worker calls it after taking some. Outgoing bytes
/// that the socket does not take stay in their ring.
///
/// **Without an I/O thread.** A [WorkerWire] on the worker may take that thread's part ([#carry]).
///
/// **The end.** The I/O thread ends a connection by [#ended], after the last byte was published;
/// the worker by [#hangUp] (published bytes go out first) or [#abort]. The memory of the rings is
/// free when both have released it.
public final class Connection {
  /// How long a goodbye may take when the peer does not read.
  static final long FAREWELL_NANOS = 2_000_000_000L;

  private static final int BYTES = 1;
  private static final int SPACE = 2;

  private final ByteRing outgoing;
  private final ByteRing incoming;
  private final Runnable wakeWorker;
  private final Set<String> names;
  private final SocketAddress address;
  private final Runnable freed;
  private final AtomicInteger holders = new AtomicInteger(2);
  private final AtomicBoolean called = new AtomicBoolean();
  private final PeerKernelProbe kernelProbe = new PeerKernelProbe();
  private volatile Runnable callCarrier = () -> {};
  private volatile LongConsumer established = _ -> {};

  /// Bits: what the sleeping worker waits for.
  private volatile int sleeping;

  private volatile boolean spaceWanted;
  private volatile boolean hangingUp;
  private volatile boolean aborted;
  private volatile @Nullable CloseReason reason;

  /// The worker took bytes since it last checked whether the I/O thread waits for room.
  private boolean consumed;

  private boolean shared;
  private int queue;

  /// A connection that is open.
  ///
  /// @param outgoing   put by the worker, taken by the I/O thread
  /// @param incoming   put by the I/O thread, taken by the worker
  /// @param wakeWorker ends the worker's sleep; any thread
  /// @param peer       the other end
  /// @param freed      run when neither thread uses the rings any more, on the last of the two
  public Connection(
      ByteRing outgoing, ByteRing incoming, Runnable wakeWorker, Peer peer, Runnable freed) {
    this.outgoing = outgoing;
    this.incoming = incoming;
    this.wakeWorker = wakeWorker;
    this.names = Set.copyOf(peer.names());
    this.address = peer.address();
    this.freed = freed;
  }

  /// The other end, as its certificate and the socket show it.
  ///
  /// @param names   names that the node may use
  /// @param address of its socket
  public record Peer(Set<String> names, SocketAddress address) {}

  /// Names in the peer's certificate.
  public Set<String> names() {
    return names;
  }

  /// The peer's socket.
  public SocketAddress address() {
    return address;
  }

  /// From the worker to the peer.
  public ByteRing outgoing() {
    return outgoing;
  }

  /// From the peer to the worker.
  public ByteRing incoming() {
    return incoming;
  }

  // The worker's

  /// Publishes the bytes put so far, and calls the I/O thread if it has something to do.
  void flush() {
    boolean call = outgoing.publish();
    if (consumed) {
      consumed = false;
      VarHandle.fullFence(); // our consume() before our look; the I/O thread in the other order
      if (spaceWanted) {
        spaceWanted = false;
        call = true;
      }
    }
    if (call) {
      call();
    }
  }

  /// Frees the room of bytes that were read.
  void consume(int bytes) {
    incoming.consume(bytes);
    consumed = true;
  }

  /// From now on the I/O thread wakes the worker.
  ///
  /// @param known bytes of an incomplete record in the incoming ring, which do not count as new
  /// @param space also when there is room in the outgoing ring
  /// @return true when there is something already
  boolean arm(int known, boolean space) {
    sleeping = space ? BYTES | SPACE : BYTES;
    VarHandle.fullFence();
    return incoming.readable() != known
        || reason != null
        || (space && outgoing.unread() < outgoing.size() >> 1);
  }

  /// The worker is awake.
  void awake() {
    if (sleeping != 0) {
      sleeping = 0;
    }
  }

  /// Why the connection ended; all bytes that came before that can be read.
  @Nullable CloseReason ending() {
    return reason;
  }

  /// The peer has answered our greeting.
  ///
  /// @param session its number, which only the two ends know
  void established(long session) {
    established.accept(session);
  }

  /// Its number among [SessionQueues], which chooses the worker that carries its bytes.
  int queue() {
    return queue;
  }

  void queue(int number) {
    queue = number;
  }

  /// Its bytes go through memory that both nodes map.
  boolean shared() {
    return shared;
  }

  /// The worker itself carries the bytes from now on, in place of the I/O thread.
  ///
  /// @param task see [#onCall]
  void carry(Runnable task) {
    callCarrier = task;
    called.set(false); // an earlier call went to the I/O thread
    if (doubted()) {
      call();
    }
  }

  /// The same, through shared memory.
  void share(Runnable task) {
    shared = true;
    carry(task);
  }

  /// The peer is silent, and the carrier has not looked since the worker wondered why.
  boolean doubted() {
    return kernelProbe.waiting();
  }

  /// Looks for a reason why the peer is silent.
  ///
  /// @return as [GraceSource#graceUntil]
  long graceUntil(long patience, long now) {
    long until = kernelProbe.graceUntil(patience, incoming.taken(), now);
    call();
    return until;
  }

  /// Ends the connection after sending the bytes put so far, and releases it.
  void hangUp() {
    outgoing.publish();
    hangingUp = true;
    call();
    release();
  }

  /// Ends the connection now, and releases it.
  void abort() {
    aborted = true;
    call();
    release();
  }

  private void call() {
    if (!called.getAndSet(true)) {
      callCarrier.run();
    }
  }

  private void release() {
    if (holders.decrementAndGet() == 0) {
      freed.run();
    }
  }

  // The I/O thread's

  /// How the worker calls the I/O thread: `task` runs on the worker and makes the I/O thread call
  /// [#look] and then move bytes. Set before the connection is given to a session.
  public void onCall(Runnable task) {
    callCarrier = task;
  }

  /// Run on the worker, with the session's number, when a session that we dialled is established.
  /// Set before the connection is given to a session.
  void onEstablished(LongConsumer task) {
    established = task;
  }

  /// The I/O thread begins to look at the rings and the flags: changes after this need a new call.
  public void look() {
    called.set(false);
    VarHandle.fullFence();
    kernelProbe.look();
  }

  /// The peer's kernel can be asked whether it lives.
  public void kernel(PeerKernel peer) {
    kernelProbe.kernel(peer);
  }

  /// Publishes incoming bytes, and wakes the worker if it sleeps.
  public void arrived() {
    if (incoming.publish()) {
      VarHandle.fullFence();
      if (sleeping != 0) {
        wake();
      }
    }
  }

  /// Outgoing bytes were taken.
  public void departed() {
    VarHandle.fullFence();
    if ((sleeping & SPACE) != 0 && outgoing.readable() < outgoing.size() >> 1) {
      wake();
    }
  }

  /// The I/O thread has bytes for which there is no room.
  ///
  /// @return false when there is some after all
  public boolean wantSpace() {
    spaceWanted = true;
    VarHandle.fullFence();
    return incoming.free() == 0;
  }

  /// Close when the outgoing ring is empty.
  public boolean hangingUp() {
    return hangingUp;
  }

  /// Close at once.
  public boolean aborted() {
    return aborted;
  }

  /// The connection is over: publishes the last bytes, wakes the worker, releases the rings. Once.
  public void ended(CloseReason how) {
    incoming.publish();
    reason = how;
    wake();
    release();
  }

  private void wake() {
    sleeping = 0;
    wakeWorker.run();
  }
}
