package braid.kernel.rules;

import braid.kernel.jextract.Sys;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.rules.PortRule.Effect;
import braid.kernel.rules.PortRule.Side;
import braid.kernel.rules.PortRule.Test;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the tests on a bridge port in one nftables rule, by following its registers. A use of a
/// port that it does not understand counts as different for any two ports.
///
/// It reads the sets that such tests use. One thread.
final class NftRuleParser {
  /// What a `meta` key gives for a port; no bytes if the kernel ends the rule there.
  private record Key(Side side, Function<PortIdentity, byte[]> value, int bytes) {}

  /// A property of a port that is in a register, and has not been tested yet.
  private record Load(int position, int meta, Key key, int register) {}

  private static final Map<Integer, Key> KEYS = new HashMap<>();

  static {
    int name = Sys.IFNAMSIZ();
    key(Sys.NFT_META_IIFNAME(), Sys.NFT_META_OIFNAME(), name, it -> PortIdentity.padded(it.name()));
    key(Sys.NFT_META_IIF(), Sys.NFT_META_OIF(), Integer.BYTES, it -> bytes(it.index()));
    key(Sys.NFT_META_IIFGROUP(), Sys.NFT_META_OIFGROUP(), Integer.BYTES, it -> bytes(it.group()));
    key(
        Sys.NFT_META_IIFKIND(),
        Sys.NFT_META_OIFKIND(),
        name,
        it -> it.kind().isEmpty() ? new byte[0] : PortIdentity.padded(it.kind()));
  }

  private final Function<String, NftSet> sets;
  private final List<NftExpression> expressions;
  private final List<Test> tests = new ArrayList<>();
  private final List<Load> pending = new ArrayList<>();

  /// For each expression, the side of the test that it belongs to.
  private final @Nullable Side[] sides;

  private final List<String> physdevRest = new ArrayList<>();

  /// @param list   its NFTA_RULE_EXPRESSIONS
  /// @param sets   gives those of its table by name
  NftRuleParser(NftReader.Table table, MemorySegment list, Function<String, NftSet> sets) {
    this.sets = sets;
    this.expressions = NftExpression.all(list);
    this.sides = new Side[expressions.size()];
    for (int i = 0; i < expressions.size(); i++) {
      NftExpression one = expressions.get(i);
      if (isMatch(one, Physdev.NAME)) {
        Physdev match = new Physdev(NetlinkMessage.find(one.data(), Sys.NFTA_MATCH_INFO()));
        tests.addAll(match.tests());
        physdevRest.add(match.rest());
      } else if (table.seesPorts()) {
        follow(i, one);
      }
    }
    giveUp();
  }

  private static void key(int in, int out, int bytes, Function<PortIdentity, byte[]> value) {
    KEYS.put(in, new Key(Side.IN, value, bytes));
    KEYS.put(out, new Key(Side.OUT, value, bytes));
  }

