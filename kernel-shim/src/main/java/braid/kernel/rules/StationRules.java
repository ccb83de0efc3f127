package braid.kernel.rules;

import braid.kernel.jextract.Sys;
import braid.kernel.net.Link;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.rules.NftReader.Listed;
import braid.kernel.rules.NftReader.Table;
import braid.kernel.rules.PortComparison.Port;
import braid.kernel.rules.PortRule.Effect;
import braid.kernel.rules.PortRule.Side;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the packet filters that can drop or change a frame between one station of a bridge and the
/// LAN. It does not look at addresses or protocols, so it may name a chain that never matches that
/// station. It leaves out NAT, and rules for other ports or bridges.
///
/// One thread; errors are [braid.kernel.LinuxException].
public final class StationRules {
  /// A port that no rule names.
  private static final Port NAMELESS = new Port("?", 0, "tun");

  private static final Set<Side> BOTH = Set.of(Side.values());

  /// The bridge's hooks have the numbers of IP's.
  private static final Set<Integer> FORWARDING =
      Set.of(Sys.NF_INET_PRE_ROUTING(), Sys.NF_INET_FORWARD(), Sys.NF_INET_POST_ROUTING());

  private final PortIdentity bridge;
  private final List<PortIdentity> ports;
  private final Set<String> found = new LinkedHashSet<>();

  private StationRules(Link bridge, List<Port> ports) {
    this.bridge = identity(Port.of(bridge));
    this.ports = ports.stream().map(StationRules::identity).toList();
  }

  /// Their names, as a [Difference] has them.
  ///
  /// @param ports the station's port, which need not exist, and the bridge's uplinks
  public static List<String> find(Link bridge, List<Port> ports) {
    StationRules search = new StationRules(bridge, ports);
    search.nftables();
    search.legacyTables();
    for (Port port : ports) {
      var pair = new PortComparison.Pair(bridge.index(), port, NAMELESS);
      var result =
          new PortComparison()
              .update(
                  new PortComparison.Subject(List.of(pair), List.of(), List.of()), Set.of(), true);
      result.differences().stream()
          .map(Difference::name)
          .filter(name -> !name.startsWith("fdb/"))
          .forEach(search.found::add);
      if (!result.carried().copies().isEmpty()
          && search.found.stream().noneMatch(name -> name.startsWith("nft/"))) {
        search.found.add("nft/" + Difference.plain(port.name()));
      }
    }
    return List.copyOf(search.found);
  }

  private static PortIdentity identity(Port port) {
    return new PortIdentity(port.name(), port.index(), port.kind(), 0);
  }

  /// Whether `br_netfilter` shows bridged frames to `iptables`, `ip6tables` or `arptables`.
  private boolean sees(String program) {
    return Stream.of(
            "/proc/sys/net/bridge/bridge-nf-call-" + program,
            "/sys/class/net/" + bridge.name() + "/bridge/nf_call_" + program)
        .anyMatch(StationRules::isOn);
  }

  private static boolean isOn(String file) {
    try {
      return Files.readAllLines(Path.of(file)).contains("1");
    } catch (IOException _) {
      return false;
    }
  }

  /// Whether a frame that it matches has come from another port, or goes to one. Such a frame
  /// passes this bridge wherever the station is.
  private boolean forOtherPort(PortRule rule) {
    return BOTH.stream()
        .anyMatch(side ->
            ports.stream().allMatch(port -> rule.outcome(Set.of(side), port).equals(PortRule.NO)));
  }

  /// These come without their chains, so each dropping rule counts.
  private void legacyTables() {
    new LegacyTables()
        .readAll((name, rules) -> {
          String program = name.substring(0, name.indexOf('-'));
          if ((program.equals("ebtables") || sees(program))
              && rules.stream()
                  .anyMatch(rule -> rule.effect() == Effect.DROP && !forOtherPort(rule))) {
            found.add(name);
          }
        });
  }

  private void nftables() {
    try (NftReader reader = new NftReader()) {
      Map<Table, Walk> walks = new HashMap<>();
      for (Listed chain : reader.chains()) {
        if (isPassed(chain)) {
          Walk walk = walks.computeIfAbsent(chain.table(), table -> new Walk(reader, table));
          String name = chain.text(Sys.NFTA_CHAIN_NAME());
          if (!walk.acceptsAll(name)
              && NftReader.number(chain.attributes(), Sys.NFTA_CHAIN_POLICY()) == Sys.NF_DROP()) {
            walk.note(name);
          }
        }
      }
    }
  }

