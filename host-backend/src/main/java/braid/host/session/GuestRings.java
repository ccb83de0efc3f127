package braid.host.session;

import braid.host.QueueSetup;
import braid.host.SpreadDevice;
import braid.host.VhostNetDevice;
import braid.host.memory.GuestMemory;
import braid.host.memory.Iotlb;
import braid.host.memory.Region;
import braid.kernel.Fd;
import braid.port.Worker;
import braid.virtio.Feature;
import braid.virtio.Features;
import braid.virtio.ProtocolException;
import braid.virtio.ring.RingFormat;
import braid.virtio.vhostuser.MemoryRegion;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The part of a session that the data path sees: memory, rings, IOTLB. It collects the front-end's
/// settings and hands them to the worker as a whole.
///
/// **Theory of operation.** A front-end sends the settings of a ring in nearly any order, and
/// repeats some while the ring runs. So each setter only notes its value, and [#startReady] starts
/// every ring whose settings are complete: after a kick, a memory table, an IOTLB update. A change
/// that needs a ring to stand still stops it, and it starts again from where it was.
///
/// **Frames that are out.** Before a ring or the memory under it goes in an orderly way, the worker
/// takes no more frames, and the frames that are out get [#DRAIN_MILLIS] to come back, so that the
/// guest sees them used. Frames not back by then have already been passed on, so their chains are
/// offered again after the restart: a frame may be sent twice, none is lost.
///
/// **Descriptors** that the front-end gave are closed as soon as the worker no longer uses them:
/// operations queued on them keep them open ([Fd]).
///
/// **Thread**: the session's control thread; [#move] another one.
final class GuestRings {
  private static final long DRAIN_MILLIS = 500;

  private final SpreadDevice device;
  private final VringTable vrings;
  private final List<Vring> rings;
  private GuestMemory memory = GuestMemory.empty();
  private long features;
  private boolean negotiated;
  private boolean closed;
  private volatile boolean used;
  private Supplier<List<byte[]>> orders;
  private final FrontEndLog log;

  /// @param pairs  of the card
  /// @param orders of the guest's driver, which hold when its queue for them starts; asked then
  GuestRings(SpreadDevice device, int pairs, Supplier<List<byte[]>> orders) {
    this.device = device;
    this.orders = orders;
    this.log = new FrontEndLog(device);
    this.vrings = new VringTable(device, pairs);
    this.rings = vrings.all();
  }

  SpreadDevice device() {
    return device;
  }

  /// Held by whoever changes something here.
  Lock lock() {
    return device.lock();
  }

  /// The rings and their numbers.
  VringTable vrings() {
    return vrings;
  }

  /// Whether any ring has run in this session. Any thread.
  boolean used() {
    return used;
  }

  /// Whether SET_FEATURES has come.
  boolean negotiated() {
    return negotiated;
  }

  /// The driver's commands that hold, including those that came with a takeover and still wait for
  /// the control queue to start.
  List<byte[]> standingOrders() {
    return Stream.concat(orders.get().stream(), device.orders().stream()).toList();
  }

  /// Discards the commands that came with a takeover: their driver is gone.
  void forgetInheritedOrders() {
    orders = List::of;
  }

  /// SET_FEATURES, as it came.
  long features() {
    return features;
  }

  /// The present table.
  List<Region> regions() {
    return memory.regions();
  }

  /// Stops rings, to be started in another process.
  ///
  /// @param sending those that the guest transmits to, or the others
  List<SessionReplay.Halted> halt(boolean sending) {
    List<SessionReplay.Halted> halted = new ArrayList<>();
    // The session's thread may be taking a translation.
    lock().lock();
    try {
      for (Vring ring : rings) {
        if (ring.kicked() && device.transmits(ring.index()) == sending) {
          halted.add(new SessionReplay.Halted(vrings.number(ring), base(ring), ring.kick()));
        }
      }
    } finally {
      lock().unlock();
    }
    return halted;
  }

  /// The old process of a takeover is about to start a ring. Behind an IOMMU the rings first have
  /// to be translated, so frames wait from now on, however long the takeover has taken.
  void expectTranslations() {
    if (Feature.ACCESS_PLATFORM.in(features) && rings.stream().noneMatch(Vring::kicked)) {
      device.expect();
    }
  }

