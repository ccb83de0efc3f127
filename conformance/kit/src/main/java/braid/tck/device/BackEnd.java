package braid.tck.device;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.Mapping;
import braid.kernel.MemFd;
import braid.kernel.socket.UnixSocket;
import braid.tck.wire.Bits;
import braid.tck.wire.MessageSocket;
import braid.tck.wire.Packet;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import braid.tck.wire.WireMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A session of the reference device: serves the front-end's messages. The rings have a thread of
/// their own ([RingPump]); both hold this object's lock while they work.
final class BackEnd implements AutoCloseable {
  static final long FEATURES =
      Bits.VERSION_1
          | Bits.PROTOCOL
          | Bits.CSUM
          | Bits.GUEST_CSUM
          | Bits.MTU
          | Bits.MAC
          | Bits.GUEST_TSO4
          | Bits.GUEST_TSO6
          | Bits.GUEST_ECN
          | Bits.GUEST_UFO
          | Bits.HOST_TSO4
          | Bits.HOST_TSO6
          | Bits.HOST_ECN
          | Bits.HOST_UFO
          | Bits.MRG_RXBUF
          | Bits.STATUS
          | Bits.CTRL_VQ
          | Bits.CTRL_RX
          | Bits.CTRL_VLAN
          | Bits.CTRL_RX_EXTRA
          | Bits.GUEST_ANNOUNCE
          | Bits.MQ
          | Bits.CTRL_MAC_ADDR
          | Bits.LOG_ALL
          | Bits.INDIRECT
          | Bits.EVENT_IDX
          | Bits.ACCESS_PLATFORM
          | Bits.PACKED
          | Bits.IN_ORDER
          | Bits.VQ_NOTF_COAL
          | Bits.NOTF_COAL
          | Bits.GUEST_USO4
          | Bits.GUEST_USO6
          | Bits.HOST_USO
          | Bits.RSS
          | Bits.CTRL_GUEST_OFFLOADS
          | Bits.GUEST_HDRLEN
          | Bits.SPEED_DUPLEX;

  private static final long PROTOCOL =
      Bits.P_MQ
          | Bits.P_LOG_SHMFD
          | Bits.P_RARP
          | Bits.P_REPLY_ACK
          | Bits.P_MTU
          | Bits.P_BACKEND_REQ
          | Bits.P_CONFIG
          | Bits.P_INFLIGHT
          | Bits.P_RESET_DEVICE
          | Bits.P_MEM_SLOTS
          | Bits.P_STATUS;

  private static final int PATIENCE_MILLIS = 1000;
  private static final int INFLIGHT_BYTES = 4096;

  final GuestMap memory = new GuestMap();
  final NetCard card;
  final List<QueueSide> queues = new ArrayList<>();
  final Consumer<Packet> wire;
  final Watch watch;
  final Conduct conduct;
  final RingPlaces places = new RingPlaces(this);
  private final MessageSocket socket;
  private final RingPump pump;
  long features;

  /// A ring has run in this session.
  volatile boolean ran;

  /// The first ring had been in use before the session, so the driver has not negotiated anew.
  volatile boolean resumed;

  @Nullable MessageSocket channel;
  private long protocol;
  private long status;
  private @Nullable Mapping log;

  private final StatusWatch statusWatch;

  /// A session's surroundings.
  ///
  /// @param wire    gets what the driver sends
  /// @param arrived has what the driver shall get
  /// @param watch   looks at how driver and front-end keep to the rules
  /// @param conduct how the device behaves
  record Around(Consumer<Packet> wire, Queue<Packet> arrived, Watch watch, Conduct conduct) {}

  BackEnd(UnixSocket connection, NetCard card, Around around) {
    this.socket = new MessageSocket(connection, PATIENCE_MILLIS);
    this.card = card;
    this.wire = around.wire;
    this.watch = around.watch;
    this.conduct = around.conduct;
    this.statusWatch = new StatusWatch(watch);
    for (int i = 0; i <= 2 * NetCard.PAIRS; i++) {
      queues.add(new QueueSide(i, watch));
    }
    pump = new RingPump(this, around.arrived);
  }

  /// Serves until the front-end goes or breaks a rule.
  void run() {
    try {
      while (!socket.hungUp() && !pump.ended()) {
        WireMessage message = socket.next();
        if (message != null) {
          try {
            answer(message);
          } finally {
            message.closeFds();
          }
        }
      }
    } catch (Breach | IllegalStateException | LinuxException | InternalError e) {
      // The session ends; an InternalError is memory that was taken away.
      watch.refused(e);
    }
  }

