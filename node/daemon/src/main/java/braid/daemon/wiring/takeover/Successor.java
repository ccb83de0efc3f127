package braid.daemon.wiring.takeover;

import braid.control.RefusedException;
import braid.daemon.bridge.BridgeUnit;
import braid.daemon.guest.GuestUnit;
import braid.daemon.guest.KernelAttachment;
import braid.daemon.nic.queues.QueueDescriptors;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.NodeThreads;
import braid.directory.NicRecord;
import braid.host.session.OutgoingSession;
import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.net.FrameFile;
import braid.kernel.socket.UnixSocket;
import braid.port.Clock;
import braid.port.Port;
import braid.port.hold.DelayedReceiver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The process that replaces this node: gets its NICs and guests, see [HandOverSocket].
///
/// Frames from the network wait in the kernel meanwhile, frames of guests in their queues, so none
/// is lost. What the old process has changed on the host stays, because the new one has marked it
/// as its own by then ([NicInterfaces]).
///
/// **Thread**: the control thread.
public final class Successor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");
  private static final int LOOKS_MAX = 10_000;

  /// How long all guests wait at most for the frames that are under way between workers.
  private static final long DRAIN_NANOS = 500_000_000;

  private final NodeThreads threads;
  private final Collection<NicUnit> nics;
  private final Collection<GuestUnit> guests;
  private final Collection<BridgeUnit> bridges;
  private final HandOverSocket to;
  private final List<Leaving> leaving = new ArrayList<>();

  /// A guest that goes.
  ///
  /// @param tells where the other process hears about its session
  private record Leaving(GuestUnit guest, OutgoingSession session, UnixSocket tells) {}

  private Successor(
      NodeThreads threads,
      Collection<NicUnit> nics,
      Collection<GuestUnit> guests,
      Collection<BridgeUnit> bridges,
      Path socket) {
    this.bridges = bridges;
    this.threads = threads;
    this.nics = nics;
    this.guests = guests;
    this.to = new HandOverSocket(ofUs(socket));
  }

  /// Whoever has a guest's memory can read it. Operators may not, so the other process has to be
  /// one of our own user, or of root.
  private static UnixSocket ofUs(Path socket) {
    UnixSocket connected = UnixSocket.connect(socket);
    int user = connected.peerUser();
    if (user != 0 && user != ownUser()) {
      connected.close();
      throw new RefusedException(
          RefusedException.Kind.INVALID,
          "the process at " + socket + " is another user's than this node",
          "Start it as the user of this node, or as root.");
    }
    return connected;
  }

  private static int ownUser() {
    try {
      return (Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Gives NICs and guests to the process that listens at `socket`. Close the result when this
  /// process has nothing more to do with the host.
  ///
  /// @param members the NICs of other nodes that bonds use
  /// @param committed runs when the other process is ready, while everything still works here
  /// @throws RefusedException when something cannot be given; nothing has changed then
  /// @throws LinuxException  when the other process is not up to it; nothing has changed then
  public static Successor give(
      NodeThreads threads,
      Collection<NicUnit> nics,
      Collection<GuestUnit> guests,
      Collection<BridgeUnit> bridges,
      Collection<NicRecord> members,
      Runnable committed,
      Path socket) {
    for (NicUnit nic : nics) {
      if (nic.ports().wire().isEmpty()) {
        throw new RefusedException(
            RefusedException.Kind.CONFLICT,
            nic.spec() + " is of a kind that only one process can have, so it cannot be handed on",
            "Stop this node and start the other one without --takeover.");
      }
    }
    Successor next = new Successor(threads, nics, guests, bridges, socket);
    try {
      next.offer();
    } catch (RuntimeException e) {
      next.stay();
      next.close();
      throw e;
    }
    committed.run();
    members.forEach(nic ->
        next.to.send(List.of(), List.of("member", "*", HexFormat.of().formatHex(nic.bytes()))));
    next.leave();
    return next;
  }

  /// Everything goes on meanwhile, but front-ends get answers only to IOTLB messages.
  private void offer() {
    for (NicUnit nic : nics) {
      nic.ports().wire().ifPresent(wire -> offer(Predecessor.key(nic.spec()), wire));
    }
    bridges.forEach(bridge -> bridge.descriptors().forEach(this::offer));
    for (GuestUnit guest : guests) {
      guest.tap().ifPresent(tap -> offer(KernelAttachment.key(guest.spec()), tap.file()));
      guest
          .vhost()
          .flatMap(vhost -> vhost.server().depart())
          .ifPresent(session -> offer(guest, session));
    }
    to.send(List.of(), List.of("ready"));
    to.receive();
  }

  private void offer(String key, FrameFile file) {
    QueueDescriptors.of(key, file).forEach(this::offer);
  }

  private void offer(String key, Fd descriptor) {
    to.send(List.of(descriptor), List.of("nic", key));
  }

  private void offer(GuestUnit guest, OutgoingSession session) {
    Optional<UnixSocket> connection = session.connection();
    if (connection.isEmpty()) {
      session.stay(); // its front-end has left, or connects again when this process ends
      return;
    }
    List<UnixSocket> ends = UnixSocket.pair();
    leaving.add(new Leaving(guest, session, ends.getFirst()));
    try (UnixSocket heard = ends.getLast()) {
      List<Fd> both = List.of(heard.fd(), connection.get().fd());
      to.send(both, List.of("guest", guest.spec().name()));
      if (!session.tell(ends.getFirst())) {
        throw new RefusedException(
            RefusedException.Kind.CONFLICT,
            guest.spec() + " is being migrated",
            "Try again when it has arrived.");
      }
    }
  }

  private void say(Leaving one, List<byte[]> orders) {
    List<String> line = new ArrayList<>(List.of("orders", one.guest.spec().name()));
    orders.forEach(order -> line.add(HexFormat.of().formatHex(order)));
    to.send(List.of(), line);
  }

  private void stay() {
    leaving.forEach(one -> {
      one.tells.close();
      one.session.stay();
    });
    guests.forEach(guest -> guest.vhost().ifPresent(vhost -> vhost.server().stay()));
  }

  /// From here on there is no way back.
  private void leave() {
    for (Leaving one : leaving) {
      InheritedStations.line(one.guest).ifPresent(line -> to.send(List.of(), line));
    }
    for (GuestUnit guest : guests) {
      guest
          .tap()
          .flatMap(_ -> InheritedStations.line(guest))
          .ifPresent(line -> to.send(List.of(), line));
    }
    awaitTranslations();
    bridges.forEach(BridgeUnit::handOver);
    taps().forEach(tap -> tap.hold(true));
    nics.forEach(nic -> nic.hold(true));
    for (int i = 0; i < LOOKS_MAX && !quiet(); i++) {
      Thread.onSpinWait();
    }
    leaving.forEach(one -> one.guest.depart());
    leaving.forEach(one -> attempt(one, one.session::silence));
    drain();
    for (Leaving one : leaving) {
      List<byte[]> orders = new ArrayList<>();
      attempt(one, () -> orders.addAll(one.session.stop()));
      to.send(List.of(), InheritedGuards.line(one.guest));
      say(one, orders);
    }
    to.send(List.of(), List.of("yours"));
    for (Leaving one : leaving) {
      attempt(one, () -> one.session.start(one.tells));
      one.tells.close();
      one.session.leave();
    }
    try {
      // Taking things down here would cost processor time that frames need there.
      to.receive();
    } catch (LinuxException | RefusedException e) {
      LOG.warn("the other process has everything, and says nothing: {}", e.getMessage());
    }
  }

  /// One guest's broken session must not end the takeover of all.
  private static void attempt(Leaving one, Runnable step) {
    try {
      step.run();
    } catch (LinuxException | IllegalStateException | InternalError e) {
      LOG.warn("{}: its session is lost in the takeover: {}", one.guest, e.getMessage());
    }
  }

  /// Waits, while all traffic still flows, for a moment in which no guest's frames wait for a
  /// translation. The other guests then do not have to wait for such frames in [#drain].
  private void awaitTranslations() {
    long until = Clock.SYSTEM.nanos() + DelayedReceiver.DELAY_NANOS_MAX;
    while (threads.call(() -> leaving.stream().anyMatch(Successor::delayed))
        && Clock.SYSTEM.nanos() - until < 0) {
      Thread.onSpinWait();
    }
  }

  private static boolean delayed(Leaving one) {
    Port device = one.guest.vhost().orElseThrow().port();
    return DelayedReceiver.of(device).delayedUntil() == DelayedReceiver.STILL;
  }

  /// Waits for the frames that are between the guests' queues and the switch: no other process
  /// can send them again.
  private void drain() {
    leaving.forEach(one -> one.guest.liftRateLimit());
    long until = Clock.SYSTEM.nanos() + DRAIN_NANOS;
    while (!threads.call(() -> leaving.stream().allMatch(one -> one.guest.quiet()))
        && Clock.SYSTEM.nanos() - until < 0) {
      Thread.onSpinWait();
    }
  }

  /// Frames that had been read have all been passed on.
  private boolean quiet() {
    return nics.stream().allMatch(nic -> nic.ports().quiet())
        && taps().allMatch(KernelAttachment::quiet);
  }

  private Stream<KernelAttachment> taps() {
    return guests.stream().flatMap(guest -> guest.tap().stream());
  }

  @Override
  public void close() {
    to.close();
  }
}
