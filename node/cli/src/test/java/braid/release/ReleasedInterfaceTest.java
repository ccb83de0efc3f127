package braid.release;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// A script written against a release still works. [RecordRelease] says how the baseline is made
/// for the next release.
class ReleasedInterfaceTest {
  private static final List<String> WITHDRAWN =
      List.of("braid_port_speed_bits_per_second", "braid_bond_speed_bits_per_second");

  @Test
  void everyReleasedCommandKeyOperationFieldRouteAndMetricIsStillThere(@TempDir Path scratch)
      throws Exception {
    Baseline now = OperatorInterface.ofThisBuild(scratch);
    Baseline released = Baseline.read(Release.CURRENT.file("interface.txt"));
    assertThat(released.subjects().stream().map(subject -> subject.split(" ", 2)[0]))
        .contains("command", "configuration", "event", "metric", "operation", "route", "run");
    String changelog = Files.readString(Checkout.file("CHANGELOG.md"));

    assertThat(OperatorInterface.breaks(released, now))
        .as("what %s has stays, unless the changelog has the step", Release.CURRENT)
        .allSatisfy(broken -> assertThat(WITHDRAWN).anyMatch(broken::contains));
    assertThat(WITHDRAWN).allSatisfy(name -> assertThat(changelog).contains("`" + name + "`"));
  }

  @Test
  void aRemovedFlagAndANewRequiredOneAreFoundButNotAnOptionalOne() {
    CommandLine braid = OperatorInterface.commandLine();
    Baseline before = OperatorInterface.flags(braid);
    CommandSpec nics = braid.getSubcommands().get("nics").getCommandSpec();
    nics.remove(nics.findOption("--watch"));
    nics.addOption(OptionSpec.builder("--must").required(true).build());
    nics.addOption(OptionSpec.builder("--may").build());

    assertThat(OperatorInterface.breaks(before, OperatorInterface.flags(braid)))
        .contains(
            "newly required: command braid nics: requires --must",
            "removed or changed: command braid nics: --watch")
        .noneMatch(line -> line.contains("--may"));
  }

  @Test
  void aRemovedMetricAndARemovedLabelAreFound() {
    String up = "# TYPE braid_up gauge\nbraid_up{bond=\"b\"} 1\n";
    Baseline before = OperatorInterface.metrics(up + "# TYPE braid_ready gauge\nbraid_ready 1\n");

    assertThat(
            OperatorInterface.breaks(before, OperatorInterface.metrics(up.replace("bond", "name"))))
        .containsExactly(
            "removed or changed: metric braid_ready: gauge",
            "removed or changed: metric braid_up: label bond");
  }
}
