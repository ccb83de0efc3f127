package braid.host.dma;

import braid.host.memory.Region;
import java.lang.foreign.MemorySegment;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Guests' memory that a NIC of this node reads in place: mapped in the IOMMU for that NIC, to be
/// read only.
///
/// ```
///   region:  NEW ──mapped──► LENT ──its guest has it no longer──► LEAVING ──► gone
///             └─refused──► copied              the NIC has no frame in it any more ┘
/// ```
/// A region has a user here from the first mapping to the last unmapping, so it cannot be unmapped,
/// and its addresses cannot get another meaning, while the NIC may read it. What the IOMMU refuses
/// is copied, as all is until it was lent.
///
/// **Thread**: any, one at a time; pinning a guest's memory may take seconds.
///
/// @param <M> a mapping, as the NIC's driver describes it
public final class MappedPages<M> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  /// The NIC: its driver, and its mappings in the IOMMU.
  public interface Reader<M> {
    /// Pins whole pages, and maps them for reading.
    M lend(MemorySegment pages) throws RefusedException;

    /// Unmaps it.
    void takeBack(M range);

    /// From now on its driver points it to these and no others.
    void use(List<M> all);

    /// It has a frame that lies there.
    boolean reads(M range);
  }

  /// The kernel or the IOMMU has no room for a mapping.
  public static final class RefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    /// Takes the message of its cause.
    public RefusedException(RuntimeException cause) {
      super(cause.getMessage(), cause);
    }
  }

  private final String nic;
  private final Reader<M> reader;
  private final Map<Region, M> lent = new LinkedHashMap<>();
  private final Map<Region, M> leaving = new LinkedHashMap<>();

  /// Regions that could not be lent: they are not tried again and again.
  private final Set<Region> refused = new HashSet<>();

  private boolean closed;

  /// @param nic for the log
  public MappedPages(String nic, Reader<M> reader) {
    this.nic = nic;
    this.reader = reader;
  }

  /// Lends what is new and takes back what is gone.
  ///
  /// @param now all regions that guests have; they stay mapped during the call
  /// @return false when the NIC still has frames in what is gone: to be called again soon
  public synchronized boolean follow(Collection<Region> now) {
    if (closed) {
      return true;
    }
    refused.removeIf(region -> !now.contains(region));
    boolean news = false;
    for (Region region : List.copyOf(lent.keySet())) {
      if (!now.contains(region)) {
        leaving.put(region, lent.remove(region));
        news = true;
      }
    }
    for (Region region : now) {
      if (!lent.containsKey(region) && !refused.contains(region)) {
        lend(region);
        news = true;
      }
    }
    if (news) {
      reader.use(List.copyOf(lent.values()));
    }
    takeBack();
    return leaving.isEmpty();
  }

  private void lend(Region region) {
    try {
      M range = reader.lend(region.pages());
      region.use();
      lent.put(region, range);
      LOG.info("{} reads {} MiB of a guest in place", nic, region.pages().byteSize() >> 20);
    } catch (RefusedException e) {
      refused.add(region);
      LOG.warn("{} copies what a guest sends: {}", nic, e.getMessage());
    }
  }

  private void takeBack() {
    Iterator<Map.Entry<Region, M>> each = leaving.entrySet().iterator();
    while (each.hasNext()) {
      Map.Entry<Region, M> entry = each.next();
      if (!reader.reads(entry.getValue())) {
        reader.takeBack(entry.getValue());
        entry.getKey().unuse();
        each.remove();
      }
    }
  }

  /// The NIC was reset, and reads nothing any more; its mappings go as a whole.
  @Override
  public synchronized void close() {
    closed = true;
    lent.keySet().forEach(Region::unuse);
    leaving.keySet().forEach(Region::unuse);
    lent.clear();
    leaving.clear();
  }
}
