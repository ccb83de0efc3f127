package braid.kernel.link;

import static braid.kernel.netlink.NeighbourMessages.NDA_CACHEINFO;
import static braid.kernel.netlink.NeighbourMessages.NDA_DST;
import static braid.kernel.netlink.NeighbourMessages.NDA_LLADDR;
import static braid.kernel.netlink.NeighbourMessages.NDMSG_BYTES;
import static braid.kernel.netlink.NeighbourMessages.NDM_IFINDEX_AT;
import static braid.kernel.netlink.NeighbourMessages.RTM_GETNEIGH;

import braid.kernel.jextract.Sys;
import braid.kernel.net.Netlink;
import braid.kernel.netlink.NetlinkClient;
import braid.kernel.netlink.NetlinkMessage;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Reads the kernel's ARP cache. Errors are [braid.kernel.LinuxException].
public final class ArpCache {
  /// The most entries that are read, of all interfaces. By default Linux keeps 1,024.
  private static final int ENTRIES_MAX = 16_384;

  /// A resolved address.
  ///
  /// @param address of IPv4, with its first byte in the highest bits
  /// @param ageTicks the time since ARP or a higher protocol last confirmed it, in clock ticks
  public record ArpEntry(int address, long mac, long ageTicks) {}

  private ArpCache() {}

  /// The resolved entries of the interface with this index, the most recently confirmed first.
  public static List<ArpEntry> entries(Netlink netlink, int link) {
    List<ArpEntry> entries = new ArrayList<>();
    NetlinkClient.of(netlink)
        .read(
            NetlinkMessage.all(RTM_GETNEIGH, NDMSG_BYTES, Sys.AF_INET()),
            "list ARP entries",
            ENTRIES_MAX,
            body -> {
              if (body.get(ValueLayout.JAVA_INT, NDM_IFINDEX_AT) == link) {
                add(body.asSlice(NDMSG_BYTES), entries);
              }
            });
    entries.sort(Comparator.comparingLong(ArpEntry::ageTicks));
    return entries;
  }

  private static void add(MemorySegment attributes, List<ArpEntry> entries) {
    long mac = NetlinkMessage.mac(NetlinkMessage.find(attributes, NDA_LLADDR));
    MemorySegment times = NetlinkMessage.find(attributes, NDA_CACHEINFO);
    if (mac != 0 && times.byteSize() >= Integer.BYTES) {
      int address = Integer.reverseBytes(NetlinkMessage.unsigned(attributes, NDA_DST));
      long confirmed = Integer.toUnsignedLong(times.get(ValueLayout.JAVA_INT, 0));
      entries.add(new ArpEntry(address, mac, confirmed));
    }
  }
}