  /// Whether an acknowledgement is due. User-mode Linux wants one for the very message that agrees
  /// on them, so this is asked after a message was served.
  private boolean asked(WireMessage message) {
    return (message.flags() & Request.NEED_REPLY) != 0 && (protocol & Bits.P_REPLY_ACK) != 0;
  }

  private void answer(WireMessage message) {
    MessageRules.look(watch, message, features, protocol);
    statusWatch.look(message, status, features);
    Breach.unless((message.flags() & 7) == Request.VERSION, "flags of " + message);
    Reply reply;
    try {
      synchronized (this) {
        reply = serve(message);
        notifyAll();
      }
    } catch (Breach e) {
      if (!asked(message)) {
        throw e;
      }
      watch.refused(e);
      reply = new Reply(new PayloadBytes().u64(1).done(), List.of());
    }
    if (reply == null && asked(message)) {
      reply = new Reply(new PayloadBytes().u64(0).done(), List.of());
    }
    if (reply != null) {
      int flags = Request.VERSION | Request.REPLY;
      socket.send(message.request(), flags, reply.payload, reply.fds);
      reply.fds.forEach(Fd::close);
    }
  }

  /// A reply that a request has of its own.
  @SuppressWarnings("ArrayRecordComponent") // made for its bytes, never compared
  private record Reply(byte[] payload, List<Fd> fds) {
    static Reply u64(long value) {
      return new Reply(new PayloadBytes().u64(value).done(), List.of());
    }
  }

  private static void shape(WireMessage message, int bytes, int fds) {
    Breach.unless(message.size() == bytes && message.fds().size() == fds, message.toString());
  }

  private long offered() {
    return (FEATURES & ~conduct.without) | conduct.undefined;
  }

  /// Whether this is the index of the control queue.
  boolean control(int index) {
    boolean several = (features & (Bits.MQ | Bits.RSS)) != 0;
    return (features & Bits.CTRL_VQ) != 0 && index == (several ? 2 * NetCard.PAIRS : 2);
  }

  private QueueSide queue(long index) {
    watch.see(
        DriverRule.THERE_ARE_NO_MORE_QUEUES_THAN_ALLOWED,
        index < queues.size(),
        () -> "ring " + index);
    Breach.unless(index >= 0 && index < queues.size(), "ring " + index);
    QueueSide queue = queues.get((int) index);
    queue.start.told();
    return queue;
  }

  /// The status has DRIVER_OK, or the front-end tells none.
  boolean driverIsReady() {
    return status == 0 || (status & StatusWatch.DRIVER_OK) != 0;
  }

  private @Nullable Reply serve(WireMessage message) {
    return switch (message.request()) {
      case Request.GET_FEATURES -> number(message, offered());
      case Request.GET_PROTOCOL_FEATURES -> number(message, PROTOCOL);
      case Request.GET_QUEUE_NUM -> number(message, 2 * NetCard.PAIRS);
      case Request.GET_MAX_MEM_SLOTS -> number(message, GuestMap.REGIONS);
      case Request.GET_STATUS -> number(message, status);
      case Request.SET_VRING_NUM,
          Request.SET_VRING_ADDR,
          Request.SET_VRING_BASE,
          Request.GET_VRING_BASE,
          Request.SET_VRING_KICK,
          Request.SET_VRING_CALL,
          Request.SET_VRING_ERR,
          Request.SET_VRING_ENABLE ->
          ring(message);
      case Request.GET_CONFIG -> config(message);
      case Request.GET_INFLIGHT_FD -> inflight(message);
      case Request.IOTLB_MSG -> {
        shape(message, 32, 0);
        memory.translate(message.data());
        yield Reply.u64(0);
      }
      default -> {
        order(message);
        yield null;
      }
    };
  }

  private static Reply number(WireMessage message, long value) {
    shape(message, 0, 0);
    return Reply.u64(value);
  }

