package braid.daemon.frontend;

import braid.daemon.bond.BondUnit;
import braid.daemon.guest.KernelAttachment;
import braid.daemon.guest.claim.ClaimClientPort;
import braid.daemon.guest.claim.PathLease;
import braid.daemon.runtime.NodeThreads;
import braid.guest.discovery.KernelInterfaces;
import braid.kernel.LinuxException;
import braid.kernel.filter.LeasedRedirect;
import braid.kernel.filter.RedirectObstacles;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.port.Clock;
import braid.ssi.view.NicList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Attaches a transparent front-end below the machine's own interface, while nothing rules that
/// out.
///
/// ```
///   eth0 ─┬─ until the deadline: TAP ── bond ── added devices
///         └─ otherwise: the kernel's driver
/// ```
/// **Thread**: the control thread.
final class TransparentPath {
  private static final Logger LOG = LoggerFactory.getLogger("braid.guest");

  /// How long the node gets to confirm that it delivers to the kernel's NIC again.
  private static final long RELEASE_MILLIS = 500;

  /// How long a start may leave the added devices unused, or the NICs unknown, without a warning.
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final NodeThreads threads;
  private final Netlink netlink;
  private final BondUnit bond;
  private final PathLease lease;
  private final KernelNicChoice choice = new KernelNicChoice();
  private final RedirectProbe probe = new RedirectProbe();
  private @Nullable LeasedRedirect redirect;
  private boolean leaseStarted;
  private boolean devicesUnused;
  private long unusedSince = Long.MAX_VALUE;
  private boolean listMissing;
  private long unlistedSince = Long.MAX_VALUE;
  private int tapIndex;
  private String reason = "the front-end is starting";

  /// Removes the filter that a killed process has left.
  ///
  /// @param netlink stays the caller's, and outlives this
  /// @param changed runs on the worker when the traffic has changed its path
  TransparentPath(NodeThreads threads, Netlink netlink, BondUnit bond, Runnable changed) {
    this.threads = threads;
    this.netlink = netlink;
    this.bond = bond;
    this.lease = new PathLease(() -> bond.link().up(), changed);
    try {
      netlink.link(KernelNicChoice.ALTNAME).ifPresent(nic -> LeasedRedirect.remove(netlink, nic));
    } catch (LinuxException e) {
      LOG.debug("an expired filter may stay: {}", e.getMessage());
    }
  }

  PathLease lease() {
    return lease;
  }

  /// The interface that it serves.
  Optional<Link> link() {
    return choice.link();
  }

  /// Why the kernel's driver carries the traffic; empty while the front-end does.
  String reason() {
    return reason;
  }

  /// Whether there are added devices, and they have not carried the traffic for some seconds.
  boolean devicesUnused() {
    return devicesUnused;
  }

  /// Whether there is no added device, and no node has listed its NICs for some seconds.
  boolean listMissing() {
    return listMissing;
  }

  /// The NICs behind the kernel's NIC.
  Optional<NicList> kernelList() {
    return choice.list();
  }

  /// Follows the interfaces and the devices.
  ///
  /// @param links all interfaces
  /// @param nics those that it may serve
  /// @param failures why added devices could not be taken
  void follow(
      KernelAttachment tap,
      List<Link> links,
      List<Link> nics,
      List<ClaimClientPort> devices,
      Collection<String> failures) {
    String next;
    try {
      Optional<Link> tapLink =
          links.stream().filter(link -> link.name().equals(tap.location())).findFirst();
      tapLink.ifPresent(link -> prepare(tap, link));
      choice.follow(netlink, links, nics, devices.stream().map(ClaimClientPort::tag).toList());
      devices.forEach(device -> device.serve(choice.index()));
      next = devices.isEmpty() ? withoutDevice(failures) : attach(tap, tapLink, devices);
    } catch (LinuxException e) {
      next = String.valueOf(e.getMessage());
    }
    if (!next.isEmpty()) {
      // The idle filter stays: removing its qdisc could race with the program that is changing it.
      stopLease();
    } else if (!lease.active()) {
      next = outage(devices).orElseGet(lease::reason);
    }
    long now = Clock.SYSTEM.nanos();
    unusedSince = next.isEmpty() || devices.isEmpty() ? Long.MAX_VALUE : Math.min(unusedSince, now);
    devicesUnused = unusedSince < now - GRACE_NANOS;
    boolean unlisted = devices.isEmpty() && choice.list().isEmpty();
    unlistedSince = unlisted ? Math.min(unlistedSince, now) : Long.MAX_VALUE;
    listMissing = unlistedSince < now - GRACE_NANOS;
    if (!next.equals(reason)) {
      reason = next;
      LOG.info(
          next.isEmpty()
              ? "the front-end carries the traffic"
              : "the kernel's NIC carries the traffic, because " + next);
    }
  }

