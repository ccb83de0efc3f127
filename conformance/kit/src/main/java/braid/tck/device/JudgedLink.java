package braid.tck.device;

import braid.kernel.socket.UnixSocket;
import braid.tck.peer.WireHost;
import braid.tck.program.BootPlan;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// The device that a judged driver uses during one boot, with a host behind it. The thread of the
/// [DeviceSocket] serves its sessions; any thread may ask for its state.
final class JudgedLink {
  private static final int REPLIES_MAX = 1024;
  private static final long MAC = 0x0200_0000_0b01L;

  final Circumstances circumstances;
  final Watch watch;
  final Conduct conduct = new Conduct();
  final NetCard card = new NetCard(MAC);
  final WireHost host;

  /// Frames that wait for receive buffers.
  final Queue<Packet> toGuest = new LinkedBlockingQueue<>();

  /// Counts the sessions that have begun.
  final AtomicInteger sessions = new AtomicInteger();

  private final boolean managed;
  private volatile @Nullable BackEnd session;
  private boolean hungUp;

  /// @param plan null if the kit does not boot the guest again
  JudgedLink(DriverJudge.Options options, Offer offer, @Nullable BootPlan plan) {
    managed = plan != null;
    circumstances = new Circumstances(offer, plan == null ? null : plan.machine());
    watch = new Watch(circumstances::of);
    host = new WireHost(options.guest(), this::reply);
    conduct.without = ~offer.features();
    conduct.undefined = offer.features() & Offer.UNDEFINED;
    conduct.judges = true;
    conduct.kickMillis = 3L * options.patienceMillis();
  }

  private void reply(Packet packet) {
    if (toGuest.size() < REPLIES_MAX) {
      toGuest.add(packet);
    }
  }

  /// Begins a session, which [#serve] must then run.
  ///
  /// @return false if this boot is over, so that the connection belongs to the next
  synchronized boolean open(UnixSocket socket) {
    if (hungUp || (managed && (watch.fatal() != null || watch.refusedSinceClose()))) {
      return false;
    }
    toGuest.clear();
    card.reset();
    session = new BackEnd(socket, card, new BackEnd.Around(host::gets, toGuest, watch, conduct));
    circumstances.session = session;
    sessions.incrementAndGet();
    return true;
  }

  /// Serves the session until it ends.
  void serve() {
    BackEnd open = Objects.requireNonNull(session);
    try {
      open.run();
    } finally {
      synchronized (this) {
        try {
          open.close();
        } finally {
          session = null;
          notifyAll();
        }
      }
    }
  }

  /// Ends the session, waits for that, and takes no other.
  synchronized void hangUp() {
    hungUp = true;
    BackEnd open = session;
    if (open != null) {
      open.stop();
    }
    try {
      while (session != null) {
        wait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Whether a ring has run in the latest session.
  boolean ran() {
    BackEnd last = circumstances.session;
    return last != null && last.ran;
  }

  /// Whether the latest session went on with rings that an earlier one had used.
  boolean resumed() {
    BackEnd last = circumstances.session;
    return last != null && last.resumed;
  }

  /// Whether a queue is started and enabled.
  boolean running() {
    return locked(
        open -> open.queues.stream().anyMatch(queue -> queue.started && queue.enabled), false);
  }

  /// The present session, or null.
  @Nullable BackEnd session() {
    return session;
  }

  /// Applies `action` with the session's lock held. It must not touch the guest's memory.
  <T> T locked(Function<BackEnd, T> action, T withoutSession) {
    BackEnd open = session;
    if (open == null) {
      return withoutSession;
    }
    synchronized (open) {
      return action.apply(open);
    }
  }

  /// Queues frames so that the device finds them all at once.
  void burst(List<Packet> packets) {
    locked(_ -> toGuest.addAll(packets), false);
  }

  /// Whether any of these features is negotiated, and not switched off.
  boolean has(long features) {
    return locked(_ -> (card.takes() & features) != 0, false);
  }

  /// The highest value among the running receive queues, or 0.
  int receive(ToIntFunction<QueueSide> value) {
    return highest(0, value);
  }

  /// The highest value among the running transmit queues, or 0.
  int transmit(ToIntFunction<QueueSide> value) {
    return highest(1, value);
  }

  private int highest(int parity, ToIntFunction<QueueSide> value) {
    return locked(
        open ->
            open.queues.stream()
                .filter(queue ->
                    queue.started && queue.index % 2 == parity && !open.control(queue.index))
                .mapToInt(value)
                .max()
                .orElse(0),
        0);
  }

  /// The longest frame, in bytes, that fits one receive buffer.
  int bufferRoom() {
    return receive(queue -> queue.bufferBytes) - card.headerBytes();
  }

  /// The longest frame, in bytes, for which the driver surely has buffers. Some drivers refill
  /// their ring only when it is half empty.
  int frameRoom() {
    int buffers = has(Bits.MRG_RXBUF) ? Math.max(1, receive(queue -> queue.mostBuffers) / 2) : 1;
    return Math.clamp((long) buffers * bufferRoom(), 60, 65_549);
  }

  /// The driver owes a notification on some queue.
  boolean kickDue() {
    return locked(
        open -> open.queues.stream().anyMatch(queue -> queue.started && queue.kicks.due()), false);
  }

  /// What the device sees of a guest that does not answer.
  String state() {
    String absent =
        sessions.get() > 0 ? "the front-end's session has ended" : "no front-end has connected";
    List<String> refusals = watch.refusals();
    return locked(this::queueState, absent)
        + (refusals.isEmpty() ? "" : "; the device refused: " + refusals.getLast());
  }

  private String queueState(BackEnd open) {
    if (!running()) {
      return "the front-end is connected, but no queue is running";
    }
    return "the device has used %d receive and %d transmit buffers%s"
        .formatted(
            receive(queue -> queue.completed),
            transmit(queue -> queue.completed),
            toGuest.isEmpty() ? "" : ", and waits for a receive buffer");
  }
}
