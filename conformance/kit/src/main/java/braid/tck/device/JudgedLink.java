package braid.tck.device;

import braid.kernel.LinuxException;
import braid.kernel.UnixListener;
import braid.kernel.UnixSocket;
import braid.tck.peer.WireHost;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// The device that a judged driver uses, with a host behind it. It serves one session after the
/// other on a thread of its own; any thread may ask for its state.
final class JudgedLink implements AutoCloseable {
  private static final int REPLIES_MAX = 1024;
  private static final long RECONNECT_MILLIS = 5;
  private static final long MAC = 0x0200_0000_0b01L;

  /// No version of the specification up to 1.4 defines it, so nobody may accept it.
  private static final long UNDEFINED = 1L << 45;

  private static final long OFFLOADS =
      Bits.CSUM
          | Bits.GUEST_CSUM
          | Bits.GUEST_TSO4
          | Bits.GUEST_TSO6
          | Bits.GUEST_ECN
          | Bits.GUEST_UFO
          | Bits.GUEST_USO4
          | Bits.GUEST_USO6
          | Bits.HOST_TSO4
          | Bits.HOST_TSO6
          | Bits.HOST_ECN
          | Bits.HOST_UFO
          | Bits.HOST_USO
          | Bits.MRG_RXBUF
          | Bits.GUEST_HDRLEN
          | Bits.RSS
          | Bits.CTRL_GUEST_OFFLOADS;

  final Watch watch = new Watch();
  final Conduct conduct = new Conduct();
  final NetCard card = new NetCard(MAC);
  final WireHost host;

  /// Frames that wait for receive buffers.
  final Queue<Packet> toGuest = new LinkedBlockingQueue<>();

  private final DriverJudge.Options options;
  private final Thread thread;
  private final @Nullable UnixListener listener;
  private volatile @Nullable BackEnd session;
  private volatile boolean wasConnected;
  private volatile boolean stop;

  JudgedLink(DriverJudge.Options options) {
    this.options = options;
    this.host = new WireHost(options.guest(), this::reply);
    conduct.without =
        (options.translated() ? 0 : Bits.ACCESS_PLATFORM)
            | (options.packed() ? 0 : Bits.PACKED)
            | (options.offloads() ? 0 : OFFLOADS);
    conduct.undefined = UNDEFINED;
    conduct.judges = true;
    conduct.kickMillis = 3L * options.patienceMillis();
    listener = options.connect() ? null : UnixListener.listen(options.socket());
    thread = Thread.ofPlatform().name("judge").start(this::serve);
  }

  private void reply(Packet packet) {
    if (toGuest.size() < REPLIES_MAX) {
      toGuest.add(packet);
    }
  }

  private @Nullable UnixSocket next() throws InterruptedException {
    UnixListener from = listener;
    if (from != null) {
      return from.accept();
    }
    while (!stop) {
      try {
        return UnixSocket.connect(options.socket());
      } catch (LinuxException e) {
        TimeUnit.MILLISECONDS.sleep(RECONNECT_MILLIS);
      }
    }
    return null;
  }

  private void serve() {
    try {
      for (UnixSocket socket = next(); socket != null; socket = stop ? null : next()) {
        toGuest.clear();
        card.reset();
        BackEnd.Around around = new BackEnd.Around(host::gets, toGuest, watch, conduct);
        try (BackEnd open = new BackEnd(socket, card, around)) {
          session = open;
          wasConnected = true;
          if (!stop) {
            open.run();
          }
        } finally {
          session = null;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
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
                .filter(
                    queue ->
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
        wasConnected ? "the front-end's session has ended" : "no front-end has connected";
    List<String> refusals = watch.refusals();
    return locked(this::queueState, absent)
        + (refusals.isEmpty() ? "" : "; the device refused: " + refusals.getLast());
  }

  private String queueState(BackEnd open) {
    if (open.queues.stream().noneMatch(queue -> queue.started && queue.enabled)) {
      return "the front-end is connected, but no queue is running";
    }
    return "the device has used %d receive and %d transmit buffers%s"
        .formatted(
            receive(queue -> queue.completed),
            transmit(queue -> queue.completed),
            toGuest.isEmpty() ? "" : ", and waits for a receive buffer");
  }

  @Override
  public void close() {
    stop = true;
    if (listener != null) {
      listener.close();
    }
    BackEnd open = session;
    if (open != null) {
      open.stop();
    }
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
