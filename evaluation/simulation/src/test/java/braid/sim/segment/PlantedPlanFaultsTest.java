package braid.sim.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Shows that the oracle can fail: each site passes, and breaks a property with a planted fault.
@Tag("extended")
class PlantedPlanFaultsTest {
  private static final Pattern TITLE =
      Pattern.compile("If (\\w+)\\.(\\w+) returns (.+), the oracle reports \"(.+)\"");

  static Stream<Arguments> faults() throws IOException {
    return StoredSites.read("planted-faults.txt");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("faults")
  void theOracleFindsAPlantedFault(String title, String site) throws ReflectiveOperationException {
    Matcher fault = TITLE.matcher(title);
    assertThat(fault).matches();
    StoredSites.check(site);

    Method check =
        new MutatingLoader(fault.group(1), fault.group(2), fault.group(3))
            .loadClass(StoredSites.class.getName())
            .getDeclaredMethod("check", String.class);
    check.setAccessible(true);

    assertThatThrownBy(() -> check.invoke(null, site))
        .cause()
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(fault.group(4));
  }
}
