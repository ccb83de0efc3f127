package braid.guest;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.socket.UnixSocket;
import braid.port.thread.Threads;
import braid.virtio.DeviceStatus;
import braid.virtio.Feature;
import braid.virtio.ProtocolException;
import braid.virtio.net.NetConfig;
import braid.virtio.ring.RingAreas;
import braid.virtio.vhostuser.BackendMessage;
import braid.virtio.vhostuser.FrontendMessage;
import braid.virtio.vhostuser.MemoryRegion;
import braid.virtio.vhostuser.ProtocolFeature;
import braid.virtio.vhostuser.VhostUserCodec;
import braid.virtio.vhostuser.VhostUserHeader;
import braid.virtio.vhostuser.VhostUserReply;
import braid.virtio.vhostuser.VhostUserRequest;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One vhost-user connection, seen from the front-end: sends requests, and waits for the answer to
/// each.
///
/// A thread reads the socket, so that the end of the connection is noticed at once and not at the
/// next request. Another thread reads requests of the back-end (BACKEND_REQ).
///
/// With REPLY_ACK every request is acknowledged: a back-end reports what it cannot do, and settings
/// are in force when the call returns.
///
/// After a request has failed, only [#hangUp] and [#close] may follow: a late answer would be taken
/// for that to the next request.
///
/// **Thread**: the connector of [VhostUserTransport]; [#close] and [#ended] from any.
final class VhostUserChannel implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(VhostUserChannel.class);

  private static final long WANTED =
      ProtocolFeature.of(
          ProtocolFeature.MQ,
          ProtocolFeature.REPLY_ACK,
          ProtocolFeature.BACKEND_REQ,
          ProtocolFeature.CONFIG,
          ProtocolFeature.STATUS);

  /// MAC, status, pairs, MTU.
  private static final int BASIC_CONFIG_BYTES = 12;

  /// Up to the hash types of RSS.
  private static final int RSS_CONFIG_BYTES = 24;

  private record Answer(VhostUserHeader header, ByteBuffer payload) {}

  private final UnixSocket socket;
  private final Runnable configChanged;
  private final Runnable onEnd;
  private final BlockingQueue<Answer> answers = new LinkedBlockingQueue<>(1);
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile @Nullable UnixSocket backendRequests;
  private long features;
  private long protocol;

  /// @param socket        closed by this
  /// @param configChanged run on a thread of this when the back-end reports a change
  /// @param onEnd         run on a thread of this once it has [#ended]
  VhostUserChannel(UnixSocket socket, Runnable configChanged, Runnable onEnd) {
    this.onEnd = onEnd;
    this.socket = socket;
    this.configChanged = configChanged;
  }

  /// Starts to read.
  void open() {
    start("vhost-user replies", this::readAnswers);
  }

  private static void start(String name, Runnable body) {
    Threads.daemon(name, body).start();
  }

  private void readAnswers() {
    try {
      if (!readUntilEnd()) {
        socket.endOutput();
        discardUntilEnd();
      }
    } catch (LinuxException | IllegalStateException e) {
      LOG.debug("vhost-user connection ends: {}", e.getMessage());
    } finally {
      ended.countDown();
      onEnd.run();
    }
  }

  /// Returns false when the back-end has sent something else than one answer for each request.
  private boolean readUntilEnd() {
    try {
      Answer answer = read(socket);
      while (answer != null && answers.offer(answer)) {
        answer = read(socket);
      }
      return answer == null;
    } catch (ProtocolException e) {
      LOG.debug("vhost-user connection is broken: {}", e.getMessage());
      return false;
    }
  }

  private void discardUntilEnd() {
    List<Fd> fds = new ArrayList<>();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = arena.allocate(VhostUserHeader.BYTES);
      while (socket.receive(bytes, fds) != UnixSocket.END) {
        fds.forEach(Fd::close);
        fds.clear();
      }
    }
  }

  /// The next message, null at the end. Descriptors that came along are closed: no reply to us has
  /// any.
  private static @Nullable Answer read(UnixSocket from) throws ProtocolException {
    List<Fd> fds = new ArrayList<>();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment head = arena.allocate(VhostUserHeader.BYTES);
      if (from.receiveFully(head, fds) < VhostUserHeader.BYTES) {
        return null;
      }
      VhostUserHeader header = VhostUserHeader.parse(ByteBuffer.wrap(bytes(head)));
      if (header.size() == 0) {
        return new Answer(header, ByteBuffer.allocate(0));
      }
      MemorySegment body = arena.allocate(header.size());
      if (from.receiveFully(body, fds) < header.size()) {
        return null;
      }
      return new Answer(header, ByteBuffer.wrap(bytes(body)));
    } finally {
      fds.forEach(Fd::close);
    }
  }

  private static byte[] bytes(MemorySegment segment) {
    return segment.toArray(ValueLayout.JAVA_BYTE);
  }

  /// Whether the back-end has closed the connection, or [#close] has.
  boolean ended() {
    return ended.getCount() == 0;
  }

  /// Ends our side, and waits without limit until the back-end has ended its own.
  void hangUp() {
    socket.endOutput();
    boolean interrupted = false;
    while (true) {
      try {
        ended.await();
        break;
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  // Requests

  private VhostUserReply ask(FrontendMessage message) throws ProtocolException {
    send(message, List.of(), false);
    return answerTo(message.request());
  }

  private long askNumber(FrontendMessage message) throws ProtocolException {
    return ask(message) instanceof VhostUserReply.U64 number ? number.value() : 0;
  }

  private void tell(FrontendMessage message, Fd... fds) throws ProtocolException {
    boolean acknowledged = ProtocolFeature.REPLY_ACK.in(protocol);
    send(message, List.of(fds), acknowledged);
    if (acknowledged
        && answerTo(message.request()) instanceof VhostUserReply.U64 result
        && result.value() != 0) {
      throw new TransportException("the back-end refuses " + message);
    }
  }

  private void send(FrontendMessage message, List<Fd> fds, boolean needReply) {
    try (Arena arena = Arena.ofConfined()) {
      byte[] bytes = VhostUserCodec.encode(message, needReply);
      socket.send(arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes), fds);
    }
  }

  private VhostUserReply answerTo(VhostUserRequest request) throws ProtocolException {
    long end = VhostUserTransport.ANSWER.toNanos();
    try {
      for (long waited = 0; waited < end; waited += 10_000_000) {
        Answer answer = answers.poll(10, TimeUnit.MILLISECONDS);
        if (answer != null) {
          return VhostUserCodec.reply(request, answer.header, answer.payload);
        }
        if (ended() && answers.isEmpty()) {
          throw new TransportException("the back-end hung up instead of answering " + request);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransportException("interrupted while waiting for an answer to " + request, e);
    }
    throw new TransportException("the back-end does not answer " + request);
  }

  /// Agrees on features of the connection and takes the device.
  void negotiate() throws ProtocolException {
    features = askNumber(new FrontendMessage.GetFeatures());
    if (Feature.PROTOCOL_FEATURES.in(features)) {
      long offered = askNumber(new FrontendMessage.GetProtocolFeatures());
      long chosen = offered & WANTED;
      tell(new FrontendMessage.SetProtocolFeatures(chosen));
      protocol = chosen;
    }
    tell(new FrontendMessage.SetOwner());
    if (ProtocolFeature.BACKEND_REQ.in(protocol)) {
      List<UnixSocket> pair = UnixSocket.pair();
      try (UnixSocket theirs = pair.get(1)) {
        UnixSocket ours = pair.get(0);
        backendRequests = ours;
        tell(new FrontendMessage.SetBackendReqFd(), theirs.fd());
        start("vhost-user requests", () -> readRequests(ours));
      }
    }
  }

  /// Feature bits that the back-end offers, without the one for the connection itself.
  long features() {
    return features & ~Feature.PROTOCOL_FEATURES.mask();
  }

  /// The back-end has the configuration space.
  boolean hasConfig() {
    return ProtocolFeature.CONFIG.in(protocol);
  }

  /// The back-end may be given more than one pair of rings.
  boolean hasMultiqueue() {
    return ProtocolFeature.MQ.in(protocol);
  }

  /// The configuration as the back-end has it. Only fields that its features imply are asked for.
  NetConfig config(long offered) throws ProtocolException {
    int bytes =
        Feature.RSS.in(offered)
            ? RSS_CONFIG_BYTES
            : Feature.SPEED_DUPLEX.in(offered) ? NetConfig.DUPLEX + 1 : BASIC_CONFIG_BYTES;
    VhostUserReply reply = ask(new FrontendMessage.GetConfig(0, bytes, 0));
    if (reply instanceof VhostUserReply.Config config) {
      return NetConfig.parse(config.bytes().toArray(), offered);
    }
    throw new ProtocolException("Virtio device config space", "the back-end refuses GET_CONFIG");
  }

  /// Sends the features that the driver accepted, without those that the front-end handles itself.
  void setFeatures(long taken) throws ProtocolException {
    long bits = taken & features;
    long connection = features & Feature.PROTOCOL_FEATURES.mask();
    tell(new FrontendMessage.SetFeatures(bits | connection));
    if (ProtocolFeature.STATUS.in(protocol)) {
      tell(new FrontendMessage.SetStatus(DeviceStatus.FEATURES_OK.bits()));
    }
  }

  /// Sends the DMA memory as the whole memory table.
  void setMemory(DmaMemory memory) throws ProtocolException {
    long bytes = memory.memory().byteSize();
    long user = memory.memory().address();
    MemoryRegion region = new MemoryRegion(DmaMemory.IOVA, bytes, user, 0);
    tell(new FrontendMessage.SetMemTable(List.of(region)), memory.file());
  }

  /// Sends a ring's place, in addresses of this process, and its eventfds.
  void setQueue(int queue, RingAreas ring, Fd kick, Fd call) throws ProtocolException {
    tell(new FrontendMessage.SetVringNum(queue, ring.size()));
    tell(new FrontendMessage.SetVringBase(queue, ring.format().toldBase(ring.format().firstBase)));
    tell(
        new FrontendMessage.SetVringAddr(
            queue,
            0,
            ring.descriptorArea().address(),
            ring.deviceArea().address(),
            ring.driverArea().address(),
            0));
    tell(new FrontendMessage.SetVringCall(queue, true), call);
    tell(new FrontendMessage.SetVringKick(queue, true), kick);
  }

  /// Lets the rings run. Which pairs are in use is up to the back-end's control queue.
  void enable(int queues, int status) throws ProtocolException {
    if (Feature.PROTOCOL_FEATURES.in(features)) {
      for (int i = 0; i < queues; i++) {
        tell(new FrontendMessage.SetVringEnable(i, true));
      }
    }
    if (ProtocolFeature.STATUS.in(protocol)) {
      tell(new FrontendMessage.SetStatus(status));
    }
  }

  /// Stops the rings; on return the back-end no longer uses the memory.
  void stop(int queues) throws ProtocolException {
    for (int i = 0; i < queues; i++) {
      ask(new FrontendMessage.GetVringBase(i));
    }
    if (ProtocolFeature.STATUS.in(protocol)) {
      tell(new FrontendMessage.SetStatus(0));
    }
  }

  // Requests of the back-end

  private void readRequests(UnixSocket from) {
    try {
      Answer request = read(from);
      while (request != null) {
        serve(from, request);
        request = read(from);
      }
    } catch (ProtocolException | LinuxException | IllegalStateException e) {
      LOG.debug("vhost-user back-end requests end: {}", e.getMessage());
    }
  }

  private void serve(UnixSocket from, Answer request) throws ProtocolException {
    VhostUserHeader header = request.header;
    BackendMessage message = VhostUserCodec.backend(header, request.payload, 0);
    boolean served = message instanceof BackendMessage.ConfigChange;
    if (header.needsReply()) {
      byte[] ack = VhostUserCodec.encodeReply(message.request(), VhostUserReply.ack(served));
      try (Arena arena = Arena.ofConfined()) {
        from.send(arena.allocateFrom(ValueLayout.JAVA_BYTE, ack), List.of());
      }
    }
    if (served) {
      configChanged.run();
    }
  }

  @Override
  public void close() {
    socket.shutdown();
    socket.close();
    UnixSocket requests = backendRequests;
    if (requests != null) {
      requests.shutdown();
      requests.close();
    }
  }
}
