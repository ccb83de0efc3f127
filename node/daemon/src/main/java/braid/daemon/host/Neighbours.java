package braid.daemon.host;

import braid.daemon.config.NicSpec;
import braid.kernel.net.Link;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Whether a TAP has a network behind it: another port of its bridge, an address of this host, or
/// an interface on top of it. A TAP's carrier does not show that, a physical interface's does.
///
/// Any thread.
public final class Neighbours {
  private final Supplier<Collection<Link>> present;
  private final Predicate<String> inhabited;

  /// @param inhabited an interface has an address, or another one on top of it
  Neighbours(Supplier<Collection<Link>> present, Predicate<String> inhabited) {
    this.present = present;
    this.inhabited = inhabited;
  }

  /// One that answers from the views that `host` gives.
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
}
