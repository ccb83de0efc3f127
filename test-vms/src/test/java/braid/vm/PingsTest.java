package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// A late answer is one; a lost one is not made up for by another.
class PingsTest {
  private final Pings two = new Pings(2, 10, "10.0.0.1");

  @Test
  void aLateAnswerCounts() {
    String said =
        """
        64 bytes from 10.0.0.1: icmp_seq=1 ttl=64 time=0.2 ms
        64 bytes from 10.0.0.1: icmp_seq=2 ttl=64 time=30.2 ms
        5 packets transmitted, 2 received, 60% packet loss, time 41ms
        """;
    assertThat(two.unanswered(said)).isEmpty();
  }

  @Test
  void neitherAFurtherAnswerNorAnErrorStandsForAMissingOne() {
    String said =
        """
        From 10.0.0.2 icmp_seq=1 Destination Host Unreachable
        64 bytes from 10.0.0.1: icmp_seq=2 ttl=64 time=0.2 ms
        64 bytes from 10.0.0.1: icmp_seq=3 ttl=64 time=0.2 ms
        3 packets transmitted, 2 received, +1 errors, 33.3333% packet loss, time 21ms
        """;
    assertThat(two.unanswered(said)).containsExactly(1);
  }
}
