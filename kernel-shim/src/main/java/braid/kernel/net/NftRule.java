package braid.kernel.net;

import braid.kernel.jextract.Sys;
import braid.kernel.netlink.NetlinkMessage;
import braid.port.Ethernet;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;

/// Writes the expressions of one nftables rule: first its matches, then one verdict.
final class NftRule {
  /// The interface that a match looks at, with its `meta` keys for name and kind.
  enum Side {
    INPUT(Sys.NFT_META_IIFNAME(), Sys.NFT_META_IIFKIND()),
    OUTPUT(Sys.NFT_META_OIFNAME(), Sys.NFT_META_OIFKIND());

    private final int nameKey;
    private final int kindKey;

    Side(int nameKey, int kindKey) {
      this.nameKey = nameKey;
      this.kindKey = kindKey;
    }
  }

  private final NetlinkMessage out;
  private final int expressions;

  /// @param request for a new rule, with its table and chain
  NftRule(NetlinkMessage request) {
    this(request, request.open(Sys.NFTA_RULE_EXPRESSIONS() | NetlinkMessage.NESTED));
  }

  private NftRule(NetlinkMessage out, int expressions) {
    this.out = out;
    this.expressions = expressions;
  }

  /// Writes matches into a list of expressions that the caller has opened, and closes itself.
  static NftRule within(NetlinkMessage out) {
    return new NftRule(out, 0);
  }

  /// An interface's name or kind as the kernel compares it.
  static byte[] padded(String text) {
    return Arrays.copyOf(text.getBytes(StandardCharsets.UTF_8), Sys.IFNAMSIZ());
  }

  static byte[] milliseconds(Duration time) {
    return ByteBuffer.allocate(Long.BYTES).putLong(time.toMillis()).array();
  }

  NftRule name(Side side, String name) {
    return meta(side.nameKey).compare(Sys.NFT_CMP_EQ(), padded(name));
  }

  NftRule namePrefix(Side side, String prefix) {
    return meta(side.nameKey).compare(Sys.NFT_CMP_EQ(), prefix.getBytes(StandardCharsets.UTF_8));
  }

  NftRule nameIn(Side side, String set) {
    return meta(side.nameKey).lookUp(set, true);
  }

  NftRule kind(Side side, String kind) {
    return meta(side.kindKey).compare(Sys.NFT_CMP_EQ(), padded(kind));
  }

  /// Matches every interface but hardware, for which the kernel ends the rule at the `meta`.
  NftRule anyKind(Side side) {
    return meta(side.kindKey).compare(Sys.NFT_CMP_NEQ(), padded("none"));
  }

  /// Matches bytes of the Ethernet header.
  NftRule header(int offset, byte[] bytes) {
    return load(offset, bytes.length).compare(Sys.NFT_CMP_EQ(), bytes);
  }

  /// Matches the EtherType and the VLAN of the outer tag, 16 bits each, whatever its priority.
  NftRule tag(int typeAndVlan) {
    return load(Ethernet.TYPE, Integer.BYTES)
        .mask(0xffff_0fff)
        .compare(Sys.NFT_CMP_EQ(), bigEndian(typeAndVlan));
  }

  private static byte[] bigEndian(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private NftRule load(int offset, int bytes) {
    return expression(
        "payload",
        () ->
            out.bigEndian(Sys.NFTA_PAYLOAD_DREG(), Sys.NFT_REG_1())
                .bigEndian(Sys.NFTA_PAYLOAD_BASE(), Sys.NFT_PAYLOAD_LL_HEADER())
                .bigEndian(Sys.NFTA_PAYLOAD_OFFSET(), offset)
                .bigEndian(Sys.NFTA_PAYLOAD_LEN(), bytes));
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
                out.attribute(Sys.NFTA_DYNSET_SET_NAME(), set)
                    .bigEndian(Sys.NFTA_DYNSET_OP(), Sys.NFT_DYNSET_OP_UPDATE())
                    .bigEndian(Sys.NFTA_DYNSET_SREG_KEY(), Sys.NFT_REG_1())
                    .attribute(Sys.NFTA_DYNSET_TIMEOUT(), milliseconds(timeout)));
  }

  NetlinkMessage drop() {
    return verdict(() -> out.bigEndian(Sys.NFTA_VERDICT_CODE(), Sys.NF_DROP()));
  }

  NetlinkMessage accept() {
    return verdict(() -> out.bigEndian(Sys.NFTA_VERDICT_CODE(), Sys.NF_ACCEPT()));
  }

  NetlinkMessage jump(String chain) {
    return verdict(() ->
        out.bigEndian(Sys.NFTA_VERDICT_CODE(), Sys.NFT_JUMP())
            .attribute(Sys.NFTA_VERDICT_CHAIN(), chain));
  }

  private NetlinkMessage verdict(Runnable code) {
    expression(
        "immediate",
        () ->
            out.bigEndian(Sys.NFTA_IMMEDIATE_DREG(), Sys.NFT_REG_VERDICT())
                .nested(
                    Sys.NFTA_IMMEDIATE_DATA(), () -> out.nested(Sys.NFTA_DATA_VERDICT(), code)));
    return out.close(expressions);
  }

  /// Loads a constant key, in a form that nft can print and read again.
  private NftRule zero() {
    return meta(Sys.NFT_META_MARK()).mask(0);
  }

  private NftRule mask(int bits) {
    return expression(
        "bitwise",
        () -> {
          out.bigEndian(Sys.NFTA_BITWISE_SREG(), Sys.NFT_REG_1())
              .bigEndian(Sys.NFTA_BITWISE_DREG(), Sys.NFT_REG_1())
              .bigEndian(Sys.NFTA_BITWISE_LEN(), Integer.BYTES);
          value(Sys.NFTA_BITWISE_MASK(), bigEndian(bits));
          value(Sys.NFTA_BITWISE_XOR(), new byte[Integer.BYTES]);
        });
  }

  private NftRule meta(int key) {
    return expression(
        "meta",
        () ->
            out.bigEndian(Sys.NFTA_META_DREG(), Sys.NFT_REG_1())
                .bigEndian(Sys.NFTA_META_KEY(), key));
  }

  private NftRule compare(int operator, byte[] bytes) {
    return expression(
        "cmp",
        () -> {
          out.bigEndian(Sys.NFTA_CMP_SREG(), Sys.NFT_REG_1())
              .bigEndian(Sys.NFTA_CMP_OP(), operator);
          value(Sys.NFTA_CMP_DATA(), bytes);
        });
  }

  private NftRule lookUp(String set, boolean present) {
    return expression(
        "lookup",
        () ->
            out.attribute(Sys.NFTA_LOOKUP_SET(), set)
                .bigEndian(Sys.NFTA_LOOKUP_SREG(), Sys.NFT_REG_1())
                .bigEndian(Sys.NFTA_LOOKUP_FLAGS(), present ? 0 : Sys.NFT_LOOKUP_F_INV()));
  }

  private NftRule expression(String name, Runnable data) {
    out.nested(
        Sys.NFTA_LIST_ELEM(),
        () -> out.attribute(Sys.NFTA_EXPR_NAME(), name).nested(Sys.NFTA_EXPR_DATA(), data));
    return this;
  }

  private void value(int type, byte[] bytes) {
    out.nested(type, () -> out.attribute(Sys.NFTA_DATA_VALUE(), bytes));
  }
}
