package braid.tck.rules;

import braid.tck.clause.Clause;
import braid.tck.driver.NetDriver;
import braid.tck.driver.Setup;
import braid.tck.report.NotApplicable;
import braid.tck.report.Outcome;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.ConstantNames;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// What a device offers, and what it says in configuration space.
final class OfferTests {
  private static final int UNKNOWN_DUPLEX = 0xff;

  private OfferTests() {}

  static long offered(Subject subject) {
    try (NetDriver driver = NetDriver.connect(subject, Setup.SPLIT)) {
      driver.agreeOnProtocol();
      return driver.link().get(Request.GET_FEATURES);
    }
  }

  @Clause("6.2-1")
  static void version1IsOffered(Subject subject) {
    long offered = offered(subject);
    RuleViolation.unless((offered & Bits.VERSION_1) != 0, "VERSION_1", Long.toHexString(offered));
  }

  @Clause({"2.2.2-1", "5.1.3.1-1"})
  static void eachFeatureIsOfferedWithThoseThatItNeeds(Subject subject) {
    long unmet = Bits.unmetInBackEnd(offered(subject));
    RuleViolation.unless(unmet == 0, "none without its needs", ConstantNames.features(unmet));
  }

  @Clause("2.2.2-3")
  static void noUndefinedFeatureIsOffered(Subject subject) {
    long odd = offered(subject) & ~Bits.DEFINED;
    RuleViolation.unless(odd == 0, "defined features only", ConstantNames.features(odd));
  }

  @Clause("6.2-3")
  static void srIovIsNotOffered(Subject subject) {
    long offered = offered(subject);
    RuleViolation.unless((offered >>> 37 & 1) == 0, "no SR_IOV", Long.toHexString(offered));
  }

  @Clause("GET_FEATURES-2")
  static void theOfferStaysTheSame(Subject subject) {
    try (NetDriver driver = NetDriver.connect(subject, Setup.SPLIT)) {
      long first = driver.link().get(Request.GET_FEATURES);
      for (int i = 0; i < 5; i++) {
        long next = driver.link().get(Request.GET_FEATURES);
        RuleViolation.unless(next == first, Long.toHexString(first), Long.toHexString(next));
      }
    }
  }

  @Clause({"GET_PROTOCOL_FEATURES-1", "SET_PROTOCOL_FEATURES-1", "GET_FEATURES-1"})
  static void protocolFeaturesCanBeAgreedOnFirst(Subject subject) {
    try (NetDriver driver = NetDriver.connect(subject, Setup.SPLIT.must(Bits.PROTOCOL))) {
      driver.agree(); // in this order
      RuleViolation.unless(driver.offered() != 0, "features", 0);
    }
  }

  private static ByteBuffer config(NetDriver driver, long feature, int at, int bytes) {
    driver.agree();
    if ((driver.offered() & feature) == 0) {
      throw new NotApplicable("not offered: " + ConstantNames.features(feature));
    }
    return ByteBuffer.wrap(driver.config(at, bytes)).order(ByteOrder.LITTLE_ENDIAN);
  }

  @Clause({"2.5.2-1", "GET_CONFIG-1"})
  static void configurationCanBeReadBeforeFeaturesAreAccepted(Subject subject) {
    try (NetDriver driver = NetDriver.connect(subject, Setup.SPLIT.protocol(Bits.P_CONFIG))) {
      driver.agreeOnProtocol();
      for (int bytes : new int[] {1, 2, 6, 8}) {
        driver.config(0, bytes);
      }
    }
  }

  @Clause("5.1.4.1-1")
  static void theNumberOfPairsIsInItsRange(Subject subject) {
    try (NetDriver driver = NetDriver.connect(subject, Setup.SPLIT)) {
      int pairs = Short.toUnsignedInt(config(driver, Bits.MQ, 8, 2).getShort());
      RuleViolation.unless(pairs >= 1 && pairs <= 0x8000, "1 to 0x8000", pairs);
    }
  }

