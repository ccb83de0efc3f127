package braid.kernel.net;

import braid.kernel.jextract.Sys;
import braid.kernel.net.NftRule.Side;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.PhysicalKinds;
import braid.port.Ethernet;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The nftables messages of a [BridgeLease]. In short, `nft list ruleset` shows:
///
/// ```
/// table bridge braid-vmbr0 {
///   flags owner
///   set lease { type mark; flags dynamic,timeout; elements = { 0 timeout 1s } }
///   set uplinks { type ifname; elements = { "eno1", "eno1.20" } }
///   chain prerouting {       # postrouting: the same with oifname, without the first rule
///     iifname STANDBY ether saddr STANDBY_MAC ether type 0x88b5 @lease update @lease drop
///     iifname @uplinks @lease drop
///     iifname STANDBY != @lease drop          # and the same for its VLAN devices
///   }
///   chain forward {
///     iifname STANDBY jump to-port            # and the same for its VLAN devices
///     oifname STANDBY jump from-port
///   }
///   chain to-port { ... }    # drops if the other port is one of the PhysicalLinks
/// }
/// ```
/// The chain `forward` prevents a loop through an uplink that the node has not seen yet. The
/// [CarriedRules] are in this table too, or in one of the same name in the family `netdev`.
record LeaseRules(String table) {
  private static final int SUBSYSTEM = Sys.NFNL_SUBSYS_NFTABLES();
  private static final int BATCH_BEGIN = Sys.NFNL_MSG_BATCH_BEGIN();
  private static final int BATCH_END = Sys.NFNL_MSG_BATCH_END();
  private static final int FAMILY_BRIDGE = Sys.NFPROTO_BRIDGE();
  private static final int FAMILY_NETDEV = Sys.NFPROTO_NETDEV();

  private static final int NEW_TABLE = Sys.NFT_MSG_NEWTABLE();
  private static final int DELETE_TABLE = Sys.NFT_MSG_DELTABLE();
  private static final int NEW_CHAIN = Sys.NFT_MSG_NEWCHAIN();
  private static final int NEW_RULE = Sys.NFT_MSG_NEWRULE();
  private static final int NEW_SET = Sys.NFT_MSG_NEWSET();
  private static final int NEW_ELEMENT = Sys.NFT_MSG_NEWSETELEM();
  private static final int GET_ELEMENT = Sys.NFT_MSG_GETSETELEM();
  private static final int DELETE_ELEMENT = Sys.NFT_MSG_DELSETELEM();

  private static final int OWNER = Sys.NFT_TABLE_F_OWNER();
  private static final int WITH_TIMEOUT = Sys.NFT_SET_TIMEOUT();
  private static final int DYNAMIC = Sys.NFT_SET_EVAL();
  private static final int PREROUTING = Sys.NF_BR_PRE_ROUTING();
  private static final int FORWARD = Sys.NF_BR_FORWARD();
  private static final int POSTROUTING = Sys.NF_BR_POST_ROUTING();
  private static final int ELEMENTS = Sys.NFTA_SET_ELEM_LIST_ELEMENTS();
  private static final int LIST_ITEM = Sys.NFTA_LIST_ELEM();
  private static final int EXPIRATION = Sys.NFTA_SET_ELEM_EXPIRATION();

  // Data types of the nft program, which the kernel only stores; none of its headers has them.
  private static final int TYPE_MARK = 19;
  private static final int TYPE_IFNAME = 41;

  /// Before ebtables, connection tracking and br_netfilter.
  private static final int PRIORITY = -400;

  /// Local Experimental EtherType 1.
  private static final short RENEWAL_TYPE = (short) Sys.ETH_P_802_EX1();

  private static final int RENEWAL_BYTES = 60;

  private static final String LEASE = "lease";
  private static final String UPLINKS = "uplinks";
  private static final byte[] LEASE_KEY = new byte[Integer.BYTES];

  static NetlinkMessage begin() {
    return message(BATCH_BEGIN, 0, 0, SUBSYSTEM);
  }

  static NetlinkMessage commit() {
    return message(BATCH_END, 0, 0, SUBSYSTEM);
  }

  private static NetlinkMessage message(int type, int flags, int family, int resource) {
    return withHeader(new NetlinkMessage(type, flags), family, resource);
  }

  private static NetlinkMessage withHeader(NetlinkMessage message, int family, int resource) {
    // struct nfgenmsg: family, version, and the resource in network order.
    message.body(Integer.BYTES).set(ValueLayout.JAVA_INT, 0, family | resource << 24);
    return message;
  }

  /// The first attribute of every object is its table.
  private NetlinkMessage request(int type, int flags) {
    return request(type, flags, FAMILY_BRIDGE);
  }

