package braid.control.page;

import braid.control.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Debian's Chromium without a window, with one page, driven by its DevTools protocol.
public final class Browser implements AutoCloseable, WebSocket.Listener {
  private static final int PATIENCE_SECONDS = 60;

  private final Process process;
  private final HttpClient http = HttpClient.newHttpClient();
  private final Map<Integer, CompletableFuture<JsonNode>> waiting = new ConcurrentHashMap<>();
  private final List<String> complaints = new CopyOnWriteArrayList<>();
  private final AtomicInteger ids = new AtomicInteger();
  private final StringBuilder message = new StringBuilder();
  private final WebSocket socket;

  /// @param profile an empty folder
  public Browser(Path profile) throws IOException, InterruptedException {
    process =
        new ProcessBuilder(
                "/usr/bin/chromium",
                "--headless=new",
                "--no-sandbox",
                "--disable-gpu",
                "--hide-scrollbars",
                "--disable-dev-shm-usage",
                "--no-first-run",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile,
                "about:blank")
            .redirectErrorStream(true)
            .redirectOutput(profile.resolve("log").toFile())
            .start();
    Path port = profile.resolve("DevToolsActivePort");
    Awaitility.await()
        .atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
        .until(() -> Files.exists(port) && Files.readAllLines(port).size() > 1);
    URI list = URI.create("http://127.0.0.1:" + Files.readAllLines(port).getFirst() + "/json/list");
    JsonNode pages =
        Json.parse(
            http.send(HttpRequest.newBuilder(list).build(), HttpResponse.BodyHandlers.ofString())
                .body());
    String page =
        pages
            .valueStream()
            .filter(each -> each.path("type").stringValue("").equals("page"))
            .findFirst()
            .orElseThrow()
            .path("webSocketDebuggerUrl")
            .stringValue();
    socket = http.newWebSocketBuilder().buildAsync(URI.create(page), this).join();
    for (String domain : List.of("Page", "Runtime", "Log")) {
      call(domain + ".enable", Json.object());
    }
  }

  @Override
  public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
    message.append(data);
    if (last) {
      take(Json.parse(message.toString()));
      message.setLength(0);
    }
    from.request(1);
    return null;
  }

  private void take(JsonNode told) {
    CompletableFuture<JsonNode> answer = waiting.remove(told.path("id").intValue(0));
    if (answer != null) {
      answer.complete(told);
      return;
    }
    JsonNode params = told.path("params");
    switch (told.path("method").stringValue("")) {
      case "Runtime.exceptionThrown", "Runtime.consoleAPICalled" ->
          complaints.add(params.toString());
      case "Log.entryAdded" -> complaints.add(params.path("entry").path("text").stringValue(""));
      case "Page.javascriptDialogOpening" -> complaints.add("a dialog: " + params);
      default -> {}
    }
  }

  private JsonNode call(String method, ObjectNode params) {
    int id = ids.incrementAndGet();
    CompletableFuture<JsonNode> answer = new CompletableFuture<>();
    waiting.put(id, answer);
    ObjectNode request = Json.object().put("id", id).put("method", method).set("params", params);
    socket.sendText(Json.line(request), true).join();
    JsonNode told = answer.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    if (told.has("error")) {
      throw new IllegalStateException(method + ": " + told);
    }
    return told.path("result");
  }

  /// Goes to a page, and waits until its files are there.
  public void open(String url) {
    call("Page.navigate", Json.object().put("url", url));
    String there = "location.href === '" + url + "' && document.readyState === 'complete'";
    Awaitility.await(url)
        .atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
        // Between two pages there is nothing to ask.
        .ignoreExceptions()
        .until(() -> value(there).booleanValue(false));
  }

  /// The value of an expression in the page.
  public JsonNode value(String expression) {
    JsonNode result =
        call(
            "Runtime.evaluate",
            Json.object()
                .put("expression", expression)
                .put("returnByValue", true)
                .put("awaitPromise", true));
    if (result.has("exceptionDetails")) {
      throw new IllegalStateException(expression + ": " + result);
    }
    return result.path("result").path("value");
  }

  /// Waits until the expression is true in the page.
  void await(String expression) {
    Awaitility.await(expression)
        .atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
        .until(() -> value(expression).booleanValue(false));
  }

  /// The window's size in CSS pixels, and what the user prefers.
  void look(int width, int height, boolean dark) {
    call(
        "Emulation.setDeviceMetricsOverride",
        Json.object()
            .put("width", width)
            .put("height", height)
            .put("deviceScaleFactor", 1)
            .put("mobile", false));
    ObjectNode media = Json.object();
    media
        .putArray("features")
        .addObject()
        .put("name", "prefers-color-scheme")
        .put("value", dark ? "dark" : "light");
    call("Emulation.setEmulatedMedia", media);
  }

  /// The whole page as a PNG file.
  void picture(Path file) {
    JsonNode shot =
        call("Page.captureScreenshot", Json.object().put("captureBeyondViewport", true));
    try {
      Files.write(file, Base64.getDecoder().decode(shot.path("data").stringValue()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Errors, warnings and messages on the console, and dialogs.
  List<String> complaints() {
    return complaints;
  }

  @Override
  public void close() {
    socket.abort();
    http.shutdownNow();
    // All of them write into the profile.
    List<ProcessHandle> all =
        Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList();
    all.forEach(ProcessHandle::destroyForcibly);
    all.forEach(each -> each.onExit().orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join());
  }
}
