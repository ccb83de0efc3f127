package braid.host.session;

import braid.host.NetDevice;
import braid.host.PortListener;
import braid.host.memory.GuestMemory;
import braid.kernel.Fd;
import braid.kernel.process.PageFaults;
import braid.kernel.socket.UnixSocket;
import braid.port.Clock;
import braid.virtio.DeviceStatus;
import braid.virtio.Feature;
import braid.virtio.Features;
import braid.virtio.ProtocolException;
import braid.virtio.vhostuser.BackendMessage;
import braid.virtio.vhostuser.FrontendMessage;
import braid.virtio.vhostuser.FrontendMessage.*;
import braid.virtio.vhostuser.IotlbEntry;
import braid.virtio.vhostuser.Octets;
import braid.virtio.vhostuser.ProtocolFeature;
import braid.virtio.vhostuser.VhostUserCodec;
import braid.virtio.vhostuser.VhostUserHeader;
import braid.virtio.vhostuser.VhostUserReply;
import braid.virtio.vhostuser.VhostUserRequest;
import java.lang.foreign.MemorySegment;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One front-end's connection: the vhost-user protocol from its first message to the end of the
/// stream. The next connection starts from nothing.
///
/// **Theory of operation.** Each message is read whole, checked by the codec against the table of
/// all requests, and served by the one switch in [#serve]; one place replies. Three answers are
/// possible to a request we cannot do: the reply that this request has for failure, a non-zero
/// acknowledgement if one was asked for, or the end of the connection.
///
/// **What front-ends do** without a word in the specification: QEMU enables rings before they exist
/// and sets the call descriptor twice; user-mode Linux sends SET_FEATURES a second time without
/// PROTOCOL_FEATURES and then never enables a ring; a migration's destination sets protocol
/// features without asking for them. All of this is accepted.
///
/// **Features.** ACCESS_PLATFORM is offered only after the front-end has accepted REPLY_ACK and
/// BACKEND_REQ, without which there is no IOTLB: a front-end that reads the features for its guest
/// before that does not see it. STATUS, SPEED_DUPLEX, CTRL_VQ and what depends on it are withdrawn
/// when the front-end does not accept CONFIG. GUEST_ANNOUNCE stays: QEMU serves it itself, but
/// only if we offer it. Drivers without VERSION_1 are served too, as little-endian.
///
/// **Thread**: its server's control thread; [#hangUp] and [#configChanged] any; the
/// [PortListener] methods the worker.
public final class VhostUserSession implements PortListener, AutoCloseable {
  /// The protocol features that we offer.
  public static final long PROTOCOL =
      (PageFaults.allowed() ? ProtocolFeature.of(ProtocolFeature.PAGEFAULT) : 0)
          | ProtocolFeature.of(
              ProtocolFeature.MQ,
              ProtocolFeature.RARP,
              ProtocolFeature.LOG_SHMFD,
              ProtocolFeature.REPLY_ACK,
              ProtocolFeature.NET_MTU,
              ProtocolFeature.BACKEND_REQ,
              ProtocolFeature.CONFIG,
              ProtocolFeature.INFLIGHT_SHMFD,
              ProtocolFeature.RESET_DEVICE,
              ProtocolFeature.CONFIGURE_MEM_SLOTS,
              ProtocolFeature.STATUS);

  /// Requests whose failure leaves everything as it was, so that a refusal is enough.
  private static final Set<VhostUserRequest> REFUSABLE =
      EnumSet.of(
          VhostUserRequest.SET_MEM_TABLE,
          VhostUserRequest.SET_LOG_BASE,
          VhostUserRequest.ADD_MEM_REG,
          VhostUserRequest.REM_MEM_REG,
          VhostUserRequest.IOTLB_MSG,
          VhostUserRequest.SET_INFLIGHT_FD,
          VhostUserRequest.NET_SET_MTU,
          VhostUserRequest.SET_CONFIG,
          VhostUserRequest.GET_CONFIG);

  private final String name;
  private final FrontEndStream stream;
  private final Owner owner;
  private final GuestRings rings;
  private final Postcopy postcopy;
  private final InflightBuffer inflight;
  private final ConfigSpace config;
  private final RestoreWatch restore;
  private long offeredEver;
  private long protocolFeatures;
  private boolean protocolSet;
  private int status;

