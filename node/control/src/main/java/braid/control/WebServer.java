package braid.control;

import static braid.control.RefusedException.Kind.FAILED;

import braid.port.text.Failures;
import braid.port.thread.Threads;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// HTTP for reading only: what [MetricsServer] and the live page have in common.
///
/// A client has 10 s to send its request, and 10 s to read each piece of the answer; then it is
/// disconnected. So is one whose request line or headers exceed 16 KiB, and the 257th.
///
/// **Threads**: a virtual one for each request.
public final class WebServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("braid.web");
  private static final Duration PATIENCE = Duration.ofSeconds(2);
  private static final int BACKLOG = 16;
  private static final int CLOSE_SECONDS = 0;
  private static final Duration READING = Duration.ofSeconds(10);

  /// Set before the first use of the JDK's server, which has no such limits by itself. Its limit
  /// for answers would end the page's stream, so [#write] has one of its own.
  private static final Map<String, String> LIMITS =
      Map.of(
          "sun.net.httpserver.maxReqTime",
          "10",
          "jdk.httpserver.maxConnections",
          "256",
          "sun.net.httpserver.maxReqHeaderSize",
          "16384");

  /// Answers requests.
  @FunctionalInterface
  public interface Site {
    /// Answers a GET or HEAD; the exchange is closed afterwards.
    void serve(HttpExchange exchange) throws IOException;
  }

  private final String name;
  private final Duration reading;
  private final HttpServer server;
  private final ExecutorService threads;
  private final ScheduledThreadPoolExecutor limits;

  private WebServer(String name, HttpServer server, Duration reading) {
    this.name = name;
    this.reading = reading;
    this.server = server;
    this.threads = Executors.newThreadPerTaskExecutor(Threads.tasks("braid-" + name));
    this.limits = new ScheduledThreadPoolExecutor(1, Threads.factory("braid-" + name + "-limits"));
    limits.setRemoveOnCancelPolicy(true);
    server.setExecutor(threads);
  }

  /// Takes the address; [#start] begins to answer.
  ///
  /// @param name    the configuration's key for it
  /// @param address where; port 0 picks a free one
  /// @throws RefusedException when the address cannot be used
  public static WebServer open(String name, InetSocketAddress address) {
    return open(name, address, READING);
  }

  /// @param reading how long a client may take to read a piece of an answer
  static WebServer open(String name, InetSocketAddress address, Duration reading) {
    LIMITS.forEach((limit, value) -> {
      if (System.getProperty(limit) == null) {
        System.setProperty(limit, value);
      }
    });
    try {
      return new WebServer(name, HttpServer.create(address, BACKLOG), reading);
    } catch (IOException | UnresolvedAddressException e) {
      throw new RefusedException(
          FAILED,
          name
              + " cannot listen at "
              + address.getHostString()
              + ":"
              + address.getPort()
              + ": "
              + Failures.words(e),
          "Give '" + name + "' another address or port, or leave it out.");
    }
  }

  /// Answers from now on.
  public void start(Site site) {
    server.createContext("/", exchange -> serve(exchange, site));
    server.start();
  }

  /// Where it answers.
  public InetSocketAddress address() {
    return server.getAddress();
  }

  private void serve(HttpExchange exchange, Site site) throws IOException {
    try (exchange) {
      String method = exchange.getRequestMethod();
      if (method.equals("GET") || method.equals("HEAD")) {
        site.serve(exchange);
      } else {
        exchange.getResponseHeaders().set("Allow", "GET, HEAD");
        say(exchange, 405, "only GET\n");
      }
    } catch (RuntimeException e) {
      LOG.warn("{}: {}: {}", name, exchange.getRequestURI().getPath(), e.toString());
    }
  }

  /// Answers with a line of text.
  public void say(HttpExchange exchange, int code, String text) throws IOException {
    answer(exchange, code, "text/plain; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
  }

  /// Answers as a whole.
  public void answer(HttpExchange exchange, int code, String type, byte[] body) throws IOException {
    exchange.getResponseHeaders().set("Content-Type", type);
    boolean head = exchange.getRequestMethod().equals("HEAD");
    exchange.sendResponseHeaders(code, head ? -1 : body.length);
    if (!head) {
      write(exchange.getResponseBody(), body);
    }
  }

  /// Writes a piece of an answer. A client that does not read it in time loses its connection, and
  /// this throws.
  public void write(OutputStream to, byte[] bytes) throws IOException {
    Thread writer = Thread.currentThread();
    // An interrupt closes the channel that the thread waits for.
    Future<?> limit = limits.schedule(writer::interrupt, reading.toMillis(), TimeUnit.MILLISECONDS);
    try {
      to.write(bytes);
      to.flush();
    } finally {
      limit.cancel(false);
    }
  }

  /// The node's state, or a refusal when it does not answer within 2 s.
  public static NodeView.Status status(NodeControl node) {
    FutureTask<NodeView.Status> task = new FutureTask<>(node::status);
    Threads.task("braid-web", task);
    try {
      return task.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      task.cancel(true);
      throw new RefusedException(
          FAILED, "the node did not answer within " + PATIENCE.toSeconds() + " s");
    } catch (ExecutionException e) {
      throw new RefusedException(FAILED, "the node failed to answer", "Its log says why.");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RefusedException(FAILED, "the node is stopping");
    }
  }

  /// Stops the server and cuts its connections.
  @Override
  public void close() {
    server.stop(CLOSE_SECONDS);
    threads.shutdownNow();
    limits.shutdownNow();
  }
}
