package braid.cli.operator;

import braid.control.DrillReport;
import braid.control.Json;
import braid.port.text.PlainText;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// `braid drill`.
@Command(
    name = "drill",
    mixinStandardHelpOptions = true,
    description = {
      "Fails over on purpose, and asks the gateway through each standby member.",
      "",
      "Real traffic takes the best standby member for a moment, so each address moves there and"
          + " back once. The others are checked without traffic. The node returns by itself to the"
          + " member that was in use, also when this command is killed."
    },
    footer = {
      "",
      "Example:",
      "  braid drill vmbr0",
      "",
      "Exit codes: 0 passed, 1 failed, 2 wrong input."
    })
public final class DrillCommand implements Callable<Integer> {
  @Mixin private final Operator operator = new Operator();

  @Parameters(
      arity = "0..1",
      paramLabel = "BRIDGE|BOND",
      description = "Default: all protected bridges, or all bonds if there is none.")
  private String name = "";

  @Option(
      names = "--target",
      paramLabel = "IPV4",
      description = "The host of the LAN to ask by ARP; default: the gateway.")
  private String target = "";

  @Option(
      names = "--full",
      description =
          "Move the traffic to each standby member in turn. A switch that limits how often an"
              + " address may move, as in an EVPN fabric, can then freeze the addresses.")
  private boolean full;

  /// Made by picocli.
  public DrillCommand() {}

  @Override
  public Integer call() {
    ObjectNode request = Json.object().put("name", name).put("target", target);
    // A node that has not been upgraded yet refuses the key.
    JsonNode result =
        operator.ask("drill", full ? request.put("full", true) : request, DrillReport.PATIENCE);
    List<DrillReport> reports =
        result.valueStream().map(each -> Json.read(DrillReport.class, each)).toList();
    String warnings =
        UnprotectedInterfaces.warnings(operator, reports.stream().map(DrillReport::name).toList());
    operator.done(
        result,
        warnings + reports.stream().map(DrillCommand::text).collect(Collectors.joining("\n")));
    return reports.stream().allMatch(DrillReport::passed) ? 0 : 1;
  }

  private static String text(DrillReport report) {
    Table table = new Table("MEMBER", ">PAUSE", "RESULT");
    for (DrillReport.Step step : report.steps()) {
      table.row().cell(step.member());
      if (step.failure().isEmpty() && step.checkOnly()) {
        table.cell("-").cell("checked without moving traffic", Table.Mood.GOOD);
      } else if (step.failure().isEmpty()) {
        table
            .cell(String.format(Locale.ROOT, "%.1f ms", step.pauseMicros() / 1e3))
            .cell(report.target() + " answers", Table.Mood.GOOD);
      } else {
        table.cell("-").cell(step.failure(), Table.Mood.BAD);
      }
    }
    return table
        + report.untested().stream()
            .map(it -> PlainText.of("not tested: guest " + it.guest() + ": " + it.reason()) + "\n")
            .collect(Collectors.joining())
        + "drill of "
        + PlainText.of(report.name())
        + (report.passed() ? ": passed\n" : ": FAILED\n");
  }
}