  /// Descriptors that go with the next reply; they stay whose they are.
  private List<Fd> enclosed = List.of();

  private volatile boolean needsReset;
  private volatile boolean announces;
  private volatile @Nullable BackendChannel channel;
  private volatile boolean takesConfig;

  /// A session that begins now, or goes on here.
  VhostUserSession(String name, FrontEndStream stream, GuestRings rings, Owner owner, Clock clock) {
    this.restore = new RestoreWatch(clock);
    this.name = name;
    this.stream = stream;
    this.rings = rings;
    this.postcopy = new Postcopy(owner.fetchers(), rings);
    this.owner = owner;
    this.inflight = new InflightBuffer(rings.device());
    this.config = new ConfigSpace(owner);
  }

  /// Serves until the front-end hangs up.
  ///
  /// @throws ProtocolException when it does what the protocol does not allow
  void run() throws ProtocolException {
    stream.whenTakenOver(this::takenOver);
    rings.lock().lock();
    try {
      rings.vrings().open();
    } finally {
      rings.lock().unlock();
    }
    try {
      for (VhostUserHeader header = stream.next(); header != null; header = stream.next()) {
        handle(header, stream.payload(), stream.fds());
      }
    } finally {
      stream.abandonDeparture();
    }
  }

  private void handle(VhostUserHeader header, MemorySegment payload, List<Fd> fds)
      throws ProtocolException {
    boolean ackAsked = header.needsReply() && ProtocolFeature.REPLY_ACK.in(protocolFeatures);
    if (header.isReply()) {
      throw new ProtocolException("Header", "request " + header.id() + " has the reply flag");
    }
    Optional<VhostUserRequest> known = header.request(VhostUserRequest.Side.FRONT_END);
    if (known.isEmpty()) {
      refuse(null, header.id(), VhostUserRequest.unknown(ackAsked), "is not known");
      return;
    }
    VhostUserRequest request = known.get();
    if (!request.allowed(PROTOCOL, protocolFeatures)) {
      refuse(request, header.id(), request.refusal(ackAsked), "needs a protocol feature");
      return;
    }
    if (postcopy.confirms(request, header.size())) {
      return;
    }
    FrontendMessage message = VhostUserCodec.frontend(header, payload.asByteBuffer(), fds.size());
    VhostUserReply reply;
    try {
      reply = carryOut(message, fds);
    } catch (Refused e) {
      refuse(request, header.id(), request.refusal(ackAsked), "is not served");
      return;
    } catch (ProtocolException e) {
      if (!REFUSABLE.contains(request)) {
        throw e;
      }
      refuse(request, header.id(), request.refusal(ackAsked), String.valueOf(e.getMessage()));
      return;
    }
    if (reply != null) {
      reply(header.id(), reply);
    } else if (header.needsReply() && ProtocolFeature.REPLY_ACK.in(protocolFeatures)) {
      // Checked again: Linux's virtio_uml wants an acknowledgement even of the request that turns
      // REPLY_ACK on.
      reply(header.id(), VhostUserReply.ack(true));
    }
  }

  private void refuse(
      @Nullable VhostUserRequest request, int id, VhostUserRequest.Refusal how, String why)
      throws ProtocolException {
    String what = (request == null ? "request " + id : request.toString()) + " " + why;
    switch (how) {
      case VhostUserRequest.Refusal.Answer(VhostUserReply reply) -> {
        owner.refused(what);
        reply(id, reply);
      }
      case VhostUserRequest.Refusal.Ignore() -> {}
      case VhostUserRequest.Refusal.Close() -> throw new ProtocolException("Communication", what);
    }
  }

  private void reply(int id, VhostUserReply reply) throws ProtocolException {
    stream.send(VhostUserCodec.encodeReply(id, reply), enclosed);
    enclosed = List.of();
  }

  /// While no queue moves to another worker.
  private @Nullable VhostUserReply carryOut(FrontendMessage message, List<Fd> fds)
      throws ProtocolException, Refused {
    rings.lock().lock();
    try {
      restore.saw(message);
      return serve(message, fds);
    } finally {
      rings.lock().unlock();
    }
  }

