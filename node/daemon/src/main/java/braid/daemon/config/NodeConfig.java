package braid.daemon.config;

import braid.control.ControlClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The configuration of a node, validated as a whole ([NodeChecks]) before anything is opened.
///
/// @param node       its name among the nodes
/// @param nics       in the order given
/// @param bonds      in the order given
/// @param guests     in the order given
/// @param fabric     connections to other nodes; null: none
/// @param directory  the directory of all NICs; null: none
/// @param control    Unix socket for the operator's commands; null: the default place
/// @param metrics    where metrics are read; null: nowhere
/// @param ui         where browsers get the live page; null: nowhere
/// @param workers    threads that move frames, 1 to [#WORKERS_MAX]
/// @param spinMicros how long a worker polls before it sleeps, µs; 0 sleeps at once
/// @param bridges    those that it protects, in the order given
/// @param state      the file for changes that commands save; null: the default place
/// @param autoGuests for libvirt's domains; null: none are added
/// @param frontEnd   the devices of the guest that it runs in; null: it runs on a host
public record NodeConfig(
    String node,
    List<NicSpec> nics,
    List<BondSpec> bonds,
    List<GuestSpec> guests,
    @Nullable FabricSpec fabric,
    @Nullable DirectorySpec directory,
    @Nullable Path control,
    @Nullable HostPort metrics,
    @Nullable HostPort ui,
    int workers,
    int spinMicros,
    List<BridgeSpec> bridges,
    @Nullable Path state,
    @Nullable AutoGuestSpec autoGuests,
    @Nullable FrontEndSpec frontEnd) {
  private static final Path STATE_FOLDER = Path.of("/var/lib/braid");

  public static final int WORKERS_MAX = 64;
  public static final int SPIN_DEFAULT_MICROS = 50;
  public static final int SPIN_MAX_MICROS = 1_000_000;

  public NodeConfig {
    nics = List.copyOf(nics);
    bonds = List.copyOf(bonds);
    guests = List.copyOf(guests);
    bridges = List.copyOf(bridges);
  }

  /// One without a front-end.
  public NodeConfig(
      String node,
      List<NicSpec> nics,
      List<BondSpec> bonds,
      List<GuestSpec> guests,
      @Nullable FabricSpec fabric,
      @Nullable DirectorySpec directory,
      @Nullable Path control,
      @Nullable HostPort metrics,
      @Nullable HostPort ui,
      int workers,
      int spinMicros,
      List<BridgeSpec> bridges,
      @Nullable Path state,
      @Nullable AutoGuestSpec autoGuests) {
    this(
        node,
        nics,
        bonds,
        guests,
        fabric,
        directory,
        control,
        metrics,
        ui,
        workers,
        spinMicros,
        bridges,
        state,
        autoGuests,
        null);
  }

  /// One without bridges and automatic guests.
  public NodeConfig(
      String node,
      List<NicSpec> nics,
      List<BondSpec> bonds,
      List<GuestSpec> guests,
      @Nullable FabricSpec fabric,
      @Nullable DirectorySpec directory,
      @Nullable Path control,
      @Nullable HostPort metrics,
      @Nullable HostPort ui,
      int workers,
      int spinMicros) {
    this(
        node,
        nics,
        bonds,
        guests,
        fabric,
        directory,
        control,
        metrics,
        ui,
        workers,
        spinMicros,
        List.of(),
        null,
        null);
  }

  /// The same without everything that can change while a node runs.
  public NodeConfig withoutUnits() {
    return guests(List.of()).bonds(List.of()).nics(List.of()).bridges(List.of());
  }

  /// The same without everything that is opened, for a node that is about to start.
  public NodeConfig beforeStart() {
    return new NodeConfig(
        node, List.of(), List.of(), List.of(), null, null, null, null, null, workers, spinMicros);
  }

  /// Where the fabric listens; null: nowhere.
  public @Nullable HostPort fabricListen() {
    return fabric == null ? null : fabric.listen();
  }

  /// Where the directory listens; null: nowhere.
  public @Nullable HostPort directoryBind() {
    return directory == null ? null : directory.bind();
  }

  /// The NIC of that name.
  public Optional<NicSpec> nic(String name) {
    return nics.stream().filter(nic -> nic.name().equals(name)).findFirst();
  }

  /// The bond of that name.
  public Optional<BondSpec> bond(String name) {
    return bonds.stream().filter(bond -> bond.name().equals(name)).findFirst();
  }

  /// The guest of that name.
  public Optional<GuestSpec> guest(String name) {
    return guests.stream().filter(guest -> guest.name().equals(name)).findFirst();
  }

  /// The protected bridge of that name.
  public Optional<BridgeSpec> bridge(String name) {
    return bridges.stream().filter(bridge -> bridge.name().equals(name)).findFirst();
  }

  /// The same with `next` in place of any guest of that name; null for none.
  public NodeConfig withGuest(String name, @Nullable GuestSpec next) {
    return guests(
        Stream.concat(
                guests.stream().filter(guest -> !guest.name().equals(name)),
                Stream.ofNullable(next))
            .toList());
  }

  /// The same with `next` in place of any bridge of that name; null for none.
  public NodeConfig withBridge(String name, @Nullable BridgeSpec next) {
    return bridges(
        Stream.concat(
                bridges.stream().filter(bridge -> !bridge.name().equals(name)),
                Stream.ofNullable(next))
            .toList());
  }

  /// The same with other protected bridges.
  public NodeConfig bridges(List<BridgeSpec> others) {
    return new NodeConfig(
        node,
        nics,
        bonds,
        guests,
        fabric,
        directory,
        control,
        metrics,
        ui,
        workers,
        spinMicros,
        others,
        state,
        autoGuests,
        frontEnd);
  }

  /// The same with other NICs.
  public NodeConfig nics(List<NicSpec> others) {
    return new NodeConfig(
        node,
        others,
        bonds,
        guests,
        fabric,
        directory,
        control,
        metrics,
        ui,
        workers,
        spinMicros,
        bridges,
        state,
        autoGuests,
        frontEnd);
  }

  /// The same with other bonds.
  public NodeConfig bonds(List<BondSpec> others) {
    return new NodeConfig(
        node,
        nics,
        others,
        guests,
        fabric,
        directory,
        control,
        metrics,
        ui,
        workers,
        spinMicros,
        bridges,
        state,
        autoGuests,
        frontEnd);
  }

  /// The same with other guests.
  public NodeConfig guests(List<GuestSpec> others) {
    return new NodeConfig(
        node,
        nics,
        bonds,
        others,
        fabric,
        directory,
        control,
        metrics,
        ui,
        workers,
        spinMicros,
        bridges,
        state,
        autoGuests,
        frontEnd);
  }

  /// The same with another spin time.
  public NodeConfig spin(int micros) {
    return new NodeConfig(
        node,
        nics,
        bonds,
        guests,
        fabric,
        directory,
        control,
        metrics,
        ui,
        workers,
        micros,
        bridges,
        state,
        autoGuests,
        frontEnd);
  }

  /// The same with another number of workers.
  public NodeConfig workers(int count) {
    return new NodeConfig(
        node,
        nics,
        bonds,
        guests,
        fabric,
        directory,
        control,
        metrics,
        ui,
        count,
        spinMicros,
        bridges,
        state,
        autoGuests,
        frontEnd);
  }

  /// The largest packet of the guests that may go through a NIC, unless it has an MTU of its own.
  public int mtuOf(NicSpec nic) {
    return nic.mtu() > 0
        ? nic.mtu()
        : guests.stream()
            .filter(guest -> uses(guest, nic))
            .mapToInt(GuestSpec::mtu)
            .max()
            .orElse(1500);
  }

  /// A guest's frames may go through a NIC of this node.
  public boolean uses(GuestSpec guest, NicSpec nic) {
    if (!guest.behind().bond()) {
      return guest.behind().name().equals(nic.name());
    }
    return bond(guest.behind().name())
        .filter(
            bond -> bond.members().stream().anyMatch(member -> member.fitsOwn(node, nic.name())))
        .isPresent();
  }

  /// What `workers: auto` means on this host: one for every two processors, 1 to 8. The launcher
  /// sizes the heap by the same rule.
  public static int autoWorkers() {
    return Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 8);
  }

  /// The absolute path of the saved changes: `state`, or else one for each control socket, since
  /// the nodes of one host differ by that.
  public Path stateFile() {
    if (state != null) {
      return state.toAbsolutePath();
    }
    Path socket =
        Objects.requireNonNullElse(control, ControlClient.DEFAULT).toAbsolutePath().normalize();
    String suffix =
        socket.equals(ControlClient.DEFAULT)
            ? ""
            : "-" + Integer.toHexString(socket.toString().hashCode());
    return STATE_FOLDER.resolve("state" + suffix + ".json");
  }
}