  @Clause({"5.1.4.1-2", "5.1.4.1-3", "5.1.4.1-4"})
  static void theMtuIsInItsRangeAndStays(Subject subject) {
    try (NetDriver driver = NetDriver.connect(subject, Setup.SPLIT)) {
      int mtu = Short.toUnsignedInt(config(driver, Bits.MTU, 10, 2).getShort());
      RuleViolation.unless(mtu >= 1280, "1280 to 65535", mtu);
      driver.share();
      driver.start();
      ByteBuffer later = ByteBuffer.wrap(driver.config(10, 2)).order(ByteOrder.LITTLE_ENDIAN);
      int now = Short.toUnsignedInt(later.getShort());
      RuleViolation.unless(now == mtu, "still " + mtu, now);
    }
  }

  @Clause({"5.1.4.1-9", "5.1.4.1-10", "5.1.4.1-11"})
  static void speedAndDuplexAreKnownOrSaidToBeUnknown(Subject subject) {
    try (NetDriver driver = NetDriver.connect(subject, Setup.SPLIT)) {
      ByteBuffer both = config(driver, Bits.SPEED_DUPLEX, 12, 5);
      int speed = both.getInt();
      int duplex = both.get() & 0xff;
      RuleViolation.unless(speed >= 0 || speed == -1, "a speed or 0xffffffff", speed);
      RuleViolation.unless(duplex <= 1 || duplex == UNKNOWN_DUPLEX, "0, 1 or 0xff", duplex);
      int again = ByteBuffer.wrap(driver.config(12, 4)).order(ByteOrder.LITTLE_ENDIAN).getInt();
      RuleViolation.unless(again == speed, "still " + speed, again);
    }
  }

  @Clause({"5.1.4.1-7", "5.1.4.1-8"})
  static void scalingHasRoomForItsKeyAndTable(Subject subject) {
    try (NetDriver driver = NetDriver.connect(subject, Setup.SPLIT)) {
      ByteBuffer limits = config(driver, Bits.RSS, 17, 3);
      int key = limits.get() & 0xff;
      int table = Short.toUnsignedInt(limits.getShort());
      RuleViolation.unless(key >= 40, "a key of at least 40", key);
      RuleViolation.unless(table >= 128, "a table of at least 128", table);
    }
  }

  @Clause({"5.1.4.1-12", "5.1.4.1-13"})
  static void whatNeedsTheControlQueueIsOfferedWithIt(Subject subject) {
    long offered = offered(subject);
    long needy = offered & (Bits.HASH_REPORT | Bits.CTRL_RX_EXTRA);
    if (needy == Bits.HASH_REPORT && (offered & Bits.CTRL_VQ) == 0) {
      try (NetDriver driver = NetDriver.connect(subject, Setup.SPLIT)) {
        driver.agreeOnProtocol();
        if (!driver.hasProtocol(Bits.P_CONFIG)) {
          throw new NotApplicable("the back-end leaves the control queue to its front-end");
        }
      }
    }
    if (needy == 0) {
      throw new NotApplicable("not offered: HASH_REPORT or CTRL_RX_EXTRA");
    }
    RuleViolation.unless((offered & Bits.CTRL_VQ) != 0, "CTRL_VQ, too", Long.toHexString(needy));
  }

  @Clause("SET_CONFIG-1")
  static void aFieldThatIsOnlyToBeReadIsNotWritten(Subject subject) {
    try (NetDriver driver = NetDriver.connect(subject, Setup.SPLIT)) {
      byte[] before = config(driver, Bits.MAC, 0, 6).array();
      PayloadBytes write = new PayloadBytes().u32(0).u32(6).u32(0).u32(0x0403_0202).u32(0x0605);
      byte[] payload = java.util.Arrays.copyOf(write.done(), 18);
      Outcome outcome = driver.ask(Request.SET_CONFIG, payload);
      if (outcome == Outcome.ENDED) {
        driver.renew();
      }
      byte[] after = driver.config(0, 6);
      RuleViolation.unless(
          java.util.Arrays.equals(before, after), "the address as it was", outcome);
    }
  }
}
