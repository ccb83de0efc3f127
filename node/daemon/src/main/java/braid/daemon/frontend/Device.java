package braid.daemon.frontend;

import braid.daemon.bond.BondUnit;
import braid.daemon.bond.DeviceMember;
import braid.daemon.bond.offload.Uplink;
import braid.daemon.config.MacAddresses;
import braid.daemon.guest.claim.ClaimClientPort;
import braid.daemon.guest.claim.PathLease;
import braid.daemon.runtime.NodeThreads;
import braid.port.CapturePort;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.ThroughPort;
import braid.ssi.MemberConfig;
import braid.ssi.pool.PortLoad;
import braid.ssi.view.NicList;
import braid.ssi.view.ViewClientPort;
import braid.ssi.wire.LocalAddresses;
import braid.ssi.wire.Macs;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One device of the front-end, and its place in the bond.
///
/// ```
///   Bond ── CapturePort ── NamedPort ── ViewClientPort ── the driver's port
/// ```
/// It is named `n0`, `n1` and so on. One that its node dedicates to a NIC takes that NIC's name.
///
/// **Thread**: the control thread.
final class Device {
  private static final PortLoad ALIASES_REFUSED = PortLoad.of(PortLoad.Basis.ALIASES_REFUSED, 0);

  private final NodeThreads threads;
  private final int number;
  private final Candidate origin;
  private final DeviceDriver driver;
  private final String note;
  private final NamedPort port;
  private final CapturePort point;
  private final Optional<ClaimClientPort> claim;
  private volatile @Nullable NicList list;
  private @Nullable MemberConfig member;

  /// @param note    why the kernel's driver has it; empty when ours has, or that was configured
  /// @param lease   of a transparent front-end
  /// @param changed runs on the control thread after each change of its list
  Device(
      NodeThreads threads,
      int number,
      Candidate origin,
      DeviceDriver driver,
      String note,
      Optional<PathLease> lease,
      Runnable changed) {
    this.threads = threads;
    this.number = number;
    this.origin = origin;
    this.driver = driver;
    this.note = note;
    ViewClientPort.Listener listener =
        encoded ->
            threads.later(
                () -> {
                  told(Optional.ofNullable(encoded).flatMap(NicList::decode).orElse(null));
                  changed.run();
                });
    this.claim = lease.map(it -> new ClaimClientPort(driver.port(), mac(), threads.clock(), it));
    Port below = claim.isPresent() ? claim.get() : driver.port();
    this.port = new NamedPort(new ViewClientPort(below, mac(), threads.clock(), listener));
    this.point = new CapturePort(port);
  }

  /// A dedicated device keeps its last list while its node sends none, as during a takeover: it
  /// still stands for that NIC, whose state the guest's own bond knows.
  private void told(@Nullable NicList next) {
    if (next != null || list == null || !list.dedicated()) {
      list = next;
    }
  }

  /// The name of the device with this number.
  static String nameOf(int number) {
    return "n" + number;
  }

  int number() {
    return number;
  }

  Candidate origin() {
    return origin;
  }

  DeviceDriver driver() {
    return driver;
  }

  /// The device as an interface that the kernel can forward to; empty if our driver has it.
  Optional<Uplink> uplink() {
    return driver instanceof KernelDriver kernel
        ? Optional.of(Uplink.device(kernel.link(), kernel.socket(), point))
        : Optional.empty();
  }

  /// What claims it for a transparent front-end.
  Optional<ClaimClientPort> claim() {
    return claim;
  }

  String note() {
    return note;
  }

  /// What its node has last said of its NICs; null when it says nothing.
  @Nullable NicList list() {
    return list;
  }

  /// Whether its node is of a release that drops frames from the aliases of a pooling bond; any
  /// thread.
  boolean refusesAliases() {
    NicList now = list;
    return now != null && now.dedicated() && !now.aliases();
  }

  /// A node does not tell a guest how busy its NICs are.
  private PortLoad load() {
    return refusesAliases() ? ALIASES_REFUSED : PortLoad.UNREPORTED;
  }

  /// Its name in the bond.
  String name() {
    return member == null ? nameOf(number) : member.name();
  }

  /// The device's address; one that has none gets one that depends on its place.
  private long mac() {
    return Macs.station(driver.mac()) ? driver.mac() : MacAddresses.of(origin.key());
  }

  /// Adds it to the bond, or adds it again if its name, address or rank is to change.
  ///
  /// @param interfaceMac the address of the interface above the bond
  /// @param all          the front-end's devices
  void join(BondUnit bond, long interfaceMac, Collection<Device> all) {
    MemberConfig wanted = wanted(bond, interfaceMac, all);
    if (!wanted.equals(member)) {
      leave(bond);
      port.name = wanted.name();
      bond.add(new DeviceMember(wanted, point));
      member = wanted;
      threads.run(() -> bond.bond().pooling().watch(wanted.name(), this::load));
    }
    int speed = list == null ? 0 : ClusterNics.speedInUse(list);
    if (speed != port.up.speedMbps()) {
      port.up = new LinkState(true, speed);
      threads.worker().wake();
    }
  }

  private MemberConfig wanted(BondUnit bond, long interfaceMac, Collection<Device> all) {
    NicList now = list;
    Predicate<Predicate<MemberConfig>> taken =
        test ->
            all.stream().anyMatch(it -> it != this && it.member != null && test.test(it.member));
    String nic =
        Optional.ofNullable(now).flatMap(ClusterNics::dedicatedName).orElse(nameOf(number));
    String name = taken.test(other -> other.name().equals(nic)) ? nameOf(number) : nic;
    boolean dedicated = !name.equals(nameOf(number));
    long own =
        dedicated
            ? MacAddresses.ofMember(mac())
            : Macs.probe(mac(), LocalAddresses.of(interfaceMac));
    long mac =
        taken.test(other -> other.mac() == own) ? MacAddresses.of(own + " " + origin.key()) : own;
    boolean remote = dedicated && now != null && !name.startsWith(now.node() + "/");
    // The NIC of the guest's own host is preferred, because its frames cross no fabric.
    int priority = bond.spec().priorities().getOrDefault(name, remote ? -1 : 0);
    return new MemberConfig(name, mac, priority, 0);
  }

  /// Takes it out of the bond; its frames go through the other members.
  void leave(BondUnit bond) {
    if (member != null) {
      bond.remove(member.name());
      member = null;
    }
  }

  /// Gives the device's port its name in the bond, and the speed of the NICs behind it.
  private static final class NamedPort extends ThroughPort {
    private volatile String name;
    private volatile LinkState up = LinkState.UP;

    NamedPort(Port inner) {
      super(inner);
      this.name = inner.name();
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public LinkState link() {
      LinkState own = super.link();
      LinkState told = up;
      return own.up() && told.speedMbps() > 0 ? told : own;
    }
  }
}
