package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Both ways of borrowed frames around a lender's bridge, in Debian's kernels and with VLANs.
@Tag("real")
@Tag("long")
class BypassKernelsTest {
  /// The script has the steps and their checks.
  @ParameterizedTest
  @EnumSource
  void theLenderTreatsBorrowedStationsAsTheLan(UmlVm.Kernel kernel) throws IOException {
    assertThat(UmlScript.run("bypass", kernel)).contains("the rules held");
  }
}
