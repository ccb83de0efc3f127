package braid.cli;

import braid.cli.operator.OutputOption;
import braid.control.Json;
import braid.daemon.host.HostCleanup;
import braid.daemon.host.HostLock;
import braid.daemon.host.HostMark;
import braid.daemon.host.HostView;
import braid.daemon.host.StaleChanges;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.process.HeldName;
import braid.kernel.vfio.PciFunction;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// `braid clean`: restores this host's interfaces after a node was killed.
@Command(
    name = "clean",
    mixinStandardHelpOptions = true,
    description = {
      "Cleans up what a killed node left on this host.",
      "",
      "Bridges that it made are removed; interfaces that it put into bridges are taken out, and get"
          + " back the addresses and routes that were moved from them. Nothing is touched that a"
          + " running node uses, or that no node has marked as its own. NICs that it drove itself go"
          + " back to the kernel's drivers."
    },
    footer = {
      "",
      "Examples:",
      "  braid clean --dry-run    # show what would be done",
      "  braid clean -o json",
      "",
      "The next 'braid node' does the same by itself when it starts. 'ip link' shows the marks as",
      "altnames that begin with 'braid.'.",
      "",
      "Exit codes: 0 clean now (or nothing to do), 1 something could not be taken back, 2 wrong"
          + " input."
    })
final class CleanCommand implements Callable<Integer> {
  private static final String GIVEN_BACK = "given back to its driver";

  @Option(names = "--dry-run", description = "Show what would be done, and change nothing.")
  private boolean dryRun;

  @Mixin private final OutputOption printing = new OutputOption();

  /// Made by picocli.
  CleanCommand() {}

  @Override
  public Integer call() {
    StaleChanges leftovers;
    Map<Link, String> problems;
    List<PciFunction> functions =
        PciFunction.lent(PciFunction.SYSFS_PCI).stream().filter(one -> !one.inUse()).toList();
    try (Netlink netlink = new Netlink()) {
      if (dryRun) {
        leftovers = find(netlink);
        problems = Map.of();
      } else {
        try (HeldName _ = HostLock.take()) {
          leftovers = find(netlink);
          problems = HostCleanup.run(netlink, leftovers.undone());
          functions.forEach(PciFunction::takeBack);
        }
      }
    }
    printing.print(
        printing.json()
            ? Json.line(json(leftovers, problems, functions))
            : text(leftovers, problems, functions));
    return problems.isEmpty() ? 0 : 1;
  }

  private static StaleChanges find(Netlink netlink) {
    return StaleChanges.find(netlink.links(), (_, mark) -> HostView.living(mark));
  }

  private String text(
      StaleChanges leftovers, Map<Link, String> problems, List<PciFunction> functions) {
    StringBuilder lines = new StringBuilder();
    for (StaleChanges.Undo undo : leftovers.undone()) {
      String problem = problems.get(undo.link());
      String done = dryRun ? "would be " + undo.text() : undo.text();
      line(lines, undo.link(), undo.nodes(), problem == null ? done : "stays: " + problem);
    }
    for (StaleChanges.Kept kept : leftovers.kept()) {
      line(lines, kept.link(), kept.nodes(), "stays: " + kept.why());
    }
    for (PciFunction function : functions) {
      lines.append(
          "%-15s  of a killed node: %s%n"
              .formatted(function, dryRun ? "would be " + GIVEN_BACK : GIVEN_BACK));
    }
    return lines.isEmpty()
        ? "nothing to clean: no node has left anything on this host"
        : lines.substring(0, lines.length() - 1);
  }

  private static void line(StringBuilder lines, Link link, String nodes, String what) {
    lines.append("%-15s  of node %s: %s%n".formatted(link.name(), nodes, what));
  }

  private ObjectNode json(
      StaleChanges leftovers, Map<Link, String> problems, List<PciFunction> functions) {
    ObjectNode json = Json.object().put("dry_run", dryRun);
    ArrayNode undone = json.putArray("undone");
    ArrayNode failed = json.putArray("failed");
    ArrayNode kept = json.putArray("kept");
    for (StaleChanges.Undo undo : leftovers.undone()) {
      String problem = problems.get(undo.link());
      ObjectNode entry =
          entry(problem == null ? undone : failed, undo.link(), undo.marks())
              .put("action", undo.text());
      if (problem != null) {
        entry.put("problem", problem);
      }
    }
    leftovers
        .kept()
        .forEach(each -> entry(kept, each.link(), each.marks()).put("reason", each.why()));
    ArrayNode given = json.putArray("given_back");
    functions.forEach(function -> given.add(function.address()));
    return json;
  }

  private static ObjectNode entry(ArrayNode list, Link link, List<HostMark> marks) {
    ObjectNode entry = list.addObject().put("interface", link.name());
    ArrayNode nodes = entry.putArray("nodes");
    marks.stream().map(HostMark::node).distinct().sorted().forEach(nodes::add);
    return entry;
  }
}