  private NetlinkMessage request(int type, int flags, int family) {
    return message(SUBSYSTEM << 8 | type, flags, family, 0).attribute(Sys.NFTA_TABLE_NAME(), table);
  }

  /// The whole table. Only errors and its last message, the lease's element, are answered.
  List<NetlinkMessage> create(BridgeLease.Ports ports, Duration term, CarriedRules carried) {
    List<NetlinkMessage> all = new ArrayList<>();
    all.add(newTable(FAMILY_BRIDGE));
    if (carried.hasNetdev()) {
      all.add(newTable(FAMILY_NETDEV));
    }
    carried.copies().forEach(copy -> all.add(copy(copy)));
    all.add(set(1, LEASE, WITH_TIMEOUT | DYNAMIC, TYPE_MARK, Integer.BYTES));
    all.add(set(2, UPLINKS, 0, TYPE_IFNAME, Sys.IFNAMSIZ()));
    for (String uplink : ports.uplinks()) {
      all.add(
          element(NEW_ELEMENT, Sys.NLM_F_CREATE(), UPLINKS, NftRule.padded(uplink), Duration.ZERO));
    }
    all.add(chain("prerouting", PREROUTING));
    all.add(renewalRule(ports, term));
    all.addAll(blockOneSide("prerouting", Side.INPUT, ports));
    for (int tag : carried.tags()) {
      all.add(rule("prerouting").name(Side.INPUT, ports.standby()).tag(tag).drop());
    }
    all.add(chain("postrouting", POSTROUTING));
    all.addAll(blockOneSide("postrouting", Side.OUTPUT, ports));
    all.add(chain("forward", FORWARD));
    all.addAll(keepFromNics("to-port", Side.INPUT, Side.OUTPUT, ports));
    all.addAll(keepFromNics("from-port", Side.OUTPUT, Side.INPUT, ports));
    all.add(leaseElement(NEW_ELEMENT, term));
    return all;
  }

  private NetlinkMessage newTable(int family) {
    return request(NEW_TABLE, Sys.NLM_F_CREATE() | Sys.NLM_F_EXCL(), family)
        .bigEndian(Sys.NFTA_TABLE_FLAGS(), OWNER);
  }

  private NetlinkMessage copy(CarriedRules.Copy copy) {
    int flags = Sys.NLM_F_CREATE() | (copy.type() == NEW_RULE ? Sys.NLM_F_APPEND() : 0);
    NetlinkMessage out = new NetlinkMessage(SUBSYSTEM << 8 | copy.type(), flags, copy.bytes());
    return withHeader(out, copy.family(), 0)
        .attribute(Sys.NFTA_TABLE_NAME(), table)
        .append(MemorySegment.ofBuffer(copy.attributes()));
  }

  /// The frame that renews the lease when it enters by the standby port.
  static byte[] renewal(long standbyMac) {
    byte[] mac =
        Arrays.copyOfRange(ByteBuffer.allocate(Long.BYTES).putLong(standbyMac).array(), 2, 8);
    return ByteBuffer.allocate(RENEWAL_BYTES).put(mac).put(mac).putShort(RENEWAL_TYPE).array();
  }

  /// It looks the element up first, so that a lease that has expired stays so.
  private NetlinkMessage renewalRule(BridgeLease.Ports ports, Duration term) {
    byte[] frame = renewal(ports.standbyMac());
    return rule("prerouting")
        .name(Side.INPUT, ports.standby())
        .header(Ethernet.SOURCE, Arrays.copyOfRange(frame, Ethernet.SOURCE, Ethernet.TYPE))
        .header(Ethernet.TYPE, Arrays.copyOfRange(frame, Ethernet.TYPE, Ethernet.HEADER_BYTES))
        .hasZero(LEASE, true)
        .updateZero(LEASE, term)
        .drop();
  }

  /// Blocks the uplinks while the lease's element exists, and the standby ports while it does not.
  private List<NetlinkMessage> blockOneSide(String chain, Side side, BridgeLease.Ports ports) {
    return List.of(
        rule(chain).nameIn(side, UPLINKS).hasZero(LEASE, true).drop(),
        rule(chain).name(side, ports.standby()).hasZero(LEASE, false).drop(),
        rule(chain).namePrefix(side, ports.standbyVlanPrefix()).hasZero(LEASE, false).drop());
  }

