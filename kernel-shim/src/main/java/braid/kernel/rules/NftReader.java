package braid.kernel.rules;

import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.net.BridgeLease;
import braid.kernel.netlink.NetlinkClient;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.NetlinkSocket;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Reads the host's nftables, which also hold the rules of `iptables-nft` and `ebtables-nft`. It
/// leaves out dormant tables and the node's own, and reads each named set once.
///
/// One thread; errors are [LinuxException].
final class NftReader implements AutoCloseable {
  /// The most chains that are kept, and the most elements of a set that is needed.
  static final int OBJECTS_MAX = 65_536;

  private static final String TRIED = "read the rules of nftables";
  private static final int HEADER_BYTES = Sys.SIZEOF_nfgenmsg();
  private static final Map<Integer, String> FAMILIES =
      Map.of(
          Sys.NFPROTO_INET(), "inet",
          Sys.NFPROTO_IPV4(), "ip",
          Sys.NFPROTO_IPV6(), "ip6",
          Sys.NFPROTO_ARP(), "arp",
          Sys.NFPROTO_NETDEV(), "netdev",
          Sys.NFPROTO_BRIDGE(), "bridge");

  /// @param family NFPROTO_*
  record Table(int family, String name) {
    /// In the other families a frame's interface is the bridge, and only `physdev` sees its ports.
    boolean seesPorts() {
      return family == Sys.NFPROTO_BRIDGE() || family == Sys.NFPROTO_NETDEV();
    }

    String familyName() {
      return FAMILIES.getOrDefault(family, "unknown");
    }
  }

  /// A chain, rule or set as the kernel lists it, on the heap.
  record Listed(Table table, MemorySegment attributes) {
    MemorySegment get(int type) {
      return NetlinkMessage.find(attributes, type);
    }

    String text(int type) {
      return NetlinkMessage.string(get(type));
    }
  }

  private final NetlinkClient client = open();

  /// Sets are read while a dump of rules is under way.
  private final NetlinkClient setClient;

  private final Set<Table> dormant = new HashSet<>();
  private final Map<List<Object>, NftSet> sets = new HashMap<>();

  NftReader() {
    try {
      setClient = open();
    } catch (LinuxException e) {
      client.close();
      throw e;
    }
  }

  private static NetlinkClient open() {
    return new NetlinkClient(new NetlinkSocket(Sys.NETLINK_NETFILTER(), 0, TRIED));
  }

  /// The chains that have a hook or could be copied. It must be called before the rules are read.
  List<Listed> chains() {
    for (Listed table : list(request(Sys.NFT_MSG_GETTABLE(), Sys.NLM_F_DUMP(), 0), _ -> true)) {
      if ((number(table.attributes, Sys.NFTA_TABLE_FLAGS()) & Sys.NFT_TABLE_F_DORMANT()) != 0) {
        dormant.add(table.table);
      }
    }
    return list(
        request(Sys.NFT_MSG_GETCHAIN(), Sys.NLM_F_DUMP(), 0),
        chain -> chain.table.seesPorts() || has(chain.attributes, Sys.NFTA_CHAIN_HOOK()));
  }

  /// The tables with a rule that is `selected`, which gets its expressions and must not keep them.
  Set<Table> tablesWith(BiPredicate<Table, MemorySegment> selected) {
    return client.list(
        request(Sys.NFT_MSG_GETRULE(), Sys.NLM_F_DUMP(), 0),
        TRIED,
        LinkedHashSet<Table>::new,
        (found, body) -> {
          Table table = tableOf(body);
          if (counts(table)
              && !found.contains(table)
              && selected.test(
                  table,
                  NetlinkMessage.find(body.asSlice(HEADER_BYTES), Sys.NFTA_RULE_EXPRESSIONS()))) {
            found.add(table);
          }
        });
  }

  /// Collects the rules of a table, those of each chain in their order. After an exception of `add`
  /// the next call works.
  <C> C rules(Table table, Supplier<C> empty, BiConsumer<C, Listed> add) {
    try (NetlinkClient own = open()) {
      return own.list(
          request(Sys.NFT_MSG_GETRULE(), Sys.NLM_F_DUMP(), table),
          TRIED,
          empty,
          (found, body) -> add.accept(found, new Listed(table, copy(body.asSlice(HEADER_BYTES)))));
    }
  }

