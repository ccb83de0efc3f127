package braid.tck.rules;

import braid.kernel.EventFd;
import braid.tck.clause.Clause;
import braid.tck.driver.Ends;
import braid.tck.driver.NetDriver;
import braid.tck.driver.Setup;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.ConstantNames;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/// A device works with the features that it offers, in any combination.
final class FeatureTests {
  private FeatureTests() {}

  /// Every two of the offered features are once accepted both, once one without the other, once the
  /// other without the one; each time frames flow.
  @Clause("2.2.2-2")
  static void everyPairOfFeaturesIsAcceptedWithAndWithoutEachOther(Subject subject) {
    long offered = OfferTests.offered(subject);
    long exotic = Bits.ACCESS_PLATFORM | Bits.LOG_ALL | Bits.NOTIFICATION_DATA | ~Bits.DEFINED;
    List<Long> sets = Pairwise.sets(offered & ~exotic & ~Bits.VERSION_1);
    for (long set : sets) {
      Setup setup = Setup.SPLIT.must(Bits.reduce(set | Bits.VERSION_1));
      try {
        exchange(subject, setup.size(16).buffers(large(set) ? 65_570 : 2048));
      } catch (RuleViolation e) {
        throw new RuleViolation(
            "with " + ConstantNames.features(setup.must()) + ": " + e.getMessage());
      }
    }
  }

  private static void exchange(Subject subject, Setup setup) {
    if (Ends.possible(subject)) {
      try (Ends ends = Ends.join(subject, setup)) {
        ends.alive();
      }
    } else {
      try (NetDriver driver = NetDriver.attach(subject, setup)) {
        driver.send(Packet.of(TestFrames.plain(subject.peer(), driver.mac(), 100, 0)));
        driver.sent();
      }
    }
  }

  private static boolean large(long features) {
    return (features & Bits.MRG_RXBUF) == 0;
  }

  @Clause("2.2.2-4")
  static void whatWasAcceptedOnceIsAcceptedAgain(Subject subject, Setup setup) {
    Setup more = setup.may(Bits.MRG_RXBUF | Bits.INDIRECT | Bits.EVENT_IDX | Bits.CSUM);
    for (int i = 0; i < 3; i++) {
      try (NetDriver driver = NetDriver.attach(subject, more)) {
        driver.rings().forEach(driver::stop);
        driver.status(0);
        driver.accept(driver.offered() & (more.must() | more.may()));
      }
    }
  }

  @Clause({"5.1.4.1-6", "5.1.4.1-5"})
  static void framesOfTheMtuPassInOnePieceAndLongerOnesDoNot(Subject subject, Setup setup) {
    Setup mtu = setup.must(Bits.MTU).buffers(4096);
    try (Ends ends = Ends.join(subject, mtu)) {
      ByteBuffer field = ByteBuffer.wrap(ends.near().config(10, 2)).order(ByteOrder.LITTLE_ENDIAN);
      int most = Short.toUnsignedInt(field.getShort()) + 14;
      if (most > 4000) {
        throw new NotApplicable("the MTU is " + (most - 14));
      }
      ends.delivers(ends.inward(most));
      byte[] out = ends.outward(most);
      ends.near().send(Packet.of(out));
      ends.passes(out);
      Packet longer = Packet.of(ends.inward(most + 4));
      Packet marker = Packet.of(ends.inward(60));
      ends.keepsOut(longer, marker, came -> came.frame().length > most);
    }
  }

  /// A guest's firmware and its kernel accept different features in one session.
  @Clause({"2.2.2-2", "SET_FEATURES-1"})
  static void theNextDriverMayAcceptOtherFeatures(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup)) {
      NetDriver near = ends.near();
      long few = near.accepted();
      long more = near.offered() & (Bits.MRG_RXBUF | Bits.EVENT_IDX | Bits.PACKED);
      if (more == 0) {
        throw new NotApplicable("not offered: MRG_RXBUF, EVENT_IDX or PACKED");
      }
      for (long features : new long[] {few | more, few}) {
        near.rings().forEach(near::stop);
        near.status(0);
        near.accept(features);
        near.again();
        ends.open();
        EventFd call = near.rx(0).call();
        call.drain();
        near.rx(0).queue().calls(true);
        ends.alive();
        near.until("a notification of a received frame", () -> call.drain() > 0);
      }
    }
  }
}
