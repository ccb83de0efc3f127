package braid.control.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.control.Json;
import braid.control.NodeEvent;
import braid.control.RefusedException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
class PageServerTest {
  private static final InetSocketAddress HERE =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final PaintedNode node = new PaintedNode();
  private final PageServer server = PageServer.open(HERE, node);
  private final List<Socket> sockets = new ArrayList<>();
  private final HttpClient http = HttpClient.newHttpClient();

  @AfterEach
  void close() throws Exception {
    for (Socket socket : sockets) {
      socket.close();
    }
    http.shutdownNow();
    server.close();
    node.close();
  }

  /// A request by hand: the JDK's client does not let a test choose the host.
  private BufferedReader ask(String method, String path, String host) throws IOException {
    int port = Integer.parseInt(server.url().replaceAll(".*:([0-9]+)/.*", "$1"));
    Socket socket = new Socket(HERE.getAddress(), port);
    sockets.add(socket);
    String request = method + " " + path + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n";
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return new BufferedReader(
        new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
  }

  private static List<String> head(BufferedReader answer) throws IOException {
    List<String> lines = new ArrayList<>();
    for (String line = answer.readLine(); !line.isEmpty(); line = answer.readLine()) {
      lines.add(line);
    }
    return lines;
  }

  /// A browser's stream.
  private BufferedReader events() throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(URI.create(server.url() + "events")).build();
    return new BufferedReader(
        new InputStreamReader(
            http.send(request, HttpResponse.BodyHandlers.ofInputStream()).body(),
            StandardCharsets.UTF_8));
  }

