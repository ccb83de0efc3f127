package braid.daemon.wiring.view;

import braid.daemon.bond.BondUnit;
import braid.daemon.bond.RemoteMember;
import braid.daemon.cluster.Cluster;
import braid.daemon.config.GuestSpec;
import braid.daemon.guest.GuestUnit;
import braid.daemon.runtime.CoalescedTask;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.wiring.NicRecords;
import braid.daemon.wiring.Wiring;
import braid.daemon.wiring.pernic.PerNicState;
import braid.directory.NicMap;
import braid.directory.NicRecord;
import braid.ssi.bond.LanRank;
import braid.ssi.bond.MemberStatus;
import braid.ssi.view.NicList;
import braid.ssi.view.NicList.Cause;
import braid.ssi.view.NicList.State;
import braid.ssi.view.ViewPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives each guest that asks the list of the NICs behind it, as far as its `view` allows. Guests
/// that do not ask cost nothing.
///
/// **Thread**: the control thread.
public final class NicListPublisher {
  private final NodeThreads threads;
  private final Wiring wiring;
  private final Cluster cluster;
  private final CoalescedTask soon;

  /// The entries of the bonds that were read in the last pass.
  private Map<BondUnit, List<NicList.Nic>> listed = Map.of();

  /// One that has published nothing yet.
  public NicListPublisher(NodeThreads threads, Wiring wiring, Cluster cluster) {
    this.threads = threads;
    this.wiring = wiring;
    this.cluster = cluster;
    this.soon = new CoalescedTask(threads, this::publish);
  }

  /// Requests a call of [#publish]; any thread.
  public void publishSoon() {
    soon.run();
  }

  /// Brings the lists up to date. Called once a second; a change in a bond and a guest's first
  /// request call it too.
  public void publish() {
    Map<BondUnit, List<NicList.Nic>> known = new HashMap<>();
    List<Runnable> changes = new ArrayList<>();
    for (GuestUnit guest : wiring.guests()) {
      ViewPort port = guest.viewPort();
      port.onSubscription(soon);
      if (port.subscribed()) {
        byte[] list =
            switch (guest.spec().view()) {
              case ON -> list(guest, known).with(guest.listed()).encode();
              case NEUTRAL -> neutral(guest, list(guest, known)).with(guest.listed()).encode();
              case OFF -> withoutNames(guest);
            };
        if (!port.publishes(list)) {
          changes.add(() -> port.publish(list));
        }
      }
    }
    listed = known;
    if (!changes.isEmpty()) {
      // This waits, so that the next pass compares with these lists.
      threads.run(() -> changes.forEach(Runnable::run));
    }
  }

  /// @param known the entries of the bonds that were read in this pass
  private NicList list(GuestUnit guest, Map<BondUnit, List<NicList.Nic>> known) {
    if (!guest.dedicatedNic().isEmpty()) {
      return dedicatedList(guest, known);
    }
    GuestSpec.Behind behind = guest.spec().behind();
    List<NicList.Nic> nics =
        behind.bond()
            ? known.computeIfAbsent(wiring.bondOf(guest), this::entries)
            : ownNic(behind.name());
    return new NicList(cluster.node(), false, guest.spec().vlan(), nics);
  }

  private NicList neutral(GuestUnit guest, NicList named) {
    return named.dedicated()
        ? NeutralNames.ofDevice(named, guest.spec().perNic().device())
        : NeutralNames.ofBond(named, wiring.nics().stream().map(nic -> nic.spec().name()).toList());
  }

  /// What a guest with `view: off` gets. Its front-end must know that a device stands for one NIC,
  /// or it would pool from addresses that anti-spoofing refuses.
  private byte @Nullable [] withoutNames(GuestUnit device) {
    if (device.dedicatedNic().isEmpty()) {
      return null;
    }
    State state = device.showsLink() ? State.ACTIVE : State.DOWN;
    NicList.Nic nic = new NicList.Nic(device.dedicatedNic(), state, Cause.NONE, 0, 0);
    NicList named = new NicList(cluster.node(), true, 0, List.of(nic));
    return NeutralNames.ofDevice(named, device.spec().perNic().device())
        .with(device.listed())
        .encode();
  }

