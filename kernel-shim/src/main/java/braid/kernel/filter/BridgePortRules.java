package braid.kernel.filter;

import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.netlink.NetlinkClient;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.NetlinkSocket;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Finds the filter rules that are tied to one bridge port: tc filters, nftables chains on the
/// device, and rules of nftables, iptables or ebtables that name the port. It does not look into
/// sets, nor at the legacy iptables and ebtables.
///
/// **Thread**: any.
public final class BridgePortRules {
  private static final int GET_CHAIN = Sys.NFNL_SUBSYS_NFTABLES() << 8 | Sys.NFT_MSG_GETCHAIN();
  private static final int GET_RULE = Sys.NFNL_SUBSYS_NFTABLES() << 8 | Sys.NFT_MSG_GETRULE();
  private static final int HEADER_BYTES = Sys.SIZEOF_nfgenmsg();
  private static final int TABLE = Sys.NFTA_RULE_TABLE();
  private static final int RULE_CHAIN = Sys.NFTA_RULE_CHAIN();
  private static final int RULE_EXPRESSIONS = Sys.NFTA_RULE_EXPRESSIONS();
  private static final int CHAIN_NAME = Sys.NFTA_CHAIN_NAME();
  private static final int CHAIN_HOOK = Sys.NFTA_CHAIN_HOOK();
  private static final int HOOK_DEVICE = Sys.NFTA_HOOK_DEV();
  private static final int HOOK_DEVICES = Sys.NFTA_HOOK_DEVS();
  private static final int FAMILY_BRIDGE = Sys.NFPROTO_BRIDGE();
  private static final Set<Integer> META_INDEX = Set.of(Sys.NFT_META_IIF(), Sys.NFT_META_OIF());
  private static final Set<Integer> META_NAME =
      Set.of(Sys.NFT_META_IIFNAME(), Sys.NFT_META_OIFNAME());
  private static final Map<Integer, String> FAMILIES =
      Map.of(
          Sys.NFPROTO_INET(),
          "inet",
          Sys.NFPROTO_IPV4(),
          "ip",
          Sys.NFPROTO_ARP(),
          "arp",
          Sys.NFPROTO_NETDEV(),
          "netdev",
          FAMILY_BRIDGE,
          "bridge",
          Sys.NFPROTO_IPV6(),
          "ip6");

  /// Where `struct xt_physdev_info` has the name of the outgoing port.
  private static final int PHYSDEV_OUT = Sys.OFFSETOF_xt_physdev_info_physoutdev();

  private BridgePortRules() {}

  /// The places of such rules, for people; those that the kernel does not show are left out.
  public static List<String> find(Link port) {
    List<String> found = new ArrayList<>();
    try (Netlink route = new Netlink();
        NetlinkClient filter =
            new NetlinkClient(new NetlinkSocket(Sys.NETLINK_NETFILTER(), 0, "talk to netlink"))) {
      if (BridgeBypass.hasOtherFilters(route, port)) {
        found.add("its tc filters");
      }
      found.addAll(chains(filter, GET_CHAIN, CHAIN_NAME, body -> hooked(body, port)));
      found.addAll(chains(filter, GET_RULE, RULE_CHAIN, body -> names(body, port)));
    } catch (LinuxException _) {
      // A kernel without nftables has no such rules.
    }
    return found.stream().distinct().toList();
  }

  private static Set<String> chains(
      NetlinkClient client, int type, int nameAttribute, Predicate<MemorySegment> selected) {
    return client.list(
        NetlinkMessage.all(type, HEADER_BYTES, 0),
        "read the rules of nftables",
        LinkedHashSet<String>::new,
        (all, body) -> {
          if (selected.test(body)) {
            all.add(
                "chain %s of table %s %s"
                    .formatted(
                        NetlinkMessage.string(attribute(body, nameAttribute)),
                        FAMILIES.getOrDefault(family(body), "?"),
                        NetlinkMessage.string(attribute(body, TABLE))));
          }
        });
  }

  private static int family(MemorySegment body) {
    return body.get(ValueLayout.JAVA_BYTE, 0);
  }

  private static MemorySegment attribute(MemorySegment body, int type) {
    return NetlinkMessage.find(body.asSlice(HEADER_BYTES), type);
  }

  private static boolean hooked(MemorySegment chain, Link port) {
    MemorySegment hook = attribute(chain, CHAIN_HOOK);
    List<MemorySegment> devices = items(NetlinkMessage.find(hook, HOOK_DEVICES));
    devices.add(NetlinkMessage.find(hook, HOOK_DEVICE));
    return devices.stream().map(NetlinkMessage::string).anyMatch(port.name()::equals);
  }

  private static List<MemorySegment> items(MemorySegment list) {
    List<MemorySegment> all = new ArrayList<>();
    NetlinkMessage.each(list, (_, item) -> all.add(item));
    return all;
  }

  /// Outside the bridge family only `physdev` sees the port; the interface there is the bridge.
  private static boolean names(MemorySegment rule, Link port) {
    int loaded = -1;
    for (MemorySegment expression : items(attribute(rule, RULE_EXPRESSIONS))) {
      String kind = NetlinkMessage.string(NetlinkMessage.find(expression, Sys.NFTA_EXPR_NAME()));
      MemorySegment data = NetlinkMessage.find(expression, Sys.NFTA_EXPR_DATA());
      boolean named =
          switch (kind) {
            case "cmp" -> family(rule) == FAMILY_BRIDGE && compares(data, loaded, port);
            case "match" -> physdev(data, port);
            default -> false;
          };
      if (named) {
        return true;
      }
      loaded =
          kind.equals("meta")
              ? Integer.reverseBytes(NetlinkMessage.unsigned(data, Sys.NFTA_META_KEY()))
              : -1;
    }
    return false;
  }

  /// A name without its closing zero is a prefix.
  private static boolean compares(MemorySegment comparison, int loaded, Link port) {
    MemorySegment value =
        NetlinkMessage.find(
            NetlinkMessage.find(comparison, Sys.NFTA_CMP_DATA()), Sys.NFTA_DATA_VALUE());
    if (META_INDEX.contains(loaded)) {
      return NetlinkMessage.number(value, 0) == port.index();
    }
    String name = NetlinkMessage.string(value);
    return META_NAME.contains(loaded)
        && (name.length() == value.byteSize()
            ? port.name().startsWith(name)
            : port.name().equals(name));
  }

  private static boolean physdev(MemorySegment match, Link port) {
    MemorySegment info = NetlinkMessage.find(match, Sys.NFTA_MATCH_INFO());
    return NetlinkMessage.string(NetlinkMessage.find(match, Sys.NFTA_MATCH_NAME()))
            .equals("physdev")
        && info.byteSize() >= PHYSDEV_OUT + Sys.IFNAMSIZ()
        && List.of(0, PHYSDEV_OUT).stream()
            .map(at -> NetlinkMessage.string(info.asSlice(at, Sys.IFNAMSIZ())))
            .map(name -> name.endsWith("+") ? name.substring(0, name.length() - 1) : name + '\0')
            .anyMatch((port.name() + '\0')::startsWith);
  }
}