  /// SET_FEATURES. Rings that run go on with what is negotiated now: the meaning of their addresses
  /// may change, so they stand still meanwhile.
  void features(long acked) throws ProtocolException {
    boolean running = running();
    long silent = Features.of(Feature.PROTOCOL_FEATURES, Feature.LOG_ALL);
    if (((features ^ acked) & ~silent) != 0) {
      pause(Vring::running);
    }
    log.on(Feature.LOG_ALL.in(acked), running);
    features = acked;
    vrings.features(acked);
    negotiated = true;
    boolean translated = Feature.ACCESS_PLATFORM.in(acked);
    device.each(part -> {
      part.translated(translated);
      for (Vring ring : rings) {
        part.enable(ring.index(), enabled(ring));
      }
    });
    startReady();
  }

  private boolean running() {
    return rings.stream().anyMatch(Vring::running);
  }

  /// No ring runs, and none waits for its memory or its translations.
  private boolean stopped() {
    return rings.stream().noneMatch(ring -> ring.running() || ring.ready());
  }

  /// Pages are being noted for a migration, or are about to be. The feature alone does not say so:
  /// front-ends do not take it back from a device that they have stopped.
  boolean logging() {
    return (Feature.LOG_ALL.in(features) || log.prepared())
        && rings.stream().anyMatch(Vring::kicked);
  }

  /// SET_FEATURES only switches the log on or off.
  boolean logs(long acked) {
    return (features ^ acked) == Feature.LOG_ALL.mask();
  }

  /// SET_LOG_BASE: where the front-end wants to find which pages the device has written.
  void log(List<Fd> files, long size, long offset) throws ProtocolException {
    log.base(files, size, offset, memory);
  }

  /// Without PROTOCOL_FEATURES there is no SET_VRING_ENABLE, and a ring that is started is enabled
  /// ("Ring states").
  private boolean enabled(Vring ring) {
    return ring.enabled() || !Feature.PROTOCOL_FEATURES.in(features);
  }

  /// SET_VRING_ENABLE.
  void enable(Vring ring, boolean on) {
    ring.enable(on);
    device.each(part -> part.enable(ring.index(), enabled(ring)));
  }

  /// SET_VRING_ADDR.
  void addresses(Vring ring, long descriptor, long available, long used) throws ProtocolException {
    if (ring.addresses(descriptor, available, used)) {
      pause(each -> each == ring && each.running());
    }
    startReady();
  }

  /// SET_VRING_KICK.
  void kick(Vring ring, @Nullable Fd fd) throws ProtocolException {
    Fd before = ring.kick(fd);
    if (ring.running()) {
      device.at(ring.index()).run(part -> part.kick(ring.index(), fd));
    }
    closeNow(before);
    startReady();
  }

  /// SET_VRING_CALL.
  void call(Vring ring, @Nullable Fd fd) {
    Fd before = ring.call(fd);
    device.at(ring.index()).run(part -> part.call(ring.index(), fd));
    closeNow(before);
  }

  /// SET_VRING_ERR.
  void error(Vring ring, @Nullable Fd fd) {
    Fd before = ring.error(fd);
    device.each(part -> part.error(ring.index(), fd));
    closeNow(before);
  }

  /// The format of all rings.
  RingFormat format() {
    return RingFormat.of(features);
  }

  /// GET_VRING_BASE.
  ///
  /// @return where the ring stopped; of a packed one in both halves, for available and for used
  ///     descriptors ("Vring descriptor indices for packed virtqueues")
  int base(Vring ring) {
    return format().toldBase(stop(ring));
  }

  private int stop(Vring ring) {
    if (ring.running()) {
      drain(List.of(ring));
    }
    int base = device.at(ring.index()).call(part -> part.stop(ring.index()));
    device.runs(ring.index(), false);
    ring.stopped(ring.running() && base >= 0 ? base : ring.base());
    if (Feature.ACCESS_PLATFORM.in(features) && stopped()) {
      device.each(part -> part.space().forgetTranslations());
    }
    return ring.base();
  }

  /// Stops all rings, as a reset does.
  void stopAll() {
    rings.forEach(this::stop);
  }

