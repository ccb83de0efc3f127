package braid.control.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GateTest {
  private static final Gate LOCAL = gate("127.0.0.1");

  private static Gate gate(String address) {
    return Gate.of(new InetSocketAddress(InetAddress.ofLiteral(address), 9441), new SecureRandom());
  }

  private static Headers headers(String... pairs) {
    Headers headers = new Headers();
    for (int i = 0; i < pairs.length; i += 2) {
      headers.set(pairs[i], pairs[i + 1]);
    }
    return headers;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "127.0.0.1:9441",
        "localhost:9441",
        "LOCALHOST",
        "[::1]:9441",
        "10.0.0.1",
        "[::1]"
      })
  void addressesAndLocalhostAreKnown(String host) {
    assertThat(LOCAL.refusal(headers("Host", host))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"evil.example:9441", "127.0.0.1.evil.example", "localhost.evil.example", ""})
  void otherNamesAreRefused(String host) {
    assertThat(LOCAL.refusal(headers("Host", host))).contains("open the page by address");
    assertThat(LOCAL.refusal(headers())).isNotEmpty();
  }

  @Test
  void theConfiguredNameIsKnown() {
    Gate named = new Gate("alpha.lan", "");
    assertThat(named.refusal(headers("Host", "alpha.lan:9441"))).isEmpty();
    assertThat(named.refusal(headers("Host", "beta.lan:9441"))).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "same-origin, cors, true",
    "none, navigate, true",
    "cross-site, navigate, true",
    "cross-site, cors, false",
    "same-site, no-cors, false"
  })
  void otherSitesMayLinkButNotRead(String site, String mode, boolean allowed) {
    String refusal =
        LOCAL.refusal(headers("Host", "127.0.0.1", "Sec-Fetch-Site", site, "Sec-Fetch-Mode", mode));
    assertThat(refusal.isEmpty()).isEqualTo(allowed);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0", "10.0.0.1", "::"})
  void beyondLoopbackThePathBeginsWithAToken(String address) {
    Gate gate = gate(address);
    assertThat(gate.token()).matches("[0-9a-f]{32}");
    assertThat(gate.below(gate.root())).isEmpty();
    assertThat(gate.below(gate.root() + "page.js")).isEqualTo("page.js");
    assertThat(gate.below("/page.js")).isNull();
    assertThat(gate.below("/")).isNull();
    assertThat(gate.below("")).isNull();
    assertThat(gate.below("/" + gate.token())).isNull();
    assertThat(gate.below("/" + "0".repeat(32) + "/page.js")).isNull();
    Gate other = gate(address);
    assertThat(other.token()).isNotEqualTo(gate.token());
  }

  @Test
  void loopbackNeedsNone() {
    assertThat(LOCAL.root()).isEqualTo("/");
    assertThat(LOCAL.below("/page.js")).isEqualTo("page.js");
    assertThat(LOCAL.below("*")).isNull();
    assertThat(gate("::1").token()).isEmpty();
  }
}
