package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Host `x` boots with a copy of the disk of a node that runs.
@Tag("real")
@Tag("extended")
class CopiedDiskTest {
  private static final long MAC = 0x0200_0000_0001L;

  private HostsWithDisks hosts;

  @BeforeEach
  void start(@TempDir Path folder) {
    hosts = new HostsWithDisks(folder);
    hosts.start("a", "b", "c");
    hosts.runGuest("b", MAC);
  }

  @AfterEach
  void end() {
    hosts.close();
  }

  @ParameterizedTest(name = "a copy of {0} with the bind address of {1}")
  @CsvSource({"a, a", "b, b", "b, x"})
  void theCopyStaysOutUntilItIsRestartedAlone(String node, String bind) throws Exception {
    hosts.copyDisk(node, "x");
    var view = hosts.get("c").channel().getView().getViewId();
    hosts.startAs("x", node, bind);

    for (String host : List.of("a", "b", "c", "x")) {
      Notice notice = await().until(hosts.get(host)::notices, all -> !all.isEmpty()).getFirst();
      assertThat(notice.topic())
          .isEqualTo(host.equals("x") ? Notice.Topic.KEPT_OUT : Notice.Topic.DUPLICATE_NODE);
      assertThat(notice.text())
          .contains(
              HostsWithDisks.address(node) + " was first",
              HostsWithDisks.address("x") + " is kept out");
    }
    assertThat(hosts.get("c").channel().getView().getViewId()).isEqualTo(view);
    assertThatThrownBy(() -> hosts.at("x").recover(false)).hasMessageContaining("two machines");

    hosts.stop(node);
    await().until(() -> !hosts.get("c").map().members().contains(node));
    hosts.start(node);
    hosts.awaitMembers(node, "a", "b", "c");
    assertThat(hosts.get("x").map().nics()).extracting(NicRecord::nic).containsExactly("of-x");

    hosts.stop(node, "x");
    hosts.startAs("x", node, bind);
    await().until(() -> hosts.get("c").map().find(node, "of-x").isPresent());
    hosts.runGuest("x", MAC);
  }
}
