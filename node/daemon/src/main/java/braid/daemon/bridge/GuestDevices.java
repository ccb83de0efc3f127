package braid.daemon.bridge;

import braid.daemon.bridge.AddressEvidence.Activity;
import braid.daemon.bridge.BridgeStack.HostAddress;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.kernel.link.StackedDevices;
import braid.kernel.link.StackedDevices.StackedDevice;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.ssi.wire.Macs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the containers' macvlans and the virtual machines' macvtaps on a [BridgeStack]. No FDB
/// learns their addresses, and no notification tells the host what they do, so it asks the kernel.
///
/// One thread, except [#unreadable]. Times are nanoseconds; errors are
/// [braid.kernel.LinuxException].
final class GuestDevices implements AutoCloseable {
  /// Where `ip netns` and container runtimes keep named namespaces.
  static final Path NAMED_NAMESPACES = Path.of("/run/netns");

  /// The cause and the remedy for an [#unreadable] device.
  static final String UNREADABLE =
      "it is a macvlan in a network namespace that the node cannot find, and another host may use"
          + " its address, so the LAN reaches it only after its next frame. Connect that container by a veth, or give its namespace an"
          + " ID as docs/addresses.md describes";

  /// The pause between two searches of all namespaces for the same address.
  private static final long SEARCH_NANOS = 30_000_000_000L;

  /// A container that starts or stops is unreadable for less than this.
  private static final long TRANSIENT_NANOS = 900_000_000;

  private final StackedDevices kernel = new StackedDevices();
  private final Netlink netlink;
  private final Path named;

  /// The namespaces that had such a device at the last reading.
  private final Set<Integer> namespaces = new HashSet<>();

  private Map<HostAddress, Activity> macvtaps = Map.of();
  private final Map<Long, Long> missingSince = new HashMap<>();

  /// Those of the missing addresses that another host may use too.
  private final Set<Long> shared = new HashSet<>();

  private long searchAt;
  private volatile List<Long> unreadable = List.of();

  /// @param netlink stays the caller's
  /// @param named   a folder like [#NAMED_NAMESPACES], which need not exist
  GuestDevices(Netlink netlink, Path named) {
    this.netlink = netlink;
    this.named = named;
  }

  /// The addresses of those devices for which there is [AddressEvidence] now.
  List<HostAddress> read(BridgeLinks at, HostSnapshot host, long now) {
    BridgeStack stack = new BridgeStack(at, host);
    List<StackedDevice> devices = inContainers(foreignMacs(stack, host), now);
    stack.macvtaps().forEach(index -> devices.addAll(kernel.ofHost(index)));
    Map<HostAddress, Activity> activities = new HashMap<>();
    List<HostAddress> present = new ArrayList<>();
    for (StackedDevice device : devices) {
      HostAddress address = new HostAddress(device.mac(), stack.vlanOf(device.lower()));
      if (address.vlan() == BridgeStack.FILTERED || !device.kind().startsWith("macv")) {
        continue;
      }
      boolean active = false;
      if (device.kind().equals("macvtap") && device.carrier()) {
        Activity activity = activity(address, device.sent(), onLan(at, host, address), now);
        activities.put(address, activity);
        active = activity.present(now);
      }
      if (active || AddressEvidence.inUse(device.mac(), device.carrier(), device.addresses())) {
        present.add(address);
      }
    }
    macvtaps = activities;
    present.addAll(inUnknownNamespaces(at, host, stack, now));
    return present;
  }

  /// The bridge's list of addresses shows that such a device is up, and not whether it is in use. So
  /// it counts unless its address is known to be shared with another host.
  private List<HostAddress> inUnknownNamespaces(
      BridgeLinks at, HostSnapshot host, BridgeStack stack, long now) {
    List<HostAddress> found = missingSince.isEmpty() ? List.of() : withVlans(host, stack);
    shared.retainAll(missingSince.keySet());
    for (HostAddress address : found) {
      if (Macs.virtualRouter(address.mac()) || onLan(at, host, address)) {
        shared.add(address.mac());
      }
    }
    unreadable = shared.stream().filter(mac -> settled(mac, now)).sorted().toList();
    return found.stream().filter(address -> !shared.contains(address.mac())).toList();
  }

