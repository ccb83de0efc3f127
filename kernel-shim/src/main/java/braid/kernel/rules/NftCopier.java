package braid.kernel.rules;

import braid.kernel.jextract.Sys;
import braid.kernel.net.CarriedRules;
import braid.kernel.net.CarriedRules.Copy;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.rules.NftReader.Listed;
import braid.kernel.rules.PortRule.Side;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Gatherers;

/// Writes copies of the chains, sets and rules of one table, for the table of a lease. Their names
/// begin with `copyN-`.
///
/// It copies only what decides by the frame alone. A rule that changes a frame or a set, a map, and
/// an extension of iptables make the copy incomplete. One thread.
final class NftCopier {
  private static final Set<String> AS_THEY_ARE =
      Set.of("cmp", "range", "bitwise", "byteorder", "limit", "log", "reject");
  private static final int PLAIN_SET_FLAGS =
      Sys.NFT_SET_ANONYMOUS()
          | Sys.NFT_SET_CONSTANT()
          | Sys.NFT_SET_INTERVAL()
          | Sys.NFT_SET_CONCAT();
  private static final int ELEMENTS_AT_ONCE = 64;

  /// Room in a message for names, and for one expression or element.
  private static final int PART_BYTES = 1024;

  private final int family;
  private final int number;
  private final Function<String, NftSet> sets;
  private final Set<String> setsCopied = new HashSet<>();
  private final List<Copy> copies = new ArrayList<>();
  private int bytes;
  private boolean complete = true;

  /// @param number tells the copies of several tables apart
  /// @param sets   gives those of the table by name
  NftCopier(int family, int number, Function<String, NftSet> sets) {
    this.family = family;
    this.number = number;
    this.sets = sets;
  }

  /// Whether [#copies] has all that it was given.
  boolean complete() {
    return complete;
  }

  List<Copy> copies() {
    return copies;
  }

  /// A chain with the same hook, which accepts what its rules leave. Chains come before all rules.
  void acceptingChain(Listed chain) {
    chain(chain, NftReader.has(chain.attributes(), Sys.NFTA_CHAIN_HOOK()), List.of());
  }

  /// A chain with the same hook and policy on other devices; without any, it has no hook.
  void chainOn(Listed chain, List<String> devices) {
    chain(chain, !devices.isEmpty(), devices);
  }

  private void chain(Listed chain, boolean hooked, List<String> devices) {
    MemorySegment hook = chain.get(Sys.NFTA_CHAIN_HOOK());
    add(
        Sys.NFT_MSG_NEWCHAIN(),
        devices.size(),
        out -> {
          out.attribute(Sys.NFTA_CHAIN_NAME(), name(chain.text(Sys.NFTA_CHAIN_NAME())));
          if (!hooked) {
            return;
          }
          int open = out.open(Sys.NFTA_CHAIN_HOOK() | NetlinkMessage.NESTED);
          keep(out, hook, Sys.NFTA_HOOK_HOOKNUM(), Sys.NFTA_HOOK_PRIORITY());
          if (!devices.isEmpty()) {
            out.nested(
                Sys.NFTA_HOOK_DEVS(),
                () -> devices.forEach(device -> out.attribute(Sys.NFTA_DEVICE_NAME(), device)));
          }
          keep(out.close(open), chain.attributes(), Sys.NFTA_CHAIN_TYPE());
          if (!devices.isEmpty()) {
            keep(out, chain.attributes(), Sys.NFTA_CHAIN_POLICY());
          }
        });
  }

  /// Appends a rule to the copy of a chain.
  void rule(String chain, List<NftExpression> expressions) {
    rule(chain, expressions, List.of(), "");
  }

  /// Appends a rule that matches the uplink, with the standby port in its place.
  void forStandby(String chain, NftRuleParser parsed, PortIdentity.Pair pair) {
    PortRule rule = parsed.rule();
    for (Set<Side> sides : ChainComparison.CASES) {
      boolean testsAll =
          sides.stream().allMatch(side -> rule.tests().stream().anyMatch(it -> it.side() == side));
      if (testsAll && rule.differs(sides, pair)) {
        rule(chain, parsed.without(sides), sides.stream().sorted().toList(), pair.standby().name());
      }
    }
  }

  private void rule(String chain, List<NftExpression> expressions, List<Side> at, String port) {
    complete = complete && expressions.stream().allMatch(this::prepare);
    add(
        Sys.NFT_MSG_NEWRULE(),
        expressions.size(),
        out ->
            out.attribute(Sys.NFTA_RULE_CHAIN(), name(chain))
                .nested(
                    Sys.NFTA_RULE_EXPRESSIONS(),
                    () -> {
                      at.forEach(side -> CarriedRules.matchPort(out, side == Side.IN, port));
                      // A counter's values would make each reading look like a change.
                      expressions.stream()
                          .filter(one -> !one.kind().equals("counter"))
                          .forEach(one -> write(out, one));
                    }));
  }

