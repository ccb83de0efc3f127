package braid.control;

import braid.control.health.Health;
import braid.control.health.Level;
import braid.port.text.PlainText;
import com.sun.net.httpserver.HttpExchange;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// `/metrics` for Prometheus, `/healthz` for alerts and `/readyz` for supervisors that restart
/// nodes, over HTTP. It shows names and addresses to every client that can connect, so it belongs
/// on loopback.
///
/// `/healthz` is 200 `ok` while no condition is a fault, with the warnings below; 503 with all of
/// them, a line each, when one is. `/readyz` is 200 `ready` while the node can serve guests at
/// all. Both are 503 when it does not answer in time.
///
/// **Threads**: a virtual one for each request; the node is asked once for each.
public final class MetricsServer implements AutoCloseable {
  /// An answer holds the state of every guest, which is megabytes on a large node.
  private static final int ANSWERS_MAX = 4;

  private static final int WAIT_SECONDS = 5;

  // Apart, so that slow scrapers do not make the node look unhealthy.
  private final Semaphore scrapes = new Semaphore(ANSWERS_MAX, true);
  private final Semaphore checks = new Semaphore(ANSWERS_MAX, true);
  private final NodeControl node;
  private final WebServer web;
  private final ExpositionFormats formats = ExpositionFormats.init();

  private MetricsServer(NodeControl node, WebServer web) {
    this.node = node;
    this.web = web;
  }

  /// Answers from now on.
  ///
  /// @param address where; port 0 picks a free one
  /// @throws RefusedException when the address cannot be used
  public static MetricsServer open(InetSocketAddress address, NodeControl node) {
    MetricsServer opened = new MetricsServer(node, WebServer.open("metrics", address));
    opened.web.start(opened::serve);
    return opened;
  }

  /// Where it answers.
  public InetSocketAddress address() {
    return web.address();
  }

  private void serve(HttpExchange exchange) throws IOException {
    switch (exchange.getRequestURI().getPath()) {
      case "/metrics" -> inTurn(scrapes, exchange, this::metrics);
      case "/healthz" -> inTurn(checks, exchange, this::health);
      case "/readyz" -> inTurn(checks, exchange, this::ready);
      default -> web.say(exchange, 404, "there are /metrics, /healthz and /readyz\n");
    }
  }

  private void inTurn(Semaphore turns, HttpExchange exchange, WebServer.Site page)
      throws IOException {
    try {
      if (!turns.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS)) {
        web.say(exchange, 503, "too many requests are waiting\n");
        return;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // the server is closing
      return;
    }
    try {
      page.serve(exchange);
    } finally {
      turns.release();
    }
  }

  private void metrics(HttpExchange exchange) throws IOException {
    NodeView.Status status;
    try {
      status = WebServer.status(node);
    } catch (RefusedException e) {
      web.say(exchange, 503, e.getMessage() + "\n");
      return;
    }
    String accept = exchange.getRequestHeaders().getFirst("Accept");
    ExpositionFormatWriter writer = formats.findWriter(accept);
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    writer.write(body, NodeMetrics.of(status, node.nics()));
    web.answer(exchange, 200, writer.getContentType(), body.toByteArray());
  }

  private void health(HttpExchange exchange) throws IOException {
    try {
      NodeView.Status status = WebServer.status(node);
      boolean works = Health.worst(status.conditions()) != Level.FAULT;
      web.say(exchange, works ? 200 : 503, (works ? "ok\n" : "") + lines(status));
    } catch (RefusedException e) {
      web.say(exchange, 503, e.getMessage() + "\n");
    }
  }

  private static String lines(NodeView.Status status) {
    return status.conditions().stream()
        .map(each -> NodeView.word(each.level()) + ": " + PlainText.of(each.line()) + "\n")
        .collect(Collectors.joining());
  }

  private void ready(HttpExchange exchange) throws IOException {
    try {
      NodeView.Status status = WebServer.status(node);
      web.say(exchange, status.ready() ? 200 : 503, status.ready() ? "ready\n" : lines(status));
    } catch (RefusedException e) {
      web.say(exchange, 503, e.getMessage() + "\n");
    }
  }

  /// Stops the server.
  @Override
  public void close() {
    web.close();
  }
}
