package braid.daemon.bond.offload;

import braid.daemon.bond.BondUnit;
import braid.daemon.bond.offload.Route.Branch;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.NodeThreads;
import braid.kernel.LinuxException;
import braid.kernel.bpf.OffloadPrograms;
import braid.kernel.bpf.StationPrograms.Station;
import braid.kernel.filter.Redirect;
import braid.kernel.filter.Redirect.End;
import braid.kernel.filter.Redirect.Survey;
import braid.kernel.filter.Redirect.TagEdit;
import braid.kernel.net.Netlink;
import braid.kernel.net.QdiscCounts;
import braid.port.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The two redirects of one guest. A turn calls [#count], [#choose], [#putOutbound] and
/// [#putInbound], in this order. After a refusal of the kernel, the guest's frames pass the node
/// for some time.
///
/// **Thread**: one at a time.
final class GuestRedirects {
  private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();

  /// The kernel's answer to an unknown kind of qdisc, filter or action.
  private static final int ENOENT = 2;

  private static final Comparator<Station> BY_ADDRESS =
      Comparator.comparingLong(Station::mac).thenComparingInt(Station::vlan);

  private final NodeThreads threads;
  private final Netlink netlink;
  private final CountedRedirect outbound = new CountedRedirect();
  private final CountedRedirect inbound = new CountedRedirect();

  private Route route;
  private Forwarding wanted = Forwarding.refused("it has just been added");
  private List<Station> stations = List.of();

  /// The one that the redirects use.
  private @Nullable Branch inUse;

  private boolean sending;
  private @Nullable Contention contention;
  private @Nullable NicUnit contended;
  private String failure = "";
  private long failedAt;

  /// @param netlink stays the caller's
  GuestRedirects(NodeThreads threads, Netlink netlink, Route route) {
    this.threads = threads;
    this.netlink = netlink;
    this.route = route;
  }

  Route route() {
    return route;
  }

  void route(Route next) {
    route = next;
  }

  OffloadState state() {
    if (wanted.branch() == null) {
      return OffloadState.refused(wanted.obstacle());
    }
    String key = route.vlan() == 0 ? "'anti-spoof'" : "'vlan'";
    return new OffloadState(true, offloadsSending() ? "" : "only the node can enforce its " + key);
  }

  private boolean offloadsSending() {
    Uplink uplink = uplink();
    return uplink != null && !route.checksSending(uplink);
  }

  /// The interface whose frames the kernel is to forward; null for none.
  @Nullable Uplink uplink() {
    Branch branch = wanted.branch();
    return branch == null ? null : branch.uplink();
  }

  /// The stations for which it is to do that.
  List<Station> stations() {
    return stations;
  }

  /// Reports what the kernel has forwarded since the last call.
  void count(Function<End, Survey> surveys) {
    Branch branch = inUse;
    Route present = route;
    attempt(() -> {
      OffloadedTraffic traffic =
          new OffloadedTraffic(outbound.take(surveys), inbound.take(surveys));
      sending = traffic.out().frames() != 0;
      if (branch != null && traffic.any()) {
        threads.worker().submit(() -> traffic.report(present, branch));
      }
    });
  }

  /// Decides what the kernel is to forward.
  ///
  /// @param most how many of its stations may be offloaded
  void choose(Forwarding forwarding, Function<End, Survey> surveys, int most, long now) {
    Branch branch = forwarding.branch();
    wanted = forwarding;
    stations = List.of();
    if (branch == null) {
      return;
    }
    if (!failure.isEmpty() && now - failedAt < RETRY_NANOS) {
      refuse(failure);
      return;
    }
    failure = "";
    stations = forwarding.stations().stream().sorted(BY_ADDRESS).limit(most).toList();
    attempt(() -> {
      String own = offloadsSending() ? surveys.apply(End.egress(route.tap())).obstacle() : "";
      String other = surveys.apply(branch.uplink().fromLan()).obstacle();
      if (!own.isEmpty() || !other.isEmpty()) {
        refuse(own.isEmpty() ? other : own);
      } else if (most == 0) {
        refuse(StationShares.STATIONS_MAX + " guests are offloaded on its NIC already");
      } else if (offloadsSending() && contended(branch.uplink(), forwarding, now)) {
        refuse("its uplink is saturated, and others use it too");
      }
    });
  }

  private boolean contended(Uplink uplink, Forwarding forwarding, long now) {
    NicUnit nic = uplink.nic();
    if (nic == null) {
      return false;
    }
    Contention.Sample sample =
        new Contention.Sample(
            now,
            uplink.capturePort().counters().txBytes.get(),
            forwarding.othersSent(),
            nic.link().speedMbps(),
            forwarding.queued());
    Contention known = contention;
    if (known == null || !nic.equals(contended)) {
      known = new Contention(sample);
      contention = known;
      contended = nic;
    }
    return known.contended(sample, () -> QdiscCounts.of(netlink, uplink.queues()).backlog() > 0);
  }

  /// Lets its frames pass the node from the next [#putOutbound] and [#putInbound] on.
  void refuse(String why) {
    wanted = Forwarding.refused(why);
    stations = List.of();
  }

  /// The same after a refusal of the kernel.
  void fail(LinuxException e, long now) {
    String modules =
        ". The kernel needs the modules sch_ingress, cls_bpf"
            + (route.vlan() == 0 ? "" : ", act_vlan")
            + " and act_mirred";
    failure = e.getMessage() + (e.errno() == ENOENT ? modules : "");
    failedAt = now;
    refuse(failure);
  }

  /// Puts or removes the redirect from the guest to the LAN.
  void putOutbound() {
    Branch branch = wanted.branch();
    Branch before = inUse;
    if (branch != null && offloadsSending()) {
      Redirect redirect = new Redirect(End.egress(route.tap()), route.tap().index());
      List<Station> asSent =
          stations.stream().map(it -> route.vlan() == 0 ? it : new Station(it.mac(), 0)).toList();
      List<Long> program = OffloadPrograms.from(asSent, wanted.local().stream().sorted().toList());
      TagEdit tags = new TagEdit(false, route.vlan());
      attempt(() -> outbound.put(netlink, redirect, program, tags, branch.uplink().toLan()));
    }
    if (!offloadsSending()) {
      attempt(() -> outbound.remove(netlink));
    }
    inUse = wanted.branch();
    BondUnit bond = route.bond();
    if (before != null && bond != null && sending) {
      announceAfterMove(bond, before);
    }
  }

  /// Frames that left by the former member after the bond's announcements have misled the LAN.
  private void announceAfterMove(BondUnit bond, Branch former) {
    Branch present = inUse;
    if (present != null && present.uplink().capturePort().equals(former.uplink().capturePort())) {
      return;
    }
    Route known = route;
    threads
        .worker()
        .submit(() -> {
          Branch active = known.branches().get(bond.bond().activeMember());
          if (active == null
              || !active.uplink().capturePort().equals(former.uplink().capturePort())) {
            bond.bond().announce();
          }
        });
  }

  /// Puts or removes the redirect from the LAN to the guest.
  void putInbound() {
    Branch branch = wanted.branch();
    if (branch != null) {
      Uplink uplink = branch.uplink();
      Redirect redirect = new Redirect(uplink.fromLan(), route.tap().index());
      // Only through a TAP does the host's traffic arrive together with the LAN's.
      List<Long> program = OffloadPrograms.to(stations, uplink.tap() ? uplink.host() : List.of());
      TagEdit tags = new TagEdit(route.vlan() != 0, 0);
      attempt(() -> inbound.put(netlink, redirect, program, tags, branch.toGuest()));
    }
    if (wanted.branch() == null) {
      attempt(() -> inbound.remove(netlink));
    }
  }

  private void attempt(Runnable change) {
    try {
      change.run();
    } catch (LinuxException e) {
      fail(e, Clock.SYSTEM.nanos());
    }
  }
}