  private void order(WireMessage message) {
    switch (message.request()) {
      case Request.SET_FEATURES -> features(message);
      case Request.SET_PROTOCOL_FEATURES -> {
        shape(message, 8, 0);
        watch.must(
            DriverRule.ONLY_OFFERED_PROTOCOL_FEATURES_ARE_ACCEPTED,
            (message.u64() & ~PROTOCOL) == 0,
            message::toString);
        protocol = message.u64();
      }
      case Request.SET_OWNER, Request.RESET_OWNER -> shape(message, 0, 0);
      case Request.SET_MEM_TABLE -> {
        memory.replace(message);
        queues.forEach(QueueSide::forget);
      }
      case Request.ADD_MEM_REG -> {
        shape(message, 40, 1);
        // QEMU 7.2 adds and removes each region once for every queue pair.
        if (!conduct.judges || !memory.has(message.data())) {
          memory.add(message.data(), 8, message.fds().getFirst());
        }
      }
      case Request.REM_MEM_REG -> {
        Breach.unless(message.size() == 40, message.toString());
        if (!conduct.judges || memory.has(message.data())) {
          memory.remove(message.data());
        }
        queues.forEach(QueueSide::forget);
      }
      case Request.SET_LOG_BASE -> log(message);
      case Request.SET_BACKEND_REQ_FD -> channel(message);
      case Request.NET_SET_MTU -> {
        shape(message, 8, 0);
        Breach.unless(message.u64() >= 68 && message.u64() <= 65_535, "an MTU that is none");
        card.mtu((int) message.u64());
      }
      case Request.SEND_RARP -> {
        shape(message, 8, 0);
        wire.accept(Packet.of(Announcement.of(message.payload())));
      }
      case Request.SET_INFLIGHT_FD -> shape(message, inflightBytes(message), 1);
      case Request.RESET_DEVICE -> reset();
      case Request.SET_STATUS -> {
        shape(message, 8, 0);
        status = message.u64();
        if (status == 0) {
          reset();
        }
      }
      default -> throw new Breach(message.toString());
    }
  }

  private void reset() {
    status = 0;
    card.reset();
    memory.forgetTranslations();
    for (QueueSide queue : queues) {
      queue.stop();
      queue.close();
      queue.addressed = false;
      queue.enabled = false;
    }
  }

  private void features(WireMessage message) {
    shape(message, 8, 0);
    watch.negotiate(message.u64(), protocol);
    boolean config = (protocol & Bits.P_CONFIG) != 0;
    MessageRules.accepted(watch, offered(), conduct.undefined, message.u64(), config);
    Breach.unless((message.u64() & ~offered()) == 0, "features that are not offered");
    features = message.u64();
    card.features(features);
    if ((features & Bits.PROTOCOL) == 0) {
      queues.forEach(queue -> queue.enabled = true);
    }
    memory.log((features & Bits.LOG_ALL) == 0 || log == null ? null : log.segment());
  }

  private void log(WireMessage message) {
    shape(message, 16, 1);
    long offset = message.data().getLong(8);
    long size = message.u64();
    Fd file = message.fds().getFirst();
    boolean possible =
        (protocol & Bits.P_LOG_SHMFD) != 0
            && size > 0
            && offset >= 0
            && offset % INFLIGHT_BYTES == 0
            && offset + size <= file.size();
    Breach.unless(possible, "a log of " + size + " bytes");
    memory.log(null);
    if (log != null) {
      log.close();
    }
    log = Mapping.shared(file, offset, size);
    memory.log((features & Bits.LOG_ALL) == 0 ? null : log.segment());
  }

  private void channel(WireMessage message) {
    shape(message, 0, 1);
    Breach.unless(UnixSocket.isUnixStream(message.fds().getFirst()), "no socket");
    if (channel != null) {
      channel.close();
    }
    channel =
        new MessageSocket(UnixSocket.of(message.fds().getFirst().duplicate()), PATIENCE_MILLIS);
  }

  private Reply config(WireMessage message) {
    Breach.unless(message.size() >= 12, message.toString());
    byte[] all = card.config();
    long offset = message.u32(0);
    long size = message.u32(4);
    Breach.unless(offset + size <= all.length && message.size() == 12 + size, message.toString());
    card.read(offset, size);
    byte[] reply = message.payload().clone();
    System.arraycopy(all, (int) offset, reply, 12, (int) size);
    return new Reply(reply, List.of());
  }

  /// The description has 20 bytes, which C pads to 24.
  private static int inflightBytes(WireMessage message) {
    return message.size() == 20 ? 20 : 24;
  }

  /// Nothing is ever in flight between two messages, so there is nothing to note in it.
  private static Reply inflight(WireMessage message) {
    shape(message, inflightBytes(message), 0);
    MemFd file = MemFd.create("braid-tck-inflight", INFLIGHT_BYTES);
    message.data().putLong(0, INFLIGHT_BYTES).putLong(8, 0);
    return new Reply(message.payload(), List.of(file.fd()));
  }

