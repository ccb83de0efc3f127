package braid.guest.member;

import braid.port.Clock;
import braid.port.Port;
import braid.ssi.bond.MemberConfig;
import braid.ssi.pool.LoadSource;
import braid.ssi.pool.PortLoad;
import braid.ssi.view.NicList;
import braid.ssi.view.ViewClientPort;
import braid.ssi.wire.LocalAddresses;
import braid.ssi.wire.Macs;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One device of a front-end, and its place in the bond.
///
/// It is named `n0`, `n1` and so on. One that its node dedicates to a NIC takes that NIC's name.
///
/// **Thread**: the control thread.
public final class Device {
  private final DeviceWorker worker;
  private final Members.Hooks hooks;
  private final int number;
  private final String key;
  private final DeviceDriver driver;
  private final Port wrapped;
  private final NamedPort port;
  private final LoadSource load;

  /// Written by the worker.
  private volatile @Nullable NicList list;

  /// Whether the bond may expect answers to its continuity check; written by the worker.
  private volatile boolean answers;

  private @Nullable MemberConfig member;

  Device(
      DeviceWorker worker,
      Members.Hooks hooks,
      Members.Backend backend,
      int number,
      String key,
      DeviceDriver driver) {
    this.worker = worker;
    this.hooks = hooks;
    this.number = number;
    this.key = key;
    this.driver = driver;
    this.wrapped = hooks.wrap(driver.port(), mac());
    Clock clock = worker.worker().clock();
    Port asking =
        backend == Members.Backend.OTHER
            ? wrapped
            : new ViewClientPort(wrapped, mac(), clock, this::onList);
    this.port = new NamedPort(asking);
    this.load = asking instanceof LoadSource node ? node : () -> PortLoad.UNREPORTED;
    this.answers = backend != Members.Backend.UNKNOWN;
    if (!answers) {
      port.inner(new NodeDetector(asking, mac(), clock, () -> nodeAnswered(asking)));
    }
  }

  /// On the worker.
  private void nodeAnswered(Port asking) {
    port.inner(asking);
    answers = true;
    hooks.changed();
  }

  /// On the worker, which gets at most 20 changed lists a second. A dedicated device keeps its last
  /// list while its node sends none, as during a takeover: it still stands for that NIC, whose
  /// state the guest's own bond knows.
  private void onList(byte @Nullable [] encoded) {
    NicList next = Optional.ofNullable(encoded).flatMap(NicList::decode).orElse(null);
    NicList last = list;
    if (next != null || last == null || !last.dedicated()) {
      list = next;
    }
    hooks.changed();
  }

  /// The name of the device with this number.
  public static String nameOf(int number) {
    return "n" + number;
  }

  /// The lowest number that no other device had when it was added.
  public int number() {
    return number;
  }

  /// Identifies it for as long as it is plugged in, such as its PCI address.
  public String key() {
    return key;
  }

  public DeviceDriver driver() {
    return driver;
  }

  /// What [Members.Hooks#wrap] has returned for it.
  public Port wrapped() {
    return wrapped;
  }

  /// Its port as a member of the bond.
  public Port port() {
    return port;
  }

  /// What its node has last said of its NICs; null when it says nothing. Any thread.
  public @Nullable NicList list() {
    return list;
  }

  /// Whether nothing more is to be learned before it joins; on the worker.
  boolean known() {
    return (answers && list != null) || !port.link().up();
  }

  /// Its name in the bond.
  public String name() {
    return member == null ? nameOf(number) : member.name();
  }

  /// The device's address; one that has none gets one that depends on its place.
  public long mac() {
    return Macs.station(driver.mac()) ? driver.mac() : MemberAddresses.of(key);
  }

  /// Adds it to the bond, or adds it again if its name, address or rank is to change.
  ///
  /// @param interfaceMac the address of the interface above the bond
  /// @param all          the front-end's devices
  void join(long interfaceMac, List<Device> all) {
    NicList now = list;
    List<MemberConfig> others =
        all.stream()
            .filter(other -> other != this)
            .flatMap(other -> Optional.ofNullable(other.member).stream())
            .toList();
    MemberConfig wanted = hooks.adjust(this, wanted(now, interfaceMac, others));
    if (!wanted.equals(member)) {
      leave();
      port.name(wanted.name());
      worker.run(() -> hooks.bond().repeatAnnouncements());
      hooks.add(this, wanted);
      member = wanted;
      worker.run(() -> hooks.bond().pooling().watch(wanted.name(), load));
    }
    if (port.speed(now == null ? 0 : ClusterNics.speedInUse(now))) {
      worker.worker().wake();
    }
  }

  private MemberConfig wanted(@Nullable NicList now, long interfaceMac, List<MemberConfig> others) {
    String name =
        Optional.ofNullable(now)
            .flatMap(ClusterNics::dedicatedName)
            .filter(nic -> others.stream().noneMatch(other -> other.name().equals(nic)))
            .orElse(nameOf(number));
    boolean dedicated = !name.equals(nameOf(number));
    long own =
        dedicated
            ? MemberAddresses.ofMember(mac())
            : Macs.probe(mac(), LocalAddresses.of(interfaceMac));
    boolean taken = others.stream().anyMatch(other -> other.mac() == own);
    long mac = taken ? MemberAddresses.of(own + " " + key) : own;
    boolean remote = dedicated && now != null && !name.startsWith(now.node() + "/");
    // The NIC of the guest's own host is preferred, because its frames cross no fabric.
    return new MemberConfig(name, mac, remote ? -1 : 0, 0, answers);
  }

  /// Takes it out of the bond; its frames go through the other members.
  void leave() {
    if (member != null) {
      hooks.remove(member.name());
      member = null;
    }
  }
}
