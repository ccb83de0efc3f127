package braid.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormerSocketPathTest {
  @TempDir Path run;

  @Test
  void theLinkLeadsToTheDefaultSocketOnlyAndReplacesNoFile() throws IOException {
    Path socket = run.resolve("control/node.sock");
    FormerSocketPath path = new FormerSocketPath(run.resolve("node.sock"), socket);
    path.link(run.resolve("other.sock"));
    assertThat(run).isEmptyDirectory();

    path.link(socket);
    try (TestNode node = new TestNode();
        ControlServer _ = ControlServer.open(socket, node);
        ControlClient client = ControlClient.connect(path.former())) {
      assertThat(client.ask("hello", Json.object()).has("node")).isTrue();
    }
    path.unlink(socket);
    assertThat(path.former()).doesNotExist();

    Files.writeString(path.former(), "not ours");
    path.link(socket);
    path.unlink(socket);
    assertThat(path.former()).hasContent("not ours");
  }
}