  /// Carries out a message.
  ///
  /// @param fds what came with it; what is kept is taken out, the rest is closed
  /// @return the reply that this request always has; null when it has none
  private @Nullable VhostUserReply serve(FrontendMessage message, List<Fd> fds)
      throws ProtocolException, Refused {
    VhostUserReply reply = null;
    switch (message) {
      case GetFeatures() -> reply = new VhostUserReply.U64(offer());
      case SetFeatures(long features) -> setFeatures(features);
      case GetProtocolFeatures() -> reply = new VhostUserReply.U64(PROTOCOL);
      case SetProtocolFeatures(long features) -> setProtocolFeatures(features);
      // cloud-hypervisor compares it with its queues; QEMU with its pairs, which are fewer.
      case GetQueueNum() -> reply = new VhostUserReply.U64(2L * pairsMax());
      case GetMaxMemSlots() -> reply = new VhostUserReply.U64(GuestMemory.SLOTS_MAX);
      // SET_OWNER needs no action; RESET_OWNER is deprecated and best ignored.
      case SetOwner(), ResetOwner() -> {}
      case SetMemTable _, AddMemReg _ -> reply = postcopy.memory(message, fds);
      case FrontendMessage.AboutMigration about -> reply = serveMigration(about, fds);
      case RemMemReg(var region) -> rings.removeRegion(region);
      case FrontendMessage.AboutRing about -> reply = serveRing(about, fds);
      case NetSetMtu(int bytes) -> {
        config.mtu(bytes);
        rings.mtu(bytes);
        configChanged();
      }
      case GetInflightFd(int queues, int queueSize) -> {
        enclosed = List.of(inflight.make());
        reply = InflightBuffer.describe(queues, queueSize);
      }
      case SetInflightFd buffer -> inflight.use(buffer, fds);
      case SetBackendReqFd() -> setChannel(fds);
      case IotlbMsg(IotlbEntry entry) -> {
        iotlb(entry);
        reply = VhostUserReply.ack(true);
      }
      case GetConfig(int offset, int size, int flags) -> reply = config.read(offset, size, flags);
      case SetConfig(int offset, int flags, Octets bytes) ->
          throw new ProtocolException(
              "VHOST_USER_SET_CONFIG",
              bytes.size() + " bytes at " + offset + ", flags " + flags + ": read-only");
      case ResetDevice() -> {
        setStatus(0);
        rings.reset();
      }
      case SetStatus(int bits) -> setStatus(bits);
      case GetStatus() ->
          reply = new VhostUserReply.U64(status | (needsReset ? DeviceStatus.NEEDS_RESET : 0));
      case SendRarp(long mac) -> rings.device().part(0).run(part -> part.pair(0).announce(mac));
      case SetLogFd _,
          SetVringEndian _,
          CreateCryptoSession _,
          CloseCryptoSession _,
          GpuSetSocket _,
          VringKick _,
          GetSharedObject _,
          SetDeviceStateFd _,
          CheckDeviceState _,
          GetShmemConfig _ ->
          throw new Refused();
    }
    return reply;
  }

  private @Nullable VhostUserReply serveMigration(
      FrontendMessage.AboutMigration message, List<Fd> fds) throws ProtocolException {
    switch (message) {
      case SetLogBase(long size, long offset) -> rings.log(fds, size, offset);
      case PostcopyAdvise() -> {
        enclosed = List.of(postcopy.advise());
        return new VhostUserReply.Empty();
      }
      case PostcopyListen() -> {
        postcopy.listen();
        return null;
      }
      case PostcopyEnd() -> postcopy.close();
    }
    return VhostUserReply.ack(true);
  }

