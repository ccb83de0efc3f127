package braid.daemon.bond.offload;

import braid.daemon.config.NicSpec;
import braid.daemon.host.HostView;
import braid.daemon.host.Uplinks;
import braid.daemon.nic.uplink.NicType;
import braid.daemon.nic.uplink.NicUnit;
import braid.kernel.filter.Redirect.End;
import braid.kernel.net.Link;
import braid.kernel.net.PacketSocket;
import braid.port.wrap.CapturePort;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A NIC or a front-end's device that is a kernel interface.
///
/// @param link   the interface
/// @param tap    it is a TAP, so it receives what the node sends, and sends what the node receives
/// @param socket by which the node reads it; null when frames that tc takes never get to the node
/// @param host   the addresses of the host behind it, whose frames the node has to see
/// @param queues the indexes of the interfaces in whose qdiscs its frames wait
/// @param capturePort its port, for captures and counters
/// @param nic    null for a front-end's device
public record Uplink(
    Link link,
    boolean tap,
    @Nullable PacketSocket socket,
    List<Long> host,
    Set<Integer> queues,
    CapturePort capturePort,
    @Nullable NicUnit nic) {

  /// A front-end's device that the kernel drives.
  public static Uplink device(Link link, PacketSocket socket, CapturePort point) {
    return new Uplink(link, false, socket, List.of(), Set.of(), point, null);
  }

  /// The interface of a NIC; empty if it has none, or none that tc sees.
  static Optional<Uplink> of(NicUnit nic, List<Link> links) {
    NicSpec spec = nic.spec();
    if (nic.incomplete() || !(nic.type() instanceof NicType.KernelNic type)) {
      return Optional.empty();
    }
    return links.stream()
        .filter(link -> HostView.named(link, spec.interfaceName()))
        .findFirst()
        .map(link -> of(nic, type, link, links));
  }

  private static Uplink of(NicUnit nic, NicType.KernelNic type, Link link, List<Link> links) {
    Link shared =
        links.stream().filter(other -> other.index() == link.master()).findFirst().orElse(link);
    return new Uplink(
        link,
        type instanceof NicType.TapNic,
        nic.ports().wire().orElse(null) instanceof PacketSocket socket ? socket : null,
        type.sharedWithHost() ? hostMacs(shared, links) : List.of(),
        shared.equals(link) ? Set.of(link.index()) : Uplinks.layers(shared, links),
        nic.ports().capturePort(),
        nic);
  }

  /// The address of an interface, and those of the VLAN devices and macvlans on it.
  private static List<Long> hostMacs(Link shared, List<Link> links) {
    return links.stream()
        .filter(link ->
            link.equals(shared) || (link.lower() == shared.index() && link.kind().endsWith("vlan")))
        .map(Link::mac)
        .distinct()
        .toList();
  }

  /// Where frames for the LAN are to go.
  End toLan() {
    return tap ? End.ingress(link) : End.egress(link);
  }

  /// Where frames from the LAN are to be taken.
  End fromLan() {
    return tap ? End.egress(link) : End.ingress(link);
  }
}
