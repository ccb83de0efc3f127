package braid.control;

import static braid.control.RefusedException.Kind.FAILED;
import static braid.control.RefusedException.Kind.INVALID;

import braid.port.text.Failures;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The client's end of a control socket: one request at a time.
///
/// Loads nothing but this package and the JSON library, so that a command starts quickly.
///
/// **Thread**: one, except [#stop], which may end a stream from another.
public final class ControlClient implements AutoCloseable {
  /// The default socket of a node: not in the directory of guests' sockets, which QEMU may enter.
  public static final Path DEFAULT = Path.of("/run/braid/control/node.sock");

  /// The socket of the front-end in a guest.
  private static final Path FRONT_END = Path.of("/run/braid-guest/node.sock");

  /// The node itself gives up on an answer after ten seconds.
  private static final Duration PATIENCE = Protocol.ANSWER.plusSeconds(5);

  /// Gets the items of a stream.
  public interface Items {
    /// One item.
    ///
    /// @throws IOException when it cannot be passed on; ends the stream
    void take(ObjectNode item) throws IOException;
  }

  private final Path path;
  private final SocketChannel channel;
  private final Selector selector;
  private final LineReader lines;
  private long waitMillis;
  private long ids;
  private volatile long streaming;

  private ControlClient(Path path, SocketChannel channel) throws IOException {
    this.path = path;
    this.channel = channel;
    channel.configureBlocking(false);
    selector = Selector.open();
    channel.register(selector, SelectionKey.OP_READ);
    lines = new LineReader(new Waiting(), Protocol.REPLY_MAX);
  }

  /// Connects to the node that listens at `path`.
  ///
  /// @throws RefusedException when none does, or it may not be asked by this user
  public static ControlClient connect(Path path) {
    try {
      return new ControlClient(path, SocketChannel.open(UnixDomainSocketAddress.of(path)));
    } catch (ConnectException e) {
      throw nobody(path);
    } catch (IOException e) {
      if (Files.notExists(path)) {
        throw nobody(path);
      }
      throw new RefusedException(
          FAILED,
          "the node at " + path + " cannot be asked: " + Failures.words(e),
          "The socket is for root and the members of its group.");
    } catch (IllegalArgumentException e) {
      throw new RefusedException(
          INVALID, path + " is no path of a socket", "Give one of up to 107 bytes.");
    }
  }

  private static RefusedException nobody(Path path) {
    return new RefusedException(
        FAILED,
        "no node listens at " + path,
        "Start one with 'braid node', or give its control socket with --socket.");
  }

  /// Asks and waits for the answer.
  ///
  /// @throws RefusedException when the node refuses, is gone or is silent
  public JsonNode ask(String op, ObjectNode args) {
    return ask(op, args, Duration.ZERO);
  }

  /// Asks for something that may take `longer` than usual.
  public JsonNode ask(String op, ObjectNode args, Duration longer) {
    long id = ++ids;
    try {
      request(id, op, args);
      waitMillis = PATIENCE.plus(longer).toMillis();
      JsonNode result = reply(id).get("result");
      return result == null ? Json.object() : result;
    } catch (IOException e) {
      throw gone(e);
    }
  }

  /// Asks for a stream and hands on its items until it ends, by itself or by [#stop].
  ///
  /// @return its last line
  /// @throws IOException when an item could not be passed on
  public ObjectNode stream(String op, ObjectNode args, Items items) throws IOException {
    long id = ++ids;
    try {
      request(id, op, args);
      streaming = id;
      waitMillis = 0;
      while (true) {
        ObjectNode line = reply(id);
        JsonNode item = line.get("item");
        if (item == null) {
          streaming = 0;
          return line.path("end").asObject();
        }
        try {
          items.take(item.asObject());
        } catch (IOException e) {
          throw new PassingFailed(e);
        }
      }
    } catch (PassingFailed e) {
      throw e.reason;
    } catch (IOException e) {
      throw gone(e);
    }
  }

  /// Distinguishes a failure to pass an item on from one of the socket.
  private static final class PassingFailed extends IOException {
    private static final long serialVersionUID = 1L;
    private final IOException reason;

    PassingFailed(IOException reason) {
      super(reason);
      this.reason = reason;
    }
  }

  /// Asks the node to end the stream that is running; [#stream] then returns.
  public void stop() {
    long id = streaming;
    if (id != 0) {
      try {
        write(Protocol.request(id + 1_000_000, "stop", Json.object().put("stream", id)));
      } catch (IOException e) {
        // The node is gone, and the reading thread reports it.
      }
    }
  }

  private RefusedException gone(IOException e) {
    return new RefusedException(
        FAILED,
        "the node at " + path + " is gone: " + Failures.words(e),
        "See its log, then try again.");
  }

  /// The next line about request `id`.
  private ObjectNode reply(long id) throws IOException {
    while (true) {
      String line = lines.next();
      if (line == null) {
        throw new IOException("it hung up");
      }
      ObjectNode reply = Protocol.parse(line);
      JsonNode of = reply.get("id");
      if (of != null && !of.isNull() && of.longValue(0) != id) {
        continue; // the answer to stop()
      }
      JsonNode error = reply.get("error");
      if (error != null) {
        throw Protocol.refusal(error);
      }
      return reply;
    }
  }

  /// A node that refuses a client says why and hangs up, perhaps before the request is written.
  private void request(long id, String op, ObjectNode args) throws IOException {
    try {
      write(Protocol.request(id, op, args));
    } catch (IOException e) {
      waitMillis = PATIENCE.toMillis();
      reply(id);
      throw e;
    }
  }

  private void write(ObjectNode line) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap((Json.line(line) + "\n").getBytes(StandardCharsets.UTF_8));
    synchronized (channel) {
      while (bytes.hasRemaining()) {
        if (channel.write(bytes) == 0) {
          Thread.onSpinWait();
        }
      }
    }
  }

  @Override
  public void close() {
    try (channel) {
      selector.close();
    } catch (IOException e) {
      // Closing has no effect on the answer.
    }
  }

  /// Reads of the socket, with a limit on waiting.
  private final class Waiting implements ReadableByteChannel {
    @Override
    public int read(ByteBuffer into) throws IOException {
      while (true) {
        int count = channel.read(into);
        if (count != 0) {
          return count;
        }
        if (selector.select(waitMillis) == 0 && waitMillis > 0) {
          throw new IOException("no answer for " + waitMillis / 1000 + " s");
        }
        selector.selectedKeys().clear();
      }
    }

    @Override
    public boolean isOpen() {
      return channel.isOpen();
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }

  /// The path of the socket from the environment variable BRAID_SOCKET, or the usual one. In a
  /// guest without that, it is the front-end's.
  public static Path defaultPath() {
    @Nullable String named = System.getenv("BRAID_SOCKET");
    if (named != null && !named.isEmpty()) {
      return Path.of(named);
    }
    return Files.notExists(DEFAULT) && !Files.notExists(FRONT_END) ? FRONT_END : DEFAULT;
  }
}
