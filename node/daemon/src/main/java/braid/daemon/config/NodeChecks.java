package braid.daemon.config;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks a configuration as a whole: names are unique, references exist, nothing is used twice,
/// and options that need each other are there.
public final class NodeChecks {
  /// With those of all its devices, a device's addresses must fit one port of a switch.
  private static final int PER_NIC_ALLOW_MAX = 32;

  private final NodeConfig config;
  private final SourceLocations places;

  private NodeChecks(NodeConfig config, SourceLocations places) {
    this.config = config;
    this.places = places;
  }

  /// Checks `config`.
  ///
  /// @return the same
  /// @throws ConfigException with place and remedy
  public static NodeConfig checked(NodeConfig config, SourceLocations places) {
    NodeChecks checks = new NodeChecks(config, places);
    checks.something();
    checks.autoGuests();
    return consistent(config, places);
  }

  /// The same, but allows an empty configuration: an operator may remove the last NIC or guest
  /// while the node runs.
  public static NodeConfig consistent(NodeConfig config, SourceLocations places) {
    NodeChecks checks = new NodeChecks(config, places);
    Capacity.check(config, places);
    checks.nics();
    checks.bonds();
    checks.guests();
    checks.perNicGuests();
    checks.taps();
    checks.bridges();
    checks.fabric();
    checks.places();
    return config;
  }

  private ConfigException wrong(Object thing, String problem, String remedy) {
    return new ConfigException(places.of(thing.toString()), problem, remedy);
  }

  private void something() {
    if (config.guests().isEmpty()
        && config.nics().isEmpty()
        && config.bridges().isEmpty()
        && config.directory() == null) {
      throw new ConfigException(
          places.whole(),
          "no guest and no NIC",
          "Give --nic NAME=packet:auto and --guest NAME=SOCKET,nic=NIC, or nics: and guests: in"
              + " the file");
    }
  }

  private void nics() {
    Set<String> names = new HashSet<>();
    Map<String, NicSpec> interfaces = new HashMap<>();
    Map<Long, NicSpec> macs = new HashMap<>();
    for (NicSpec nic : config.nics()) {
      if (!names.add(nic.name())) {
        throw wrong(nic, "two NICs are named '" + nic.name() + "'", "Rename one");
      }
      NicSpec other = interfaces.put(nic.written(), nic);
      if (other != null) {
        throw wrong(
            nic, "two NICs use the " + what(nic) + " '" + nic.written() + "'", "Give each its own");
      }
      bridge(nic);
      if (nic.uplink() != null && nic.bridge() == null) {
        throw wrong(
            nic,
            "nic '" + nic.name() + "' has an uplink but no bridge",
            "Add bridge=NAME: the TAP and " + nic.uplink() + " meet there");
      }
      if (nic.move()) {
        move(nic);
      }
      NicSpec twin = nic.mac() == 0 ? null : macs.put(nic.mac(), nic);
      if (twin != null) {
        throw wrong(
            nic,
            "NICs '"
                + twin.name()
                + "' and '"
                + nic.name()
                + "' have the same MAC "
                + MacAddresses.text(nic.mac()),
            "Change one");
      }
    }
    uplinks(interfaces);
  }

  private static String what(NicSpec nic) {
    return switch (nic.kind()) {
      case TAP -> "TAP";
      case PACKET, MACVTAP, XDP -> "interface";
      case VFIO -> "PCI function";
      case VHOST_USER -> "socket";
    };
  }

  /// The addresses of two uplinks in one bridge could not be separated again later.
  private void move(NicSpec nic) {
    if (nic.uplink() == null) {
      throw wrong(
          nic,
          "nic '" + nic.name() + "' is to move addresses, but has no uplink",
          "Take 'addresses' out, or add uplink=NAME");
    }
    for (NicSpec other : config.nics()) {
      if (other.move()
          && Objects.equals(nic.bridge(), other.bridge())
          && !Objects.equals(nic.uplink(), other.uplink())) {
        throw wrong(
            nic,
            "NICs '"
                + other.name()
                + "' and '"
                + nic.name()
                + "' move the addresses of two interfaces to the same bridge",
            "Give each its own");
      }
    }
  }

  private void bridge(NicSpec nic) {
    String bridge = nic.bridge();
    if (bridge == null) {
      return;
    }
    for (NicSpec other : config.nics()) {
      if (bridge.equals(other.written()) || bridge.equals(other.uplink())) {
        throw wrong(
            nic,
            "the bridge of nic '"
                + nic.name()
                + "' is "
                + bridge
                + ", which is "
                + (bridge.equals(other.written()) ? "the " + what(other) : "the uplink")
                + " of nic '"
                + other.name()
                + "'",
            "A bridge has a name of its own");
      }
    }
  }

