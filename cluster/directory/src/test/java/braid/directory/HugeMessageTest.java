package braid.directory;

import static braid.directory.Nics.nic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.port.Clock;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jgroups.BytesMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A member that sends what no directory sends.
@Tag("real")
@Tag("extended")
class HugeMessageTest {
  @Test
  void aHundredMegabytesAndNonsenseAreRefusedWithALineAndTheMapGoesOn() throws Exception {
    List<String> told = new CopyOnWriteArrayList<>();
    try (Cluster cluster = new Cluster(null, null, "a");
        JGroupsDirectory a =
            JGroupsDirectory.open(
                cluster.settings("a", cluster.voter("a"), null), Clock.sinceEpoch(), told::add)) {
      JGroupsDirectory b = cluster.open(cluster.settings("b", Cluster.freePort(), null));
      b.publish(List.of(nic("b", "e0")));
      await().until(() -> a.map().of("b").size() == 1);

      b.channel().send(new BytesMessage(null, new byte[100 << 20]));
      await().atMost(Duration.ofSeconds(60)).until(() -> a.rejectedMessages() == 1);
      assertThat(told)
          .singleElement()
          .asString()
          .startsWith("a message of node b was thrown away: about 104")
          .endsWith("Run the same version of braid on all nodes");

      b.channel().send(new BytesMessage(null, "GET / HTTP/1.1".getBytes(StandardCharsets.UTF_8)));
      await().until(() -> a.rejectedMessages() == 2);
      assertThat(told).as("one line in ten minutes").hasSize(1);

      b.publish(List.of(nic("b", "e0", false, 0)));
      await().until(() -> !a.map().find("b", "e0").orElseThrow().carrier());
      assertThat(a.map().members()).containsExactly("a", "b");
    }
  }
}
