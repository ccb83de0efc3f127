package braid.ssi.monitor;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The hosts that the bonds of one worker probe through their members, each once for all bonds:
/// members of the same name are the same NIC.
///
/// **Thread**: the worker.
public final class TargetWatch {
  private record Key(String nic, Monitor target, long idle) {}

  private static final class Shared {
    final TargetProbe probe;
    int uses;

    Shared(TargetProbe probe) {
      this.probe = probe;
    }
  }

  private final Map<Key, Shared> probes = new HashMap<>();
  private final Map<Monitor, List<TargetEvidence>> evidence = new HashMap<>();

  /// Without targets so far.
  public TargetWatch() {}

  /// The probe of a target through a NIC, until as many calls of [#release]; null when `target` is
  /// another kind of monitor.
  public @Nullable TargetProbe use(String nic, Monitor target, long idle) {
    TargetProbe fresh =
        switch (target) {
          case ArpTarget arp -> TargetProbe.of(arp, evidence(arp, arp.hosts()), idle);
          case NsTarget ns -> TargetProbe.of(ns, evidence(ns, ns.hosts()), idle);
          case Carrier _, Continuity _ -> null;
        };
    if (fresh == null) {
      return null;
    }
    Shared shared = probes.computeIfAbsent(new Key(nic, target, idle), _ -> new Shared(fresh));
    shared.uses++;
    return shared.probe;
  }

  private List<TargetEvidence> evidence(Monitor target, List<?> hosts) {
    return evidence.computeIfAbsent(
        target, _ -> hosts.stream().map(_ -> new TargetEvidence()).toList());
  }

  /// A user no longer needs its probe.
  public void release(TargetProbe probe) {
    probes.values().removeIf(shared -> shared.probe == probe && --shared.uses == 0);
    evidence.keySet().retainAll(probes.keySet().stream().map(Key::target).toList());
  }
}
