package braid.daemon.wiring;

import braid.daemon.guest.VhostAttachment;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.nic.vtd.VfioUplink;
import braid.daemon.runtime.NodeThreads;
import braid.host.dma.DmaUpdates;
import braid.host.memory.Region;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Maps the memory of `fixed-memory` guests for the node's `vfio` NICs, which then read frames in
/// place. With several workers nothing is mapped, because frames are copied between workers.
///
/// **Thread**: the control thread.
final class DmaMapper {
  private final NodeThreads threads;
  private final DmaUpdates lending = new DmaUpdates();

  DmaMapper(NodeThreads threads) {
    this.threads = threads;
  }

  /// Brings the mappings in step with these NICs and guests. It is called once a second.
  void follow(Collection<NicUnit> nics, List<VhostAttachment> guests) {
    List<VfioUplink> devices = nics.stream().flatMap(nic -> nic.ports().device().stream()).toList();
    if (!devices.isEmpty() && threads.oneWorker()) {
      List<Region> memory = new ArrayList<>();
      for (VhostAttachment guest : guests) {
        memory.addAll(threads.call(guest::useFixedMemory));
      }
      lending.follow(devices, memory);
    }
  }
}
