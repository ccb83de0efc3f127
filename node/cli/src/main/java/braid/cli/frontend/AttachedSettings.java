package braid.cli.frontend;

import braid.cli.frontend.KernelNetwork.Device;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds what other programs have attached to an interface in the kernel. It would be lost with the
/// interface, unless the network manager creates it again on `ssi0`.
final class AttachedSettings {
  /// One kind of setting.
  ///
  /// @param command    lists such settings; `NIC` stands for the interface, here and in `line`
  /// @param line       finds one in a line of the output
  /// @param configured finds, in the manager's files and scripts, what creates it again
  private record Kind(String name, String command, String line, String configured) {}

  private static final String TC =
      "\\btc\\b|shaper|\\[\\w*(QDisc|CAKE|Queue|Bucket|Delay|Emulator|FIFO|PIE)";

  private static final List<Kind> KINDS =
      List.of(
          // The qdiscs that the kernel attaches by itself have the handle 0.
          new Kind("a qdisc", "tc qdisc show dev NIC", "^qdisc \\S+ (?!0:|ffff:)", TC),
          new Kind("a tc filter", "tc filter show dev NIC ingress", "^filter", TC),
          new Kind("a tc filter", "tc filter show dev NIC egress", "^filter", TC),
          new Kind("an XDP program", "ip link show dev NIC", "prog/xdp", "\\bxdp"),
          new Kind("a tunnel", "ip -details link show", "^ +\\w+ .* dev NIC ", "VXLAN=|vxlan"),
          new Kind("a routing rule", "ip -4 rule show", " [io]if NIC ", "\\b[io]if\\b"),
          new Kind("a routing rule", "ip -6 rule show", " [io]if NIC ", "\\b[io]if\\b"),
          new Kind(
              "a static neighbour",
              "ip neighbour show dev NIC",
              "PERMANENT",
              "\\[Neighbor]|\\bneigh|\\barp\\b"),
          new Kind(
              "a proxy entry",
              "ip neighbour show proxy dev NIC",
              "proxy",
              "ProxyNDPAddress|\\bneigh|\\barp\\b"));

  private AttachedSettings() {}

  /// Refuses if such a setting would be lost.
  static void requireCarriedOver(GuestMachine machine, SwitchPlan plan) {
    String own = plan.movedConfiguration();
    String configuration = own + String.join("\n", NameReferences.scripts(machine, own).values());
    for (Kind kind : KINDS) {
      if (!Pattern.compile(kind.configured()).matcher(configuration).find()) {
        plan.renamed().forEach((before, after) -> requireNone(machine, kind, before, after));
      }
    }
    requireNoContainer(machine, plan.choice());
  }

  private static void requireNone(GuestMachine machine, Kind kind, String before, String after) {
    boolean byName = kind.command().contains(" rule ");
    if (byName && before.equals(after)) {
      return;
    }
    Optional<String> found =
        lines(machine, kind.command().replace("NIC", before).split(" ", -1))
            .filter(
                Pattern.compile(kind.line().replace("NIC", Pattern.quote(before))).asPredicate())
            .findFirst();
    if (found.isPresent()) {
      throw UnmovableSetting.refusal(
          "%s of %s would be lost: %s".formatted(kind.name(), before, found.get().strip()),
          "Remove it, run this command again, and then create it for " + after);
    }
  }

  /// A container's macvlan shows only in its own namespace, with the index of the interface below.
  private static void requireNoContainer(GuestMachine machine, MemberChoice choice) {
    List<Device> lowers =
        Stream.concat(
                choice.members().stream().map(MemberChoice.Candidate::device),
                choice.vlans().stream())
            .toList();
    List<String> namespaces =
        Stream.concat(
                FilePattern.expand(machine, "/run/netns/*").stream(),
                lines(machine, "lsns", "--type=net", "--noheadings", "--raw", "--output=PATH"))
            .filter(path -> path.startsWith("/"))
            .toList();
    for (String namespace : namespaces) {
      List<String> links =
          lines(machine, "nsenter", "--net=" + namespace, "ip", "-d", "-o", "link").toList();
      for (Device lower : lowers) {
        String stacked = "\\d+: \\S+@if" + lower.index() + ":.*\\\\ +(mac|ip)?v(lan|tap) .*";
        if (links.stream().anyMatch(link -> link.matches(stacked))) {
          throw UnmovableSetting.refusal(
              "the network namespace %s has an interface on %s, which would be lost"
                  .formatted(namespace, lower.name()),
              "Remove it, run this command again, and then create it on ssi0");
        }
      }
    }
  }

  /// A command fails if the kernel lacks the feature, and then there is no such setting.
  private static Stream<String> lines(GuestMachine machine, String... command) {
    GuestMachine.Outcome outcome = machine.run(command);
    return outcome.succeeded() ? outcome.text().lines() : Stream.empty();
  }
}
