package braid.kernel.rules;

import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.net.BridgeLease;
import braid.kernel.net.CarriedRules;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.rules.NftReader.Listed;
import braid.kernel.rules.NftReader.Table;
import braid.kernel.rules.PortIdentity.Pair;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// One comparison of uplinks and their standby ports in the host's nftables.
///
/// It reads all rules once without keeping them, and then only the tables that tell the ports apart.
/// Of those, it copies a table of the family `bridge` that only drops more at the uplink, and one of
/// the family `netdev` whose chains are on the uplink. All others are differences.
///
/// One thread; errors are [braid.kernel.LinuxException].
final class NftComparison {
  /// @param sets the names of those whose elements it depends on
  record Result(List<Difference> differences, List<CarriedRules.Copy> copies, Set<String> sets) {}

  /// One reading of a table's rules.
  private final class Reading {
    final TableRules rules = new TableRules(pairs);

    /// Those that a copy needs, until they are far too many for one.
    final List<Listed> kept = new ArrayList<>();

    private long bytes;

    void keep(Listed rule) {
      bytes += rule.attributes().byteSize();
      if (whole()) {
        kept.add(rule);
      }
    }

    boolean whole() {
      return bytes <= 4L * CarriedRules.BYTES_MAX;
    }
  }

  /// `NFTA_DEVICE_PREFIX` of Linux 6.17, for `devices = { "eth*" }`.
  private static final int DEVICE_PREFIX = 2;

  private final NftReader reader;
  private final List<Pair> pairs;
  private final List<String> below;
  private final List<Difference> differences = new ArrayList<>();
  private final List<CarriedRules.Copy> copies = new ArrayList<>();
  private int tablesCopied;

  private NftComparison(NftReader reader, List<Pair> pairs, List<String> below) {
    this.reader = reader;
    this.pairs = pairs;
    this.below = below;
  }

  /// @param below the interfaces below the uplink, such as the NICs of a kernel bond
  static Result of(List<Pair> pairs, List<String> below) {
    try (NftReader reader = new NftReader()) {
      return new NftComparison(reader, pairs, below).run();
    }
  }

  private Result run() {
    Map<Table, List<Listed>> chains =
        reader.chains().stream()
            .collect(Collectors.groupingBy(Listed::table, LinkedHashMap::new, Collectors.toList()));
    Set<Table> naming =
        reader.tablesWith((table, expressions) -> {
          PortRule rule = parse(table, expressions).rule();
          return pairs.stream().anyMatch(rule::differs);
        });
    for (Table table : naming) {
      try {
        compareRules(table, chains.getOrDefault(table, List.of()));
      } catch (LinuxException e) {
        if (e.errno() != Sys.E2BIG()) {
          throw e;
        }
        differences.add(Difference.unreadable(nameOf(table), e));
      }
    }
    chains.forEach((table, its) -> compareHooks(table, its, !naming.contains(table)));
    return new Result(List.copyOf(differences), List.copyOf(copies), reader.setsRead());
  }

  private NftRuleParser parse(Table table, MemorySegment expressions) {
    return new NftRuleParser(table, expressions, name -> reader.set(table, name));
  }

  private NftRuleParser parse(Listed rule) {
    return parse(rule.table(), rule.get(Sys.NFTA_RULE_EXPRESSIONS()));
  }

  private static String chainOf(Listed rule) {
    return rule.text(Sys.NFTA_RULE_CHAIN());
  }

  private void compareRules(Table table, List<Listed> chains) {
    Reading read =
        reader.rules(
            table,
            Reading::new,
            (into, listed) -> {
              PortRule rule = parse(listed).rule();
              if (into.rules.add(chainOf(listed), rule) || leadsOn(rule)) {
                into.keep(listed);
              }
            });
    Map<String, List<Pair>> dropping = new HashMap<>();
    List<Difference> unlessCopied = new ArrayList<>();
    read.rules
        .chains()
        .forEach((chain, rules) -> {
          for (Pair pair : pairs) {
            if (ChainComparison.alike(rules, pair)) {
              continue;
            }
            if (table.family() == Sys.NFPROTO_BRIDGE()
                && ChainComparison.onlyDropsMore(rules, pair)) {
              dropping.computeIfAbsent(chain, _ -> new ArrayList<>()).add(pair);
              unlessCopied.add(ruleDifference(table, chain, pair));
            } else {
              differences.add(ruleDifference(table, chain, pair));
            }
          }
        });
    if (!dropping.isEmpty() && !(read.whole() && copyDrops(table, chains, read.kept, dropping))) {
      differences.addAll(unlessCopied);
    }
  }

  private static boolean leadsOn(PortRule rule) {
    return rule.effect() == PortRule.Effect.ACCEPT || rule.effect() == PortRule.Effect.OTHER;
  }