  /// The next state in a stream.
  private static JsonNode state(BufferedReader stream) throws IOException {
    String line = stream.readLine();
    while (!line.startsWith("data: ")) {
      line = stream.readLine();
    }
    return Json.parse(line.substring("data: ".length()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/",
        "/page.css",
        "/page.js",
        "/picture.js",
        "/plot.js",
        "/icon.svg",
        "/history",
        "/events"
      })
  void everyAnswerIsForThisPageAlone(String path) throws Exception {
    List<String> head = head(ask("HEAD", path, "127.0.0.1"));
    assertThat(head.getFirst()).isEqualTo("HTTP/1.1 200 OK");
    assertThat(head)
        .contains(
            "X-content-type-options: nosniff",
            "Cache-control: no-store",
            "Referrer-policy: no-referrer",
            "Cross-origin-resource-policy: same-origin")
        .anyMatch(line ->
            line.startsWith("Content-security-policy: default-src 'none'; script-src 'self';")
                && line.endsWith("frame-ancestors 'none'")
                && !line.contains("unsafe"))
        .noneMatch(line -> line.startsWith("Access-control"));
  }

  @Test
  void onlyReadingOnlyWhatIsThereOnlyForKnownNames() throws Exception {
    assertThat(head(ask("POST", "/", "localhost")).getFirst()).contains("405");
    assertThat(head(ask("DELETE", "/events", "localhost")).getFirst()).contains("405");
    assertThat(head(ask("GET", "/../PageServer.class", "localhost")).getFirst()).contains("404");
    assertThat(head(ask("GET", "/events", "evil.example")).getFirst()).contains("403");
  }

  @Test
  void thePageHasNoScriptOrStyleInline() throws Exception {
    try (var in = PageServer.class.getResourceAsStream("page.html")) {
      String page = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      assertThat(page)
          .doesNotContainPattern("<script(?![^>]*src=)")
          .doesNotContain("style=", "<style")
          .doesNotContainPattern("\\son[a-z]+=")
          .doesNotContainPattern("https?://");
      Matcher files = Pattern.compile("(?:src|href)=\"([^\"]+)\"").matcher(page);
      int found = 0;
      for (; files.find(); found++) {
        assertThat(head(ask("HEAD", "/" + files.group(1), "[::1]")).getFirst()).contains("200");
      }
      assertThat(found).isEqualTo(3);
    }
  }

  @Test
  void theStateComesAgainAndAgainWithNamesAsTheyAre() throws Exception {
    node.hostile = "<img src=x onerror=alert(1)>\"\n\ndata: x";
    BufferedReader stream = events();
    JsonNode state = state(stream);
    while (state.path("guests").size() < 5) {
      state = state(stream);
    }
    assertThat(state.path("node").stringValue()).isEqualTo("alpha");
    assertThat(state.path("guests").valueStream().map(each -> each.path("name").stringValue()))
        .contains("db", node.hostile);
    node.killA0();
    while (state.path("failovers").isEmpty()) {
      state = state(stream);
    }
    assertThat(state.path("failovers").path(0).path("to").stringValue()).isEqualTo("a1");
  }

  @Test
  void aNodeThatDoesNotAnswerIsSaid() throws Exception {
    BufferedReader stream = events();
    node.silent = true;
    JsonNode state = state(stream);
    while (!state.path("headline").stringValue().startsWith("No answer")) {
      state = state(stream);
    }
    assertThat(state.path("level").stringValue()).isEqualTo("fault");
    node.silent = false;
    while (state.path("guests").isEmpty()) {
      state = state(stream);
    }
  }

  @Test
  void oneMoreThanThereIsRoomForIsToldAndOthersGoOn() throws Exception {
    List<BufferedReader> streams = new ArrayList<>();
    for (int i = 0; i < PageServer.VIEWERS_MAX; i++) {
      BufferedReader stream = events();
      state(stream);
      streams.add(stream);
    }
    assertThat(events().lines()).contains("event: full", "data: 16");
    // Nobody reads the others meanwhile, and this one does not wait for them.
    JsonNode one = state(streams.getLast());
    JsonNode next = state(streams.getLast());
    assertThat(next.path("time").stringValue()).isGreaterThan(one.path("time").stringValue());
    streams.getFirst().close();
    while (events().lines().limit(3).anyMatch("event: full"::equals)) {
      state(streams.getLast());
    }
  }

  @Test
  void aFloodOfEventsDoesNotStopTheStates() throws Exception {
    BufferedReader stream = events();
    AtomicBoolean enough = new AtomicBoolean();
    Thread flood =
        Thread.ofVirtual()
            .start(() -> {
              for (int i = 0; !enough.get(); i++) {
                node.events().publish(new NodeEvent.GuestAttached("vm" + i));
                if (i % 10 == 0) {
                  LockSupport.parkNanos(100_000);
                }
              }
            });
    JsonNode state = state(stream);
    while (state.path("events").size() < Recent.LINES_MAX) {
      state = state(stream);
    }
    String before = state.path("time").stringValue();
    state = state(stream);
    assertThat(state.path("time").stringValue()).isGreaterThan(before);
    assertThat(state.path("events").size()).isEqualTo(Recent.LINES_MAX);
    enough.set(true);
    flood.join();
  }

  @Test
  void theLastHourOfWhatIsAskedFor() throws Exception {
    state(events());
    BufferedReader answer =
        ask("GET", "/history?of=guest%20db&of=nic+a0&of=guest+nobody&x", "127.0.0.1");
    List<String> head = head(answer);
    assertThat(head).contains("Content-type: application/json");
    char[] body = new char[1024];
    String json = new String(body, 0, answer.read(body));
    assertThat(Json.parse(json).propertyNames()).containsExactly("guest db", "nic a0");
  }

  @Test
  void anAddressInUseIsSaid() {
    int port = Integer.parseInt(server.url().replaceAll(".*:([0-9]+)/.*", "$1"));
    InetSocketAddress taken = new InetSocketAddress(HERE.getAddress(), port);
    assertThatThrownBy(() -> PageServer.open(taken, node))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("ui cannot listen at ")
        .hasMessageContaining("it is in use");
  }
}
