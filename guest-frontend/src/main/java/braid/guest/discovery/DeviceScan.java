package braid.guest.discovery;

import braid.guest.member.MemberAddresses;
import braid.kernel.LinuxException;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.vfio.PciFunction;
import braid.port.Clock;
import braid.port.thread.Threads;
import braid.ssi.view.NicList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the NICs that are to join the front-end.
///
/// | a NIC that | is |
/// |---|---|
/// | `ignore` names, or is a port of a bridge or bond | never touched |
/// | `devices` names, or a killed front-end had | taken |
/// | is another virtio NIC | probed, and taken if a node answers |
///
/// A transparent front-end takes the devices that were added for it, and no other.
///
/// After three probes without an answer, a NIC is probed again only when its carrier comes back.
///
/// **Thread**: the control thread. Each probe has a thread of its own.
public final class DeviceScan {
  private static final Logger LOG = LoggerFactory.getLogger("braid.guest");

  /// How long udev and the network manager get to rename and raise a new interface.
  private static final long SETTLE_NANOS = 3_000_000_000L;

  /// The pause before the next attempt on a NIC that had no carrier, gave no answer, or could not
  /// be taken.
  private static final long RETRY_NANOS = 10_000_000_000L;

  /// Which NICs are wanted. A NIC is named by its interface, its PCI address or its MAC address.
  ///
  /// @param devices     are taken even if no node answers on them
  /// @param ignore      are never touched
  /// @param transparent only the devices that were added for a transparent front-end are taken
  public record Selection(List<String> devices, List<String> ignore, boolean transparent) {
    /// Every virtio NIC on which a node answers.
    public static final Selection ALL = new Selection(List.of(), List.of(), false);
  }

  /// A NIC that is to be taken.
  ///
  /// @param list what its node has said; null when it was not asked, or sends none
  public record Found(Candidate nic, @Nullable NicList list) {}

  /// What is known of a NIC that is no member.
  private static final class Progress {
    long notBefore;
    boolean settled;
    boolean refused;
    int silentProbes;
    @Nullable CompletableFuture<Optional<NodeProbe.Result>> probe;
  }

  private final Selection spec;
  private final Clock clock;
  private final Runnable probed;
  private final Function<Link, Optional<NodeProbe.Result>> prober;
  private final Map<String, Progress> known = new HashMap<>();

  /// By the index of the interface, so that sysfs is read once for each.
  private final Map<Integer, Optional<VirtioNic>> virtio = new HashMap<>();

  /// Why this process may not probe; null unless that has happened.
  private volatile @Nullable String denied;

  /// @param probed runs on a probe's thread when it has ended
  public DeviceScan(Selection spec, Clock clock, Runnable probed) {
    this(spec, clock, probed, DeviceScan::probe);
  }

  /// @param prober does what [#probe] does
  DeviceScan(
      Selection spec,
      Clock clock,
      Runnable probed,
      Function<Link, Optional<NodeProbe.Result>> prober) {
    this.prober = prober;
    this.spec = spec;
    this.clock = clock;
    this.probed = probed;
  }

  /// The NICs to take when the front-end starts. It waits for their probes, two seconds at most.
  public List<Found> first(List<Link> links) {
    List<Candidate> all = new ArrayList<>(candidates(links, Set.of()));
    for (PciFunction function : PciFunction.lent(PciFunction.SYSFS_PCI)) {
      if (function.interfaces().isEmpty()
          && PciFunction.virtioNet().contains(function)
          && !function.inUse()) {
        all.add(new Candidate(function.address(), null, true, ""));
      }
    }
    all.removeIf(nic -> nic.in(spec.ignore()));
    all.sort(Comparator.comparing(Candidate::address));
    for (Candidate nic : all) {
      Progress progress = new Progress();
      progress.notBefore = clock.nanos();
      known.put(nic.key(), progress);
      advance(nic);
    }
    awaitProbes();
    return all.stream().flatMap(nic -> advance(nic).stream()).toList();
  }

  /// Waits until no probe runs, so that none leaves an interface changed.
  public void awaitProbes() {
    for (Progress progress : known.values()) {
      if (progress.probe != null) {
        progress.probe.join();
      }
    }
  }

  /// The NICs to take now. It does not wait.
  ///
  /// @param members the keys of those that were taken
  public List<Found> next(List<Link> links, Set<String> members) {
    List<Candidate> all = candidates(links, members);
    known.keySet().retainAll(all.stream().map(Candidate::key).collect(Collectors.toSet()));
    return all.stream().flatMap(nic -> advance(nic).stream()).toList();
  }

  /// Notes that a NIC could not be taken, or was given back. It is tried again after a pause.
  public void postpone(Candidate nic) {
    Progress progress = known.computeIfAbsent(nic.key(), _ -> new Progress());
    progress.settled = true;
    progress.notBefore = clock.nanos() + RETRY_NANOS;
  }

  /// Notes that a NIC is not to join, until its carrier comes back.
  public void refuse(Candidate nic) {
    known.computeIfAbsent(nic.key(), _ -> new Progress()).refused = true;
  }

  /// Whether the NIC of this key was there at the last scan, and is no member.
  public boolean sees(String key) {
    return known.containsKey(key);
  }

