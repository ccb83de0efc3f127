package braid.control.page;

import com.sun.net.httpserver.Headers;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Decides who may read the page.
///
/// **Token**: where others than this host can connect, the page is below a path that nobody can
/// guess, and nothing is beside it. There is no cookie, so no other site can use what the browser
/// knows.
///
/// **Names**: a site of somebody else can make its name point to this host and then read the page
/// as its own (DNS rebinding). So the browser must have asked for an address, for `localhost` or
/// for the configured name.
///
/// @param name  the configured host name or address
/// @param token the path's first part; empty for none
record Gate(String name, String token) {
  private static final int TOKEN_BYTES = 16;

  /// @param configured where the page is, as it was configured
  /// @param random     for the token; unpredictable
  static Gate of(InetSocketAddress configured, RandomGenerator random) {
    InetAddress address = configured.getAddress();
    StringBuilder token = new StringBuilder();
    if (address == null || !address.isLoopbackAddress()) {
      for (int i = 0; i < TOKEN_BYTES; i++) {
        token.append("%02x".formatted(random.nextInt(256)));
      }
    }
    return new Gate(configured.getHostString(), token.toString());
  }

  /// Where the page begins: `/`, or `/TOKEN/`.
  String root() {
    return token.isEmpty() ? "/" : "/" + token + "/";
  }

  /// What is asked for below [#root]; null when the path does not begin with it.
  @Nullable String below(String path) {
    if (token.isEmpty()) {
      return path.startsWith("/") ? path.substring(1) : null;
    }
    int end = path.indexOf('/', 1);
    byte[] given = path.substring(0, end + 1).getBytes(StandardCharsets.UTF_8);
    boolean same = MessageDigest.isEqual(given, root().getBytes(StandardCharsets.UTF_8));
    return same ? path.substring(end + 1) : null;
  }

  /// Why a request is refused, empty when it is not.
  String refusal(Headers headers) {
    if (!known(headers.getFirst("Host"))) {
      return "this name is not known here: open the page by address, or write the name into 'ui'";
    }
    String site = headers.getFirst("Sec-Fetch-Site");
    boolean foreign = site != null && !site.equals("same-origin") && !site.equals("none");
    return foreign && !"navigate".equals(headers.getFirst("Sec-Fetch-Mode"))
        ? "another site may not use this page"
        : "";
  }

  private boolean known(@Nullable String host) {
    if (host == null) {
      return false;
    }
    String asked = host.replaceFirst(":[0-9]*$", "").replaceAll("^\\[|]$", "");
    return asked.equalsIgnoreCase("localhost") || asked.equalsIgnoreCase(name) || address(asked);
  }

  private static boolean address(String text) {
    try {
      return InetAddress.ofLiteral(text) != null;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