  private @Nullable VhostUserReply serveRing(FrontendMessage.AboutRing message, List<Fd> fds)
      throws ProtocolException {
    String clause = "VHOST_USER_" + message.request();
    Vring ring = rings.vrings().ring(message.index(), clause);
    switch (message) {
      case SetVringNum(_, int num) -> ring.size(num, rings.format());
      case SetVringAddr(_, _, long descriptor, long used, long available, _) ->
          rings.addresses(ring, descriptor, available, used);
      case SetVringBase(_, int base) -> ring.base(base, rings.format());
      case GetVringBase(int index) -> {
        return new VhostUserReply.VringBase(index, rings.base(ring));
      }
      case SetVringKick(_, boolean hasFd) -> {
        postcopy.require(ring);
        if (stream.replayed()) {
          rings.expectTranslations();
        }
        rings.kick(ring, PeerFds.eventFd(fds, hasFd, clause));
      }
      case SetVringCall(_, boolean hasFd) -> rings.call(ring, PeerFds.doorbell(fds, hasFd, clause));
      case SetVringErr(_, boolean hasFd) -> rings.error(ring, PeerFds.doorbell(fds, hasFd, clause));
      case SetVringEnable(_, boolean on) -> rings.enable(ring, on);
    }
    return null;
  }

  private int pairsMax() {
    return rings.vrings().frontEndChooses() ? NetDevice.PAIRS_MAX : owner.device().pairs();
  }

  private long cardFeatures() {
    return owner.device().features() | (rings.vrings().frontEndChooses() ? Feature.MQ.mask() : 0);
  }

  private long offer() {
    long offer = cardFeatures();
    boolean iotlb =
        ProtocolFeature.REPLY_ACK.in(protocolFeatures)
            && ProtocolFeature.BACKEND_REQ.in(protocolFeatures);
    if (!iotlb) {
      offer &= ~Feature.ACCESS_PLATFORM.mask();
    }
    if (protocolSet && !ProtocolFeature.CONFIG.in(protocolFeatures)) {
      offer &= ~NetDevice.NEED_CONFIG | Feature.GUEST_ANNOUNCE.mask();
    }
    offeredEver |= offer;
    return offer;
  }

  /// The driver's status; NEEDS_RESET in it is ours, and ends with a reset (VIRTIO 2.1.2).
  private void setStatus(int bits) throws ProtocolException {
    status = bits & ~DeviceStatus.NEEDS_RESET;
    if (bits == 0) {
      needsReset = false;
      rings.stopAll();
      newDriver();
    }
    serveDriver();
  }

  /// The device is reset: nothing is set through the control queue any more.
  private void newDriver() {
    config.announcing(false);
    rings.newDriver(owner.device().mac());
    if (!stream.replayed()) {
      rings.forgetInheritedOrders();
    }
  }

  /// With STATUS negotiated no buffer is touched before DRIVER_OK (VIRTIO 3.1.1).
  private void serveDriver() throws ProtocolException {
    rings.serve(
        !ProtocolFeature.STATUS.in(protocolFeatures) || (status & DeviceStatus.DRIVER_OK_BIT) != 0);
  }

  private void setFeatures(long acked) throws ProtocolException {
    long offered = offeredEver == 0 ? cardFeatures() : offeredEver;
    // QEMU serves the control queue itself and still passes on GUEST_ANNOUNCE and MQ, which then
    // are not for us: it enables the pairs that the guest wants.
    long ours =
        Feature.CTRL_VQ.in(acked) ? acked : acked & ~(NetDevice.NEED_CONTROL | Feature.MQ.mask());
    Features.check(offered, ours);
    announces = Feature.GUEST_ANNOUNCE.in(ours);
    takesConfig =
        Feature.STATUS.in(ours)
            && ProtocolFeature.CONFIG.in(protocolFeatures)
            && ProtocolFeature.BACKEND_REQ.in(protocolFeatures);
    if (!ProtocolFeature.STATUS.in(protocolFeatures) && !rings.logs(ours)) {
      // A reset shows only by what follows it.
      newDriver();
    }
    postcopy.negotiated(ours);
    rings.features(ours);
    reportMissedChange();
  }

  private void setProtocolFeatures(long acked) throws ProtocolException {
    ProtocolFeature.check(PROTOCOL, acked);
    protocolFeatures = acked;
    protocolSet = true;
    // A front-end that reads our configuration space finds the number of pairs there.
    rings
        .vrings()
        .frontEndChooses(
            owner.automaticPairs()
                && ProtocolFeature.MQ.in(acked)
                && !ProtocolFeature.CONFIG.in(acked));
    serveDriver();
  }

