package braid.vm.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.tck.report.Case;
import braid.tck.report.Column;
import braid.tck.report.Matrix;
import braid.tck.rules.DeviceRules;
import braid.vm.TestbedException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `./dev conformance` where the targets are joined only by Unix sockets.
class UnprivilegedJudgementTest {
  private final Judgement judgement =
      new Judgement(System.out, Path.of("target", "logs", "unprivileged-judgement"), true);

  @Test
  void targetsThatNeedPrivilegesAreRefusedByName() {
    assertThatThrownBy(() ->
            judgement.judge(
                List.of(DeviceTarget.BRAID, DeviceTarget.PASST),
                List.of(DriverTarget.DPDK),
                List.of()))
        .isInstanceOf(TestbedException.class)
        .hasMessageStartingWith("device:passt, driver:dpdk cannot run");
  }

  @Test
  @Tag("real")
  @Tag("long")
  void oursKeepAllRules() {
    List<Case> cases = DeviceRules.all();
    List<Column> columns =
        judgement.judge(List.of(DeviceTarget.BRAID), List.of(DriverTarget.BRAID), cases).columns();
    assertThat(columns).allMatch(column -> column.findings().clean() && column.notes().isEmpty());
    assertThat(Matrix.sum(columns.getFirst()).kept()).isGreaterThan(175);
    assertThat(Matrix.sum(columns.getLast()).kept()).isGreaterThan(70);
  }
}