  private void prepare(KernelAttachment tap, Link link) {
    KernelInterfaces.disableIpv6(link, true);
    if (link.index() != tapIndex) {
      tapIndex = link.index();
      tap.abandon();
      // Otherwise a slow control thread could leave the carrier off while the deadline is renewed.
      tap.keepCarrier();
    }
  }

  private static String withoutDevice(Collection<String> failures) {
    return failures.stream().findFirst().orElse("this machine leaves failover to its host");
  }

  private Optional<String> outage(List<ClaimClientPort> devices) {
    Optional<String> silence = silence(devices);
    return silence.isPresent() || bond.link().up()
        ? silence
        : Optional.of("no added device reaches the LAN");
  }

  private static Optional<String> silence(List<ClaimClientPort> devices) {
    return devices.stream().anyMatch(device -> device.answers(Clock.SYSTEM.nanos()))
        ? Optional.empty()
        : Optional.of(
            "no node answers in time on the added device. Unless this machine is overloaded, see the host: its node must run, be up to date, and have 'transparent' on for this guest");
  }

  /// Makes sure that the redirect is in place, and starts the lease if it works.
  ///
  /// @return what rules it out; empty if nothing does
  private String attach(
      KernelAttachment attachment, Optional<Link> tapLink, List<ClaimClientPort> devices) {
    Link nic = choice.link().filter(Link::carrier).orElse(null);
    if (nic == null || devices.stream().noneMatch(device -> device.tag() == nic.index())) {
      return silence(devices)
          .orElse("the interface that the added device belongs to is down, or was not found yet");
    }
    Link tap = tapLink.filter(link -> link.carrier() && link.master() == 0).orElse(null);
    if (tap == null) {
      return "another program has changed the front-end's TAP. Exclude it there, and restart the service";
    }
    String obstacle = RedirectObstacles.find(netlink, nic, tap);
    if (!obstacle.isEmpty()) {
      return obstacle;
    }
    LeasedRedirect present = redirect;
    if (present == null || !present.connects(nic, tap)) {
      detach();
      try {
        present = new LeasedRedirect(netlink, nic, tap);
      } catch (LinuxException e) {
        if (e.errorName().equals("ENODEV")) {
          throw e;
        }
        return e.getMessage() + ". Braid's path needs a kernel with eBPF, sch_ingress and cls_bpf";
      }
      redirect = present;
      probe.reset();
    }
    // With a device for each NIC, the kernel's NIC may lead to another port of the switch. The
    // machine's address would then flap between two ports during a burst.
    present.overflowToNic(devices.size() == 1);
    return switch (probe.follow(present, nic, attachment, Clock.SYSTEM.nanos())) {
      case UNKNOWN -> lease.reason();
      case FAILING ->
          outage(devices)
              .orElse(
                  "probes between %s and %s are lost. Undo what another program has changed there"
                      .formatted(nic.name(), tap.name()));
      case PASSING -> {
        startLease(present);
        yield "";
      }
    };
  }

  private void startLease(LeasedRedirect present) {
    if (!leaseStarted) {
      leaseStarted = true;
      threads.run(() -> lease.start(present::renew));
    }
  }

  private void stopLease() {
    if (leaseStarted) {
      threads
          .call(lease::stop)
          .completeOnTimeout(false, RELEASE_MILLIS, TimeUnit.MILLISECONDS)
          .join();
      leaseStarted = false;
    }
  }

  /// Returns the traffic to the kernel's NIC in both directions, and removes the redirect.
  void detach() {
    LeasedRedirect old = redirect;
    if (old == null) {
      return;
    }
    stopLease();
    redirect = null;
    try {
      old.close();
    } catch (LinuxException e) {
      LOG.warn("an expired filter stays: {}", e.getMessage());
    }
  }

  /// Ends it. The interface keeps its alternative name for the next process.
  void close() {
    detach();
    probe.close();
    choice.close();
  }
}
