package braid.cli.frontend;

import static braid.control.RefusedException.Kind.CONFLICT;

import braid.control.RefusedException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Finds firewall rules that match an interface by name, and so would not match `ssi0`. Such a rule
/// would either lock the user out or leave the machine open.
final class FirewallRules {
  private static final List<String> LOADED =
      List.of(
          "nft list ruleset",
          "iptables-save",
          "ip6tables-save",
          "iptables-legacy-save",
          "ip6tables-legacy-save");

  /// Files that are loaded at boot, by the unit that loads them.
  private static final Map<String, List<String>> SAVED =
      Map.of(
          "nftables", List.of("/etc/nftables.conf"),
          "netfilter-persistent", List.of("/etc/iptables/rules.v4", "/etc/iptables/rules.v6"));

  /// A word that may name interfaces: nftables ends a prefix with `*`, and iptables with `+`.
  private static final Pattern WORD = Pattern.compile("[\\w.-]+[*+]?");

  private static final Pattern REMARK =
      Pattern.compile("(-m comment --)?(comment|prefix)\\s+(\"[^\"]*\"|\\S+)|#.*");

  private FirewallRules() {}

  /// Refuses unless each rule that matches an old name also exists for the new name.
  ///
  /// @param renamed the new name of each interface that changes its name
  static void requireCarriedOver(GuestMachine machine, Map<String, String> renamed) {
    for (String command : LOADED) {
      GuestMachine.Outcome rules = machine.run(command.split(" ", -1));
      if (rules.succeeded()) {
        check("'" + command + "'", rules.text(), renamed);
      }
    }
    SAVED.forEach(
        (unit, files) -> {
          if (machine.run("systemctl", "is-enabled", unit).succeeded()) {
            files.forEach(file -> check(file, machine.read(file), renamed));
          }
        });
  }

  private static void check(String source, String text, Map<String, String> renamed) {
    List<String> rules = text.lines().map(FirewallRules::normalized).toList();
    Set<String> all = Set.copyOf(rules);
    for (String rule : rules) {
      List<String> words = WORD.matcher(rule).results().map(MatchResult::group).toList();
      renamed.forEach(
          (before, after) -> {
            for (String word : words) {
              if (matches(word, before)
                  && words.stream().noneMatch(other -> matches(other, after))
                  && !all.contains(rule.replace(word, after))) {
                throw new RefusedException(
                    CONFLICT,
                    "a firewall rule in %s matches %s and would not match %s: %s"
                        .formatted(source, before, after, rule),
                    "Add the same rule for %s (in nftables with iifname or oifname), save it, and"
                            .formatted(after)
                        + " try again");
              }
            }
          });
    }
  }

  /// Without comments and counters, in which two equivalent rules may differ.
  private static String normalized(String line) {
    return REMARK
        .matcher(line)
        .replaceAll("")
        .replaceAll("packets \\d+ bytes \\d+|^\\[\\d+:\\d+]", "")
        .replaceAll("\\b([io]if) ", "$1name ")
        .replaceAll("\\s+", " ")
        .strip();
  }

  private static boolean matches(String word, String name) {
    return (word.endsWith("*") || word.endsWith("+"))
        ? name.startsWith(word.substring(0, word.length() - 1))
        : word.equals(name);
  }
}
