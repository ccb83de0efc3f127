package braid.ssi.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PermittedAliasesTest {
  @Test
  void theListOfADedicatedDeviceHasTheFlagThatPermitsAliases() {
    assertThat(new NicList("alpha", true, 0, List.of()).encode()[0]).isEqualTo((byte) 3);
    assertThat(new NicList("alpha", false, 0, List.of()).encode()[0]).isZero();
  }
}
