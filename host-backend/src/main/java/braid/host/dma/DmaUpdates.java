package braid.host.dma;

import braid.host.memory.Region;
import braid.port.Worker;
import braid.port.thread.Threads;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Semaphore;

/// Tells the NICs that we drive ourselves of changes in the guests' memory, on a thread of its own:
/// to bring in and pin a guest's memory takes seconds.
///
/// **Thread**: the control thread.
public final class DmaUpdates {
  /// A NIC that can read guests' memory.
  public interface Nic {
    /// Gets the regions that guests have now, as [MappedPages#follow] does. It may take seconds.
    ///
    /// @return false when this is to be called again soon
    boolean follow(Collection<Region> now);
  }

  private final Semaphore idle = new Semaphore(1);
  private List<? extends Nic> devices = List.of();
  private List<Region> memory = List.of();

  /// Nothing is left that a NIC may still read although its guest has it no longer.
  private volatile boolean settled = true;

  /// Looks whether something has changed; while an earlier change is under way, the next call will.
  ///
  /// @param nics    that we drive ourselves
  /// @param regions that guests have; each has a user for this call, which ends here
  public void follow(List<? extends Nic> nics, List<Region> regions) {
    boolean known = settled && nics.equals(devices) && regions.equals(memory);
    if (known || !idle.tryAcquire()) {
      regions.forEach(Region::unuse);
      return;
    }
    devices = nics;
    memory = regions;
    settled = false; // also if it fails: then the next call tries again
    Threads.daemon("braid-pages", () -> tell(nics, regions)).start();
  }

  private void tell(List<? extends Nic> nics, List<Region> regions) {
    try {
      boolean all = true;
      for (Nic nic : nics) {
        all &= nic.follow(regions);
      }
      settled = all;
    } catch (Worker.EndedException _) {
      // The node is going down, and its NICs go back as a whole.
    } finally {
      regions.forEach(Region::unuse);
      idle.release();
    }
  }
}