  /// Drops frames that have a standby port on one side and one of the `PhysicalLinks` on the other.
  private List<NetlinkMessage> keepFromNics(
      String chain, Side standby, Side other, BridgeLease.Ports ports) {
    List<NetlinkMessage> all = new ArrayList<>();
    all.add(chain(chain));
    for (String kind : PhysicalKinds.KINDS) {
      all.add(rule(chain).kind(other, kind).drop());
    }
    for (String prefix : PhysicalKinds.VETH_PREFIXES) {
      all.add(rule(chain).namePrefix(other, prefix).kind(other, "veth").drop());
    }
    all.add(rule(chain).anyKind(other).accept());
    all.add(rule(chain).drop());
    all.add(rule("forward").name(standby, ports.standby()).jump(chain));
    all.add(rule("forward").namePrefix(standby, ports.standbyVlanPrefix()).jump(chain));
    return all;
  }

  /// Fails when the element has expired. Before Linux 6.12 a timeout cannot be changed in place.
  List<NetlinkMessage> renew(Duration term) {
    return List.of(leaseElement(DELETE_ELEMENT, Duration.ZERO), leaseElement(NEW_ELEMENT, term));
  }

  NetlinkMessage delete() {
    return request(DELETE_TABLE, Sys.NLM_F_ACK());
  }

  NetlinkMessage deleteNetdev() {
    return request(DELETE_TABLE, 0, FAMILY_NETDEV);
  }

  NetlinkMessage lookUpNetdev() {
    return request(Sys.NFT_MSG_GETTABLE(), Sys.NLM_F_ACK(), FAMILY_NETDEV);
  }

  NetlinkMessage lookUp() {
    return leaseElement(GET_ELEMENT, Duration.ZERO);
  }

  /// The time until the element expires, from the answer to [#lookUp].
  static Duration remaining(MemorySegment answer) {
    MemorySegment value = answer.asSlice(Integer.BYTES);
    for (int type : new int[] {ELEMENTS, LIST_ITEM, EXPIRATION}) {
      value = NetlinkMessage.find(value, type);
    }
    return value.byteSize() == Long.BYTES
        ? Duration.ofMillis(ByteBuffer.wrap(value.toArray(ValueLayout.JAVA_BYTE)).getLong())
        : Duration.ZERO;
  }

  /// @param number tells the sets of one batch apart
  private NetlinkMessage set(int number, String name, int flags, int keyType, int keyBytes) {
    // In its user data nft notes that keys have the host's byte order: type 0, length 4, value 1.
    byte[] hostOrder = {0, 4, 1, 0, 0, 0};
    return request(NEW_SET, Sys.NLM_F_CREATE())
        .attribute(Sys.NFTA_SET_NAME(), name)
        .bigEndian(Sys.NFTA_SET_FLAGS(), flags)
        .bigEndian(Sys.NFTA_SET_KEY_TYPE(), keyType)
        .bigEndian(Sys.NFTA_SET_KEY_LEN(), keyBytes)
        .bigEndian(Sys.NFTA_SET_ID(), number)
        .attribute(Sys.NFTA_SET_USERDATA(), hostOrder);
  }

  private NetlinkMessage leaseElement(int type, Duration timeout) {
    int flags = Sys.NLM_F_ACK() | (type == NEW_ELEMENT ? Sys.NLM_F_CREATE() : 0);
    return element(type, flags, LEASE, LEASE_KEY, timeout);
  }

  private NetlinkMessage element(int type, int flags, String set, byte[] key, Duration timeout) {
    NetlinkMessage out = request(type, flags);
    Runnable element =
        () -> {
          out.nested(Sys.NFTA_SET_ELEM_KEY(), () -> out.attribute(Sys.NFTA_DATA_VALUE(), key));
          if (!timeout.isZero()) {
            out.attribute(Sys.NFTA_SET_ELEM_TIMEOUT(), NftRule.milliseconds(timeout));
          }
        };
    return out.attribute(Sys.NFTA_SET_ELEM_LIST_SET(), set)
        .nested(ELEMENTS, () -> out.nested(LIST_ITEM, element));
  }

  private NetlinkMessage chain(String name) {
    return request(NEW_CHAIN, Sys.NLM_F_CREATE()).attribute(Sys.NFTA_CHAIN_NAME(), name);
  }

  private NetlinkMessage chain(String name, int hook) {
    NetlinkMessage out = chain(name);
    return out.nested(
            Sys.NFTA_CHAIN_HOOK(),
            () ->
                out.bigEndian(Sys.NFTA_HOOK_HOOKNUM(), hook)
                    .bigEndian(Sys.NFTA_HOOK_PRIORITY(), PRIORITY))
        .attribute(Sys.NFTA_CHAIN_TYPE(), "filter");
  }

  private NftRule rule(String chain) {
    return new NftRule(
        request(NEW_RULE, Sys.NLM_F_CREATE() | Sys.NLM_F_APPEND())
            .attribute(Sys.NFTA_RULE_CHAIN(), chain));
  }
}