  /// The host's own table goes on dropping what it drops at any port. So the copy needs only the
  /// rules that lead a frame to a dropping rule of the uplink, or around it.
  private boolean copyDrops(
      Table table, List<Listed> chains, List<Listed> rules, Map<String, List<Pair>> dropping) {
    NftCopier copier = copier(table);
    chains.forEach(copier::acceptingChain);
    for (Listed listed : rules) {
      NftRuleParser parser = parse(listed);
      PortRule rule = parser.rule();
      if (!leadsOn(rule)) {
        for (Pair pair : dropping.getOrDefault(chainOf(listed), List.of())) {
          copier.forStandby(chainOf(listed), parser, pair);
        }
      } else {
        copier.rule(chainOf(listed), parser.without(Set.of()));
      }
    }
    return keep(copier);
  }

  /// @param copyable no rule of the table tells the ports apart
  private void compareHooks(Table table, List<Listed> chains, boolean copyable) {
    Map<Listed, List<String>> missing = new LinkedHashMap<>();
    List<Difference> unlessCopied = new ArrayList<>();
    for (Listed chain : chains) {
      if (!NftReader.has(chain.attributes(), Sys.NFTA_CHAIN_HOOK())) {
        continue;
      }
      for (Pair pair : pairs) {
        String uplink = pair.uplink().name();
        String standby = pair.standby().name();
        if (hooked(chain, uplink) && !hooked(chain, standby)) {
          missing.computeIfAbsent(chain, _ -> new ArrayList<>()).add(standby);
          unlessCopied.add(hookDifference(chain, uplink, standby));
        } else if (hooked(chain, standby) && !hooked(chain, uplink) && !hookedBelow(chain)) {
          differences.add(hookDifference(chain, standby, uplink));
        }
      }
      String standby = pairs.getFirst().standby().name();
      below.stream()
          .filter(lower -> hooked(chain, lower) && !hooked(chain, standby))
          .forEach(lower -> differences.add(hookDifference(chain, lower, standby)));
    }
    if (!missing.isEmpty()
        && !(copyable
            && table.family() == Sys.NFPROTO_NETDEV()
            && copyAll(table, chains, missing))) {
      differences.addAll(unlessCopied);
    }
  }

  private boolean copyAll(Table table, List<Listed> chains, Map<Listed, List<String>> devices) {
    NftCopier copier = copier(table);
    chains.forEach(chain -> copier.chainOn(chain, devices.getOrDefault(chain, List.of())));
    Reading read = reader.rules(table, Reading::new, Reading::keep);
    read.kept.forEach(rule -> copier.rule(chainOf(rule), parse(rule).without(Set.of())));
    return read.whole() && keep(copier);
  }

  private NftCopier copier(Table table) {
    return new NftCopier(table.family(), ++tablesCopied, name -> reader.set(table, name));
  }

  /// A failover must not be the first to learn that the kernel refuses a copy.
  private boolean keep(NftCopier copier) {
    List<CarriedRules.Copy> all = new ArrayList<>(copies);
    all.addAll(copier.copies());
    boolean standbyExists = pairs.getFirst().standby().index() > 0;
    if (!copier.complete()
        || all.stream().mapToInt(CarriedRules.Copy::bytes).sum() > CarriedRules.BYTES_MAX
        || (standbyExists && !BridgeLease.wouldTake(new CarriedRules(all, List.of())))) {
      return false;
    }
    copies.addAll(copier.copies());
    return true;
  }

  private boolean hookedBelow(Listed chain) {
    return below.stream().anyMatch(lower -> hooked(chain, lower));
  }

  private static boolean hooked(Listed chain, String device) {
    MemorySegment hook = chain.get(Sys.NFTA_CHAIN_HOOK());
    boolean[] found = {
      NetlinkMessage.string(NetlinkMessage.find(hook, Sys.NFTA_HOOK_DEV())).equals(device)
    };
    NetlinkMessage.each(
        NetlinkMessage.find(hook, Sys.NFTA_HOOK_DEVS()),
        (type, value) -> {
          String name = NetlinkMessage.string(value);
          found[0] |= type == DEVICE_PREFIX ? device.startsWith(name) : device.equals(name);
        });
    return found[0];
  }

  private static Difference ruleDifference(Table table, String chain, Pair pair) {
    String uplink = pair.uplink().name();
    String standby = pair.standby().name();
    return difference(
        table,
        chain,
        "treats %s otherwise than %s".formatted(standby, uplink),
        "Let each of its rules for %s or %s match both, or add the same rule for the other next to it"
            .formatted(uplink, standby));
  }

  private static Difference hookDifference(Listed chain, String present, String absent) {
    return difference(
        chain.table(),
        chain.text(Sys.NFTA_CHAIN_NAME()),
        "filters %s and not %s".formatted(present, absent),
        "Give it 'devices = { %s, %s }', or move its rules to a table of the family bridge"
            .formatted(present, absent));
  }

  private static String nameOf(Table table) {
    return "nft/" + table.familyName() + "/" + Difference.plain(table.name());
  }

  private static Difference difference(Table table, String chain, String what, String remedy) {
    String name = Difference.plain(table.name());
    return new Difference(
        nameOf(table) + "/" + chain,
        "chain %s of table %s %s %s"
            .formatted(Difference.plain(chain), table.familyName(), name, what),
        remedy);
  }
}
