package braid.tck.program;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// A connection by QEMU's machine protocol (QMP). No method waits for QEMU, which may be stopped.
///
/// **Thread**: any. A thread of its own reads, until QEMU or [#close] ends the connection.
public final class QmpClient implements Closeable {
  private final SocketChannel channel;

  /// QEMU answers commands in their order.
  private final Queue<CompletableFuture<JsonNode>> unanswered = new ConcurrentLinkedQueue<>();

  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private QmpClient(SocketChannel channel) {
    this.channel = channel;
  }

  /// Leaves the capabilities phase, before which QEMU takes no command and sends no event.
  ///
  /// @param channel just connected; the result owns it
  /// @param events  gets each event, on the reading thread
  public static QmpClient open(SocketChannel channel, Consumer<JsonNode> events) {
    QmpClient client = new QmpClient(channel);
    client.send("qmp_capabilities", JsonNodeFactory.instance.objectNode());
    Thread.ofPlatform().daemon().name("QMP").start(() -> client.read(events));
    return client;
  }

  /// Sends a command whose result does not matter.
  public void send(String command, ObjectNode arguments) {
    var _ = execute(command, arguments);
  }

  /// Sends a command.
  ///
  /// @return what QEMU returns; an [IOException] when it refuses, or is gone
  public synchronized CompletableFuture<JsonNode> execute(String command, ObjectNode arguments) {
    ObjectNode request =
        JsonNodeFactory.instance.objectNode().put("execute", command).set("arguments", arguments);
    CompletableFuture<JsonNode> answer = new CompletableFuture<>();
    unanswered.add(answer);
    try {
      Channels.newOutputStream(channel).write((request + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      answer.completeExceptionally(new IOException("QEMU is gone", e));
    }
    return answer;
  }

  /// Waits until the connection has ended, and all its events were delivered.
  void awaitEnd() {
    ended.join();
  }

  private void read(Consumer<JsonNode> events) {
    try (BufferedReader in =
        new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8))) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        JsonNode message = JsonMapper.shared().readTree(line);
        if (message.has("event")) {
          events.accept(message);
        } else if (message.has("return")) {
          unanswered.remove().complete(message.get("return"));
        } else if (message.has("error")) {
          unanswered
              .remove()
              .completeExceptionally(new IOException(message.get("error").toString()));
        }
      }
    } catch (IOException | JacksonException _) {
      // QEMU has ended, possibly within a line.
    } finally {
      // The channel is closed by now, so later commands fail when they are written.
      unanswered.forEach(answer -> answer.completeExceptionally(new IOException("QEMU is gone")));
      ended.complete(null);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
