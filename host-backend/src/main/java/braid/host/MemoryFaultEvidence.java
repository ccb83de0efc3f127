package braid.host;

import braid.host.memory.GuestMemory;
import braid.host.memory.Region;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// What a worker can find out about one guest's memory after an access to some guest's has failed;
/// see [braid.host.session.MemoryFaults]. **Thread**: the worker's that has this part of the
/// device.
///
/// @param device one guest's
public record MemoryFaultEvidence(VhostNetDevice device) {
  /// Puts zeros in the place of files that became shorter, so that frames still out are harmless.
  ///
  /// @return true when some were shorter
  public boolean shrunk() {
    boolean lost = false;
    for (Region region : regions()) {
      if (region.shrunk()) {
        region.replace();
        lost = true;
      }
    }
    return lost;
  }

  /// A file of the present session is shorter than what was mapped from it. Frames that are out may
  /// also lie in the memory of sessions before, for which this one does not answer.
  public boolean present() {
    return withLog(Stream.of(device.space().memory())).stream().anyMatch(Region::shrunk);
  }

  /// A memory file of the guest was changed since this was asked last, and the front-end could have
  /// made it shorter.
  public boolean changed() {
    boolean changed = false;
    for (Region region : regions()) {
      changed |= region.changed() && region.canShrink();
    }
    return changed;
  }

  /// What the guest's memory is mapped from, now and under frames that are out.
  private List<Region> regions() {
    return withLog(device.space().snapshots().stream());
  }

  /// The worker writes to the front-end's dirty log as to the guest's memory.
  private List<Region> withLog(Stream<GuestMemory> tables) {
    Stream<Region> regions = tables.flatMap(memory -> memory.regions().stream());
    return Stream.concat(regions, device.space().log().file().stream()).toList();
  }

  /// The front-end could make a memory file that the worker uses shorter.
  public boolean canShrink() {
    return inUse() && regions().stream().anyMatch(Region::canShrink);
  }

  /// The worker works for this guest, or holds frames of it.
  public boolean inUse() {
    return IntStream.range(0, device.queues()).anyMatch(device::started)
        || pairs().anyMatch(pair -> pair.link().up() || pair.out().outstanding() > 0);
  }

  /// A frame that is out lies in memory that cannot be read any more.
  public boolean lostPieces() {
    return pairs().anyMatch(pair -> pair.out().lostPieces());
  }

  /// What the worker was doing for this guest threw. Asked once.
  public boolean leftInside() {
    return pairs().filter(QueuePair::leftInside).count() > 0;
  }

  private Stream<QueuePair> pairs() {
    return IntStream.range(0, device.pairs()).mapToObj(device::pair);
  }
}