  private void uplinks(Map<String, NicSpec> interfaces) {
    Map<String, NicSpec> uplinks = new HashMap<>();
    for (NicSpec nic : config.nics()) {
      if (nic.uplink() == null) {
        continue;
      }
      NicSpec made = interfaces.get(nic.uplink());
      if (made != null) {
        throw wrong(
            nic,
            "the uplink of nic '"
                + nic.name()
                + "' is the "
                + what(made)
                + " of nic '"
                + made.name()
                + "'",
            made.kind() == NicSpec.Kind.TAP
                ? "An uplink is a physical interface"
                : "Give each its own, or put the TAPs of both into one bridge");
      }
      NicSpec other = uplinks.put(nic.uplink(), nic);
      if (other != null && !Objects.equals(nic.bridge(), other.bridge())) {
        throw wrong(
            nic,
            "NICs '"
                + other.name()
                + "' and '"
                + nic.name()
                + "' put the uplink "
                + nic.uplink()
                + " into different bridges",
            "An interface is in one bridge; name the same one");
      }
    }
  }

  private void bonds() {
    Set<String> names = new HashSet<>();
    for (BondSpec bond : config.bonds()) {
      if (!names.add(bond.name())) {
        throw wrong(bond, "two bonds are named '" + bond.name() + "'", "Rename one");
      }
      for (MemberPattern member : bond.members()) {
        member(bond, member);
      }
    }
  }

  private void member(BondSpec bond, MemberPattern member) {
    boolean ours = member.node().isEmpty() || member.node().equals(config.node());
    if (ours) {
      List<String> known = config.nics().stream().map(NicSpec::name).toList();
      if (!member.open() && !known.contains(member.nic())) {
        throw wrong(
            bond,
            "bond '" + bond.name() + "' refers to unknown NIC '" + member.nic() + "'",
            known.isEmpty()
                ? "Add nics: " + member.nic() + ", or write NODE/NIC for another node's"
                : DidYouMean.didYouMean(member.nic(), known));
      }
      return;
    }
    if (member.all() && config.directory() == null && config.fabric() == null) {
      return; // alone, it is all that there is
    }
    if (config.directory() == null) {
      throw wrong(
          bond,
          "bond '"
              + bond.name()
              + "' needs NICs of other nodes ("
              + member
              + "), and there is no directory to find them",
          "Add directory: {kind: file} for nodes of this machine, or kind: jgroups");
    }
    if (config.fabric() == null) {
      throw wrong(
          bond,
          "bond '"
              + bond.name()
              + "' needs NICs of other nodes ("
              + member
              + "), and there is no fabric to reach them",
          "Add fabric: {ca: FILE, cert: FILE, key: FILE}; 'braid certs init' makes them");
    }
  }

  private void guests() {
    Set<String> names = new HashSet<>();
    Map<Path, GuestSpec> sockets = new HashMap<>();
    Map<Long, GuestSpec> macs = new HashMap<>();
    for (GuestSpec guest : config.guests()) {
      if (!names.add(guest.name())) {
        throw wrong(guest, "two guests are named '" + guest.name() + "'", "Rename one");
      }
      if (guest.vhost()
          && sockets.put(guest.socket().toAbsolutePath().normalize(), guest) != null) {
        throw wrong(guest, "two guests use the socket " + guest.socket(), "Give each its own");
      }
      behind(guest);
      if (!guest.allow().isEmpty() && (!guest.antiSpoof() || guest.mac() == 0)) {
        throw wrong(
            guest,
            "guest '"
                + guest.name()
                + "' has 'allow' without "
                + (guest.antiSpoof() ? "'mac'" : "'anti-spoof'"),
            guest.antiSpoof()
                ? "Add mac=: the guest's own address"
                : "Remove it: without anti-spoof every address is allowed");
      }
      GuestSpec twin = macs.put(guest.deviceMac(config.node()), guest);
      if (twin != null) {
        throw wrong(
            guest,
            "guests '"
                + twin.name()
                + "' and '"
                + guest.name()
                + "' have the same MAC "
                + MacAddresses.text(guest.deviceMac(config.node())),
            "Change one");
      }
      checkAgainstNics(guest);
    }
  }