  /// The driver may be served: with STATUS negotiated, from DRIVER_OK to the reset (VIRTIO 3.1).
  void serve(boolean on) {
    device.each(part -> part.serve(on));
  }

  /// The device was reset.
  ///
  /// @param mac address in the configuration space
  void newDriver(long mac) {
    device.each(part -> part.newDriver(mac));
  }

  /// The largest packet that the guest takes.
  void mtu(int bytes) {
    device.each(part -> part.mtu(bytes));
  }

  /// RESET_DEVICE: rings as at first; the memory stays.
  void reset() {
    stopAll();
    for (Vring ring : rings) {
      enable(ring, false);
      call(ring, null);
      error(ring, null);
      closeNow(ring.kick());
      ring.reset();
    }
  }

  /// Lets rings stand still while something under them changes. [#startReady] lets them go on where
  /// they were; frames for the guest wait meanwhile.
  private void pause(Predicate<Vring> which) {
    List<Vring> standing = rings.stream().filter(which).toList();
    // Before any ring stops: frames that come back slowly must not delay the frames of other
    // guests.
    drain(standing);
    for (Vring ring : standing) {
      int base = device.at(ring.index()).call(part -> part.pause(ring.index()));
      ring.paused(base >= 0 ? base : ring.base());
    }
  }

