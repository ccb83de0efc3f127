package braid.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
class WebServerTest {
  /// More than the buffers of both sockets.
  private static final byte[] PIECE = new byte[1 << 20];

  @Test
  void aClientThatReadsNothingIsCut() throws Exception {
    CompletableFuture<Boolean> cut = new CompletableFuture<>();
    InetSocketAddress here = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (WebServer web = WebServer.open("test", here, Duration.ofMillis(200))) {
      web.start(exchange -> {
        exchange.sendResponseHeaders(200, 0);
        OutputStream to = exchange.getResponseBody();
        try {
          while (true) {
            web.write(to, PIECE);
          }
        } catch (IOException e) {
          cut.complete(true);
        }
      });
      try (Socket client = new Socket(here.getAddress(), web.address().getPort())) {
        client
            .getOutputStream()
            .write("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(cut.get()).isTrue();
      }
    }
  }
}