  private void perNicGuests() {
    config.guests().stream().filter(guest -> guest.perNic().on()).forEach(this::perNic);
    config.guests().stream()
        .filter(guest -> guest.perNic().transparent())
        .forEach(this::transparent);
    // Addresses move between switches while frames flow, when a conflict can no longer be refused.
    Map<Long, GuestSpec> owners = new HashMap<>();
    for (GuestSpec guest : config.guests()) {
      for (long mac : addresses(guest)) {
        GuestSpec other = owners.put(mac, guest);
        if (other != null && (guest.perNic().on() || other.perNic().on())) {
          throw wrong(
              guest,
              other + " and " + guest + " may both use the MAC " + MacAddresses.text(mac),
              "Change one: a guest with 'per-nic' shares no address with another");
        }
      }
    }
  }

  private Set<Long> addresses(GuestSpec guest) {
    Set<Long> macs = new HashSet<>(guest.allow());
    for (GuestSpec device : guest.devices(config.node())) {
      macs.add(device.deviceMac(config.node()));
      if (guest.perNic().on()) {
        macs.add(MacAddresses.ofMember(device.deviceMac(config.node())));
      }
      if (guest.perNic().on() && device.perNic().device() == 1) {
        macs.addAll(device.aliases().keySet());
      }
    }
    return macs;
  }

  private void perNic(GuestSpec guest) {
    String has = guest + " has 'per-nic'";
    if (!guest.vhost() || !guest.behind().bond()) {
      throw wrong(guest, has + " without a 'socket' and a 'bond'", "Give it both, or remove it");
    }
    if (!guest.antiSpoof()) {
      throw wrong(
          guest,
          has + " without 'anti-spoof', which keeps each address on one NIC",
          "Turn that on, and list further addresses in 'allow'");
    }
    if (config.bond(guest.behind().name()).orElseThrow().settings().aggregated()) {
      throw wrong(
          guest,
          has + ", but the switch treats the NICs of " + guest.behind() + " as one link",
          "Use one device, or a bond that is no link aggregation");
    }
    if (guest.allow().size() > PER_NIC_ALLOW_MAX) {
      throw wrong(
          guest,
          has + " and more than " + PER_NIC_ALLOW_MAX + " addresses in 'allow'",
          "Remove some, or use one device");
    }
    List<String> nics = guest.perNic().nics();
    if (nics.stream().map(nic -> PerNicSpec.clusterName(config.node(), nic)).distinct().count()
        < nics.size()) {
      throw wrong(guest, "'devices' of " + guest + " has a NIC of this node twice", "Keep one");
    }
    deviceSockets(guest);
  }

  private void transparent(GuestSpec guest) {
    if (!guest.vhost()) {
      throw wrong(guest, guest + " has 'transparent' without a 'socket'", "Remove it");
    }
    deviceSockets(guest);
  }

  private void deviceSockets(GuestSpec guest) {
    String last = PerNicSpec.file(guest.socket(), PerNicSpec.DEVICES_MAX).toString();
    String what = "the devices of " + guest;
    Field.ofTexts(what, places.of(guest.toString()), Map.of("socket", last))
        .socket("socket", last, 0);
  }

  private void autoGuests() {
    AutoGuestSpec auto = config.autoGuests();
    if (auto != null) {
      String where = places.of(AutoGuestSpec.KEY);
      GuestSpec example = auto.guest(AutoGuestSpec.KEY, Map.of("socket", "/example.sock"), where);
      places.put(example.toString(), where);
      behind(example);
    }
  }

  private void taps() {
    Map<String, Object> users = new HashMap<>();
    for (NicSpec nic : config.nics()) {
      Stream.of(nic.written(), nic.uplink(), nic.bridge())
          .filter(Objects::nonNull)
          .forEach(name -> users.put(name, nic));
    }
    config.bridges().forEach(bridge -> users.put(bridge.standby(), bridge));
    for (GuestSpec guest : config.guests()) {
      Object other = guest.vhost() ? null : users.put(guest.tap(), guest);
      if (other != null) {
        throw wrong(
            guest,
            other + " and " + guest + " use the interface " + guest.tap(),
            "Give each its own");
      }
    }
  }