  /// Waits a limited time for the frames that are out of these rings.
  private void drain(List<Vring> which) {
    CompletableFuture<Void> drained =
        CompletableFuture.allOf(
            which.stream()
                .map(Vring::index)
                .filter(device::transmits)
                .map(index -> device.at(index).call(part -> part.drain(index)))
                .toArray(CompletableFuture[]::new));
    try {
      drained.get(DRAIN_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      // They are late; base() counts them as not taken.
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Starts every ring whose settings are complete.
  private void startReady() throws ProtocolException {
    if (!memory.regions().isEmpty()) {
      start(_ -> true);
    }
  }

  private void start(Predicate<Vring> which) throws ProtocolException {
    for (Vring ring : rings) {
      if (ring.ready()) {
        ring.require(format());
        if (which.test(ring)) {
          start(ring);
        }
      }
    }
  }

  private void start(Vring ring) throws ProtocolException {
    // No features at all is a legacy driver's choice, so it is not taken for granted.
    if (!negotiated) {
      throw new ProtocolException(
          "VHOST_USER_SET_FEATURES", "ring " + ring.index() + " is started before the features");
    }
    vrings.requireRoom(ring);
    QueueSetup setup =
        new QueueSetup(ring.place(format()), features, ring.base(), ring.kick(), ring.call());
    boolean takesOrders = ring == rings.getLast();
    List<byte[]> earlier = takesOrders ? orders.get() : List.of();
    boolean started =
        device
            .at(ring.index())
            .call(part -> {
              part.enable(ring.index(), enabled(ring));
              boolean runs = part.start(ring.index(), setup);
              if (runs && !earlier.isEmpty()) {
                device.repeat(earlier);
              }
              return runs;
            });
    if (started) {
      device.runs(ring.index(), true);
      ring.started();
      used = true;
      orders = takesOrders ? List::of : orders;
    }
  }

  /// SET_MEM_TABLE: the new table is checked and mapped as a whole, then the old one goes.
  void memory(List<MemoryRegion> table, List<Fd> files) throws ProtocolException {
    List<Region> mapped = MemoryTable.map(table, files);
    try {
      replace(mapped, false);
    } catch (ProtocolException e) {
      mapped.stream().filter(Region::unused).forEach(Region::close);
      throw e;
    }
  }

  /// ADD_MEM_REG.
  void addRegion(MemoryRegion region, Fd file) throws ProtocolException {
    Region added = MemoryTable.map(region, file, memory.regions());
    List<Region> regions = new ArrayList<>(memory.regions());
    regions.add(added);
    try {
      replace(regions, true);
    } catch (ProtocolException e) {
      if (added.unused()) {
        added.close();
      }
      throw e;
    }
  }

  /// REM_MEM_REG: named by addresses and size.
  void removeRegion(MemoryRegion region) throws ProtocolException {
    replace(MemoryTable.without(region, memory.regions()), false);
  }

  /// Takes a new table. Every path that unmaps memory comes through here or ends the session, and
  /// what may still point into the old one is: rings (they stand still unless all of the old memory
  /// stays where it is), frames that are out (they keep their snapshot), translations (the port
  /// gives them the new table in the same command).
  ///
  /// @param grown all regions of the old table are in the new one, mapped where they were
  private void replace(List<Region> regions, boolean grown) throws ProtocolException {
    if (!Feature.ACCESS_PLATFORM.in(features)) {
      requireRings(regions);
    }
    log.require(GuestMemory.trial(regions), running());
    GuestMemory next = GuestMemory.of(regions);
    try {
      if (!grown) {
        pause(Vring::running);
      }
      for (SpreadDevice.Part part : device.parts()) {
        give(part, GuestMemory.of(regions));
      }
    } finally {
      // Each part has a snapshot of its own; this one only kept the regions until then.
      regions.forEach(Region::unuse);
    }
    memory = next;
    startPlaced();
    if (!grown) {
      Region.awaitUnmapped();
    }
  }

  private static void give(SpreadDevice.Part part, GuestMemory next) {
    boolean taken = false;
    try {
      part.run(device -> device.memory(next));
      taken = true;
    } finally {
      if (!taken) {
        // Something failed on the worker: nothing else would release these.
        next.regions().forEach(Region::unuse);
      }
    }
  }

  /// A table without a ring that runs is refused while the old one is still there.
  private void requireRings(List<Region> regions) throws ProtocolException {
    GuestMemory trial = GuestMemory.trial(regions);
    for (Vring ring : rings) {
      if (ring.running()) {
        ring.place(format()).require(trial);
      }
    }
  }

  /// Starts every ring whose settings are complete and that lies in the table now: regions may come
  /// one by one, rings before them.
  private void startPlaced() throws ProtocolException {
    boolean translated = Feature.ACCESS_PLATFORM.in(features);
    start(ring -> translated || ring.place(format()).inside(memory));
  }

  /// IOTLB_MSG, an update. It does not wait for the worker: front-ends stand still until they have
  /// our answer, and a frame may need several of these.
  void update(long iova, long bytes, long user, int permissions) throws ProtocolException {
    requireIommu();
    Iotlb.check(memory, iova, bytes, user);
    device.post(part -> part.update(iova, bytes, user, permissions));
    startReady();
  }

  private void requireIommu() throws ProtocolException {
    if (!Feature.ACCESS_PLATFORM.in(features)) {
      throw new ProtocolException("VHOST_USER_IOTLB_MSG", "without ACCESS_PLATFORM");
    }
  }

  /// IOTLB_MSG, an invalidation: when it returns, the device does not touch the range any more.
  ///
  /// @param bytes how many; 0 means to the end of the address space, as does more than there is
  void invalidate(long iova, long bytes) throws ProtocolException {
    requireIommu();
    long end = iova + bytes - 1;
    long last = bytes == 0 || Long.compareUnsigned(end, iova) < 0 ? -1 : end;
    device.each(part -> part.invalidate(iova, last));
  }

  /// Gives a pair of queues to another worker; they go on there where they were.
  ///
  /// @param to index of its part of the device
  void move(int pair, int to) throws ProtocolException {
    if (!closed) {
      pause(ring -> ring.running() && device.pairOf(ring.index()) == pair);
    }
    device.move(pair, to);
    if (!closed) {
      startPlaced();
    }
  }

  /// The session is over: nothing of it is touched any more when this returns; memory in which
  /// frames are out is unmapped when they have come back.
  void close() {
    lock().lock();
    try {
      closed = true;
      device.parts().forEach(GuestRings::detach);
    } finally {
      lock().unlock();
    }
    log.close();
    for (Vring ring : rings) {
      closeNow(ring.kick());
      closeNow(ring.call());
      closeNow(ring.error());
    }
    Region.awaitUnmapped();
  }

  private static void detach(SpreadDevice.Part part) {
    try {
      part.run(VhostNetDevice::detach);
    } catch (Worker.EndedException _) {
      // The worker has ended, and with it everything that could touch the guest.
    }
  }

  private static void closeNow(@Nullable Fd fd) {
    if (fd != null) {
      fd.close();
    }
  }
}
