package braid.kernel.net;

import braid.kernel.jextract.Sys;
import braid.kernel.netlink.NetlinkMessage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;

/// Writes the expressions of one nftables rule: first its matches, then one verdict. Numbers are
/// those of linux/netfilter/nf_tables.h.
final class NftRule {
  /// The interface that a match looks at, with its `meta` keys for name and kind.
  enum Side {
    INPUT(6, 26),
    OUTPUT(7, 27);

    private final int nameKey;
    private final int kindKey;

    Side(int nameKey, int kindKey) {
      this.nameKey = nameKey;
      this.kindKey = kindKey;
    }
  }

  private static final int EXPRESSIONS = 4;
  private static final int LIST_ITEM = 1;
  private static final int VERDICT_REGISTER = 0;
  private static final int REGISTER = 1;
  private static final int META_MARK = 3;
  private static final int EQUAL = 0;
  private static final int NOT_EQUAL = 1;
  private static final int LINK_LAYER = 0;
  private static final int UPDATE = 1;
  private static final int DROP = 0;
  private static final int ACCEPT = 1;
  private static final int JUMP = -3;

  private final NetlinkMessage out;
  private final int expressions;

  /// @param request for a new rule, with its table and chain
  NftRule(NetlinkMessage request) {
    this.out = request;
    this.expressions = request.open(EXPRESSIONS | NetlinkMessage.NESTED);
  }

  /// An interface's name or kind as the kernel compares it.
  static byte[] padded(String text) {
    return Arrays.copyOf(text.getBytes(StandardCharsets.UTF_8), Sys.IFNAMSIZ());
  }

  static byte[] milliseconds(Duration time) {
    return ByteBuffer.allocate(Long.BYTES).putLong(time.toMillis()).array();
  }

  NftRule name(Side side, String name) {
    return meta(side.nameKey).compare(EQUAL, padded(name));
  }

  NftRule namePrefix(Side side, String prefix) {
    return meta(side.nameKey).compare(EQUAL, prefix.getBytes(StandardCharsets.UTF_8));
  }

  NftRule nameIn(Side side, String set) {
    return meta(side.nameKey).lookUp(set, true);
  }

  NftRule kind(Side side, String kind) {
    return meta(side.kindKey).compare(EQUAL, padded(kind));
  }

  /// Matches every interface but hardware, for which the kernel ends the rule at the `meta`.
  NftRule anyKind(Side side) {
    return meta(side.kindKey).compare(NOT_EQUAL, padded("none"));
  }

  /// Matches bytes of the Ethernet header.
  NftRule header(int offset, byte[] bytes) {
    expression(
        "payload",
        () ->
            out.bigEndian(1, REGISTER)
                .bigEndian(2, LINK_LAYER)
                .bigEndian(3, offset)
                .bigEndian(4, bytes.length));
    return compare(EQUAL, bytes);
  }

  /// Matches while a set has the element 0, or while it has not.
  NftRule hasZero(String set, boolean present) {
    return zero().lookUp(set, present);
  }

  /// Starts the timeout of a set's element 0 anew.
  NftRule updateZero(String set, Duration timeout) {
    return zero()
        .expression(
            "dynset",
            () ->
                out.attribute(1, set)
                    .bigEndian(3, UPDATE)
                    .bigEndian(4, REGISTER)
                    .attribute(6, milliseconds(timeout)));
  }

  NetlinkMessage drop() {
    return verdict(() -> out.bigEndian(1, DROP));
  }

  NetlinkMessage accept() {
    return verdict(() -> out.bigEndian(1, ACCEPT));
  }

  NetlinkMessage jump(String chain) {
    return verdict(() -> out.bigEndian(1, JUMP).attribute(2, chain));
  }

  private NetlinkMessage verdict(Runnable code) {
    expression(
        "immediate", () -> out.bigEndian(1, VERDICT_REGISTER).nested(2, () -> out.nested(2, code)));
    return out.close(expressions);
  }

  /// Loads a constant key, in a form that nft can print and read again.
  private NftRule zero() {
    return meta(META_MARK)
        .expression(
            "bitwise",
            () -> {
              out.bigEndian(1, REGISTER).bigEndian(2, REGISTER).bigEndian(3, Integer.BYTES);
              value(4, new byte[Integer.BYTES]); // mask
              value(5, new byte[Integer.BYTES]); // xor
            });
  }

  private NftRule meta(int key) {
    return expression("meta", () -> out.bigEndian(1, REGISTER).bigEndian(2, key));
  }

  private NftRule compare(int operator, byte[] bytes) {
    return expression(
        "cmp",
        () -> {
          out.bigEndian(1, REGISTER).bigEndian(2, operator);
          value(3, bytes);
        });
  }

  private NftRule lookUp(String set, boolean present) {
    return expression(
        "lookup", () -> out.attribute(1, set).bigEndian(2, REGISTER).bigEndian(5, present ? 0 : 1));
  }

  private NftRule expression(String name, Runnable data) {
    out.nested(LIST_ITEM, () -> out.attribute(1, name).nested(2, data));
    return this;
  }

  private void value(int type, byte[] bytes) {
    out.nested(type, () -> out.attribute(1, bytes));
  }
}
