package braid.daemon.host;

import braid.daemon.config.BondSpec;
import braid.daemon.config.Capacity;
import braid.daemon.config.ConfigException;
import braid.daemon.config.DidYouMean;
import braid.daemon.config.DirectorySpec;
import braid.daemon.config.FabricSpec;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.HostPort;
import braid.daemon.config.MacAddresses;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.SourceLocations;
import braid.daemon.host.rights.VfioAccess;
import braid.directory.DirectoryException;
import braid.directory.FileDirectory;
import braid.directory.Roster;
import braid.kernel.LinuxException;
import braid.kernel.net.Link;
import braid.kernel.vfio.PciFunction;
import braid.pki.NodeIdentity;
import braid.pki.PkiException;
import braid.port.text.Failures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks a consistent configuration ([braid.daemon.config.NodeChecks]) against the machine: its
/// files, certificates, addresses and interfaces. It opens things only for the check, and makes
/// nothing.
///
/// [#check] runs before every reload and change by an operator, and for `braid config check`. Parts
/// that a running node has already are not checked again: a NIC that was pulled must not prevent
/// another change. A node that starts is refused only by [#checkStart]; it checks each part by
/// itself, and runs without those that fail until they pass.
///
/// **Thread**: any; reads from the kernel and the file system.
public final class Preflight {
  private static final Path SYSFS = Path.of("/sys/class/net");
  private static final String LOOPBACK = "lo";
  private static final int IFF_PERSIST = 0x0800;
  private static final int EPERM = 1;

  /// Line of proc_pid_status(5), and number in it of capabilities(7).
  private static final String CAPABILITIES = "CapEff:";

  private static final int CAP_NET_ADMIN = 12;

  private final NodeConfig next;
  private final SourceLocations places;

  /// The running configuration; null when a node runs whose configuration is unknown.
  private final @Nullable NodeConfig running;

  /// Read at its first use.
  private @Nullable HostView present;

  private @Nullable HostView view;

  private Preflight(NodeConfig next, @Nullable NodeConfig running, SourceLocations places) {
    this.next = next;
    this.running = running;
    this.places = places;
  }

  private HostView present() {
    if (present == null) {
      present = HostView.withoutRoutes();
    }
    return present;
  }

  /// Without routes.
  private HostView host() {
    if (view == null) {
      view = cleaned(present());
    }
    return view;
  }

  /// With the routes that matter for taking this interface.
  private HostView routed(Link link) {
    return cleaned(present().withRoutesOf(link.index()));
  }

  /// Without the leftovers of dead nodes, which are removed before anything else.
  private static HostView cleaned(HostView now) {
    return now.without(StaleChanges.find(now.links(), (_, mark) -> HostView.living(mark)));
  }

  /// Checks what is in `next` and not in `running`.
  ///
  /// @param running the running configuration; empty for a node that is about to start
  /// @throws ConfigException with place and remedy
  /// @throws LinuxException when this process lacks the rights
  public static void check(NodeConfig next, NodeConfig running, SourceLocations places) {
    new Preflight(next, running, places).all();
  }

  /// Checks all of `next` while a node runs, perhaps with another configuration: things in use may
  /// belong to that node.
  public static void checkBeside(NodeConfig next, SourceLocations places) {
    new Preflight(next, null, places).all();
  }

  /// Checks what stops a start: a control socket that cannot be made, missing rights, and sockets
  /// or TAPs that another process holds, which is probably this node running already.
  ///
  /// @throws ConfigException with place and remedy
  /// @throws LinuxException when this process lacks the rights
  public static void checkStart(NodeConfig config, SourceLocations places) {
    Preflight checks = new Preflight(config, config.beforeStart(), places);
    Capacity.checkStart(config, Runtime.getRuntime().maxMemory(), places);
    checks.control();
    config.nics().stream().filter(nic -> nic.kind() == NicSpec.Kind.TAP).forEach(checks::tapIsFree);
    config.guests().stream()
        .filter(GuestSpec::listens)
        .forEach(guest -> checks.socketIsFree(guest, guest.socket()));
  }

