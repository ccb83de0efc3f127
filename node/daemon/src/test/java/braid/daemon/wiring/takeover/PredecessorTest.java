package braid.daemon.wiring.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PredecessorTest {
  @Test
  void aNodeThatIsTooOldIsNotAskedToHandOver(@TempDir Path folder) throws Exception {
    Path control = folder.resolve("node.sock");
    try (ServerSocketChannel node = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      node.bind(UnixDomainSocketAddress.of(control));
      FutureTask<String> request = new FutureTask<>(() -> answerWithOldStatus(node));
      Thread.ofPlatform().daemon().start(request);

      assertThatThrownBy(() -> Predecessor.ask(control))
          .hasMessageContaining("too old for a takeover");

      assertThat(request.get()).contains("\"status\"");
      node.configureBlocking(false);
      assertThat(node.accept()).as("a second connection").isNull();
    }
  }

  private static String answerWithOldStatus(ServerSocketChannel node) throws IOException {
    try (SocketChannel client = node.accept();
        BufferedReader in =
            new BufferedReader(Channels.newReader(client, StandardCharsets.UTF_8))) {
      String request = in.readLine();
      client.write(
          StandardCharsets.UTF_8.encode(
              "{\"id\":1,\"result\":{\"directory\":{\"kind\":\"none\"}}}\n"));
      return request;
    }
  }
}