  /// Copies what an expression refers to, and returns whether it can be copied itself.
  private boolean prepare(NftExpression one) {
    return switch (one.kind()) {
      case "counter" -> true;
      case "immediate" -> one.verdict().byteSize() > 0;
      case "lookup" -> set(sets.apply(one.text(Sys.NFTA_LOOKUP_SET())));
      default -> one.loads() || AS_THEY_ARE.contains(one.kind());
    };
  }

  private void write(NetlinkMessage out, NftExpression one) {
    int item = out.open(Sys.NFTA_LIST_ELEM() | NetlinkMessage.NESTED);
    out.attribute(Sys.NFTA_EXPR_NAME(), one.kind());
    switch (one.kind()) {
      case "lookup" -> out.nested(Sys.NFTA_EXPR_DATA(), () -> lookup(out, one));
      case "immediate" -> out.nested(Sys.NFTA_EXPR_DATA(), () -> verdict(out, one.verdict()));
      default -> out.attribute(Sys.NFTA_EXPR_DATA() | NetlinkMessage.NESTED, one.data());
    }
    out.close(item);
  }

  private void lookup(NetlinkMessage out, NftExpression lookup) {
    out.attribute(Sys.NFTA_LOOKUP_SET(), name(lookup.text(Sys.NFTA_LOOKUP_SET())));
    keep(out, lookup.data(), Sys.NFTA_LOOKUP_SREG(), Sys.NFTA_LOOKUP_FLAGS());
  }

  private void verdict(NetlinkMessage out, MemorySegment verdict) {
    String chain = NetlinkMessage.string(NetlinkMessage.find(verdict, Sys.NFTA_VERDICT_CHAIN()));
    out.bigEndian(Sys.NFTA_IMMEDIATE_DREG(), Sys.NFT_REG_VERDICT());
    int data = out.open(Sys.NFTA_IMMEDIATE_DATA() | NetlinkMessage.NESTED);
    int inner = out.open(Sys.NFTA_DATA_VERDICT() | NetlinkMessage.NESTED);
    keep(out, verdict, Sys.NFTA_VERDICT_CODE());
    if (!chain.isEmpty()) {
      out.attribute(Sys.NFTA_VERDICT_CHAIN(), name(chain));
    }
    out.close(inner).close(data);
  }

  /// The copy of an anonymous set has a name, because several rules may use it.
  private boolean set(NftSet set) {
    if ((set.flags() & ~PLAIN_SET_FLAGS) != 0
        || set.elements().stream().anyMatch(element -> element.key().length == 0)) {
      return false;
    }
    if (setsCopied.add(set.name())) {
      add(
          Sys.NFT_MSG_NEWSET(),
          1,
          out ->
              keep(
                  out.attribute(Sys.NFTA_SET_NAME(), name(set.name()))
                      .bigEndian(Sys.NFTA_SET_FLAGS(), set.flags() & ~Sys.NFT_SET_ANONYMOUS())
                      .bigEndian(Sys.NFTA_SET_ID(), number << 16 | setsCopied.size()),
                  set.definition(),
                  Sys.NFTA_SET_KEY_TYPE(),
                  Sys.NFTA_SET_KEY_LEN(),
                  Sys.NFTA_SET_DESC(),
                  Sys.NFTA_SET_USERDATA()));
      set.elements().stream()
          .gather(Gatherers.windowFixed(ELEMENTS_AT_ONCE))
          .forEach(some -> elements(set, some));
    }
    return complete;
  }

  private void elements(NftSet set, List<NftSet.Element> some) {
    add(
        Sys.NFT_MSG_NEWSETELEM(),
        some.size(),
        out ->
            out.attribute(Sys.NFTA_SET_ELEM_LIST_SET(), name(set.name()))
                .nested(
                    Sys.NFTA_SET_ELEM_LIST_ELEMENTS(),
                    () ->
                        some.forEach(
                            one -> out.nested(Sys.NFTA_LIST_ELEM(), () -> element(out, one)))));
  }

  private static void element(NetlinkMessage out, NftSet.Element one) {
    out.nested(Sys.NFTA_SET_ELEM_KEY(), () -> out.attribute(Sys.NFTA_DATA_VALUE(), one.key()));
    if (one.last().length > 0) {
      out.nested(
          Sys.NFTA_SET_ELEM_KEY_END(), () -> out.attribute(Sys.NFTA_DATA_VALUE(), one.last()));
    }
    if (one.end()) {
      out.bigEndian(Sys.NFTA_SET_ELEM_FLAGS(), Sys.NFT_SET_ELEM_INTERVAL_END());
    }
  }

  private static void keep(NetlinkMessage out, MemorySegment attributes, int... types) {
    for (int type : types) {
      if (NftReader.has(attributes, type)) {
        out.attribute(type, NetlinkMessage.find(attributes, type));
      }
    }
  }

  private String name(String original) {
    return "copy" + number + "-" + original;
  }

  private void add(int type, int parts, Consumer<NetlinkMessage> attributes) {
    if (complete) {
      NetlinkMessage out = new NetlinkMessage(type, 0, (parts + 2) * PART_BYTES);
      attributes.accept(out);
      Copy copy = Copy.of(type, family, out.content());
      copies.add(copy);
      bytes += copy.bytes();
      complete = bytes <= CarriedRules.BYTES_MAX;
    }
  }
}
