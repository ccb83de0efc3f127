package braid.daemon.host;

import braid.daemon.config.NicSpec;
import braid.kernel.net.Link;
import java.io.IOException;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Whether a TAP has a network behind it: another port of its bridge, an address of this host, or
/// an interface on top of it. A TAP's carrier does not show that, a physical interface's does.
///
/// Any thread.
public final class Neighbours {
  private static final Path INTERFACES = Path.of("/sys/class/net");

  private final Map<Integer, Link> links = new ConcurrentHashMap<>();
  private final Supplier<Collection<Link>> present;
  private final Predicate<String> inhabited;

  /// For this host.
  public Neighbours() {
    this(name -> addressed(name) || stoodOn(name));
  }

  /// @param inhabited an interface has an address, or another one on top of it
  Neighbours(Predicate<String> inhabited) {
    this.present = links::values;
    this.inhabited = inhabited;
  }

  private Neighbours(Supplier<Collection<Link>> present, Predicate<String> inhabited) {
    this.present = present;
    this.inhabited = inhabited;
  }

  /// One that answers from the views that `host` gives, and needs no call of [#link].
  public static Neighbours of(Supplier<HostView> host) {
    return new Neighbours(() -> host.get().links(), name -> inhabited(host.get(), name));
  }

  private static boolean inhabited(HostView host, String name) {
    int index = host.link(name).map(Link::index).orElse(-1);
    return host.addresses().stream()
            .anyMatch(own -> own.link() == index && !own.address().isLinkLocalAddress())
        // The lower interface of a veth is its peer.
        || host.links().stream()
            .anyMatch(upper -> upper.lower() == index && !upper.kind().equals("veth"));
  }

  /// An interface came, changed or is gone.
  public void link(Link link, boolean present) {
    if (present) {
      links.put(link.index(), link);
    } else {
      links.remove(link.index());
    }
  }

  private Optional<Link> named(String name) {
    return present.get().stream().filter(link -> link.name().equals(name)).findFirst();
  }

  /// The bridge or bond that an interface is a port of.
  public Optional<Link> master(Link link) {
    return present.get().stream().filter(one -> one.index() == link.master()).findFirst();
  }

  /// The interface by which a NIC's frames reach the LAN: the physical one, or the bridge of a TAP
  /// without an uplink. Empty when the kernel has none.
  public Optional<Link> wire(NicSpec nic) {
    Optional<Link> watched = named(nic.watched());
    return nic.kind() == NicSpec.Kind.TAP && nic.uplink() == null
        ? watched.flatMap(this::master).filter(link -> link.kind().equals("bridge"))
        : watched;
  }

  /// Why frames sent there reach no other host, empty when they may.
  public String missing(NicSpec nic) {
    if (nic.kind() != NicSpec.Kind.TAP) {
      return "";
    }
    Optional<Link> found = named(nic.interfaceName());
    if (found.isEmpty()) {
      return ""; // a missing interface is another condition
    }
    Link tap = found.get();
    if (tap.master() == 0) {
      return inhabited.test(tap.name()) ? "" : "it is in no bridge and has no address";
    }
    Link bridge = master(tap).orElse(null);
    if (bridge == null || !bridge.kind().equals("bridge")) {
      return ""; // Open vSwitch and others: unknown to us
    }
    boolean others =
        present.get().stream()
            .anyMatch(link -> link.master() == bridge.index() && link.index() != tap.index());
    return others || inhabited.test(bridge.name())
        ? ""
        : "its bridge " + bridge.name() + " has no other port and no address";
  }

  private static boolean addressed(String name) {
    try {
      NetworkInterface known = NetworkInterface.getByName(name);
      return known == null
          || known.getInterfaceAddresses().stream()
              .map(InterfaceAddress::getAddress)
              .anyMatch(address -> !address.isLinkLocalAddress());
    } catch (IOException _) {
      return true; // unknown
    }
  }

  private static boolean stoodOn(String name) {
    try (DirectoryStream<Path> uppers =
        Files.newDirectoryStream(INTERFACES.resolve(name), "upper_*")) {
      return uppers.iterator().hasNext();
    } catch (IOException _) {
      return false;
    }
  }
}