  private List<Candidate> candidates(List<Link> links, Set<String> members) {
    virtio.keySet().retainAll(links.stream().map(Link::index).collect(Collectors.toSet()));
    List<Candidate> all = new ArrayList<>();
    for (Link link : links) {
      Candidate nic = candidate(link);
      if ((nic.virtio() || nic.in(spec.devices()))
          && link.master() == 0
          && MemberAddresses.isAddedDevice(link.mac()) == spec.transparent()
          && !nic.in(spec.ignore())
          && !members.contains(nic.key())) {
        all.add(nic);
      }
    }
    return all;
  }

  /// The interfaces that a transparent front-end may serve.
  public List<Link> kernelNics(List<Link> links) {
    return links.stream()
        .filter(link -> {
          Candidate nic = candidate(link);
          return (nic.virtio() || nic.in(spec.devices()))
              && !nic.in(spec.ignore())
              && !MemberAddresses.isAddedDevice(link.mac());
        })
        .toList();
  }

  private Candidate candidate(Link link) {
    Optional<VirtioNic> nic = virtio.getOrDefault(link.index(), Optional.empty());
    if (nic.isEmpty()) {
      // Not remembered, because sysfs does not know an interface that is being renamed.
      nic = VirtioNic.of(VirtioNic.SYSFS, link);
      virtio.put(link.index(), nic);
    }
    return nic.map(found -> new Candidate(found.address(), link, true, found.vfioObstacle()))
        .orElseGet(() -> new Candidate("", link, false, "it is not a virtio NIC"));
  }

  /// Takes the next step for a NIC that is no member, and returns it if it is to be taken now.
  Optional<Found> advance(Candidate nic) {
    long now = clock.nanos();
    Progress progress = known.computeIfAbsent(nic.key(), _ -> arrived(now));
    Link link = nic.link();
    CompletableFuture<Optional<NodeProbe.Result>> probe = progress.probe;
    if (probe != null) {
      return probe.isDone() ? concluded(nic, progress, probe.join()) : Optional.empty();
    }
    if (link != null && progress.refused) {
      // An interface that is down stays refused: the probe itself has put it down again.
      progress.refused = link.carrier() || !link.up();
      progress.settled = false;
      return Optional.empty();
    }
    if (now < progress.notBefore && (progress.settled || link == null || !link.carrier())) {
      return Optional.empty();
    }
    if (link == null || spec.transparent() || nic.leftOver() || nic.in(spec.devices())) {
      return Optional.of(new Found(nic, null));
    }
    progress.probe =
        CompletableFuture.supplyAsync(
            () -> tryProbe(link), task -> Threads.daemon("braid-probe", task).start());
    var _ = progress.probe.thenRun(probed);
    return Optional.empty();
  }

  private Optional<NodeProbe.Result> tryProbe(Link link) {
    try {
      return prober.apply(link);
    } catch (LinuxException e) {
      if (Set.of("EPERM", "EACCES").contains(e.errorName())) {
        denied = "this user may not look for a node on " + link.name() + ". Run it as root";
      }
      LOG.debug("{} cannot be probed: {}", link.name(), e.getMessage());
      return Optional.empty();
    }
  }

  /// Why NICs were not probed, with the remedy; empty if nothing has prevented that.
  public Optional<String> whyNotProbed() {
    return Optional.ofNullable(denied);
  }

  private static Progress arrived(long now) {
    Progress progress = new Progress();
    progress.notBefore = now + SETTLE_NANOS;
    return progress;
  }

  private Optional<Found> concluded(
      Candidate nic, Progress progress, Optional<NodeProbe.Result> result) {
    progress.probe = null;
    if (result.isEmpty()) {
      progress.settled = false;
      progress.notBefore = clock.nanos() + RETRY_NANOS;
    } else if (result.get().answered()) {
      return Optional.of(new Found(nic, result.get().list()));
    } else if (++progress.silentProbes < NodeProbe.SILENT_PROBES_MAX) {
      postpone(nic);
    } else {
      progress.silentProbes = 0;
      progress.refused = true;
      LOG.info("no node answers on {}, so it is left alone", nic.label());
    }
    return Optional.empty();
  }

  /// Probes an interface. One that is down is up for that time, without IPv6.
  ///
  /// @return empty when there is no verdict, because it had no carrier
  private static Optional<NodeProbe.Result> probe(Link seen) {
    try (Netlink netlink = new Netlink()) {
      // It may have been set up since the scan.
      Link link = netlink.requireLink(seen.name());
      if (link.up()) {
        return ask(netlink, link);
      }
      boolean ipv6Disabled = KernelInterfaces.ipv6Disabled(link.name());
      try {
        KernelInterfaces.disableIpv6(link, true);
        netlink.setUp(link.index(), true);
        return ask(netlink, link);
      } finally {
        List<Link> links = netlink.links();
        for (Link now : links.stream().filter(it -> it.index() == link.index()).toList()) {
          if (now.up() && !KernelInterfaces.takenSince(link, links, netlink)) {
            netlink.setUp(link.index(), false);
          }
          KernelInterfaces.disableIpv6(now, ipv6Disabled);
        }
      }
    }
  }

  private static Optional<NodeProbe.Result> ask(Netlink netlink, Link link) {
    NodeProbe.Result result = NodeProbe.ask(link);
    boolean carrier = netlink.link(link.name()).filter(Link::carrier).isPresent();
    return result.answered() || carrier ? Optional.of(result) : Optional.empty();
  }
}
