package braid.daemon.warmup;

import braid.control.EventHub;
import braid.daemon.cluster.Peers;
import braid.daemon.datapath.OwnerGuard;
import braid.daemon.runtime.ControlFrames;
import braid.daemon.runtime.NodeWorker;
import braid.fabric.Fabric;
import braid.fabric.FabricEvent;
import braid.fabric.FabricException;
import braid.fabric.FabricPort;
import braid.fabric.FabricSettings;
import braid.fabric.PeerInfo;
import braid.fabric.RemoteNic;
import braid.fabric.SessionHandler;
import braid.host.GuestPool;
import braid.kernel.LinuxException;
import braid.kernel.Mapping;
import braid.pki.PkiException;
import braid.port.Echo;
import braid.port.LinkState;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.MepPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.logging.Level;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node dials itself on the loopback interface, for a moment, before it opens its fabric.
///
/// **Why.** The first session of a JVM keeps the worker for 50 ms and more, because classes are
/// loaded and system calls linked, and the frames of all guests would wait for that.
///
/// Outside the process only a port of the loopback interface is visible, which asks for a
/// certificate as the fabric's does, and leads to no NIC.
///
/// **Thread**: the caller's; a worker of its own, which ends with it.
public final class SessionRehearsal implements SessionHandler {
  private static final Logger LOG = LoggerFactory.getLogger("braid.rehearsal");
  private static final String NAME = "rehearsal";
  private static final int CONTROL_FRAMES = 16;
  private static final long NODE_MAC = 0x0200_0000_0002L;

  /// A firewall may drop what goes to the loopback interface.
  private static final long PATIENCE_MILLIS = 3_000;

  /// Not every transport has a lifeline.
  private static final long LIFELINE_MILLIS = 200;

  private final RandomGenerator random;
  private final NodeWorker own = new NodeWorker("rehearsal-fabric", 0, new GuestPool(0));
  private final ControlFrames control = ControlFrames.of(CONTROL_FRAMES);
  private final CompletableFuture<Boolean> connected = new CompletableFuture<>();
  private final CompletableFuture<Boolean> kept = new CompletableFuture<>();

  private SessionRehearsal(RandomGenerator random) {
    this.random = random;
  }

  /// Runs it once. A failure is not reported: the fabric itself says what is wrong with its
  /// settings, and it needs no loopback interface.
  ///
  /// @param settings of the node's fabric, which is not open yet
  /// @param random   numbers the session
  /// @return whether a session came about
  public static boolean run(FabricSettings settings, RandomGenerator random) {
    try (Hush _ = Hush.of("braid.fabric", Level.OFF);
        Hush _ = Hush.of("braid.event", Level.OFF)) {
      return new SessionRehearsal(random).perform(settings);
    } catch (FabricException | PkiException | LinuxException failure) {
      LOG.debug("the first session will take longer than others: {}", failure.getMessage());
      return false;
    }
  }

  private boolean perform(FabricSettings settings) {
    try (Mapping memory = Mapping.anonymous(settings.window().memoryBytes());
        EventHub events = new EventHub(InstantSource.system());
        NodeWorker _ = own) {
      own.worker().start();
      Peers peers = new Peers(events, InstantSource.system(), UnaryOperator.identity());
      try (Fabric fabric = open(local(settings), peers)) {
        RemoteNic nic =
            new RemoteNic(settings.node(), NAME, Objects.requireNonNull(fabric.address()));
        own.run(
            () -> {
              fabric.serve(NAME, this);
              own.worker().add(new Echo(fabric.connect(NAME, nic, memory.segment())));
            });
        boolean came = within(PATIENCE_MILLIS, connected);
        boolean _ = came && within(LIFELINE_MILLIS, kept);
        return came;
      }
    }
  }

  private FabricSettings local(FabricSettings real) {
    return new FabricSettings(
        real.node(),
        real.tls(),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        real.transport(),
        1,
        1,
        real.window(),
        real.timing(),
        () -> {},
        descriptor -> {
          boolean keeps = real.keeper().test(descriptor);
          kept.complete(keeps);
          return keeps;
        },
        null);
  }

  private Fabric open(FabricSettings settings, Peers peers) {
    return Fabric.open(
        settings,
        own.worker(),
        own.ring(),
        random,
        event -> {
          peers.event(event);
          connected.complete(event.kind() == FabricEvent.Kind.CONNECTED);
        });
  }

  private static boolean within(long millis, CompletableFuture<Boolean> outcome) {
    return outcome.completeOnTimeout(false, millis, TimeUnit.MILLISECONDS).join();
  }

  @Override
  public void opened(FabricPort session, PeerInfo peer) {
    MepPort mep = new MepPort(session, Continuity.NODE, NODE_MAC, control.pool(), own.clock());
    OwnerGuard guard = new OwnerGuard(mep, peer.node());
    guard.owners(List.of());
    session.announce(new LinkState(true, 0));
    own.worker().add(new Echo(guard));
  }

  @Override
  public void closed(FabricPort session, PeerInfo peer, String reason) {}
}