  private void setChannel(List<Fd> fds) throws ProtocolException {
    BackendChannel before = channel;
    channel = new BackendChannel(name, UnixSocket.of(PeerFds.socket(fds)));
    if (before != null) {
      before.close();
    }
    reportMissedChange();
  }

  /// A front-end may read the link before it has set up all that a report of a change needs.
  private void reportMissedChange() {
    if (config.linkChangedSinceRead()) {
      configChanged();
    }
  }

  /// The previous process may have shown no link. A link that is down here is not reported, because
  /// it is usually only a moment from coming up, and the guest is to notice nothing of a takeover.
  private void takenOver() {
    if (owner.link().up()) {
      configChanged();
    }
  }

  private void iotlb(IotlbEntry entry) throws ProtocolException {
    switch (entry.type()) {
      case UPDATE ->
          rings.update(entry.iova(), entry.size(), entry.userAddress(), entry.permissions());
      case INVALIDATE -> rings.invalidate(entry.iova(), entry.size());
      case MISS, ACCESS_FAIL ->
          throw new ProtocolException("An IOTLB message", entry.type() + " from the front-end");
    }
  }

  /// The front-end accepts changes of the configuration space and shows them to its guest.
  boolean takesConfig() {
    return takesConfig;
  }

  /// The machine needs a new connection to get its link back, and can bear one; the thread that
  /// holds the device's lock.
  boolean restoredWithoutLink() {
    return restore.overdue() && !postcopy.advised();
  }

  /// The configuration space has changed. Any thread.
  void configChanged() {
    BackendChannel to = channel;
    if (takesConfig && to != null) {
      to.send(new BackendMessage.ConfigChange());
    }
  }

  /// Asks the guest to announce itself, if it can. Any thread.
  void announce() {
    if (announces) {
      config.announcing(true);
      configChanged();
    }
  }

  /// Gives a pair of queues to another worker; the thread that holds the device's lock.
  void move(int pair, int to) {
    try {
      rings.move(pair, to);
    } catch (ProtocolException e) {
      // The front-end's settings were right when they ran on the other worker.
      owner.refused(String.valueOf(e.getMessage()));
      hangUp();
    }
  }

  /// Ends the connection, and so [#run]. Any thread.
  void hangUp() {
    stream.hangUp();
  }

  /// Lets another process go on with the session, if that is possible. Any thread.
  Optional<OutgoingSession> part() {
    return stream.part(this);
  }

  /// Tells another back-end what the front-end has told this one, but for where the rings stand.
  ///
  /// @return false while the guest is being migrated, which only this process can go on with
  boolean tell(SessionReplay to) {
    if (rings.logging() || postcopy.arriving()) {
      return false;
    }
    BackendChannel open = channel;
    to.session(rings, protocolSet ? protocolFeatures : null, open == null ? null : open.fd());
    if (config.mtu() != owner.device().mtu()) {
      to.send(new NetSetMtu(config.mtu()));
    }
    inflight.tell(to);
    if (ProtocolFeature.STATUS.in(protocolFeatures)) {
      to.send(new SetStatus(status));
    }
    return true;
  }

  /// Memory and rings.
  GuestRings rings() {
    return rings;
  }

  /// Another process has the connections of this session now.
  void forget() {
    BackendChannel open = channel;
    channel = null;
    if (open != null) {
      open.leave();
    }
  }

  @Override
  public void miss(long iova, int permission) {
    BackendChannel to = channel;
    if (!postcopy.fetch(iova) && to != null) {
      to.send(
          new BackendMessage.Iotlb(new IotlbEntry(iova, 0, 0, permission, IotlbEntry.Type.MISS)));
    }
  }

  @Override
  public void broken(int queue, String why) {
    owner.broken("ring " + queue + ": " + why);
    needsReset = true;
    configChanged();
  }

  @Override
  public void announced() {
    config.announcing(false);
  }

  @Override
  public void address(long mac) {
    config.address(mac);
  }

  /// Releases everything. The control thread, after [#run].
  @Override
  public void close() {
    postcopy.close();
    rings.close();
    inflight.close();
    BackendChannel open = channel;
    if (open != null) {
      open.close();
    }
    stream.close();
  }
}