  /// The list of a per-NIC guest's device.
  private NicList dedicatedList(GuestUnit device, Map<BondUnit, List<NicList.Nic>> known) {
    String name = device.leadsTo();
    Optional<PerNicState> guest = wiring.perNic().state(device);
    BondUnit parent = wiring.configuredBondOf(device);
    List<NicList.Nic> ranked = known.computeIfAbsent(parent, this::entries);
    Optional<NicList.Nic> inParent = find(ranked, name);
    Optional<NicList.Nic> own =
        find(known.computeIfAbsent(wiring.bondOf(device), this::entries), name);
    NicList.Nic nic =
        own.isPresent() && inParent.isPresent()
            ? MemberEntries.ofDevice(own.get(), inParent.get(), device.showsLink())
            : noMember(name);
    if (guest.filter(it -> it.usedLast().containsKey(name)).isPresent()
        && nic.cause() == Cause.NONE) {
      nic = MemberEntries.down(nic, Cause.LIMITED);
    }
    nic = MemberEntries.judged(nic, parent.plan());
    List<NicList.Nic> withoutDevice =
        Stream.concat(unlisted(device), guest.stream().flatMap(it -> it.withoutDevice().stream()))
            .distinct()
            .map(other -> find(ranked, other).orElseGet(() -> noMember(other)))
            .limit(NicList.NICS_MAX - 1)
            .toList();
    return new NicList(cluster.node(), true, device.spec().vlan(), List.of(nic), withoutDevice);
  }

  private static Optional<NicList.Nic> find(List<NicList.Nic> nics, String name) {
    return nics.stream().filter(nic -> nic.name().equals(name)).findAny();
  }

  /// The own NICs of a guest's devices that their own lists do not name: a device has a substitute,
  /// or cannot ask because its VMM shows that it has no link.
  private Stream<String> unlisted(GuestUnit device) {
    long guest = device.spec().perNic().guestMac();
    return wiring.guests().stream()
        .filter(it -> it.spec().perNic().guestMac() == guest && !it.dedicatedNic().isEmpty())
        .filter(it ->
            !it.leadsTo().equals(it.dedicatedNic())
                || !(it.showsLink() || it.viewPort().subscribed()))
        .map(GuestUnit::dedicatedNic)
        .sorted();
  }

  private NicList.Nic noMember(String name) {
    return new NicList.Nic(name, State.DOWN, whyNoMember(name), 0, 0);
  }

  /// Why a bond has no member for this NIC. Only a current map can show that no host has failed.
  private Cause whyNoMember(String nic) {
    String node = nic.substring(0, nic.indexOf('/'));
    NicMap map = cluster.map();
    if (node.equals(cluster.node())) {
      return Cause.REMOVED;
    }
    if (cluster.stopped().contains(node)) {
      return Cause.STOPPED;
    }
    boolean missing =
        !map.members().contains(node) && (cluster.lost(node) || cluster.expects(node));
    return missing || map.stale() || map.version() == 0 ? Cause.HOST_UNREACHABLE : Cause.REMOVED;
  }

  private Map<String, NicRecord> ownRecords() {
    return NicRecords.of(wiring, cluster.node(), cluster.address(), Map.of()).stream()
        .collect(Collectors.toMap(NicRecord::nic, nic -> nic));
  }

  /// The list of a guest that is on one NIC, without a bond.
  private List<NicList.Nic> ownNic(String name) {
    return wiring.nics().stream()
        .filter(nic -> nic.spec().name().equals(name))
        .map(nic ->
            new NicList.Nic(
                cluster.node() + "/" + name,
                nic.link().up() ? State.ACTIVE : State.DOWN,
                nic.link().up() ? Cause.NONE : Cause.NO_CARRIER,
                nic.link().speedMbps(),
                MemberEntries.mtu(ownRecords().get(name))))
        .toList();
  }

  private List<NicList.Nic> entries(BondUnit bond) {
    return MemberEntries.withLost(
        members(bond), listed.getOrDefault(bond, List.of()), cluster::lost);
  }

  private List<NicList.Nic> members(BondUnit bond) {
    Map<String, NicRecord> own = ownRecords();
    bond.onChange(soon);
    record Seen(MemberStatus status, @Nullable RemoteMember remote, boolean reachable) {}
    List<Seen> members =
        threads.call(() ->
            bond.bond().members().stream()
                .map(status ->
                    bond.member(status.name()) instanceof RemoteMember remote
                        ? new Seen(status, remote, remote.connected())
                        : new Seen(status, null, true))
                .toList());
    return members.stream()
        .map(seen -> {
          String name = seen.status.name();
          NicRecord record =
              seen.remote == null
                  ? own.get(name)
                  : cluster
                      .map()
                      .find(seen.remote.nic().node(), seen.remote.nic().nic())
                      .orElse(null);
          String full = name.contains("/") ? name : cluster.node() + "/" + name;
          NicList.Nic nic = MemberEntries.of(full, seen.status, seen.reachable, record);
          if (record == null && nic.cause() == Cause.HOST_UNREACHABLE) {
            return MemberEntries.down(nic, whyNoMember(full));
          }
          boolean lossy = bond.plan().member(name).standing() == LanRank.LOSSY;
          return lossy && nic.state() == State.DOWN && nic.cause() == Cause.SILENT
              ? MemberEntries.down(nic, Cause.LOSSY)
              : MemberEntries.judged(nic, bond.plan());
        })
        .toList();
  }
}