  private static byte[] bytes(int number) {
    return ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder()).putInt(number).array();
  }

  private static boolean isMatch(NftExpression one, String name) {
    return one.kind().equals("match") && one.text(Sys.NFTA_MATCH_NAME()).equals(name);
  }

  PortRule rule() {
    return tests.isEmpty()
        ? PortRule.untested(effect())
        : new PortRule(List.copyOf(tests), this::rest, effect());
  }

  /// Its expressions, apart from its tests on these sides.
  List<NftExpression> without(Set<Side> tested) {
    List<NftExpression> rest = new ArrayList<>();
    for (int i = 0; i < expressions.size(); i++) {
      Side side = sides[i];
      if (side == null || !tested.contains(side)) {
        rest.add(expressions.get(i));
      }
    }
    return rest;
  }

  private Effect effect() {
    List<Effect> all =
        expressions.stream().map(NftExpression::effect).filter(it -> it != Effect.NONE).toList();
    return all.isEmpty() ? Effect.NONE : all.size() == 1 ? all.getFirst() : Effect.OTHER;
  }

  private String rest() {
    StringBuilder text = new StringBuilder(physdevRest.toString());
    for (NftExpression one : without(Set.of(Side.values()))) {
      if (one.kind().equals("lookup")) {
        text.append(" lookup ").append(lookupText(one));
      } else if (!one.kind().equals("counter")
          && !isMatch(one, "comment")
          && !isMatch(one, Physdev.NAME)) {
        text.append(' ').append(one.kind()).append(NftReader.hex(one.data()));
      }
    }
    return text.toString();
  }

  private String lookupText(NftExpression lookup) {
    return lookup.number(Sys.NFTA_LOOKUP_FLAGS())
        + " "
        + lookup.number(Sys.NFTA_LOOKUP_DREG())
        + sets.apply(lookup.text(Sys.NFTA_LOOKUP_SET())).text();
  }

  private void follow(int position, NftExpression one) {
    if (one.loads()) {
      int meta = one.kind().equals("meta") ? one.number(Sys.NFTA_META_KEY()) : -1;
      Key key = KEYS.get(meta);
      if (key != null) {
        pending.add(new Load(position, meta, key, one.register(Sys.NFTA_META_DREG())));
      }
    } else if (!pending.isEmpty()) {
      switch (one.kind()) {
        case "cmp" -> compare(position, one);
        case "lookup" -> lookUp(position, one);
        case "bitwise", "byteorder" -> {
          // Both have their source in the same attribute. It may be another field of the same key.
          int source = one.register(Sys.NFTA_BITWISE_SREG());
          if (pending.stream()
              .anyMatch(it -> source >= it.register && source < it.register + it.key.bytes)) {
            giveUp();
          }
        }
        default -> giveUp();
      }
    }
  }

  private void compare(int position, NftExpression cmp) {
    byte[] wanted = NftReader.value(cmp.data(), Sys.NFTA_CMP_DATA());
    int operator = cmp.number(Sys.NFTA_CMP_OP());
    Load load = pending.getLast();
    if (load.register != cmp.register(Sys.NFTA_CMP_SREG())
        || wanted.length > load.key.bytes
        || (operator != Sys.NFT_CMP_EQ() && operator != Sys.NFT_CMP_NEQ())) {
      giveUp();
      return;
    }
    add(
        load,
        position,
        NftReader.hex(cmp.data()),
        value ->
            Arrays.equals(value, 0, wanted.length, wanted, 0, wanted.length)
                    == (operator == Sys.NFT_CMP_EQ())
                ? PortRule.YES
                : PortRule.NO);
  }

  private void lookUp(int position, NftExpression lookup) {
    NftSet set = sets.apply(lookup.text(Sys.NFTA_LOOKUP_SET()));
    boolean inverted = (lookup.number(Sys.NFTA_LOOKUP_FLAGS()) & Sys.NFT_LOOKUP_F_INV()) != 0;
    for (Load load : List.copyOf(pending)) {
      int from = load.register - lookup.register(Sys.NFTA_LOOKUP_SREG());
      if (from >= 0 && from + load.key.bytes <= set.keyBytes() && !set.changesByItself()) {
        add(
            load,
            position,
            lookupText(lookup),
            value -> inverted ? invert(set.find(from, value)) : set.find(from, value));
      }
    }
    giveUp();
  }

  private static String invert(String outcome) {
    return switch (outcome) {
      case PortRule.NO -> PortRule.YES;
      case PortRule.YES -> PortRule.NO;
      default -> "not " + outcome;
    };
  }

  private void add(Load load, int position, String text, Function<byte[], String> outcome) {
    pending.remove(load);
    sides[load.position] = load.key.side;
    sides[position] = load.key.side;
    tests.add(
        new Test(
            load.key.side,
            load.meta + " " + text,
            port -> {
              byte[] value = load.key.value.apply(port);
              return value.length == 0 ? PortRule.NO : outcome.apply(value);
            }));
  }

  private void giveUp() {
    for (Load load : pending) {
      tests.add(
          new Test(
              load.key.side,
              "unknown",
              port -> "for " + Arrays.toString(load.key.value.apply(port))));
    }
    pending.clear();
  }
}
