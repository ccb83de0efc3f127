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
import braid.directory.NicRecord;
import braid.ssi.MemberStatus;
import braid.ssi.view.NicList;
import braid.ssi.view.NicList.Cause;
import braid.ssi.view.NicList.State;
import braid.ssi.view.ViewPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Gives each guest that asks, and has `view: on`, the list of the NICs behind it. Guests that do
/// not ask cost nothing.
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

  /// Brings the lists up to date. Called once a second; a change in a bond and a guest's first
  /// request call it too.
  public void publish() {
    Map<BondUnit, List<NicList.Nic>> known = new HashMap<>();
    List<Runnable> changes = new ArrayList<>();
    for (GuestUnit guest : wiring.guests()) {
      ViewPort port = guest.viewPort();
      port.onSubscription(soon);
      if (port.subscribed()) {
        byte[] list = guest.spec().view() ? list(guest, known).encode() : null;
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
    GuestSpec.Behind behind = guest.spec().behind();
    List<NicList.Nic> nics =
        behind.bond()
            ? known.computeIfAbsent(wiring.bondOf(guest), this::entries)
            : ownNic(behind.name());
    String only = guest.dedicatedNic();
    if (!only.isEmpty() && nics.isEmpty()) {
      nics = List.of(new NicList.Nic(only, State.DOWN, Cause.HOST_UNREACHABLE, 0, 0));
    }
    return new NicList(cluster.node(), !only.isEmpty(), guest.spec().vlan(), nics);
  }

  private Map<String, NicRecord> ownRecords() {
    return NicRecords.of(wiring, cluster.node(), cluster.address(), Map.of()).stream()
        .collect(Collectors.toMap(NicRecord::nic, nic -> nic));
  }

  /// The list of a guest that is on one NIC, without a bond.
  private List<NicList.Nic> ownNic(String name) {
    return wiring.nics().stream()
        .filter(nic -> nic.spec().name().equals(name))
        .map(
            nic ->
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
        threads.call(
            () ->
                bond.bond().members().stream()
                    .map(
                        status ->
                            bond.member(status.name()) instanceof RemoteMember remote
                                ? new Seen(status, remote, remote.connected())
                                : new Seen(status, null, true))
                    .toList());
    return members.stream()
        .map(
            seen -> {
              String name = seen.status.name();
              NicRecord record =
                  seen.remote == null
                      ? own.get(name)
                      : cluster
                          .map()
                          .find(seen.remote.nic().node(), seen.remote.nic().nic())
                          .orElse(null);
              String full = name.contains("/") ? name : cluster.node() + "/" + name;
              return MemberEntries.of(full, seen.status, seen.reachable, record);
            })
        .toList();
  }
}
