package braid.daemon.warmup;

import braid.daemon.config.FabricSpec;
import braid.daemon.nic.uplink.AbsentPort;
import braid.daemon.runtime.NodeThreads;
import braid.fabric.Fabric;
import braid.fabric.FabricEvent;
import braid.fabric.FabricPort;
import braid.fabric.PeerInfo;
import braid.fabric.RemoteNic;
import braid.fabric.SessionHandler;
import braid.port.Cable;
import braid.port.Port;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// Connects a fabric to itself once, on the loopback interface. The first TLS handshake of a
/// process takes many times as long as later ones, and after a takeover borrowers would wait for
/// it.
///
/// **Thread**: the one that starts the node.
public final class FabricRehearsal implements SessionHandler {
  private static final String NAME = "rehearsal";
  private static final long PATIENCE_SECONDS = 5;

  private final NodeThreads threads;
  private final List<Cable> cables = new ArrayList<>();
  private final CompletableFuture<Long> over = new CompletableFuture<>();

  private FabricRehearsal(NodeThreads threads) {
    this.threads = threads;
  }

  /// Goes through it, and leaves nothing behind.
  ///
  /// @param spec without shared memory
  /// @throws braid.fabric.FabricException when the loopback interface cannot be used
  public static void run(
      NodeThreads threads, FabricSpec spec, String node, RandomGenerator random) {
    FabricRehearsal rehearsal = new FabricRehearsal(threads);
    InetSocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    MemorySegment memory = NodeThreads.memory(spec.window().memoryBytes());
    try (Fabric fabric =
        Fabric.open(
            spec.settings(node, loopback),
            threads.worker(),
            threads.ring(),
            random,
            rehearsal::event)) {
      RemoteNic self = new RemoteNic(node, NAME, Objects.requireNonNull(fabric.address()));
      threads.run(() -> {
        fabric.serve(NAME, rehearsal);
        FabricPort port = fabric.connect(NAME, self, memory);
        var _ = port.ping().thenAccept(rehearsal.over::complete);
        rehearsal.pump(port);
      });
      rehearsal.over.completeOnTimeout(0L, PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    } finally {
      threads.run(() -> rehearsal.cables.forEach(threads.worker()::remove));
      Reference.reachabilityFence(memory);
    }
  }

  private void event(FabricEvent event) {
    if (event.kind() != FabricEvent.Kind.CONNECTED) {
      over.complete(0L);
    }
  }

  private void pump(Port port) {
    Cable cable = new Cable(port, new AbsentPort(NAME));
    cables.add(cable);
    threads.worker().add(cable);
  }

  @Override
  public void opened(FabricPort session, PeerInfo peer) {
    pump(session);
  }

  @Override
  public void closed(FabricPort session, PeerInfo peer, String reason) {}
}