  private void bridges() {
    Set<String> names = new HashSet<>();
    for (BridgeSpec bridge : config.bridges()) {
      String name = bridge.name();
      if (!names.add(name)
          || config.bond(name).isPresent()
          || config.nic(name).isPresent()
          || config.guest(name).isPresent()) {
        throw wrong(
            bridge,
            bridge + " has the name of a bond, NIC, guest or other bridge",
            "Rename that one");
      }
      if (config.nic(bridge.nic().name()).isPresent()) {
        throw wrong(bridge, bridge + " needs the name of " + bridge.nic(), "Rename the NIC");
      }
      if (names.size() > BridgeSpec.MAX) {
        throw wrong(
            bridge,
            "more than " + BridgeSpec.MAX + " bridges are protected",
            "Use one VLAN-aware bridge for many VLANs");
      }
      places.put(bridge.bond().toString(), places.of(bridge.toString()));
      bridge.bond().members().forEach(member -> member(bridge.bond(), member));
    }
  }

  /// Checks a guest against the NICs of this node.
  private void checkAgainstNics(GuestSpec guest) {
    for (NicSpec nic : config.nics()) {
      if (nic.mac() == guest.deviceMac(config.node())) {
        throw wrong(
            guest,
            "guest '"
                + guest.name()
                + "' and nic '"
                + nic.name()
                + "' have the same MAC "
                + MacAddresses.text(guest.deviceMac(config.node())),
            "Change one");
      }
      if (nic.mtu() > 0 && nic.mtu() < guest.mtu() && config.uses(guest, nic)) {
        throw wrong(
            guest,
            "guest '"
                + guest.name()
                + "' has an MTU of "
                + guest.mtu()
                + ", more than the "
                + nic.mtu()
                + " of nic '"
                + nic.name()
                + "' behind it",
            "Lower the guest's or raise the NIC's");
      }
    }
  }

  private void behind(GuestSpec guest) {
    String name = guest.behind().name();
    List<String> known =
        guest.behind().bond()
            ? config.bonds().stream().map(BondSpec::name).toList()
            : config.nics().stream().map(NicSpec::name).toList();
    if (known.contains(name)) {
      return;
    }
    String remedy =
        guest.behind().bond() ? "--bond " + name + "=a0+a1" : "--nic " + name + "=tap:brd-" + name;
    throw wrong(
        guest,
        "guest '"
            + guest.name()
            + "' refers to unknown "
            + (guest.behind().bond() ? "bond" : "NIC")
            + " '"
            + name
            + "'",
        known.isEmpty() ? "Add " + remedy : DidYouMean.didYouMean(name, known));
  }

  /// Checks that no two things listen at, or write to, the same place.
  private void places() {
    Map<Path, Object> files = new HashMap<>();
    for (GuestSpec guest : config.guests()) {
      for (GuestSpec device : guest.devices(config.node())) {
        once(files, device, device.vhost() ? device.socket() : null);
        once(files, device, device.pcap());
      }
    }
    once(files, "control", config.control());
    Map<Integer, Object> ports = new HashMap<>();
    once(ports, "fabric", config.fabricListen());
    once(ports, "directory", config.directoryBind());
    once(ports, "metrics", config.metrics());
    once(ports, "ui", config.ui());
  }

  private void once(Map<Path, Object> files, Object thing, @Nullable Path path) {
    if (path == null) {
      return;
    }
    Object other = files.put(path.toAbsolutePath().normalize(), thing);
    if (other != null) {
      throw wrong(
          thing,
          other.equals(thing)
              ? "'socket' and 'pcap' of " + thing + " are the same file " + path
              : other + " and " + thing + " use the same file " + path,
          "Give each its own");
    }
  }

  private void once(Map<Integer, Object> ports, Object thing, @Nullable HostPort at) {
    if (at == null || at.port() == 0) {
      return;
    }
    Object other = ports.put(at.port(), thing);
    if (other != null) {
      throw wrong(
          thing,
          other + " and " + thing + " listen at the same port " + at.port(),
          "Give each its own");
    }
  }

  private void fabric() {
    FabricSpec fabric = config.fabric();
    DirectorySpec directory = config.directory();
    if (directory != null && directory.kind() == DirectorySpec.Kind.JGROUPS && fabric == null) {
      throw wrong(
          "directory",
          "a directory of kind jgroups needs certificates, and there is no fabric",
          "Add fabric: {ca: FILE, cert: FILE, key: FILE}; 'braid certs init' makes them");
    }
    if (fabric != null && fabric.listen() != null && directory == null) {
      throw wrong(
          "fabric",
          "the fabric listens at " + fabric.listen() + ", but there is no directory to announce it",
          "Add directory: {kind: file} for nodes of this machine, or kind: jgroups");
    }
  }
}
