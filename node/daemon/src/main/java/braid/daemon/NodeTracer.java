package braid.daemon;

import braid.control.NodeView;
import braid.control.PingAnswer;
import braid.control.RefusedException;
import braid.control.RefusedException.Kind;
import braid.control.TraceRequest;
import braid.control.TraceResult;
import braid.control.Tracer;
import braid.control.health.Finding;
import braid.daemon.bond.RemoteMember;
import braid.daemon.cluster.Cluster;
import braid.daemon.config.NodeConfig;
import braid.daemon.diagnosis.FrameTrace;
import braid.daemon.host.path.NodePaths;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.wiring.Bonds;
import braid.daemon.wiring.Wiring;
import braid.fabric.FabricPath;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Answers operators' questions about the ways of frames, within this node and to others. Any
/// thread; what concerns ports is asked on the worker.
record NodeTracer(NodeThreads threads, Wiring wiring, Cluster cluster, NodeConfig config)
    implements Tracer {
  private static final long PATIENCE_MILLIS = 1_000;

  @Override
  public TraceResult trace(TraceRequest question) {
    return FrameTrace.follow(threads, wiring, cluster, question);
  }

  @Override
  public PingAnswer ping(String target) {
    List<RemoteMember> all =
        wiring.bonds().stream()
            .flatMap(bond -> bond.members().stream())
            .filter(RemoteMember.class::isInstance)
            .map(RemoteMember.class::cast)
            .sorted(Comparator.comparing(NodeTracer::name).thenComparing(RemoteMember::bond))
            .toList();
    List<RemoteMember> fitting =
        all.stream()
            .filter(one -> name(one).equals(target) || one.nic().node().equals(target))
            .toList();
    if (fitting.isEmpty()) {
      List<String> known = all.stream().map(NodeTracer::name).distinct().toList();
      throw new RefusedException(
          Kind.INVALID,
          "no bond of this node uses a NIC of '" + target + "'",
          Bonds.remedy(target, known, "member on another node"));
    }
    return threads
        .call(() -> fitting.stream().filter(RemoteMember::connected).findFirst())
        .map(this::ask)
        .orElseGet(() -> answer(fitting.getFirst(), false, 0, why(fitting.getFirst())));
  }

  @Override
  public List<Finding> checkPeers() {
    return PeerChecks.of(config, cluster.map());
  }

  private static String name(RemoteMember member) {
    return member.nic().node() + "/" + member.nic().nic();
  }

  private PingAnswer ask(RemoteMember member) {
    CompletableFuture<Long> asked = threads.call(member::ping);
    try {
      long nanos = asked.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
      return answer(member, true, Math.max(1, nanos / 1_000), "");
    } catch (TimeoutException _) {
      return answer(member, true, 0, "no answer within " + PATIENCE_MILLIS + " ms");
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RefusedException(Kind.FAILED, "interrupted", "Ask again.");
    }
  }

  private PingAnswer answer(RemoteMember member, boolean connected, long micros, String reason) {
    boolean carrier =
        cluster
            .map()
            .find(member.nic().node(), member.nic().nic())
            .filter(nic -> nic.carrier())
            .isPresent();
    InetSocketAddress path =
        threads.call(member::paths).stream()
            .filter(each -> each.use() == FabricPath.Use.ACTIVE)
            .map(each -> each.path().address())
            .findFirst()
            .orElse(member.nic().address());
    String address = NodePaths.endpoint(path).toString();
    return new PingAnswer(name(member), member.bond(), address, connected, carrier, micros, reason);
  }

  private String why(RemoteMember member) {
    String session = name(member) + " (" + member.bond() + ")";
    return cluster.peers().stream()
        .filter(peer -> peer.node().equals(session) && !peer.reason().isEmpty())
        .findFirst()
        .map(NodeView.Peer::reason)
        .orElse("there is no session yet");
  }
}