  private @Nullable Reply ring(WireMessage message) {
    int request = message.request();
    if (request == Request.SET_VRING_KICK
        || request == Request.SET_VRING_CALL
        || request == Request.SET_VRING_ERR) {
      notifications(message);
      return null;
    }
    shape(message, request == Request.SET_VRING_ADDR ? 40 : 8, 0);
    QueueSide queue = queue(message.u32(0));
    long value = message.u32(4);
    switch (request) {
      case Request.SET_VRING_NUM -> {
        boolean power = Long.bitCount(value) == 1 || (features & Bits.PACKED) != 0;
        DriverRule rule =
            places.packed()
                ? DriverRule.A_PACKED_RINGS_SIZE_IS_NOT_0
                : DriverRule.A_SPLIT_RINGS_SIZE_IS_A_POWER_OF_2;
        watch.must(rule, value > 0 && value <= 32_768 && power, () -> "a queue of " + value);
        queue.size = (int) value;
      }
      case Request.SET_VRING_BASE -> {
        Breach.unless(value <= 0xffff || (features & Bits.PACKED) != 0, "base " + value);
        queue.forget();
        queue.base = value;
        conduct.starts.addAndGet(queue.index == 0 ? 1 : 0);
        queue.completed = places.packed() ? 0 : (int) value;
        if (places.packed() && !(value == 0 && queue.stoppedAtZero)) {
          watch.see(
              DriverRule.A_PACKED_RING_BEGINS_WITH_ITS_WRAP_COUNTERS,
              value != 0 && value != 0x8000,
              () -> "base 0x%x, not 0x80008000, before the first round".formatted(value));
          // What such a front-end means.
          queue.base = value == 0 || value == 0x8000 ? 0x8000_8000L : value;
        }
      }
      case Request.SET_VRING_ENABLE -> {
        Breach.unless(value <= 1, "enabled by " + value);
        queue.enabled = value == 1;
      }
      case Request.SET_VRING_ADDR -> places.address(queue, message.data());
      default -> {
        long base = queue.stop();
        if (queues.stream().noneMatch(other -> other.started)) {
          memory.forgetTranslations();
        }
        return new Reply(new PayloadBytes().u32(queue.index).u32(base).done(), List.of());
      }
    }
    return null;
  }

  private void notifications(WireMessage message) {
    boolean none = (message.u64() & Request.NO_FD) != 0;
    shape(message, 8, none ? 0 : 1);
    QueueSide queue = queue(message.u64() & ~Request.NO_FD);
    Fd fd = none ? null : message.fds().getFirst();
    if (message.request() == Request.SET_VRING_KICK) {
      queue.kick(fd);
      // A judged front-end first gets the time to kick, which StartWatch looks for.
      if (!conduct.judges) {
        queue.again();
      }
    } else if (message.request() == Request.SET_VRING_CALL) {
      queue.call(fd);
    } else {
      Breach.unless(fd == null || fd.isEventFd(), "an eventfd for errors");
    }
  }

  /// The driver has accepted all of `needed`, and the front-end passes changes of the configuration
  /// on to it.
  synchronized boolean canChange(long needed) {
    return channel != null && (features & needed) == needed && (protocol & Bits.P_CONFIG) != 0;
  }

  /// Changes the configuration space and says so. The message goes without the lock, because the
  /// front-end may read the configuration before it answers.
  void change(Runnable change) {
    MessageSocket to;
    boolean asked;
    synchronized (this) {
      change.run();
      to = channel;
      asked = (protocol & Bits.P_REPLY_ACK) != 0;
    }
    if (to != null) {
      int flags = Request.VERSION | (asked ? Request.NEED_REPLY : 0);
      to.send(2, flags, new byte[0], List.of());
    }
    if (to != null && asked) {
      WireMessage answer = to.receive();
      watch.see(
          DriverRule.A_CONFIGURATION_CHANGE_IS_ACKNOWLEDGED, answer != null, () -> "no answer");
    }
  }

  /// Ends [#run]; any thread.
  void stop() {
    socket.shutdown();
  }

  @Override
  public void close() {
    pump.close();
    socket.close();
    if (channel != null) {
      channel.close();
    }
    queues.forEach(QueueSide::close);
    memory.close();
    if (log != null) {
      log.close();
    }
  }
}
