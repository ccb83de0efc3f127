package braid.kernel.net;

import braid.kernel.jextract.Sys;
import braid.kernel.netlink.NetlinkMessage;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The settings of a bridge port that decide which frames pass it, apart from its VLANs.
///
/// @param values by IFLA_BRPORT_* attribute; one that is missing is not known
public record PortSettings(Map<Integer, Integer> values) {
  /// Of a port that could not be read.
  public static final PortSettings UNKNOWN = new PortSettings(Map.of());

  /// Of linux/if_link.h.
  private static final int IFLA_INFO_SLAVE_KIND = 4;

  // IFLA_BRPORT_* of linux/if_link.h
  private static final int HAIRPIN = 4;
  private static final int FAST_LEAVE = 7;
  private static final int LEARNING = 8;
  private static final int PROXY_ARP = 10;
  private static final int PROXY_ARP_WIFI = 12;
  private static final int MULTICAST_TO_UNICAST = 28;
  private static final int GROUP_FORWARD_MASK = 31;
  private static final int NEIGHBOUR_SUPPRESS = 32;
  private static final int ISOLATED = 33;
  private static final int LOCKED = 39;
  private static final int MAC_AUTHENTICATION_BYPASS = 40;
  private static final int MULTICAST_FLOOD = Sys.IFLA_BRPORT_MCAST_FLOOD();
  private static final int MULTICAST_ROUTER = Sys.IFLA_BRPORT_MULTICAST_ROUTER();
  private static final int[] FLOODS = {
    Sys.IFLA_BRPORT_UNICAST_FLOOD(), MULTICAST_FLOOD, Sys.IFLA_BRPORT_BCAST_FLOOD()
  };
  private static final int[] OTHERS = {
    HAIRPIN,
    FAST_LEAVE,
    LEARNING,
    PROXY_ARP,
    PROXY_ARP_WIFI,
    MULTICAST_TO_UNICAST,
    GROUP_FORWARD_MASK,
    NEIGHBOUR_SUPPRESS,
    ISOLATED,
    LOCKED,
    MAC_AUTHENTICATION_BYPASS,
    MULTICAST_ROUTER
  };

  public PortSettings {
    values = Map.copyOf(values);
  }

  /// Those in the attributes of an interface; [#UNKNOWN] if it is in no bridge.
  static PortSettings ofLink(MemorySegment attributes) {
    MemorySegment info = NetlinkMessage.find(attributes, Sys.IFLA_LINKINFO());
    return NetlinkMessage.string(NetlinkMessage.find(info, IFLA_INFO_SLAVE_KIND)).equals("bridge")
        ? parse(NetlinkMessage.find(info, Sys.IFLA_INFO_SLAVE_DATA()))
        : UNKNOWN;
  }

  /// @param attributes IFLA_INFO_SLAVE_DATA or IFLA_PROTINFO of a bridge port
  static PortSettings parse(MemorySegment attributes) {
    Map<Integer, Integer> values = new HashMap<>();
    for (int[] types : new int[][] {FLOODS, OTHERS}) {
      for (int type : types) {
        if (NetlinkMessage.find(attributes, type).byteSize() > 0) {
          values.put(type, NetlinkMessage.unsigned(attributes, type));
        }
      }
    }
    return new PortSettings(values);
  }

  /// Those of a port that stands in for this one. It gets no broadcast, multicast or unknown
  /// unicast unless it is `active`.
  ///
  /// An active one has heard no querier yet, so it is a multicast router port, unless that would
  /// give it multicast that this port does not get.
  public PortSettings standIn(boolean active) {
    Map<Integer, Integer> next = new HashMap<>(values);
    for (int type : FLOODS) {
      next.put(type, active ? values.getOrDefault(type, 1) : 0);
    }
    int router = values.getOrDefault(MULTICAST_ROUTER, Sys.MDB_RTR_TYPE_TEMP_QUERY());
    if (router != 0 && values.getOrDefault(MULTICAST_FLOOD, 1) != 0) {
      router = Sys.MDB_RTR_TYPE_PERM();
    }
    next.put(MULTICAST_ROUTER, active ? router : 0);
    return new PortSettings(next);
  }

  /// Whether it is isolated, or `otherwise` if that is not known.
  public boolean isolated(boolean otherwise) {
    return values.getOrDefault(ISOLATED, otherwise ? 1 : 0) != 0;
  }

  /// Whether the bridge learns the senders of this port's frames.
  boolean learns() {
    return values.getOrDefault(LEARNING, 1) != 0 && values.getOrDefault(LOCKED, 0) == 0;
  }

  /// Whether the bridge forwards frames from this port without learning their senders.
  public boolean forwardsWithoutLearning() {
    return values.getOrDefault(LEARNING, 1) == 0 && values.getOrDefault(LOCKED, 0) == 0;
  }

  /// Those that keep frames from a station which a new port would pass, in the words of `bridge link`.
  public List<String> restrictions() {
    Map<String, Boolean> all =
        Map.of(
            "isolated on",
            isolated(false),
            "locked on",
            values.getOrDefault(LOCKED, 0) != 0,
            "proxy_arp on",
            values.getOrDefault(PROXY_ARP, 0) != 0,
            "neigh_suppress on",
            values.getOrDefault(NEIGHBOUR_SUPPRESS, 0) != 0,
            "learning off",
            values.getOrDefault(LEARNING, 1) == 0,
            "flood off",
            values.getOrDefault(Sys.IFLA_BRPORT_UNICAST_FLOOD(), 1) == 0,
            "mcast_flood off",
            values.getOrDefault(MULTICAST_FLOOD, 1) == 0,
            "bcast_flood off",
            values.getOrDefault(Sys.IFLA_BRPORT_BCAST_FLOOD(), 1) == 0);
    return all.keySet().stream().filter(flag -> all.getOrDefault(flag, false)).sorted().toList();
  }

  void write(NetlinkMessage out) {
    values.forEach((type, value) ->
        out.attribute(
            type,
            type == GROUP_FORWARD_MASK
                ? MemorySegment.ofArray(new short[] {value.shortValue()})
                : MemorySegment.ofArray(new byte[] {value.byteValue()})));
  }
}
