package braid.guest.discovery;

import braid.kernel.net.Link;
import braid.ssi.wire.Macs;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A NIC of this machine that the front-end could take.
///
/// @param address      its PCI address; empty when it has none
/// @param link         the kernel's interface; null when a killed front-end has left it with VFIO
/// @param virtio       it is a virtio NIC; others join only if their interface is named
/// @param vfioObstacle why our driver cannot take it, with the remedy; empty when it can
public record Candidate(String address, @Nullable Link link, boolean virtio, String vfioObstacle) {
  /// Identifies it for as long as it is plugged in, whichever driver has it.
  public String key() {
    return address.isEmpty() && link != null ? "interface " + link.index() : address;
  }

  /// What users know it by: its PCI address, or else its interface.
  public String label() {
    return address.isEmpty() && link != null ? link.name() : address;
  }

  /// Whether a list of the configuration names it.
  boolean in(List<String> names) {
    return names.contains(address)
        || (link != null
            && (names.contains(link.name()) || (virtio && names.contains(Macs.text(link.mac())))));
  }

  /// Whether a front-end had it when it was killed.
  boolean leftOver() {
    return link == null || KernelInterfaces.marked(link);
  }
}
