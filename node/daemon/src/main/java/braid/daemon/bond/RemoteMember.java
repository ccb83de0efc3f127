package braid.daemon.bond;

import braid.daemon.datapath.FabricEndpoints;
import braid.daemon.datapath.FabricLoopGuard;
import braid.daemon.host.path.NodePaths;
import braid.daemon.nic.load.PathLoad;
import braid.daemon.runtime.NodeThreads;
import braid.fabric.Fabric;
import braid.fabric.FabricPath;
import braid.fabric.FabricPort;
import braid.fabric.RemoteNic;
import braid.kernel.Mapping;
import braid.port.Port;
import braid.port.time.GraceSource;
import braid.port.wrap.CapturePort;
import braid.ssi.bond.MemberConfig;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A NIC of another node in a bond: a session of the fabric.
public final class RemoteMember implements MemberUnit {
  private final Fabric fabric;
  private final String bond;
  private final RemoteNic nic;
  private final MemberConfig config;
  private final Mapping memory;
  private final FabricEndpoints endpoints;
  private @Nullable FabricPort port;
  private @Nullable CapturePort capturePort;

  /// Written by the control thread, which waits whenever the worker reads it.
  private List<FabricPath> offered = List.of();

  private boolean retired;

  /// @param windowBytes memory of a session
  public RemoteMember(
      Fabric fabric,
      String bond,
      RemoteNic nic,
      MemberConfig config,
      long windowBytes,
      FabricEndpoints endpoints) {
    this.endpoints = endpoints;
    this.fabric = fabric;
    this.bond = bond;
    this.nic = nic;
    this.config = config;
    this.memory = Mapping.anonymous(windowBytes);
  }

  @Override
  public String name() {
    return config.name();
  }

  @Override
  public MemberConfig config() {
    return config;
  }

  /// Where it is.
  public RemoteNic nic() {
    return nic;
  }

  @Override
  public Port plug() {
    FabricPort made = fabric.connect(bond, nic, memory.segment());
    port = made;
    if (!offered.isEmpty()) {
      made.paths(offered);
    }
    CapturePort watched = new CapturePort(new FabricLoopGuard(made, endpoints));
    capturePort = watched;
    return watched;
  }

  @Override
  public GraceSource grace() {
    return Objects.requireNonNull(port);
  }

  /// Sets the paths that its session may use, see [FabricPort#paths(List)]; the control thread.
  public void offer(List<FabricPath> paths, NodeThreads threads) {
    if (!paths.equals(offered)) {
      offered = paths;
      FabricPort plugged = port;
      if (plugged != null) {
        threads.run(() -> plugged.paths(paths));
      }
    }
  }

  /// The paths of its session, best first; the worker.
  public List<FabricPath.Status> paths() {
    return port == null ? List.of() : port.paths();
  }

  /// How its session leaves this host now; the worker.
  PathLoad.Exit exit() {
    for (FabricPath.Status status : paths()) {
      if (status.use() == FabricPath.Use.ACTIVE && !sharesMemory()) {
        return new PathLoad.Exit(
            NodePaths.ownLink(status.path()), NodePaths.beginsOnNic(status.path()));
      }
    }
    return PathLoad.Exit.NONE;
  }

  /// It has left its bond for good; the control thread.
  public boolean retired() {
    return retired;
  }

  @Override
  public void unplug() {
    if (port != null) {
      port.close("removed from " + bond);
    }
  }

  /// Its session lives; the worker.
  public boolean connected() {
    return port != null && port.connected();
  }

  /// See [FabricPort#sharesMemory]; the worker.
  public boolean sharesMemory() {
    return port != null && port.sharesMemory();
  }

  /// See [FabricPort#peerLeaving]; the worker.
  boolean leaving() {
    return port != null && port.peerLeaving();
  }

  /// See [FabricPort#onLeaving]; the worker, after [#plug].
  void onLeaving(Runnable listener) {
    Objects.requireNonNull(port).onLeaving(listener);
  }

  /// The bond that it is in.
  public String bond() {
    return bond;
  }

  /// Asks its node for a sign of life, see [FabricPort#ping]; the worker.
  public CompletableFuture<Long> ping() {
    FabricPort to = port;
    if (to == null) {
      return new CompletableFuture<>();
    }
    CompletableFuture<Long> answer = to.ping();
    to.flush();
    return answer;
  }

  /// The last measured time to its node and back, 0 while unknown; the worker.
  public long roundTripNanos() {
    return port == null ? 0 : port.roundTripNanos();
  }

  @Override
  public @Nullable CapturePort capturePort() {
    return capturePort;
  }

  @Override
  public void retire(NodeThreads threads) {
    retired = true;
    FabricPort gone = port;
    threads.retire(memory, () -> gone == null || gone.outstanding() == 0);
  }
}
