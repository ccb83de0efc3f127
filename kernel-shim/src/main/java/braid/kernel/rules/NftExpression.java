package braid.kernel.rules;

import braid.kernel.jextract.Sys;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.rules.PortRule.Effect;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// One step of an nftables rule: a load, a match or a statement.
///
/// @param kind the kernel's name for it
/// @param data its attributes
record NftExpression(String kind, MemorySegment data) {
  private static final Set<String> HARMLESS_TARGETS = Set.of("LOG", "NFLOG", "log", "nflog");

  /// Those of an NFTA_RULE_EXPRESSIONS.
  static List<NftExpression> all(MemorySegment list) {
    List<NftExpression> all = new ArrayList<>();
    NetlinkMessage.each(
        list,
        (_, one) ->
            all.add(
                new NftExpression(
                    NetlinkMessage.string(NetlinkMessage.find(one, Sys.NFTA_EXPR_NAME())),
                    NetlinkMessage.find(one, Sys.NFTA_EXPR_DATA()))));
    return all;
  }

  int number(int type) {
    return NftReader.number(data, type);
  }

  String text(int type) {
    return NetlinkMessage.string(NetlinkMessage.find(data, type));
  }

  /// The offset in bytes of the register that an attribute names. The kernel has two numberings.
  int register(int type) {
    int register = number(type);
    return register < Sys.NFT_REG32_00()
        ? register * Sys.IFNAMSIZ()
        : (register - Sys.NFT_REG32_00()) * Integer.BYTES + Sys.IFNAMSIZ();
  }

  /// Whether it only fills a register from the frame.
  boolean loads() {
    return switch (kind) {
      case "meta" -> NftReader.has(data, Sys.NFTA_META_DREG());
      case "payload" -> NftReader.has(data, Sys.NFTA_PAYLOAD_DREG());
      case "ct" -> NftReader.has(data, Sys.NFTA_CT_DREG());
      case "exthdr" -> NftReader.has(data, Sys.NFTA_EXTHDR_DREG());
      default -> false;
    };
  }

  /// The attributes of its verdict; empty unless it is a fixed one.
  MemorySegment verdict() {
    return kind.equals("immediate")
        ? NetlinkMessage.find(
            NetlinkMessage.find(data, Sys.NFTA_IMMEDIATE_DATA()), Sys.NFTA_DATA_VERDICT())
        : MemorySegment.NULL;
  }

  /// What it does to a frame; an unknown one may do anything.
  Effect effect() {
    if (verdict().byteSize() > 0) {
      int code = NftReader.number(verdict(), Sys.NFTA_VERDICT_CODE());
      return code == Sys.NF_DROP()
          ? Effect.DROP
          : code == Sys.NF_ACCEPT() ? Effect.ACCEPT : Effect.OTHER;
    }
    boolean none =
        switch (kind) {
          case "cmp", "range", "bitwise", "byteorder", "counter", "log", "limit", "match" -> true;
          case "lookup" -> !NftReader.has(data, Sys.NFTA_LOOKUP_DREG());
          case "target" -> HARMLESS_TARGETS.contains(text(Sys.NFTA_TARGET_NAME()));
          default -> loads();
        };
    return none ? Effect.NONE : kind.equals("reject") ? Effect.DROP : Effect.OTHER;
  }
}
