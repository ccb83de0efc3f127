package braid.host.session;

import braid.host.SpreadDevice;
import braid.host.memory.GuestMemory;
import braid.host.memory.Iotlb;
import braid.host.memory.Region;
import braid.kernel.Fd;
import braid.kernel.process.PageFaults;
import braid.virtio.Feature;
import braid.virtio.ProtocolException;
import braid.virtio.vhostuser.FrontendMessage;
import braid.virtio.vhostuser.FrontendMessage.AddMemReg;
import braid.virtio.vhostuser.FrontendMessage.SetMemTable;
import braid.virtio.vhostuser.MemoryRegion;
import braid.virtio.vhostuser.VhostUserReply;
import braid.virtio.vhostuser.VhostUserRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A guest that runs here while its memory is still coming from another host (post-copy migration).
///
/// **Theory of operation.** A page that has not come yet is delivered by the front-end as soon as
/// somebody touches it, and who touches it stands still until then ([PageFaults]). A worker must
/// not: it has other guests. So the device treats each page that it does not know as a miss
/// ([braid.host.memory.GuestAddresses#arriving]) and holds the chain; [PageFetchers] touch
/// the page, and then say that it is there. The pages of a ring are brought in before it starts.
///
/// A guest behind an IOMMU has addresses that are translated already: its device starts when all
/// memory has come.
///
/// **Thread**: the session's control thread; [#fetch] any.
final class Postcopy implements AutoCloseable {
  /// Acknowledges that the front-end can deliver pages: the number of a memory request, and 64
  /// bits.
  private static final int ACK_BYTES = Long.BYTES;

  private final SpreadDevice device;
  private final GuestRings rings;
  private final PageFetchers fetchers;
  private volatile List<Region> regions = List.of();
  private volatile boolean arriving;

  /// The device treats missing pages as misses: not when the guest is behind an IOMMU.
  private volatile boolean fetching;

  private @Nullable PageFaults faults;

  /// For a guest that may come this way.
  Postcopy(PageFetchers fetchers, GuestRings rings) {
    this.fetchers = fetchers;
    this.device = rings.device();
    this.rings = rings;
  }

  /// POSTCOPY_ADVISE.
  ///
  /// @return what tells the front-end of missing pages; stays owned by this
  Fd advise() {
    close();
    PageFaults opened = PageFaults.open();
    faults = opened;
    return opened.fd();
  }

  /// POSTCOPY_LISTEN: memory that is described from now on may lack pages.
  void listen() {
    arriving = faults != null;
    fetching = arriving;
    if (fetching) {
      device.each(part -> part.space().arriving(true));
      fetchers.start();
    }
  }

  /// The message only says that the front-end can deliver the pages of the memory described last.
  boolean confirms(VhostUserRequest request, int bytes) {
    return arriving
        && bytes == ACK_BYTES
        && (request == VhostUserRequest.SET_MEM_TABLE || request == VhostUserRequest.ADD_MEM_REG);
  }

  /// SET_MEM_TABLE, ADD_MEM_REG.
  ///
  /// @return the answer that the front-end waits for, which only a guest on its way has; else null
  @Nullable VhostUserReply memory(FrontendMessage request, List<Fd> files)
      throws ProtocolException {
    if (request instanceof SetMemTable(List<MemoryRegion> table)) {
      rings.memory(table, files);
    } else if (request instanceof AddMemReg(MemoryRegion region)) {
      rings.addRegion(region, files.getFirst());
    }
    return register(request);
  }

  private @Nullable VhostUserReply register(FrontendMessage request) {
    PageFaults open = faults;
    if (!arriving || open == null) {
      return null;
    }
    List<Region> now = rings.regions();
    boolean one = request instanceof AddMemReg;
    List<Region> fresh = one ? List.of(now.getLast()) : now;
    forgetUnmapped(open);
    fresh.forEach(region -> open.register(region.pages()));
    regions = now;
    return new VhostUserReply.Registered(
        one
            ? new AddMemReg(now.getLast().mapped())
            : new SetMemTable(now.stream().map(Region::mapped).toList()));
  }

  /// The addresses of a region that has left the table may be another guest's by now.
  private void forgetUnmapped(PageFaults open) {
    open.keepOnly(rings.regions().stream().map(Region::pages).toList());
  }

  /// A ring is about to start: its pages are brought in, or all when the guest is behind an IOMMU.
  void require(Vring ring) {
    if (fetching && ring.size() > 0 && ring.placed()) {
      ring.place(rings.format()).bringIn(regions);
    } else if (arriving && !fetching) {
      regions.forEach(region -> region.bringIn(0, region.size()));
    }
  }

  /// SET_FEATURES: with an IOMMU a miss is one of the front-end's translations.
  void negotiated(long features) {
    if (Feature.ACCESS_PLATFORM.in(features)) {
      stopFetching();
    }
  }

  /// A page is needed.
  ///
  /// @param address of the guest, in that page
  /// @return false when what is missing there is not a page
  boolean fetch(long address) {
    if (fetching) {
      fetchers.submit(() -> fetchOne(address & -GuestMemory.PAGE));
    }
    return fetching;
  }

  private void fetchOne(long page) {
    for (Region region : regions) {
      long offset = page - region.guestAddress();
      if (Long.compareUnsigned(offset, region.size()) < 0) {
        region.bringIn(offset, 1);
        long user = region.userAddress() + offset;
        int all = Iotlb.READ | Iotlb.WRITE;
        device.post(part -> {
          if (fetching) {
            part.update(page, GuestMemory.PAGE, user, all);
          }
        });
      }
    }
  }

  /// The front-end relies on this session for pages that may still come.
  boolean advised() {
    return faults != null;
  }

  /// The guest is being moved here.
  boolean arriving() {
    return arriving;
  }

  /// Pages do not come any more: what is missing is zero, and nobody waits for it.
  @Override
  public void close() {
    PageFaults open = faults;
    faults = null;
    if (open != null) {
      forgetUnmapped(open);
      open.close();
    }
    stopFetching();
    arriving = false;
  }

  private void stopFetching() {
    if (fetching) {
      // Until all workers know it, what they miss is a page, of which the front-end must not hear.
      device.each(part -> {
        part.space().arriving(false);
        part.update(0, 0, 0, 0); // queues that hold a chain go on
      });
      fetching = false;
      fetchers.stop();
    }
  }
}
