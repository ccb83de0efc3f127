package braid.daemon.config;

import braid.host.NetDevice;
import braid.ssi.vswitch.SwitchPortConfig;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A guest's device as configured.
///
/// @param name      the node's name for it
/// @param socket    vhost-user socket; the empty path with `tap`
/// @param access    who may connect to it
/// @param behind    the bond or NIC that it uses
/// @param mode      which side listens
/// @param mac       the guest's address, 48 bits; 0 when the VMM chooses it
/// @param mtu       MTU in the device's configuration, bytes
/// @param queues    pairs of queues, 1 to 64; see [VhostSpec#automaticQueues]
/// @param vlan      VLAN of its untagged frames, 1 to 4094; 0 for none
/// @param rateMbps  most that it may send, Mbit/s; 0 for no limit
/// @param antiSpoof frames from another source address than its own are dropped; without a `mac`,
///                  the source of its first frame is its own
/// @param allow     further addresses that it may use
/// @param pcap      file that all its frames are written to; null for none
/// @param drop      percent of frames dropped on purpose, for debugging; 0 normally
/// @param tap       the kernel interface that it is, in place of a socket; empty for none
/// @param view      what it gets when it asks for the list of its bond's NICs
/// @param perNic    whether it has one device for each NIC of its bond
/// @param offload   of a `tap` guest: the kernel may forward its frames
/// @param vhostUser further settings of a guest on a socket
public record GuestSpec(
    String name,
    Path socket,
    SocketSpec access,
    Behind behind,
    Mode mode,
    long mac,
    int mtu,
    int queues,
    int vlan,
    int rateMbps,
    boolean antiSpoof,
    List<Long> allow,
    @Nullable Path pcap,
    int drop,
    String tap,
    View view,
    PerNicSpec perNic,
    boolean offload,
    VhostSpec vhostUser) {
  /// A guest with exactly `queues` pairs, and otherwise the defaults of [VhostSpec].
  public GuestSpec(
      String name,
      Path socket,
      SocketSpec access,
      Behind behind,
      Mode mode,
      long mac,
      int mtu,
      int queues,
      int vlan,
      int rateMbps,
      boolean antiSpoof,
      List<Long> allow,
      @Nullable Path pcap,
      int drop,
      String tap,
      View view,
      PerNicSpec perNic,
      boolean offload) {
    this(
        name,
        socket,
        access,
        behind,
        mode,
        mac,
        mtu,
        queues,
        vlan,
        rateMbps,
        antiSpoof,
        allow,
        pcap,
        drop,
        tap,
        view,
        perNic,
        offload,
        VhostSpec.DEFAULT);
  }

  /// A guest with one device that gets no list of NICs.
  public GuestSpec(
      String name,
      Path socket,
      SocketSpec access,
      Behind behind,
      Mode mode,
      long mac,
      int mtu,
      int queues,
      int vlan,
      int rateMbps,
      boolean antiSpoof,
      List<Long> allow,
      @Nullable Path pcap,
      int drop,
      String tap) {
    this(
        name,
        socket,
        access,
        behind,
        mode,
        mac,
        mtu,
        queues,
        vlan,
        rateMbps,
        antiSpoof,
        allow,
        pcap,
        drop,
        tap,
        View.OFF,
        PerNicSpec.OFF,
        true);
  }

  private static final List<String> VHOST_KEYS =
      List.of(
          "socket",
          SocketSpec.OWNER,
          SocketSpec.GROUP,
          SocketSpec.MODE,
          "mode",
          "queues",
          "trunk",
          "fixed-memory",
          "receive-offloads");

  /// The keys that decide which source addresses a guest may use.
  public static final List<String> ADDRESS_KEYS = List.of("mac", "allow", "anti-spoof");

  /// The keys that [#with] takes besides [#ADDRESS_KEYS].
  public static final List<String> OVERRIDE_KEYS =
      List.of(
          "view",
          "per-nic",
          "devices",
          "offload",
          "transparent",
          "fixed-memory",
          "receive-offloads");

  static final List<String> KEYS =
      List.of(
          "socket",
          SocketSpec.OWNER,
          SocketSpec.GROUP,
          SocketSpec.MODE,
          "tap",
          "nic",
          "bond",
          "mode",
          "mac",
          "mtu",
          "queues",
          "vlan",
          "trunk",
          "rate",
          "anti-spoof",
          "allow",
          "view",
          "per-nic",
          "devices",
          "offload",
          "transparent",
          "fixed-memory",
          "receive-offloads",
          "pcap",
          "drop");

  /// With the guest's own address they fill a port of the switch.
  private static final int ALLOW_MAX = SwitchPortConfig.MACS_MAX - 1;

  private static final int RATE_MAX = 10_000_000;

  /// Which side makes the guest's socket.
  public enum Mode {
    /// The node listens and the front-end connects.
    SERVER,
    /// The front-end listens and the node connects, again and again.
    CLIENT
  }

  /// What the list of NICs tells a guest.
  public enum View {
    /// The default: the list has made-up names.
    NEUTRAL(""),
    /// It has the names of the hosts and of their NICs.
    ON("on"),
    /// There is none.
    OFF("off");

    private final String text;

    View(String text) {
      this.text = text;
    }

    /// The value of the key `view`; empty for the default.
    public String text() {
      return text;
    }
  }

  /// The bond or NIC that a guest uses.
  ///
  /// @param bond a bond; otherwise one NIC
  /// @param name of it
  public record Behind(boolean bond, String name) {
    @Override
    public String toString() {
      return (bond ? "bond " : "nic ") + name;
    }
  }

  /// One `--guest NAME=SOCKET,nic=NIC|bond=BOND[,KEY=VALUE...]`.
  public static GuestSpec option(String text) {
    OptionText option =
        OptionText.named(
            "--guest", "guest", text, List.of("socket"), "vm1=/run/braid/vm1.sock,nic=a0");
    return read(option.name(), option.field());
  }

  /// Reads one.
  ///
  /// @throws ConfigException with place and remedy
  public static GuestSpec read(String name, Field field) {
    return read(name, field, !field.has("tap") || field.has("mac"));
  }

  /// @param antiSpoof the default of that key
  static GuestSpec read(String name, Field field, boolean antiSpoof) {
    field.only(KEYS);
    boolean kernel = field.has("tap");
    for (String key : VHOST_KEYS) {
      if (kernel && field.has(key)) {
        throw field.wrong(
            key, "'" + key + "' of " + field.what() + " does not apply with 'tap'", "Remove it");
      }
    }
    Mode mode = field.choice("mode", Mode.class, Mode.SERVER);
    return new GuestSpec(
        field.name(name),
        kernel ? Path.of("") : field.socket("socket", "/run/braid/" + name + ".sock", 0),
        access(field, mode),
        behind(field),
        mode,
        field.mac("mac", 0),
        field.number("mtu", 68, 65_535, 1500),
        field.number("queues", 1, NetDevice.PAIRS_MAX, 1),
        field.number("vlan", 1, 4094, 0),
        field.megabits("rate", RATE_MAX, 0),
        field.flag("anti-spoof", antiSpoof),
        field.macs("allow", ALLOW_MAX),
        field.path("pcap"),
        field.percent("drop", 0, 0),
        kernel ? field.interfaceName("tap", field.required("tap", "braid0")) : "",
        view(field, View.NEUTRAL),
        PerNicSpec.OFF.with(field),
        field.flag("offload", true),
        VhostSpec.read(field));
  }

  private static View view(Field field, View usual) {
    if (!field.has("view")) {
      return usual;
    }
    return field.flag("view", false) ? View.ON : View.OFF;
  }

  private static SocketSpec access(Field field, Mode mode) {
    for (String key : List.of(SocketSpec.OWNER, SocketSpec.GROUP, SocketSpec.MODE)) {
      if (mode == Mode.CLIENT && field.has(key)) {
        throw field.wrong(
            key,
            "'" + key + "' of " + field.what() + " does not apply in mode client",
            "Remove it: the VMM makes the socket and decides who may connect");
      }
    }
    return SocketSpec.read(field);
  }

  private static Behind behind(Field field) {
    String bond = field.text("bond");
    if (bond == null) {
      return new Behind(false, field.required("nic", "a0 (or bond=bond0)"));
    }
    if (field.has("nic")) {
      throw field.wrong(
          "bond", field.what() + " has both 'nic' and 'bond'", "Keep one: a bond has its NICs");
    }
    return new Behind(true, bond);
  }

  public GuestSpec {
    allow = List.copyOf(allow);
  }

  /// The address in the device's configuration: the one that was given, or one made of the names of
  /// node and guest. Front-ends that read it (user-mode Linux) use it; QEMU has its own.
  ///
  /// @param node this node's name
  public long deviceMac(String node) {
    return mac == 0 ? MacAddresses.ofGuest(node, name) : mac;
  }

  /// It is on a vhost-user socket, and no kernel interface.
  public boolean vhost() {
    return tap.isEmpty();
  }

  /// It may use VLANs of its own.
  public boolean trunk() {
    return vlan == 0 && vhostUser.trunk();
  }

  /// The node makes its socket.
  public boolean listens() {
    return vhost() && mode == Mode.SERVER;
  }

  /// Its address is learned from its first frame.
  public boolean learns() {
    return antiSpoof && mac == 0 && (perNic.device() == 0 || perNic.nics().isEmpty());
  }

  /// The same with those of [#OVERRIDE_KEYS] and [#ADDRESS_KEYS] that `field` has. Turning
  /// `anti-spoof` off also ends the earlier `allow`.
  ///
  /// @throws ConfigException when a value is wrong, or `field` has another key
  public GuestSpec with(Field field) {
    field.only(Stream.concat(OVERRIDE_KEYS.stream(), ADDRESS_KEYS.stream()).toList());
    boolean guarded = field.flag("anti-spoof", antiSpoof);
    return new GuestSpec(
        name,
        socket,
        access,
        behind,
        mode,
        field.mac("mac", mac),
        mtu,
        queues,
        vlan,
        rateMbps,
        guarded,
        field.has("allow") || !guarded ? field.macs("allow", ALLOW_MAX) : allow,
        pcap,
        drop,
        tap,
        view(field, view),
        perNic.with(field),
        field.flag("offload", offload),
        vhostUser.with(field));
  }

  /// Its devices as the node serves them: the guest itself, or those of [#perNic]. The
  /// first has the guest's name, socket and address; the second of `vm1` is named `vm1:2`.
  ///
  /// @param node this node's name
  public List<GuestSpec> devices(String node) {
    return perNic.nics().isEmpty() && !perNic.transparent()
        ? List.of(this)
        : IntStream.rangeClosed(1, perNic.count())
            .mapToObj(number -> device(perNic.ofDevice(number, deviceMac(node))))
            .toList();
  }

  private GuestSpec device(PerNicSpec layout) {
    int number = layout.device();
    return new GuestSpec(
        PerNicSpec.name(name, number),
        PerNicSpec.file(socket, number),
        access,
        behind,
        mode,
        number == 1 ? mac : layout.deviceMac(),
        mtu,
        queues,
        vlan,
        rateMbps,
        antiSpoof,
        allow,
        pcap == null ? null : PerNicSpec.file(pcap, number),
        drop,
        tap,
        view,
        layout,
        offload,
        vhostUser);
  }

  /// Of a device of a per-NIC guest: the addresses that may move between the guest's devices.
  public List<Long> sharedMacs() {
    Stream<Long> own = perNic.transparent() ? Stream.of(perNic.guestMac()) : perNic.macs();
    return Stream.concat(own, allow.stream()).distinct().toList();
  }

  /// Of a device of a per-NIC guest: the aliases that the guest's own bond uses in mode
  /// `balance-alb`, each with the one of [#sharedMacs] that it stands for.
  public Map<Long, Long> aliases() {
    List<Long> hosts = sharedMacs();
    Map<Long, Long> aliases = new LinkedHashMap<>();
    for (long device : perNic.macs().skip(perNic.transparent() ? 1 : 0).toList()) {
      hosts.forEach(host -> aliases.put(MacAddresses.aliasOn(device, host), host));
    }
    hosts.forEach(aliases::remove);
    return aliases;
  }

  /// Only parts outside the device differ, so the guest need not notice.
  public boolean sameDevice(GuestSpec other) {
    return socket.equals(other.socket)
        && tap.equals(other.tap)
        && mode == other.mode
        && mac == other.mac
        && mtu == other.mtu
        && queues == other.queues
        && java.util.Objects.equals(pcap, other.pcap)
        && drop == other.drop;
  }

  @Override
  public String toString() {
    return "guest " + name;
  }
}