  /// A VLAN device passes the addresses of its macvlans down to its bridge, so it is asked last.
  private List<HostAddress> withVlans(HostSnapshot host, BridgeStack stack) {
    Map<Long, HostAddress> found = new HashMap<>();
    for (String kind : List.of("bridge", "vlan")) {
      for (Link lower : host.links()) {
        int vlan = stack.vlanOf(lower.index());
        if (lower.kind().equals(kind) && vlan != BridgeStack.FILTERED) {
          kernel.secondaryMacs(lower.index()).stream()
              .filter(missingSince::containsKey)
              .forEach(mac -> found.put(mac, new HostAddress(mac, vlan)));
        }
      }
    }
    return List.copyOf(found.values());
  }

  /// The addresses whose devices are in no namespace that can be read, and which are therefore not
  /// announced. Any thread.
  List<Long> unreadable() {
    return unreadable;
  }

  private Activity activity(HostAddress address, long sent, boolean onLan, long now) {
    Activity before = macvtaps.get(address);
    return before == null ? Activity.first(sent, onLan, now) : before.next(sent, onLan, now);
  }

  private boolean onLan(BridgeLinks at, HostSnapshot host, HostAddress address) {
    Link bridge =
        at.vlanBridges().stream()
            .filter(beside -> (BridgeStack.ON_UPLINK | beside.vlan()) == address.vlan())
            .map(VlanBridge::bridge)
            .findFirst()
            .orElse(at.bridge());
    int vlan = host.details(bridge).vlanType() == 0 ? 0 : address.vlan();
    return new BridgeDatabase(netlink, bridge.index()).portOf(address.mac(), vlan) != 0;
  }

  private Set<Long> foreignMacs(BridgeStack stack, HostSnapshot host) {
    Set<Long> macs =
        stack.layers().values().stream()
            .map(layer -> layer.bridge().index())
            .distinct()
            .flatMap(bridge -> kernel.secondaryMacs(bridge).stream())
            .collect(Collectors.toCollection(HashSet::new));
    host.links().forEach(link -> macs.remove(link.mac()));
    if (!macs.isEmpty()) {
      // An upper bridge may pass its static entries down.
      host.stations().fdb().forEach(entry -> macs.remove(entry.mac()));
    }
    return macs;
  }

  private List<StackedDevice> inContainers(Set<Long> macs, long now) {
    List<Integer> known = List.copyOf(namespaces);
    namespaces.clear();
    List<StackedDevice> found = new ArrayList<>();
    Set<Long> missing = search(known, macs, found);
    if (!missing.isEmpty()
        && (now >= searchAt || !missing.stream().allMatch(mac -> settled(mac, now)))) {
      searchAt = now + SEARCH_NANOS;
      missing = search(kernel.namespaces(), macs, found);
      if (!missing.isEmpty()) {
        assignIds();
        missing = search(kernel.namespaces(), macs, found);
      }
    }
    missingSince.keySet().retainAll(missing);
    missing.forEach(mac -> missingSince.putIfAbsent(mac, now));
    return found;
  }

  private boolean settled(long mac, long now) {
    return now - missingSince.getOrDefault(mac, now) >= TRANSIENT_NANOS;
  }

  /// Adds to `found`, and returns the addresses that it still lacks.
  private Set<Long> search(Collection<Integer> where, Set<Long> macs, List<StackedDevice> found) {
    for (int namespace : where) {
      if (!namespaces.contains(namespace) && found.addAll(kernel.in(namespace, macs))) {
        namespaces.add(namespace);
      }
    }
    Set<Long> missing = new HashSet<>(macs);
    found.forEach(device -> missing.remove(device.mac()));
    return missing;
  }

  private void assignIds() {
    try (Stream<Path> files = Files.list(named)) {
      files.forEach(kernel::assignId);
    } catch (IOException | UncheckedIOException _) {
      // The host has no named namespaces, and the devices are reported as unreadable.
    }
  }

  @Override
  public void close() {
    kernel.close();
  }
}
