package braid.kernel.net;

import braid.kernel.jextract.Sys;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/// The nftables messages of a [BridgeLease]. As `nft list ruleset` shows them:
///
/// ```
/// table bridge braid-vmbr0 {
///   flags owner
///   set lease { type mark; flags timeout; elements = { 0 timeout 1s } }
///   chain prerouting {                  # postrouting: the same with oifname
///     iifname UPLINK  meta mark & 0 @lease drop
///     iifname STANDBY meta mark & 0 != @lease drop
///   }
/// }
/// ```
/// Numbers are those of linux/netfilter/nf_tables.h.
record LeaseRules(String table) {
  private static final int SUBSYSTEM = 10;
  private static final int BATCH_BEGIN = 16;
  private static final int BATCH_END = 17;
  private static final int FAMILY_BRIDGE = 7;

  private static final int NEW_TABLE = 0;
  private static final int DELETE_TABLE = 2;
  private static final int NEW_CHAIN = 3;
  private static final int NEW_RULE = 6;
  private static final int NEW_SET = 9;
  private static final int NEW_ELEMENT = 12;
  private static final int GET_ELEMENT = 13;
  private static final int DELETE_ELEMENT = 14;

  private static final int OWNER = 2;
  private static final int WITH_TIMEOUT = 0x10;
  private static final int TYPE_MARK = 19;
  private static final int PREROUTING = 0;
  private static final int POSTROUTING = 4;
  private static final int META_MARK = 3;
  private static final int META_IIFNAME = 6;
  private static final int META_OIFNAME = 7;
  private static final int REGISTER = 1;
  private static final int LIST_ITEM = 1;

  /// Before ebtables, connection tracking and br_netfilter.
  private static final int PRIORITY = -400;

  private static final String SET = "lease";

  static NetlinkMessage begin() {
    return message(BATCH_BEGIN, 0, 0, SUBSYSTEM);
  }

  static NetlinkMessage commit() {
    return message(BATCH_END, 0, 0, SUBSYSTEM);
  }

  private static NetlinkMessage message(int type, int flags, int family, int resource) {
    NetlinkMessage message = new NetlinkMessage(type, flags);
    // struct nfgenmsg: family, version, and the resource in network order.
    message.body(Integer.BYTES).set(ValueLayout.JAVA_INT, 0, family | resource << 24);
    return message;
  }

  /// The first attribute of every object is its table.
  private NetlinkMessage request(int type, int flags) {
    return message(SUBSYSTEM << 8 | type, flags, FAMILY_BRIDGE, 0).attribute(1, table);
  }

  /// The whole table. Only errors and its last message, the element, are answered.
  List<NetlinkMessage> create(String uplink, String standby, Duration term) {
    return List.of(
        request(NEW_TABLE, Sys.NLM_F_CREATE() | Sys.NLM_F_EXCL()).bigEndian(2, OWNER),
        request(NEW_SET, Sys.NLM_F_CREATE())
            .attribute(2, SET) // name
            .bigEndian(3, WITH_TIMEOUT) // flags
            .bigEndian(4, TYPE_MARK) // key type
            .bigEndian(5, Integer.BYTES) // key length
            .bigEndian(10, 1), // identifier in this batch
        chain("prerouting", PREROUTING),
        drop("prerouting", META_IIFNAME, uplink, true),
        drop("prerouting", META_IIFNAME, standby, false),
        chain("postrouting", POSTROUTING),
        drop("postrouting", META_OIFNAME, uplink, true),
        drop("postrouting", META_OIFNAME, standby, false),
        element(NEW_ELEMENT, term));
  }

  /// Fails when the element has expired. Before Linux 6.12 a timeout cannot be changed in place.
  List<NetlinkMessage> renew(Duration term) {
    return List.of(element(DELETE_ELEMENT, Duration.ZERO), element(NEW_ELEMENT, term));
  }

  NetlinkMessage delete() {
    return request(DELETE_TABLE, Sys.NLM_F_ACK());
  }

  NetlinkMessage lookUp() {
    return element(GET_ELEMENT, Duration.ZERO);
  }

  private NetlinkMessage element(int type, Duration timeout) {
    NetlinkMessage out =
        request(type, Sys.NLM_F_ACK() | (type == NEW_ELEMENT ? Sys.NLM_F_CREATE() : 0));
    Runnable element =
        () -> {
          value(out, 1, new byte[Integer.BYTES]); // key
          if (!timeout.isZero()) {
            out.attribute(4, ByteBuffer.allocate(Long.BYTES).putLong(timeout.toMillis()).array());
          }
        };
    return out.attribute(2, SET).nested(3, () -> out.nested(LIST_ITEM, element));
  }

  private NetlinkMessage chain(String name, int hook) {
    NetlinkMessage out = request(NEW_CHAIN, Sys.NLM_F_CREATE());
    return out.attribute(3, name)
        .nested(4, () -> out.bigEndian(1, hook).bigEndian(2, PRIORITY))
        .attribute(7, "filter");
  }

  /// Drops the frames of a port while the element exists (`held`), or while it does not.
  private NetlinkMessage drop(String chain, int direction, String port, boolean held) {
    NetlinkMessage out = request(NEW_RULE, Sys.NLM_F_CREATE()).attribute(2, chain);
    byte[] name = Arrays.copyOf(port.getBytes(StandardCharsets.UTF_8), Sys.IFNAMSIZ());
    int expressions = out.open(4 | NetlinkMessage.NESTED);
    expression(out, "meta", () -> out.bigEndian(1, REGISTER).bigEndian(2, direction));
    expression(out, "cmp", () -> value(out.bigEndian(1, REGISTER).bigEndian(2, 0), 3, name));
    // A constant key, in a form that nft can print and read again.
    expression(out, "meta", () -> out.bigEndian(1, REGISTER).bigEndian(2, META_MARK));
    expression(
        out,
        "bitwise",
        () -> {
          out.bigEndian(1, REGISTER).bigEndian(2, REGISTER).bigEndian(3, Integer.BYTES);
          value(out, 4, new byte[Integer.BYTES]); // mask
          value(out, 5, new byte[Integer.BYTES]); // xor
        });
    int inverted = held ? 0 : 1;
    expression(
        out, "lookup", () -> out.attribute(1, SET).bigEndian(2, REGISTER).bigEndian(5, inverted));
    Runnable verdictDrop = () -> out.nested(2, () -> out.bigEndian(1, 0));
    expression(out, "immediate", () -> out.bigEndian(1, 0).nested(2, verdictDrop));
    return out.close(expressions);
  }

  private static void expression(NetlinkMessage out, String name, Runnable data) {
    out.nested(LIST_ITEM, () -> out.attribute(1, name).nested(2, data));
  }

  private static void value(NetlinkMessage out, int type, byte[] bytes) {
    out.nested(type, () -> out.attribute(1, bytes));
  }
}
