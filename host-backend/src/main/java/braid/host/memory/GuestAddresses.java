package braid.host.memory;

import braid.port.Clock;
import braid.port.Counter;
import braid.port.PortCounters;
import braid.virtio.ProtocolException;
import braid.virtio.ring.AddressSpace;
import braid.virtio.ring.Chain;
import braid.virtio.ring.DeviceQueue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Translates the addresses that a guest writes into its rings: guest addresses, or I/O virtual
/// ones when it is behind an IOMMU. Missing translations are requested from the front-end.
///
/// **Misses.** Each request costs a round trip to the front-end, which may take longer than a
/// frame. So when a chain has an unknown address, everything that is missing for it and for the
/// chains behind it is requested at once ([#missed]). So are all pages of a ring ([#known]).
///
/// **Thread**: the worker's.
public final class GuestAddresses implements AddressSpace {
  /// Descriptors that are looked at when one misses: few at first, twice as many each time, and few
  /// again after everything was taken back. Linux takes them back every 10 ms; then requests for
  /// buffers that are not needed yet would delay the answers for those that are.
  private static final int AHEAD_MIN = 8;

  private static final int AHEAD_MAX = 256;

  private final Clock clock;
  private final Questions questions;
  private final Counter found;
  private final Counter asked;
  private final IotlbMisses misses;
  private final Chain preview;
  private final List<GuestMemory> snapshots = new ArrayList<>();
  private final DirtyLog log = new DirtyLog(this);
  private GuestMemory memory = GuestMemory.empty();
  private @Nullable Iotlb iotlb;

  /// The table has the pages that have arrived, by guest address; see [#arriving].
  private boolean arriving;

  /// Chains are read only to see what is missing for them.
  private boolean previewing;

  private int ahead = AHEAD_MIN;

  // The last miss.
  private long missing;
  private int wanted;

  /// Asks the front-end.
  public interface Questions {
    /// A translation is wanted that was not asked for yet.
    ///
    /// @param permission [Iotlb#READ], [Iotlb#WRITE] or both
    void ask(long iova, int permission);
  }

  /// No memory yet.
  ///
  /// @param preview a chain for looking ahead; all guests of the worker share it
  public GuestAddresses(Clock clock, PortCounters counters, Chain preview, Questions questions) {
    this.preview = preview;
    this.questions = questions;
    this.clock = clock;
    this.found = counters.counter("iotlb_hits");
    this.asked = counters.counter("iotlb_misses");
    this.misses = new IotlbMisses(counters.counter("iotlb_refused"));
  }

  /// The memory table.
  public GuestMemory memory() {
    return memory;
  }

  /// The regions that frames of the guest lie in now; each has one more user, who ends with
  /// [Region#unuse]. None for a guest that may take its pages back at any time: of that one all is
  /// copied.
  public List<Region> use() {
    List<Region> regions = iotlb == null ? memory.regions() : List.of();
    regions.forEach(Region::use);
    return regions;
  }

  /// Where to note what the device writes.
  public DirtyLog log() {
    return log;
  }

  /// Replaces the memory table. The one before goes as soon as no frame is left in it.
  public void memory(GuestMemory next) {
    GuestMemory before = memory;
    memory = next;
    if (iotlb != null) {
      iotlb.memory(next);
    }
    snapshots.add(next);
    before.retire();
    snapshots.removeIf(GuestMemory::freed);
  }

  /// Memory tables that are mapped: the present one and those with frames left in them.
  public List<GuestMemory> snapshots() {
    return snapshots;
  }

  /// Whether addresses are I/O virtual.
  public boolean translated() {
    return iotlb != null && !arriving;
  }

  /// Pages of the guest are still on their way from another host: until that is over, one that is
  /// not known to be here is a miss, as if the guest were behind an IOMMU. Rings are here before
  /// they start.
  public void arriving(boolean on) {
    if (on != arriving) {
      arriving = on;
      iotlb = on ? new Iotlb(memory) : null;
      misses.clear();
    }
  }

  /// From now on addresses are I/O virtual, or not any more.
  public void translated(boolean on) {
    if (on == (iotlb == null) && !arriving) {
      iotlb = on ? new Iotlb(memory) : null;
      misses.clear();
    }
  }