  /// Whether it is a base chain that forwarded frames pass.
  private boolean isPassed(Listed chain) {
    if (!NftReader.has(chain.attributes(), Sys.NFTA_CHAIN_HOOK())
        || chain.text(Sys.NFTA_CHAIN_TYPE()).equals("nat")) {
      return false;
    }
    int hook = NftReader.number(chain.get(Sys.NFTA_CHAIN_HOOK()), Sys.NFTA_HOOK_HOOKNUM());
    return switch (chain.table().familyName()) {
      case "bridge" -> FORWARDING.contains(hook);
      case "ip" -> FORWARDING.contains(hook) && sees("iptables");
      case "ip6" -> FORWARDING.contains(hook) && sees("ip6tables");
      case "inet" -> FORWARDING.contains(hook) && (sees("iptables") || sees("ip6tables"));
      default -> false;
    };
  }

  /// Follows the station's frames through the chains of one table.
  private final class Walk {
    private final NftReader reader;
    private final Table table;
    private final Map<String, List<Listed>> chains;
    private final Map<String, Boolean> visited = new HashMap<>();

    Walk(NftReader reader, Table table) {
      this.reader = reader;
      this.table = table;
      chains =
          reader.<List<Listed>>rules(table, ArrayList::new, List::add).stream()
              .collect(Collectors.groupingBy(rule -> rule.text(Sys.NFTA_RULE_CHAIN())));
    }

    void note(String chain) {
      found.add(Difference.plain("nft/" + table.familyName() + "/" + table.name() + "/" + chain));
    }

    /// Notes the rules on the way. The kernel allows no loop, and at most 16 jumps.
    boolean acceptsAll(String chain) {
      Boolean known = visited.get(chain);
      if (known == null) {
        known = follow(chain);
        visited.put(chain, known);
      }
      return known;
    }

    private boolean follow(String chain) {
      boolean allAreHere = true;
      for (Listed listed : chains.getOrDefault(chain, List.of())) {
        PortRule rule = parse(listed, table).rule();
        // Outside the bridge family the interface is the bridge. As that family's, its tests show.
        NftRuleParser whole = parse(listed, new Table(Sys.NFPROTO_BRIDGE(), table.name()));
        List<PortRule.Test> onBridge = new ArrayList<>(whole.rule().tests());
        onBridge.removeIf(
            test -> rule.tests().stream().anyMatch(it -> it.text().equals(test.text())));
        String outcome = new PortRule(onBridge, () -> "", rule.effect()).outcome(BOTH, bridge);
        if (rule.effect() == Effect.NONE || outcome.equals(PortRule.NO) || forOtherPort(rule)) {
          continue;
        }
        List<NftExpression> rest = whole.without(BOTH);
        boolean always =
            outcome.equals(PortRule.YES)
                && rule.tests().isEmpty()
                && rest.stream().allMatch(Walk::passesAll);
        List<NftExpression> actions =
            rest.stream().filter(one -> one.effect() != Effect.NONE).toList();
        MemorySegment verdict =
            actions.size() == 1 ? actions.getFirst().verdict() : MemorySegment.NULL;
        int code = NftReader.number(verdict, Sys.NFTA_VERDICT_CODE());
        String target =
            NetlinkMessage.string(NetlinkMessage.find(verdict, Sys.NFTA_VERDICT_CHAIN()));
        boolean accepts =
            rule.effect() == Effect.ACCEPT || (!target.isEmpty() && acceptsAll(target));
        if (accepts && always) {
          return allAreHere;
        } else if (!accepts && (code == Sys.NFT_RETURN() || code == Sys.NFT_GOTO())) {
          allAreHere = false;
        } else if (!accepts && target.isEmpty()) {
          note(chain);
        }
      }
      return false;
    }

    private NftRuleParser parse(Listed rule, Table as) {
      return new NftRuleParser(
          as, rule.get(Sys.NFTA_RULE_EXPRESSIONS()), name -> reader.set(table, name));
    }

    /// A `physdev` without a port only asks whether the frame is bridged.
    private static boolean passesAll(NftExpression one) {
      if (!one.kind().equals("match")) {
        return Set.of("counter", "log", "immediate").contains(one.kind());
      }
      String name = one.text(Sys.NFTA_MATCH_NAME());
      return name.equals("comment")
          || (name.equals(Physdev.NAME)
              && new Physdev(NetlinkMessage.find(one.data(), Sys.NFTA_MATCH_INFO()))
                  .rest()
                  .endsWith("/0"));
    }
  }
}
