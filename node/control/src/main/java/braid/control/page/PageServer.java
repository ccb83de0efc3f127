package braid.control.page;

import braid.control.Json;
import braid.control.NodeControl;
import braid.control.RefusedException;
import braid.control.WebServer;
import braid.port.Clock;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The live page: a node's guests, bonds and NICs in a browser, for reading only. docs/page.md
/// describes it.
///
/// | path | is |
/// |---|---|
/// | `/`, `page.css`, `page.js`, ... | the page, the same for every node |
/// | `events` | [PageState] as server-sent events, once a second at most |
/// | `history?of=KEY&of=KEY` | the last hour of so many guests and NICs |
///
/// A browser gets the newest state when it has taken the one before, so a slow one gets fewer. One
/// that needs more than 10 s for a state is disconnected.
///
/// **Threads**: any; see the package.
public final class PageServer implements AutoCloseable {
  /// Most browsers at a time.
  static final int VIEWERS_MAX = 16;

  static final int SERIES_PER_REQUEST = 16;

  /// A larger state comes less often, so that a browser gets no more than this in a second.
  private static final int BYTES_PER_SECOND = 64 << 10;

  private static final Logger LOG = LoggerFactory.getLogger("braid.page");
  private static final String TEXT = "; charset=utf-8";
  private static final Map<String, String> TYPES =
      Map.of(
          "page.html", "text/html" + TEXT,
          "page.css", "text/css" + TEXT,
          "page.js", "text/javascript" + TEXT,
          "picture.js", "text/javascript" + TEXT,
          "plot.js", "text/javascript" + TEXT,
          "icon.svg", "image/svg+xml");

  private static final Map<String, String> HEADERS =
      Map.of(
          "Content-Security-Policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
              + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
          "X-Content-Type-Options",
          "nosniff",
          "Cache-Control",
          "no-store",
          "Referrer-Policy",
          "no-referrer",
          "Cross-Origin-Resource-Policy",
          "same-origin");

  private final WebServer web;
  private final Gate gate;
  private final Feed feed;
  private final History history;
  private final Map<String, byte[]> files = new HashMap<>();

  private PageServer(WebServer web, Gate gate, Feed feed, History history) {
    this.web = web;
    this.gate = gate;
    this.feed = feed;
    this.history = history;
    TYPES.keySet().forEach(name -> files.put(name, resource(name)));
  }

  private static byte[] resource(String name) {
    try (InputStream in = PageServer.class.getResourceAsStream(name)) {
      return Objects.requireNonNull(in, name).readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Shows the node from now on, and logs where.
  ///
  /// @param address where; anything but loopback gets a token
  /// @throws RefusedException when the address cannot be used
  public static PageServer open(InetSocketAddress address, NodeControl node) {
    Gate gate = Gate.of(address, new SecureRandom());
    return open(address, node, gate, new History(History.SERIES_MAX));
  }

  static PageServer open(InetSocketAddress address, NodeControl node, Gate gate, History history) {
    WebServer web = WebServer.open("ui", address);
    Feed feed = new Feed(node, Clock.SYSTEM, InstantSource.system(), history);
    PageServer opened = new PageServer(web, gate, feed, history);
    feed.start();
    web.start(opened::serve);
    LOG.info("the live page is at {}", opened.url());
    return opened;
  }

  /// Where the page is, with its token.
  public String url() {
    InetSocketAddress at = web.address();
    InetAddress address = at.getAddress();
    String host = address.isAnyLocalAddress() ? "ADDRESS-OF-THIS-HOST" : address.getHostAddress();
    String written = host.indexOf(':') >= 0 ? "[" + host + "]" : host;
    return "http://" + written + ":" + at.getPort() + gate.root();
  }

  private void serve(HttpExchange exchange) throws IOException {
    Headers headers = exchange.getResponseHeaders();
    HEADERS.forEach(headers::set);
    String refusal = gate.refusal(exchange.getRequestHeaders());
    String path = gate.below(String.valueOf(exchange.getRequestURI().getPath()));
    if (!refusal.isEmpty()) {
      web.say(exchange, 403, refusal + "\n");
    } else if (path == null) {
      web.say(exchange, 403, "open the whole address that the node logged when it started\n");
    } else if (path.equals("events")) {
      stream(exchange);
    } else if (path.equals("history")) {
      past(exchange);
    } else {
      file(exchange, path.isEmpty() ? "page.html" : path);
    }
  }

  private void file(HttpExchange exchange, String name) throws IOException {
    byte[] body = files.get(name);
    String type = TYPES.get(name);
    if (body == null || type == null) {
      web.say(exchange, 404, "there is no such page\n");
    } else {
      web.answer(exchange, 200, type, body);
    }
  }

  private void past(HttpExchange exchange) throws IOException {
    Map<String, History.Past> found = new LinkedHashMap<>();
    String query = exchange.getRequestURI().getRawQuery();
    for (String part : query == null ? new String[0] : query.split("&", SERIES_PER_REQUEST + 1)) {
      String key = URLDecoder.decode(part.replaceFirst("^of=", ""), StandardCharsets.UTF_8);
      History.Past past = history.of(key);
      if (past != null && found.size() < SERIES_PER_REQUEST) {
        found.put(key, past);
      }
    }
    String json = Json.line(Json.of(found));
    web.answer(exchange, 200, "application/json", json.getBytes(StandardCharsets.UTF_8));
  }

  private void stream(HttpExchange exchange) throws IOException {
    exchange.getResponseHeaders().set("Content-Type", "text/event-stream" + TEXT);
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.sendResponseHeaders(200, -1);
      return;
    }
    exchange.sendResponseHeaders(200, 0);
    if (!feed.enter(VIEWERS_MAX)) {
      // Not an error of HTTP: a browser would give up, and does not show its text.
      String full = "retry: 5000\nevent: full\ndata: " + VIEWERS_MAX + "\n\n";
      web.write(exchange.getResponseBody(), full.getBytes(StandardCharsets.UTF_8));
      return;
    }
    try {
      send(exchange.getResponseBody());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      feed.leave();
    }
  }

  private void send(OutputStream to) throws IOException, InterruptedException {
    web.write(to, "retry: 2000\n\n".getBytes(StandardCharsets.UTF_8));
    Feed.Message message = feed.await(0);
    while (message != null) {
      web.write(to, message.bytes());
      message = feed.await(message.number() + 1 + message.bytes().length / BYTES_PER_SECOND);
    }
  }

  /// Ends the connections and the history.
  @Override
  public void close() {
    feed.close();
    web.close();
  }
}
