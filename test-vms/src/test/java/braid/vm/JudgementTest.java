package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.report.Column;
import braid.tck.report.Matrix;
import braid.tck.rules.DeviceRules;
import braid.vm.conformance.DeviceTarget;
import braid.vm.conformance.DriverTarget;
import braid.vm.conformance.Judgement;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `./dev conformance`: our programs keep all rules, and a stranger's driver gets its column.
@Tag("real")
@Tag("long")
class JudgementTest {
  @Test
  void oursKeepAllRules() {
    Judgement judgement = new Judgement(System.out, Path.of("target", "logs", "judgement"));
    Matrix matrix =
        judgement.judge(
            List.of(DeviceTarget.BRAID),
            List.of(DriverTarget.BRAID, DriverTarget.UML),
            DeviceRules.all());
    Column device = matrix.columns().get(0);
    Column driver = matrix.columns().get(1);
    Column linux = matrix.columns().get(2);
    assertThat(device.findings().clean()).isTrue();
    assertThat(device.notes()).isEmpty();
    assertThat(Matrix.sum(device).kept()).isGreaterThan(175);
    assertThat(driver.findings().clean()).isTrue();
    assertThat(driver.notes()).isEmpty();
    assertThat(Matrix.sum(driver).kept()).isGreaterThan(70);
    assertThat(linux.notes()).isEmpty();
    assertThat(Matrix.sum(linux).kept()).isGreaterThan(80);
  }
}
