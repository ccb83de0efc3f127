package braid.kernel.link;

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

  // linux/rtnetlink.h and linux/neighbour.h
  private static final int RTM_GETNEIGH = 30;
  private static final int NDMSG_BYTES = 12;
  private static final int NDM_IFINDEX_AT = 4;
  private static final int NDA_DST = 1;
  private static final int NDA_LLADDR = 2;
  private static final int NDA_CACHEINFO = 3;

  /// A resolved address.
  ///
  /// @param address of IPv4, with its first byte in the highest bits
  /// @param ageTicks the time since ARP or a higher protocol last confirmed it, in clock ticks
  public record ArpEntry(int address, long mac, long ageTicks) {}

  private ArpCache() {}

  /// The resolved entries of the interface with this index, the most recently confirmed first.
  public static List<ArpEntry> entries(Netlink netlink, int link) {
    List<ArpEntry> entries = new ArrayList<>();
    boolean _ =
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
