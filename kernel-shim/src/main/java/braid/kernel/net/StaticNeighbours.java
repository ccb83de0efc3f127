package braid.kernel.net;

import static braid.kernel.netlink.NeighbourMessages.NDMSG_BYTES;
import static braid.kernel.netlink.NeighbourMessages.NDM_IFINDEX_AT;
import static braid.kernel.netlink.NeighbourMessages.NDM_STATE_AT;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import braid.kernel.jextract.Sys;
import braid.kernel.netlink.NetlinkMessage;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The ARP and neighbour discovery entries that the kernel does not learn by itself: permanent,
/// `noarp`, proxy, managed and externally learned ones. It deletes them when their link goes down.
final class StaticNeighbours {
  private static final int FLAGS_AT = Sys.OFFSETOF_ndmsg_ndm_flags();

  private StaticNeighbours() {}

  /// Notes those of the interfaces with these indexes.
  ///
  /// @return the steps that give them back; each can be repeated
  static List<Runnable> restoration(Netlink netlink, Set<Integer> links) {
    List<Runnable> steps = new ArrayList<>();
    // Proxy entries have a dump of their own.
    for (int table : new int[] {0, Sys.NTF_PROXY()}) {
      NetlinkMessage request = new NetlinkMessage(Sys.RTM_GETNEIGH(), Sys.NLM_F_DUMP());
      request.body(NDMSG_BYTES).set(JAVA_BYTE, FLAGS_AT, (byte) table);
      steps.addAll(
          netlink.list(
              request,
              "list neighbours",
              ArrayList<Runnable>::new,
              (found, entry) -> {
                if (links.contains(entry.get(JAVA_INT, NDM_IFINDEX_AT)) && isStatic(entry)) {
                  NetlinkMessage addition = addition(entry);
                  found.add(() -> netlink.request(addition, "restore a neighbour"));
                }
              }));
    }
    return steps;
  }

  private static boolean isStatic(MemorySegment entry) {
    MemorySegment attributes = entry.asSlice(NDMSG_BYTES);
    int state = entry.get(JAVA_SHORT, NDM_STATE_AT);
    // The kernel's own entries for multicast addresses are `noarp` too.
    boolean group =
        (NetlinkMessage.mac(NetlinkMessage.find(attributes, Sys.NDA_LLADDR())) >> 40 & 1) != 0;
    return (state & Sys.NUD_PERMANENT()) != 0
        || ((state & Sys.NUD_NOARP()) != 0 && !group)
        || (entry.get(JAVA_BYTE, FLAGS_AT) & (Sys.NTF_PROXY() | Sys.NTF_EXT_LEARNED())) != 0
        || NetlinkMessage.unsigned(attributes, Sys.NDA_FLAGS_EXT()) != 0;
  }

  private static NetlinkMessage addition(MemorySegment entry) {
    NetlinkMessage message =
        new NetlinkMessage(
            Sys.RTM_NEWNEIGH(), Sys.NLM_F_ACK() | Sys.NLM_F_CREATE() | Sys.NLM_F_REPLACE());
    MemorySegment.copy(entry, 0, message.body(NDMSG_BYTES), 0, NDMSG_BYTES);
    NetlinkMessage.each(
        entry.asSlice(NDMSG_BYTES),
        (type, value) -> {
          if (type != Sys.NDA_CACHEINFO() && type != Sys.NDA_PROBES()) {
            message.attribute(type, value);
          }
        });
    return message;
  }
}
