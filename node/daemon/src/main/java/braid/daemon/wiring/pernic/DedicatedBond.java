package braid.daemon.wiring.pernic;

import braid.daemon.bond.BondUnit;
import braid.daemon.bond.LocalMember;
import braid.daemon.bond.MemberUnit;
import braid.daemon.cluster.Cluster;
import braid.daemon.config.BondSpec;
import braid.daemon.config.MacAddresses;
import braid.daemon.config.PerNicSpec;
import braid.daemon.runtime.NodeThreads;
import braid.port.Pump;
import braid.ssi.bond.ActiveChange;
import braid.ssi.bond.BondListener;
import braid.ssi.bond.Fitness;
import braid.ssi.bond.MemberConfig;
import braid.ssi.bond.MemberState;
import braid.ssi.bond.MemberStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The way from the devices of per-NIC guests to one NIC of a configured bond, its *parent*: a bond
/// of that NIC alone, which those devices share.
///
/// It has no configuration. It has the parent's checks, and has its member while the parent does.
/// A bond uses its last member however bad that is, but here the guest has other devices. So the
/// devices see a link only while the parent, too, would use the NIC.
///
/// **Thread**: the control thread; as a [Pump] and a [BondListener], the worker.
final class DedicatedBond implements Pump, BondListener {
  /// A session of the fabric has the name of its bond, and takes no longer one.
  private static final int NAME_MAX = 128;

  private final NodeThreads threads;
  private final Cluster cluster;
  private final BondUnit parent;
  private final String nic;
  private final BondUnit unit;

  /// The parent's settings and member from which those here were made.
  private BondSpec followed;

  private @Nullable MemberUnit original;

  /// The link must be judged again. Not in a listener's call, which is inside the bond's work.
  private boolean changed;

  /// Opens it without a member; [#follow] adds that.
  ///
  /// @param nic         its name in the cluster
  /// @param linkChanged runs on the worker when the devices' link has changed
  DedicatedBond(
      NodeThreads threads, Cluster cluster, BondUnit parent, String nic, Runnable linkChanged) {
    this.threads = threads;
    this.cluster = cluster;
    this.parent = parent;
    this.nic = nic;
    this.followed = parent.spec();
    this.unit = BondUnit.open(threads, cluster.node(), derived(followed, nic));
    unit.follower(this);
    threads.run(() -> {
      threads.worker().add(this);
      unit.switchUsers().listen(unit.spec().name(), _ -> linkChanged.run());
    });
  }

  private static BondSpec derived(BondSpec parent, String nic) {
    String name = parent.name() + ":" + nic;
    return new BondSpec(
        name.length() <= NAME_MAX
            ? name
            : parent.name() + ":" + Integer.toHexString(nic.hashCode()),
        List.of(),
        Map.of(),
        1,
        parent.with(Map.of("mode", "active-backup", "primary", "")).settings());
  }

  BondUnit unit() {
    return unit;
  }

  /// Whether its devices have a link; the worker.
  boolean usable() {
    if (changed) {
      judge();
    }
    return unit.switchUsers().link().up();
  }

  /// Follows the parent's settings, its member, and how it ranks that member.
  void follow() {
    if (!followed.equals(parent.spec())) {
      unit.change(derived(parent.spec(), nic));
      followed = parent.spec();
    }
    MemberUnit now =
        parent.members().stream().filter(one -> isOurs(one.name())).findAny().orElse(null);
    if (!Objects.equals(now, original)) {
      unit.members().forEach(member -> unit.remove(member.name()));
      original = null;
      if (now != null) {
        unit.add(memberLike(now));
        original = now;
      }
      String name = now == null ? "" : now.name();
      threads.run(() -> unit.switchUsers().load().source(unit.bond().pooling().source(name)));
    }
    threads.run(this::judge);
  }

  private boolean isOurs(String member) {
    return PerNicSpec.clusterName(cluster.node(), member).equals(nic);
  }

  private MemberUnit memberLike(MemberUnit member) {
    String bond = unit.spec().name();
    MemberConfig given = member.config();
    long mac = MacAddresses.of(cluster.node() + " " + bond);
    MemberConfig config = new MemberConfig(given.name(), mac, 0, given.distance(), given.answers());
    if (member instanceof LocalMember local) {
      return new LocalMember(bond, local.nic(), config);
    }
    return cluster.reach(
        bond,
        cluster.members().stream().filter(one -> one.name().equals(nic)).findAny().orElseThrow(),
        config);
  }

  /// The link is up if the NIC is healthy, or if the parent has nothing better and the NIC's node
  /// answers. The bond here has the traffic, so it finds a fault before an idle parent does.
  private void judge() {
    changed = false;
    List<MemberStatus> all = parent.bond().members();
    Fitness own = best(unit.bond().members());
    if (own == Fitness.DRAINING) {
      own = Fitness.UP; // the parent learns of it a moment later, and knows the alternatives
    }
    Fitness ranked = best(all.stream().filter(member -> isOurs(member.name())).toList());
    Fitness enough = worse(best(all), Fitness.HOLDING);
    unit.switchUsers()
        .withhold(own.compareTo(Fitness.SILENT) >= 0 || worse(own, ranked).compareTo(enough) > 0);
  }

  private static Fitness best(List<MemberStatus> members) {
    return members.stream()
        .map(MemberStatus::fitness)
        .min(Comparator.naturalOrder())
        .orElse(Fitness.DEAD);
  }

  private static Fitness worse(Fitness one, Fitness other) {
    return one.compareTo(other) > 0 ? one : other;
  }

  /// The parent ranks its members differently; the worker.
  void ranksChanged() {
    changed = true;
  }

  @Override
  public void activeChanged(ActiveChange change) {
    changed = true;
  }

  @Override
  public void memberChanged(String member, MemberState from, MemberState to) {
    changed = true;
  }

  @Override
  public int pump() {
    if (changed) {
      judge();
    }
    return 0;
  }

  @Override
  public boolean arm() {
    return changed;
  }

  @Override
  public long deadline() {
    return Long.MAX_VALUE;
  }

  /// Removes it; its devices were removed before.
  void close() {
    threads.run(() -> threads.worker().remove(this));
    unit.close();
  }
}
