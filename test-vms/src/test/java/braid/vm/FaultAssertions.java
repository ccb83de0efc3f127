package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import tools.jackson.databind.JsonNode;

/// What the faults in a demo's results have to show, however slow the machine was.
public final class FaultAssertions {
  private static final int UNBROKEN = 100;

  private FaultAssertions() {}

  /// After each fault every flow carries a long run of packets without a loss in both directions.
  /// Of all packets after the faults next to none are lost: a starved guest may drop some itself.
  public static void assertTrafficRecovers(JsonNode faults) {
    long sent = 0;
    long lost = 0;
    for (JsonNode fault : faults) {
      JsonNode after = fault.path("after");
      assertThat(after.path("unbroken").longValue())
          .as("packets in a row after %s", fault)
          .isGreaterThanOrEqualTo(UNBROKEN);
      sent += after.path("sent").longValue();
      lost += after.path("lost").longValue();
    }
    assertThat(lost).as("lost of %d after the faults: %s", sent, faults).isLessThan(sent / 20);
  }
}
