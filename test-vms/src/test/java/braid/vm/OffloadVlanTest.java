package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The offload of a guest with a `vlan`, in a kernel that can add and remove tags.
@Tag("real")
@Tag("long")
class OffloadVlanTest {
  /// The script has the steps and their checks.
  @Test
  void theKernelForwardsOnlyTheGuestsOwnVlanAsTheNodeDoes() throws IOException {
    assertThat(UmlScript.run("offload-vlan")).contains("the guest stayed in its VLAN");
  }
}
