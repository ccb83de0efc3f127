package braid.daemon.nic.queues;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.DoubleUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A NIC before a FIFO, as fluids; rates are bytes a second.
class PacingRateTest {
  private static final double STEP = 0.02;

  private final PacingRate control = new PacingRate();
  private double link = 125e6;
  private double fifoSeconds = 0.05;
  private double offered = 2 * link;
  private double others;
  private double partForTheUplink = 1;

  /// Bytes that wait beside the FIFO, by the NIC's rate.
  private DoubleUnaryOperator delayed = _ -> 0;

  private double now;
  private double written;
  private double sent;
  private double queue;
  private double pace;

  /// @return the uplink's mean rate
  private double run(double seconds) {
    double before = sent;
    for (int i = 0; i < Math.round(seconds / STEP); i++) {
      double rate = pace > 0 ? Math.min(pace, offered) : offered;
      double waiting = queue + (rate * partForTheUplink + others) * STEP;
      double left = Math.min(waiting, link * STEP);
      queue = Math.min(waiting - left, link * fifoSeconds);
      written += rate * STEP;
      sent += left;
      now += STEP;
      long backlog = (long) (queue + delayed.applyAsDouble(rate));
      pace = control.next(new PacingRate.Sample(now, (long) written, (long) sent, backlog));
    }
    return (sent - before) / seconds;
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.005, 0.01, 0.05, 1})
  void theLinkStaysFullAndItsQueueGetsShort(double fifo) {
    fifoSeconds = fifo;
    assertThat(run(5)).isGreaterThan(0.999 * link);
    assertThat(queue / link).isBetween(0.001, 0.003);
  }

  @Test
  void aLinkThatKeepsUpIsNotPaced() {
    offered = link;
    assertThat(run(2)).isEqualTo(offered);
    assertThat(control.active()).isFalse();
  }

  @Test
  void pacingEndsWhenTheLinkGetsFaster() {
    run(2);
    link *= 10;
    run(1.1);
    assertThat(pace).isZero();
  }

  @Test
  void aSlowerLinkIsMeasuredAgain() {
    run(2);
    link /= 10;
    assertThat(run(4)).isGreaterThan(0.999 * link);
    assertThat(queue / link).isLessThan(0.003);
  }

  @Test
  void aNewQdiscIsMeasuredAtOnce() {
    run(2);
    sent = 0;
    run(0.8);
    assertThat(pace).isBetween(0.74 * link, 1.05 * link);
  }

  @Test
  void theNicDoesNotYieldToOthersWhoFillTheQueue() {
    others = link;
    run(0.5);
    assertThat(pace).isGreaterThan(0.74 * link);
    run(0.5);
    assertThat(pace).isZero();
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.001, 0.005, 0.0081, 0.02, 0.2})
  void aFixedDelayCostsNoThroughput(double seconds) {
    offered = link / 2;
    delayed = rate -> rate * seconds;
    assertThat(run(90)).isGreaterThan(0.99 * offered);
  }

  @Test
  void aStuckClassCostsNoThroughput() {
    offered = link / 10;
    delayed = _ -> 1e6;
    assertThat(run(60)).isGreaterThan(0.99 * offered);
  }

  @Test
  void framesForOtherPortsOfTheBridgeAreNotHeldToTheUplinksRate() {
    offered = 10 * link;
    partForTheUplink = 0.2;
    run(60);
    assertThat(written / now).isGreaterThan(0.97 * offered);
  }
}
