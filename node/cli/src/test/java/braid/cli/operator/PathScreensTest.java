package braid.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.NodeView;
import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The tables about paths are as docs/cluster.md shows them.
class PathScreensTest {
  @Test
  void aBondWhoseClusterCableIsPulled() throws IOException {
    List<NodeView.Bond> bonds =
        List.of(
            new NodeView.Bond(
                "all",
                "active-backup",
                true,
                1000,
                "a0",
                Map.of(),
                List.of(),
                List.of(new NodeView.SingleFailure("link", "eth0", "all paths to beta use eth0")),
                false,
                List.of(
                    new NodeView.Path(
                        "beta/a0",
                        "10.1.0.2:7440",
                        "eth1",
                        "failed",
                        "it stopped answering probes"),
                    new NodeView.Path("beta/a0", "10.0.0.2:7440", "eth0", "active", ""))));
    assertThat(PathScreens.singleFailures(bonds)).contains("a failure of link eth0");
    assertThat(PathScreens.paths(bonds)).contains("eth1  failed");
    assertThat(Files.readString(Checkout.file("docs", "cluster.md")))
        .contains(PathScreens.singleFailures(bonds) + PathScreens.paths(bonds));
  }

  @Test
  void nothingIsSaidOfAnOlderNode() {
    List<NodeView.Bond> bonds =
        List.of(
            new NodeView.Bond(
                "all",
                "active-backup",
                true,
                0,
                "",
                Map.of(),
                List.of(),
                List.of(),
                false,
                List.of()));
    assertThat(PathScreens.singleFailures(bonds) + PathScreens.paths(bonds)).isEmpty();
  }
}
