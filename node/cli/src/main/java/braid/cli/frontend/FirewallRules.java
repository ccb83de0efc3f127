package braid.cli.frontend;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds firewall rules that match an interface by name or index, and so would not match `ssi0`.
/// Such a rule would either lock the user out or leave the machine open.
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

  private static final String OPERAND = "(\\{[^}]*}|\\S+)";

  /// nftables resolves these names when it loads the rules, and loads none if one does not exist.
  private static final Pattern BY_INDEX = Pattern.compile("\\b[io]if (?:!= )?" + OPERAND);

  private static final Pattern HOOK = Pattern.compile("\\bdevices? (?:= )?" + OPERAND);
  private static final Pattern NEGATED = Pattern.compile("(?:!=|! -[io]) " + OPERAND);
  private static final Pattern SECTION = Pattern.compile("^(chain |table |\\*)");
  private static final Pattern ONE_INTERFACE =
      Pattern.compile("(\\b[io]if(name)?|[^!] -[io]) [^!]");
  private static final Pattern ACCEPTS = Pattern.compile("(?i)\\baccept\\b");
  private static final Pattern DROPS = Pattern.compile("(?i)\\b(drop|reject)\\b");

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
    SAVED.forEach((unit, files) -> {
      if (machine.run("systemctl", "is-enabled", unit).succeeded()) {
        files.forEach(file -> check(file, machine.read(file), renamed));
      }
    });
  }

  private static void check(String source, String text, Map<String, String> renamed) {
    List<String> rules = text.lines().map(FirewallRules::normalized).toList();
    for (int i = 0; i < rules.size(); i++) {
      for (Map.Entry<String, String> names : renamed.entrySet()) {
        String remedy = remedy(rules, i, names.getKey(), names.getValue());
        if (!remedy.isEmpty()) {
          throw UnmovableSetting.refusal(
              "a firewall rule in %s would not survive the move from %s to %s: %s"
                  .formatted(source, names.getKey(), names.getValue(), rules.get(i)),
              remedy + ", save the rules, and try again");
        }
      }
    }
  }

  /// What the user must do about the rule at this position; empty if it holds under both names.
  private static String remedy(List<String> rules, int position, String before, String after) {
    String rule = rules.get(position);
    if (hasOperand(BY_INDEX, rule, before) || hasOperand(BY_INDEX, rule, after)) {
      return "iif and oif hold an index, which changes. Use iifname or oifname with both names";
    }
    if (hasOperand(HOOK, rule, before)) {
      return "Move the rules to a chain that is not bound to a device";
    }
    if (!names(rule, before) || names(rule, after)) {
      return "";
    }
    if (hasOperand(NEGATED, rule, before)) {
      return "Exempt both names in one rule, as with iifname != { %s, %s }"
          .formatted(before, after);
    }
    String copy =
        WORD.matcher(rule)
            .replaceAll(
                word -> matches(word.group(), before) ? Matcher.quoteReplacement(after) : "$0");
    return reaches(rules.subList(position + 1, rules.size()), copy)
            || reaches(rules.subList(0, position).reversed(), copy)
        ? ""
        : "Add the same rule for " + after + " next to it";
  }

  /// Whether the copy comes in the same chain, before any rule that could decide otherwise.
  private static boolean reaches(List<String> rules, String copy) {
    Pattern opposite = DROPS.matcher(copy).find() ? ACCEPTS : DROPS;
    return rules.stream()
        .takeWhile(rule -> !SECTION.matcher(rule).find())
        .takeWhile(rule -> !opposite.matcher(rule).find() || ONE_INTERFACE.matcher(rule).find())
        .anyMatch(copy::equals);
  }

  private static boolean hasOperand(Pattern keyword, String rule, String name) {
    return keyword.matcher(rule).results().anyMatch(found -> names(found.group(1), name));
  }

  private static boolean names(String text, String name) {
    return WORD.matcher(text).results().anyMatch(word -> matches(word.group(), name));
  }

  /// Without comments and counters, in which two equivalent rules may differ.
  private static String normalized(String line) {
    return REMARK
        .matcher(line)
        .replaceAll("")
        .replaceAll("packets \\d+ bytes \\d+|^\\[\\d+:\\d+]", "")
        .replaceAll("\\s+", " ")
        .strip();
  }

  private static boolean matches(String word, String name) {
    return (word.endsWith("*") || word.endsWith("+"))
        ? name.startsWith(word.substring(0, word.length() - 1))
        : word.equals(name);
  }
}
