package braid.daemon.config;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The options of Linux's bonding driver in our terms, for those who bring their settings along.
final class LinuxBonding {
  /// By our key: its values in the order of the driver's numbers.
  private static final Map<String, List<String>> NUMBERED =
      Map.of(
          "mode",
          List.of(
              "balance-rr",
              "active-backup",
              "balance-xor",
              "broadcast",
              "802.3ad",
              "balance-tlb",
              "balance-alb"),
          "hash",
          List.of("layer2", "layer3+4", "layer2+3", "encap2+3", "encap3+4", "vlan+srcmac"),
          "reselect",
          List.of("always", "better", "failure"),
          "lacp-rate",
          List.of("slow", "fast"),
          "ad-select",
          List.of("stable", "bandwidth", "count"));

  /// They are named, not accepted: ranges and defaults differ.
  private static final Map<String, String> KEYS =
      Map.ofEntries(
          entry("slaves", "members"),
          entry("prio", "priorities"),
          entry("primary-reselect", "reselect"),
          entry("arp-ip-target", "arp-target"),
          entry("arp-missed-max", "arp-missed"),
          entry("ns-ip6-target", "ns-target"),
          entry("updelay", "hold"),
          entry("num-grat-arp", "announce-count"),
          entry("num-unsol-na", "announce-count"),
          entry("peer-notif-delay", "announce-interval"),
          entry("xmit-hash-policy", "hash"),
          entry("packets-per-slave", "frames-per-member"),
          entry("ad-actor-sys-prio", "lacp-system-priority"),
          entry("ad-user-port-key", "lacp-key"));

  private static final List<String> CARRIER = List.of("miimon", "use-carrier", "downdelay");

  private LinuxBonding() {}

  /// Our word for a value that the driver also has as a number; any other text as it is.
  static String value(String key, String text) {
    List<String> words = NUMBERED.getOrDefault(key, List.of());
    if (text.matches("[0-9]") && Integer.parseInt(text) < words.size()) {
      return words.get(Integer.parseInt(text));
    }
    return key.equals("mode") && ValueParser.same(text, "lacp") ? "802.3ad" : text;
  }

  /// The remedy for an option of the driver, also with the prefix that ifupdown gives it.
  ///
  /// @param known the keys that are possible in its place
  static Optional<String> remedy(String typed, List<String> known) {
    String option = ValueParser.key(typed).replaceFirst("^bond-", "");
    if (CARRIER.contains(option) && known.contains("monitors")) {
      return Optional.of("Leave it out: a bond always follows the carrier of its members at once");
    }
    return Optional.of(KEYS.getOrDefault(option, option))
        .filter(known::contains)
        .map(ours -> "Braid's key for that is '" + ours + "'");
  }
}