  @Override
  public int translate(long address, int length, boolean write, Chain into) {
    Iotlb table = iotlb;
    if (table == null) {
      return memory.translate(address, length, write, into);
    }
    if (length < 0) {
      return FAULT;
    }
    int permission = write ? Iotlb.WRITE : Iotlb.READ;
    int result = table.translate(address, length, permission, into);
    if (result != MISS) {
      found.add(previewing ? 0 : 1);
      return result;
    }
    if (!previewing) {
      missing = table.missAddress();
      wanted = permission;
      return MISS;
    }
    known(table, address, length, permission);
    if (into != preview) {
      // A table of descriptors: without it there is nothing to read on.
      return MISS;
    }
    into.append(address, length);
    return OK;
  }

  @Override
  public long direct(long address, int length, boolean write) {
    // Behind an IOMMU chains are read one by one: what is missing is to be found out.
    return iotlb == null ? memory.direct(address, length, write) : 0;
  }

  /// Whether all of a range is known; what is not is asked for, page by page.
  private boolean known(Iotlb table, long address, long length, int permission) {
    boolean all = true;
    long done = 0;
    while (done < length) {
      long at = address + done;
      long known = table.known(at, permission);
      if (known == 0) {
        all = false;
        ask(at, permission);
        known = GuestMemory.PAGE - (at & (GuestMemory.PAGE - 1));
      }
      done += known;
    }
    return all;
  }

  private boolean ask(long at, int permission) {
    IotlbMisses.Want want = misses.want(at, permission, clock.nanos());
    if (want != IotlbMisses.Want.WAIT) {
      asked.add(1);
      questions.ask(at, permission);
    }
    return want == IotlbMisses.Want.ASK;
  }

  /// The next chain of a queue was a miss: asks for what it and the chains behind it need, unless
  /// that was done.
  public void missed(DeviceQueue queue) {
    if (iotlb != null && ask(missing, wanted)) {
      previewing = true;
      try {
        queue.preview(ahead, preview);
      } finally {
        previewing = false;
        ahead = Math.min(AHEAD_MAX, 2 * ahead);
      }
    }
  }

  /// Whether all of a ring is known; what is not is asked for.
  public boolean known(RingPlace place) {
    Iotlb table = iotlb;
    boolean all = true;
    if (table != null && !arriving) {
      for (RingPlace.Part part : place.parts()) {
        all &= known(table, part.address(), part.bytes(), part.permission());
      }
    }
    return all;
  }

  /// The native memory of a part of a ring, all of which is [#known].
  ///
  /// @throws ProtocolException when it is not in the memory table
  Chain pieces(RingPlace.Part part) throws ProtocolException {
    Iotlb table = iotlb;
    if (table == null || arriving) {
      return part.in(memory);
    }
    Chain pieces = new Chain(4);
    return part.checked(
        table.translate(part.address(), part.bytes(), part.permission(), pieces), pieces);
  }

  /// The front-end sends a translation, which was checked ([Iotlb#check]).
  public void update(long iova, long bytes, long user, int permissions) {
    if (iotlb != null) {
      iotlb.update(iova, bytes, user, permissions);
      misses.answered(iova, iova + bytes - 1, permissions, clock.nanos());
    }
  }

  /// The front-end takes a range back.
  ///
  /// @param last its last address
  public void invalidate(long first, long last) {
    if (iotlb != null) {
      iotlb.forget(first, last);
      misses.forget(first, last);
      ahead = iotlb.entries() == 0 ? AHEAD_MIN : ahead;
    }
  }

  /// Discards all translations and all open requests for them; no ring may be running. Front-ends
  /// send no invalidations to a stopped device and do not answer its requests, so nothing that was
  /// learned or requested before the stop can be relied on afterwards. Pages that are known to have
  /// arrived in a post-copy migration are not translations, and stay.
  public void forgetTranslations() {
    if (translated()) {
      invalidate(0, -1);
      misses.clear();
    }
  }

  /// When to look again for what is missing: see [IotlbMisses#again].
  public long again() {
    return misses.again();
  }

  /// Everything that misses a translation is looked at now.
  public void looked() {
    misses.looked();
  }
}