  NftSet set(Table table, String name) {
    NftSet set = sets.get(List.of(table, name));
    set = set == null ? readSet(table, name) : set;
    // Each of very many rules may have an anonymous one.
    if ((set.flags() & Sys.NFT_SET_ANONYMOUS()) == 0) {
      sets.put(List.of(table, name), set);
    }
    return set;
  }

  /// The names of the sets that have been read, in any table.
  Set<String> setsRead() {
    Set<String> names = new HashSet<>();
    sets.values().forEach(set -> names.add(set.name()));
    return names;
  }

  private NftSet readSet(Table table, String name) {
    List<MemorySegment> definition =
        setClient.list(
            request(Sys.NFT_MSG_GETSET(), Sys.NLM_F_ACK(), table)
                .attribute(Sys.NFTA_SET_NAME(), name),
            TRIED,
            ArrayList<MemorySegment>::new,
            (found, body) -> found.add(copy(body.asSlice(HEADER_BYTES))));
    List<NftSet.Element> elements =
        setClient.list(
            request(Sys.NFT_MSG_GETSETELEM(), Sys.NLM_F_DUMP(), table)
                .attribute(Sys.NFTA_SET_ELEM_LIST_SET(), name),
            TRIED,
            ArrayList<NftSet.Element>::new,
            (found, body) ->
                NetlinkMessage.each(
                    NetlinkMessage.find(
                        body.asSlice(HEADER_BYTES), Sys.NFTA_SET_ELEM_LIST_ELEMENTS()),
                    (_, element) -> add(found, NftSet.Element.parse(element))));
    return new NftSet(name, definition.getFirst(), elements);
  }

  private List<Listed> list(NetlinkMessage request, Predicate<Listed> wanted) {
    Map<Table, Table> shared = new HashMap<>();
    return client.list(
        request,
        TRIED,
        ArrayList<Listed>::new,
        (found, body) -> {
          Table table = shared.computeIfAbsent(tableOf(body), first -> first);
          Listed next = new Listed(table, copy(body.asSlice(HEADER_BYTES)));
          if (counts(table) && wanted.test(next)) {
            add(found, next);
          }
        });
  }

  private static <T> void add(List<T> found, T next) {
    if (found.size() == OBJECTS_MAX) {
      throw LinuxException.because(
          "nfnetlink",
          Sys.E2BIG(),
          "they have more than " + OBJECTS_MAX + " chains, or need a set with more elements");
    }
    found.add(next);
  }

  private boolean counts(Table table) {
    return !dormant.contains(table) && !BridgeLease.isTable(table.name);
  }

  /// The first attribute of every object is its table.
  private static Table tableOf(MemorySegment body) {
    return new Table(
        body.get(ValueLayout.JAVA_BYTE, 0),
        NetlinkMessage.string(
            NetlinkMessage.find(body.asSlice(HEADER_BYTES), Sys.NFTA_TABLE_NAME())));
  }

  private static NetlinkMessage request(int type, int flags, Table table) {
    return request(type, flags, table.family).attribute(Sys.NFTA_TABLE_NAME(), table.name);
  }

  private static NetlinkMessage request(int type, int flags, int family) {
    NetlinkMessage message = new NetlinkMessage(Sys.NFNL_SUBSYS_NFTABLES() << 8 | type, flags);
    message.body(HEADER_BYTES).set(ValueLayout.JAVA_BYTE, 0, (byte) family);
    return message;
  }

  /// An attribute that is a number in network order; 0 if there is none.
  static int number(MemorySegment attributes, int type) {
    return Integer.reverseBytes(NetlinkMessage.unsigned(attributes, type));
  }

  static boolean has(MemorySegment attributes, int type) {
    return NetlinkMessage.find(attributes, type).byteSize() > 0;
  }

  /// The bytes of an attribute that holds an NFTA_DATA_VALUE.
  static byte[] value(MemorySegment attributes, int type) {
    return NetlinkMessage.find(NetlinkMessage.find(attributes, type), Sys.NFTA_DATA_VALUE())
        .toArray(ValueLayout.JAVA_BYTE);
  }

  static MemorySegment copy(MemorySegment bytes) {
    return MemorySegment.ofArray(bytes.toArray(ValueLayout.JAVA_BYTE));
  }

  static String hex(MemorySegment bytes) {
    return HexFormat.of().formatHex(bytes.toArray(ValueLayout.JAVA_BYTE));
  }

  @Override
  public void close() {
    try (client) {
      setClient.close();
    }
  }
}
