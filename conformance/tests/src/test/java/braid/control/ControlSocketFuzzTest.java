package braid.control;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.node.ObjectNode;

/// Lines of the control socket, which may be any bytes.
///
/// ```
/// input   0 u8 who reads: 0 a node, a client's lines; otherwise a client, one line of a node
///         1 the bytes
/// ```
/// **What must hold**: a node answers each line that has an end, and never fails to carry out what
/// it takes; what a client reads means the same after it is written and read again.
class ControlSocketFuzzTest {
  private static final Set<String> STREAMS = Set.of("events", "nics.watch", "capture");

  /// Kept, so that it stays silent: the node logs each change.
  private static final Logger LOG = Logger.getLogger("braid");

  private static final ServerSocketChannel SERVER = listen();
  private static final EventHub EVENTS = new EventHub(InstantSource.system());

  /// A node that has nothing: every answer is empty.
  private static final NodeControl NODE =
      (NodeControl)
          Proxy.newProxyInstance(
              NodeControl.class.getClassLoader(),
              new Class<?>[] {NodeControl.class},
              (_, method, _) -> empty(method));

  private static final ExecutorService CLIENT =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());

  private static final Operations OPERATIONS = new Operations(NODE);

  static {
    LOG.setLevel(Level.OFF);
  }

  private static ServerSocketChannel listen() {
    try {
      Path path = Files.createTempDirectory("braid-fuzz").resolve("s");
      ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
      server.bind(UnixDomainSocketAddress.of(path));
      // The last one is deleted first.
      path.getParent().toFile().deleteOnExit();
      path.toFile().deleteOnExit();
      return server;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static @Nullable Object empty(Method method) {
    Class<?> type = method.getReturnType();
    if (type.isRecord()) {
      return Json.read(type.asSubclass(Record.class), Json.object());
    }
    if (type == EventHub.class) {
      return EVENTS;
    }
    if (type == NodeControl.Watch.class) {
      return (NodeControl.Watch) () -> {};
    }
    return type == List.class ? List.of() : type == Map.class ? Map.of() : null;
  }

  @FuzzTest
  void everyLineIsAnsweredOrRead(byte[] input) throws IOException, InterruptedException {
    if (input.length > 1) {
      byte[] bytes = Arrays.copyOfRange(input, 1, input.length);
      if (input[0] == 0) {
        node(bytes);
      } else {
        client(input[0], new String(bytes, StandardCharsets.UTF_8));
      }
    }
  }

  private static void node(byte[] bytes) throws IOException, InterruptedException {
    List<String> lines = lines(bytes);
    try (SocketChannel client = SocketChannel.open(SERVER.getLocalAddress())) {
      ControlSession session =
          new ControlSession(
              SERVER.accept(), "fuzz", NODE, OPERATIONS, ControlSession.Patience.DEFAULT);
      client.write(ByteBuffer.wrap(bytes));
      client.shutdownOutput();
      // Read at once: the last events alone can be more than a socket holds.
      Future<List<String>> read = CLIENT.submit(() -> lines(client));
      session.run();
      long answers = read.get().stream().filter(ControlSocketFuzzTest::answer).count();
      long asked = lines.stream().filter(line -> !stream(line)).count();
      if (answers < asked) {
        throw new AssertionError(answers + " answers to " + lines);
      }
    } catch (ExecutionException e) {
      throw new AssertionError("the client failed", e.getCause());
    }
  }

  /// Lines that have an end.
  private static List<String> lines(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    return List.of(text.substring(0, text.lastIndexOf('\n') + 1).split("(?<=\n)")).stream()
        .filter(line -> !line.isEmpty())
        .toList();
  }

  private static List<String> lines(SocketChannel client) throws IOException {
    return lines(Channels.newInputStream(client).readAllBytes());
  }

  /// Its end may come when the client has gone.
  private static boolean stream(String line) {
    try {
      return STREAMS.contains(Protocol.parse(line).path("op").stringValue(""));
    } catch (RefusedException e) {
      return false;
    }
  }

  private static boolean answer(String line) {
    ObjectNode reply = Protocol.parse(line);
    if (reply
        .path("error")
        .path("message")
        .stringValue("")
        .startsWith("the node failed to do it")) {
      throw new AssertionError(line);
    }
    return reply.has("result") || reply.has("error");
  }

  private static void client(int kind, String line) {
    ObjectNode read;
    try {
      read = Protocol.parse(line);
    } catch (RefusedException e) {
      return;
    }
    Class<? extends Record> type = kind == 1 ? NodeView.Status.class : NodeView.NicMap.class;
    Record value;
    try {
      value = Json.read(type, read);
    } catch (IllegalArgumentException | JacksonException e) {
      return;
    }
    Record again = Json.read(type, Json.parse(Json.line(Json.of(value))));
    if (!again.equals(value)) {
      throw new AssertionError(value + " became " + again);
    }
  }
}
