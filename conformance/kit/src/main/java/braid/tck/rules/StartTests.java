package braid.tck.rules;

import braid.tck.clause.Clause;
import braid.tck.driver.QueueKind;
import braid.tck.driver.ReceiveTraffic;

/// The least that each queue has to do. Later tests build on it.
final class StartTests {
  private StartTests() {}

  @Clause({"Ring states-4", "Ring states-5"})
  @AlsoPacked
  static void aBufferIsUsed(QueueUnderTest queue) {
    queue.test(traffic -> traffic.run(1));
  }

  @Clause("Ring states-4")
  @AlsoPacked
  @OnQueues({QueueKind.RECEIVE, QueueKind.SECOND_RECEIVE})
  static void receivingGoesOnAfterTheBuffersRanOut(QueueUnderTest queue) {
    queue.test(traffic -> {
      for (int i = 0; i < 2; i++) {
        ((ReceiveTraffic) traffic).exhaust();
        traffic.start(8);
        traffic.driver().settle();
        traffic.recover();
      }
    });
  }
}
