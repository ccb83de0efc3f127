package braid.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.control.TraceRequest.Payload;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What op `trace` takes for a frame, and what it refuses.
class TraceRequestTest {
  private static TraceRequest read(String args) {
    return TraceRequest.of(new Arguments("trace", Json.parse(args).asObject(), TraceRequest.KEYS));
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.9, 10.0.0.9, ICMP",
    "10.0.0.9:443, 10.0.0.9:443, TCP",
    "2001:db8::1, 2001:db8:0:0:0:0:0:1, ICMP",
    "[2001:db8::1]:443, [2001:db8:0:0:0:0:0:1]:443, TCP"
  })
  void anAddressMayHaveAPort(String to, String shown, Payload payload) {
    TraceRequest question = read("{\"guest\":\"vm1\",\"to\":\"" + to + "\"}");
    assertThat(question.to()).hasToString(shown);
    assertThat(question.payload()).isEqualTo(payload);
  }

  @Test
  void everythingElseIsOptional() {
    TraceRequest question =
        read(
            "{\"guest\":\"vm1\",\"to\":\"10.0.0.9:53\",\"from\":\"10.0.0.5:7\","
                + "\"mac\":\"02:00:00:00:00:0a\",\"proto\":\"udp\",\"vlan\":7}");
    assertThat(question.from()).hasToString("10.0.0.5:7");
    assertThat(question.mac()).isEqualTo(0x0200_0000_000aL);
    assertThat(question.payload()).isEqualTo(Payload.UDP);
    assertThat(question.vlan()).isEqualTo(7);
    TraceRequest lan = read("{\"from_lan\":\"02:00:00:00:00:0a\"}");
    assertThat(List.of(lan.guest(), lan.mac())).isEqualTo(List.of("", 0x0200_0000_000aL));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "example.org",
        "10.0.0",
        "10.0.0.256",
        "10.0.0.9:",
        "10.0.0.9:70000",
        "443",
        ":443",
        "[::1",
        "fe80::1%eth0",
        "[fe80::1%eth0]:1",
        "::1]:2",
        " ",
        "2001:db8::1::2"
      })
  void noNameIsLookedUpAndNoAddressIsGuessed(String to) {
    assertThatThrownBy(() -> read("{\"guest\":\"vm1\",\"to\":\"" + to + "\"}"))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("is no IP address");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{} | one sender",
        "{'guest':'vm1'} | no destination",
        "{'guest':'vm1','from_lan':'02:00:00:00:00:0a'} | one sender",
        "{'from_lan':'02:00:00:00:00:0a','to':'10.0.0.1'} | says already",
        "{'from_lan':'02-00'} | no MAC address",
        "{'guest':'vm1','to':'10.0.0.1','from':'::1'} | two kinds",
        "{'guest':'vm1','to':'10.0.0.1','mac':'x'} | no MAC address",
        "{'guest':'vm1','to':'10.0.0.1','proto':'sctp'} | Choose tcp, udp or icmp",
        "{'guest':'vm1','to':'10.0.0.1','vlan':4095} | from 0 to 4094",
        "{'guest':'vm1','to':'10.0.0.1','port':4} | takes no 'port'"
      })
  void whatDoesNotFitIsRefused(String args, String why) {
    assertThatThrownBy(() -> read(args.replace('\'', '"')))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining(why);
  }
}