  /// Checks the certificates, folders and ports of fabric and directory. An address that this host
  /// does not have now passes: they use its other addresses, and listen there when it is back.
  ///
  /// @throws ConfigException with place and remedy
  public static void checkCluster(NodeConfig config, SourceLocations places) {
    Preflight checks = new Preflight(config, config.beforeStart(), places);
    checks.certificates();
    checks.directoryAtStart();
    checks.addresses(Preflight::unlessAbsent);
  }

  /// As [#checkCluster], for a node whose fabric is open and may hold its port already.
  ///
  /// @throws ConfigException with place and remedy
  public static void checkDirectory(NodeConfig config, SourceLocations places) {
    Preflight checks = new Preflight(config, config.beforeStart(), places);
    checks.certificates();
    checks.directoryAtStart();
    checks.address("directory", unlessAbsent(config.directoryBind()), NodeConfig::directoryBind);
  }

  private static @Nullable HostPort unlessAbsent(@Nullable HostPort at) {
    InetAddress address = at == null ? null : at.resolve().getAddress();
    if (address == null) {
      return at;
    }
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(new InetSocketAddress(address, 0));
      return at;
    } catch (IOException _) {
      return null;
    }
  }

  /// Checks a NIC of `config` that is not open yet.
  ///
  /// @param nic as [AutoUplink] has resolved it
  /// @throws ConfigException with the remedy
  /// @throws LinuxException when this process lacks the rights
  public static void checkNic(NodeConfig config, NicSpec nic) {
    new Preflight(config, config.beforeStart(), new SourceLocations(nic.toString())).nic(nic);
  }

  /// Checks the files and users that a guest of `config` needs.
  ///
  /// @return throws a [ConfigException] with place and remedy. It reads the host's interfaces only
  ///     once for all guests
  public static Consumer<GuestSpec> guestCheck(NodeConfig config, SourceLocations places) {
    return new Preflight(config, null, places)::guest;
  }

  private void all() {
    certificates();
    directory();
    addresses(at -> at);
    address("metrics", next.metrics(), NodeConfig::metrics);
    address("ui", next.ui(), NodeConfig::ui);
    control();
    next.nics().forEach(this::configured);
    next.guests().forEach(this::guest);
    next.bridges().stream()
        .filter(bridge -> running == null || running.bridge(bridge.name()).isEmpty())
        .forEach(bridge ->
            new BridgeCheck(bridge.name(), host().links(), places.of(bridge.toString())).all());
  }

  /// @param checked gives the address to check for a configured one, null for none
  private void addresses(UnaryOperator<@Nullable HostPort> checked) {
    address("fabric", checked.apply(next.fabricListen()), NodeConfig::fabricListen);
    address("directory", checked.apply(next.directoryBind()), NodeConfig::directoryBind);
  }

  private void control() {
    Path control = next.control();
    if (control != null && (running == null || !control.equals(running.control()))) {
      ReadOnlyFolders.refuseFile(control, "control", places);
      socket("control", control, true);
    }
  }

  private ConfigException wrong(Object thing, String problem, String remedy) {
    return new ConfigException(places.of(thing.toString()), problem, remedy);
  }

  private static boolean root() {
    try {
      return Objects.equals(Files.getAttribute(Path.of("/proc/self"), "unix:uid"), 0);
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  // Files

  private void certificates() {
    FabricSpec fabric = next.fabric();
    if (fabric == null || (running != null && fabric.equals(running.fabric()))) {
      return;
    }
    try {
      NodeIdentity.load(fabric.files(), next.node(), Instant.now());
    } catch (PkiException e) {
      throw new ConfigException(places.of("fabric"), String.valueOf(e.getMessage()));
    }
  }

  private void directory() {
    DirectorySpec directory = next.directory();
    if (directory == null || (running != null && directory.equals(running.directory()))) {
      return;
    }
    Path raft = directory.raft();
    switch (directory.kind()) {
      case FILE -> folder("directory", "'path' of the directory", directory.path());
      case JGROUPS -> {
        if (raft != null) {
          folder("directory", "'raft' of the directory", raft);
        }
      }
    }
  }

  /// A node joins without a usable log, and then does not vote. It does not join without its
  /// roster, because it would let removed nodes in.
  private void directoryAtStart() {
    DirectorySpec directory = next.directory();
    Path raft = directory == null ? null : directory.raft();
    if (directory != null && directory.kind() == DirectorySpec.Kind.FILE) {
      directory();
      Path there = nearestExisting(directory.path());
      if (there != null && (!Files.isWritable(there) || there.toFile().getUsableSpace() == 0)) {
        throw wrong(
            "directory",
            "nothing can be written to " + there,
            "Make room there, or make it writable");
      }
    } else if (raft != null) {
      try {
        Roster.read(raft, next.node());
      } catch (DirectoryException e) {
        throw new ConfigException(places.of("directory"), String.valueOf(e.getMessage()));
      }
    }
  }

  private static @Nullable Path nearestExisting(Path path) {
    Path there = path.toAbsolutePath().normalize();
    while (there != null && !Files.exists(there)) {
      there = there.getParent();
    }
    return there;
  }

  /// Checks that a folder exists or can be made.
  private void folder(Object thing, String what, Path path) {
    Path there = nearestExisting(path);
    if (there == null) {
      return;
    }
    if (!Files.isDirectory(there)) {
      throw wrong(
          thing,
          what + " is " + path + ", and " + there + " is a file, not a directory",
          "Choose another place");
    }
    // A user who only checks may have fewer rights than the node.
    if (root() && !Files.isWritable(there)) {
      throw wrong(
          thing,
          what + " is " + path + ", and nothing can be made in " + there,
          "Choose another place");
    }
  }

  private static String socketOf(Object thing) {
    return thing.equals("control") ? "the control socket" : "the socket of " + thing;
  }

  private void socket(Object thing, Path path, boolean listens) {
    String what = socketOf(thing);
    Path parent = path.toAbsolutePath().normalize().getParent();
    if (parent != null) {
      folder(thing, "the directory of " + what, parent);
    }
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    if (!SocketFiles.isSocket(path)) {
      throw wrong(
          thing,
          what + " is " + path + ", where a file is that is not a socket",
          "Remove it, or choose another path");
    }
    if (listens && running != null) {
      socketIsFree(thing, path);
    }
  }

  private void socketIsFree(Object thing, Path path) {
    if (SocketFiles.isSocket(path) && SocketFiles.taken(path)) {
      throw wrong(
          thing,
          socketOf(thing) + " is " + path + ", where another process answers",
          "End that one (another node?), or choose another path");
    }
  }

  // Addresses

  private void address(
      String key, @Nullable HostPort at, Function<NodeConfig, @Nullable HostPort> had) {
    if (at == null || (running != null && at.equals(had.apply(running)))) {
      return;
    }
    InetSocketAddress address = at.resolve();
    if (address.isUnresolved()) {
      throw wrong(
          key,
          "no host is called '" + at.host() + "', which " + key + " is to listen at",
          "Write an address of this machine");
    }
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(address);
    } catch (BindException e) {
      String words = Failures.words(e);
      boolean used = words.equals(Failures.meaning("EADDRINUSE"));
      if (!used || running != null) {
        throw wrong(
            key,
            key + " cannot listen at " + at + ": " + words,
            "Give an address of this machine and a free port");
      }
    } catch (IOException e) {
      throw wrong(
          key,
          key + " cannot listen at " + at + ": " + Failures.words(e),
          "Give an address of this machine and a free port");
    }
  }

  // Interfaces

  private @Nullable NicSpec had(NicSpec nic) {
    return running == null ? null : running.nic(nic.name()).orElse(null);
  }

  private void configured(NicSpec nic) {
    NicSpec had = had(nic);
    if (nic.auto() && had != null && had.auto()) {
      aggregation(nic); // the running node follows the route by itself
    } else {
      nic(new AutoUplink().resolve(nic, next, host().links(), places.of(nic.toString())));
    }
  }

  /// A switch spreads the host's frames over all links of the group, and the host gets only those
  /// that arrive on its own interface.
  private void aggregation(NicSpec nic) {
    Optional<BondSpec> bond = aggregating(next, nic);
    NicSpec had = had(nic);
    boolean same =
        had != null
            && running != null
            && had.watched().equals(nic.watched())
            && aggregating(running, had).isPresent();
    if (bond.isEmpty() || same) {
      return;
    }
    String reached =
        nic.auto()
            ? "default route"
            : host().link(nic.interfaceName()).map(link -> routed(link).reached(link)).orElse("");
    if (!reached.isEmpty()) {
      throw wrong(
          nic,
          bond.get()
              + " aggregates "
              + nic
              + ", whose interface has this host's "
              + reached
              + ": the switch would send the host's frames to the other links",
          "Aggregate only interfaces without an address, or choose a mode without a LAG");
    }
  }

  private static Optional<BondSpec> aggregating(NodeConfig config, NicSpec nic) {
    if (nic.kind() != NicSpec.Kind.PACKET && !nic.auto()) {
      return Optional.empty();
    }
    return config.bonds().stream()
        .filter(bond -> bond.settings().aggregated())
        .filter(
            bond -> bond.members().stream().anyMatch(one -> one.fitsOwn(config.node(), nic.name())))
        .findFirst();
  }

  private void backEnd(NicSpec nic) {
    if (!Files.exists(Path.of(nic.interfaceName()))) {
      throw wrong(
          nic,
          "the socket of " + nic + ", " + nic.interfaceName() + ", does not exist",
          "Start the vhost-user back-end that listens there");
    }
  }

  private void nic(NicSpec nic) {
    if (Rings.usesFallback() && nic.kind() != NicSpec.Kind.VHOST_USER) {
      throw wrong(
          nic,
          nic + " needs io_uring, and this node runs without it",
          "Allow io_uring, or use a NIC of the type 'vhost-user'");
    }
    aggregation(nic);
    NicSpec had = had(nic);
    if (had == null
        || had.kind() != nic.kind()
        || !had.interfaceName().equals(nic.interfaceName())) {
      switch (nic.kind()) {
        case TAP -> tap(nic);
        case PACKET, MACVTAP, XDP -> uplink(nic, nic.interfaceName());
        case VFIO -> function(nic);
        case VHOST_USER -> backEnd(nic);
      }
    }
    String bridge = nic.bridge();
    Link there = bridge == null ? null : host().link(bridge).orElse(null);
    boolean sameBridge = had != null && Objects.equals(bridge, had.bridge());
    if (!sameBridge && there != null && !there.kind().equals("bridge")) {
      throw wrong(
          nic,
          "the bridge of nic '"
              + nic.name()
              + "' is "
              + bridge
              + ", which exists and is not a bridge",
          "Choose another name: a missing bridge is made");
    }
    boolean same =
        had != null
            && Objects.equals(nic.uplink(), had.uplink())
            && sameBridge
            && nic.move() == had.move();
    if (nic.uplink() != null && !same && !nic.auto()) {
      uplink(nic, nic.uplink());
    }
  }

  private void tap(NicSpec nic) {
    tapIsFree(nic);
    if (host().link(nic.interfaceName()).filter(there -> !there.kind().equals("tun")).isPresent()) {
      throw wrong(
          nic,
          "the TAP of nic '"
              + nic.name()
              + "' is "
              + nic.interfaceName()
              + ", an interface that is not a TAP",
          "Choose a name that no interface has: the node makes its TAP itself");
    }
  }

  private void tapIsFree(NicSpec nic) {
    if (host().link(nic.interfaceName()).isEmpty()) {
      // A user who only checks may have fewer rights than the node.
      if (running != null && !mayMakeInterfaces()) {
        throw new LinuxException("ioctl TUNSETIFF", EPERM, "make TAP " + nic.interfaceName());
      }
      return;
    }
    boolean ours =
        running == null
            || running.nics().stream().anyMatch(n -> nic.interfaceName().equals(n.made()));
    if (!ours && held(nic.interfaceName())) {
      throw wrong(
          nic,
          "the TAP of nic '"
              + nic.name()
              + "' is "
              + nic.interfaceName()
              + ", which another process holds",
          "Stop that one (another node?), or choose a name that no interface has");
    }
  }

  private void function(NicSpec nic) {
    try {
      PciFunction function = PciFunction.at(PciFunction.SYSFS_PCI, nic.interfaceName());
      if (!VfioAccess.supported(function)) {
        throw wrong(
            nic,
            "%s is to drive %s, a device %04x:%04x, and Braid has drivers only for virtio-net and the Intel 82574L"
                .formatted(nic, function, function.vendor(), function.device()),
            "Check the address with 'lspci -Dnn', or use 'packet'");
      }
      function.iommuGroup();
      for (String eth : function.interfaces()) {
        if (next.nics().stream().anyMatch(other -> eth.equals(other.watched()))) {
          throw wrong(
              nic,
              nic + " is to drive " + function + ", that is " + eth + ", which another NIC uses",
              "Remove one of the two");
        }
        host()
            .link(eth)
            .flatMap(link -> UplinkCheck.check(routed(link), nic, link, false))
            .ifPresent(no -> {
              throw wrong(
                  nic,
                  nic + " is to drive " + function + ", that is " + eth + ", " + no.problem(),
                  no.remedy());
            });
      }
    } catch (LinuxException e) {
      throw wrong(nic, nic + ": " + e.getMessage(), "See 'lspci -D', or use 'packet'");
    }
  }

  /// This process has CAP_NET_ADMIN, as far as is known.
  public static boolean mayMakeInterfaces() {
    try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
      return lines
          .filter(line -> line.startsWith(CAPABILITIES))
          .map(line -> Long.parseUnsignedLong(line.substring(CAPABILITIES.length()).strip(), 16))
          .allMatch(set -> (set & 1L << CAP_NET_ADMIN) != 0);
    } catch (IOException | UncheckedIOException | NumberFormatException e) {
      return true; // unknown until it is made
    }
  }

  /// Without a holder only a persistent TAP exists.
  private static boolean held(String tap) {
    try {
      String flags = Files.readString(SYSFS.resolve(tap).resolve("tun_flags")).strip();
      return (Integer.decode(flags) & IFF_PERSIST) == 0;
    } catch (IOException | NumberFormatException e) {
      return false; // unknown until it is made
    }
  }

  private void uplink(NicSpec nic, String uplink) {
    String what = "the uplink of nic '" + nic.name() + "' is " + uplink + ", ";
    Link there = host().link(uplink).orElse(null);
    if (there == null) {
      List<String> others = new ArrayList<>(host().names());
      others.removeIf(name -> next.nics().stream().anyMatch(one -> name.equals(one.made())));
      others.remove(LOOPBACK);
      throw wrong(
          nic,
          what + "and there is no such interface",
          DidYouMean.didYouMean(uplink, others.stream().sorted().toList()));
    }
    if (!there.name().equals(uplink)) {
      throw wrong(
          nic, what + "another name of " + there.name(), "Write " + there.name() + " itself");
    }
    List<NicSpec> users =
        running == null
            ? List.of()
            : running.nics().stream().filter(one -> uplink.equals(one.watched())).toList();
    // NICs may share an uplink: if one moves its addresses, that counts for all.
    NicSpec first =
        next.nics().stream()
            .filter(one -> uplink.equals(one.uplink()) && one.move())
            .findFirst()
            .orElse(nic);
    if (!first.move()) {
      moved(there)
          .ifPresent(bridge -> {
            throw wrong(
                nic,
                what + "whose addresses this node has moved to " + bridge.name(),
                "Keep 'addresses: move', or the host would be cut off");
          });
    }
    boolean ours =
        !users.isEmpty()
            || (running == null
                && HostMark.of(there).stream().anyMatch(mark -> mark.node().equals(next.node())));
    // A packet socket takes nothing from the host.
    HostView host = first.kind() == NicSpec.Kind.PACKET ? host() : routed(there);
    UplinkCheck.check(host, first, there, ours)
        .ifPresent(objection -> {
          throw wrong(nic, what + objection.problem(), objection.remedy());
        });
  }

  /// The bridge to which this node has moved the addresses of an uplink.
  private Optional<Link> moved(Link uplink) {
    return HostMark.of(uplink).stream()
        .filter(mark -> mark.did() == HostMark.Did.HOST && mark.node().equals(next.node()))
        .flatMap(mark -> host().link(mark.detail()).stream())
        .filter(bridge -> !routed(uplink).reached(bridge).isEmpty())
        .findFirst();
  }

  // Guests

  private void guest(GuestSpec guest) {
    GuestSpec had =
        running == null
            ? null
            : running.guests().stream()
                .filter(one -> one.name().equals(guest.name()))
                .findFirst()
                .orElse(null);
    boolean listens = guest.mode() == GuestSpec.Mode.SERVER;
    if (!guest.vhost()) {
      if ((had == null || !had.tap().equals(guest.tap()))
          && host().link(guest.tap()).filter(there -> !there.kind().equals("tun")).isPresent()) {
        throw wrong(
            guest,
            "'tap' of " + guest + " is " + guest.tap() + ", an interface that is not a TAP",
            "Choose a name that no interface has");
      }
    } else if (had == null || !had.socket().equals(guest.socket()) || had.mode() != guest.mode()) {
      ReadOnlyFolders.refuse(guest, places);
      socket(guest, guest.socket(), listens);
    }
    if (had == null || !had.access().equals(guest.access())) {
      guest.access().resolve(guest, places.of(guest.toString()));
    }
    Path pcap = guest.pcap();
    if (pcap != null && (had == null || !pcap.equals(had.pcap()))) {
      pcap(guest, pcap);
    }
  }

  private void pcap(GuestSpec guest, Path file) {
    Path parent = file.toAbsolutePath().normalize().getParent();
    if (parent == null || !Files.isDirectory(parent) || Files.isDirectory(file)) {
      throw wrong(
          guest,
          "'pcap' of " + guest + " is " + file + ", where no file can be written",
          "Give a file in a directory that is there");
    }
  }

  /// Refuses guests whose address belongs to a guest of another node, because they would be kept
  /// off the network. Without joining the cluster this is known only for nodes of this machine.
  ///
  /// @throws ConfigException for the first of them
  public static void requireAddresses(NodeConfig config, SourceLocations places) {
    DirectorySpec directory = config.directory();
    if (directory == null || directory.kind() != DirectorySpec.Kind.FILE) {
      return;
    }
    for (GuestSpec guest : config.guests()) {
      String owner =
          FileDirectory.ownerIn(directory.path(), guest.deviceMac(config.node())).orElse("");
      if (!owner.isEmpty() && !owner.equals(config.node())) {
        throw new ConfigException(
            places.of(guest.toString()),
            guest
                + " would be kept off the network: its MAC "
                + MacAddresses.text(guest.deviceMac(config.node()))
                + " belongs to a guest of node "
                + owner,
            "Give one of the two another 'mac', or end that guest");
      }
    }
  }
}
