package braid.tck.rules;

import braid.kernel.EventFd;
import braid.tck.clause.Clause;
import braid.tck.driver.Arrival;
import braid.tck.driver.Ends;
import braid.tck.driver.NetDriver;
import braid.tck.driver.NetDriver.Ring;
import braid.tck.driver.Setup;
import braid.tck.report.Broken;
import braid.tck.report.Outcome;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import braid.tck.wire.WireMessage;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;

/// Sessions and the states of rings: vhost-user's own rules.
final class StateTests {
  /// What should not happen gets so much time to happen.
  private static final long LATE_NANOS = 30_000_000;
  private static final int QUEUES_MAX = 65_535;
  private static final int LAPS = 6;

  /// Odd, so that batches span a ring's end: with IN_ORDER a device then need not write entry 0.
  private static final int BATCH = 7;

  private StateTests() {}

  private static void late() {
    LockSupport.parkNanos(LATE_NANOS);
  }

  @Clause({"Header-1", "Header-2", "Header-3", "GET_QUEUE_NUM-1", "REPLY_ACK-4"})
  static void repliesHaveTheirRequestsNumberTheFlagAndTheSize(Subject subject) {
    try (NetDriver driver = NetDriver.connect(subject, Setup.SPLIT)) {
      driver.agree();
      int[] requests = {Request.GET_FEATURES, Request.GET_PROTOCOL_FEATURES, Request.GET_QUEUE_NUM};
      for (int request : requests) {
        if (request == Request.GET_QUEUE_NUM && !driver.hasProtocol(Bits.P_MQ)) {
          continue;
        }
        // Asked for an acknowledgement, too: the reply is one.
        int flags = Request.VERSION | Request.NEED_REPLY;
        driver.link().send(request, flags, new byte[0], java.util.List.of());
        WireMessage reply =
            Broken.missing(driver.link().receive(), "a reply to request " + request);
        Broken.unless(
            reply.request() == request
                && (reply.flags() & 7) == (Request.VERSION | Request.REPLY)
                && reply.size() == 8,
            "a reply to " + request + " with flags 5 and 8 bytes",
            reply);
        Broken.unless(request != Request.GET_QUEUE_NUM || reply.u64() >= 1, "a queue", reply.u64());
      }
      WireMessage more = driver.link().next();
      Broken.unless(more == null, "one reply for each request", more);
    }
  }

  @Clause({"REPLY_ACK-1", "REPLY_ACK-2", "SET_OWNER-1", "SET_VRING_ERR-1", "SET_VRING_NUM-1"})
  static void everyRequestThatAsksIsAcknowledged(Subject subject, Setup setup) {
    try (NetDriver driver = NetDriver.attach(subject, setup);
        EventFd error = EventFd.create()) {
      driver.must(Request.SET_VRING_ERR, new PayloadBytes().u64(0).done(), error.fd());
      driver.must(Request.SET_VRING_ENABLE, new PayloadBytes().u32(0).u32(1).done());
    }
  }

  @Clause("REPLY_ACK-3")
  static void aRequestThatFailsIsNotAcknowledgedAsDone(Subject subject, Setup setup) {
    try (NetDriver driver = NetDriver.attach(subject, setup)) {
      byte[] payload = new PayloadBytes().u32(0).u32(0x10_0000).done();
      Outcome outcome = driver.ask(Request.SET_VRING_NUM, payload);
      Broken.unless(outcome != Outcome.BORNE, "no queue of 2^20 entries", outcome);
    }
  }

  @Clause({"Communication-1", "Communication-2"})
  static void frontEndsMayComeAndGoWithRingsInUse(Subject subject, Setup setup) {
    for (int i = 0; i < 5; i++) {
      try (NetDriver driver = NetDriver.attach(subject, setup)) {
        driver.send(Packet.of(new byte[60]));
        if (i % 2 == 0) {
          driver.sent();
        }
      }
    }
  }

  @Clause({"Multiple queue support-1", "GET_QUEUE_NUM-1"})
  static void theNumberOfQueuesCanBeAsked(Subject subject) {
    try (NetDriver driver = NetDriver.connect(subject, Setup.SPLIT)) {
      driver.agree();
      Broken.unless(
          driver.hasProtocol(Bits.P_MQ),
          "protocol feature MQ",
          Long.toHexString(driver.protocolOffered()));
      long queues = driver.link().get(Request.GET_QUEUE_NUM);
      Broken.unless(queues >= 1 && queues <= QUEUES_MAX, "a number of queues", queues);
    }
  }

  /// cloud-hypervisor refuses a back-end that counts pairs.
  @Clause("GET_QUEUE_NUM-1")
  static void theNumberOfQueuesCountsBothOfEachPair(Subject subject) {
    try (NetDriver driver = NetDriver.connect(subject, Setup.SPLIT.protocol(Bits.P_MQ))) {
      driver.agree();
      boolean several = (driver.offered() & Bits.MQ) != 0 && driver.hasProtocol(Bits.P_CONFIG);
      int least = 2 * (several ? driver.maxPairs() : 1);
      long queues = driver.link().get(Request.GET_QUEUE_NUM);
      Broken.unless(queues >= least, "at least " + least + " queues", queues);
    }
  }

  @Clause({"Multiple queue support-2", "Ring states-4", "Ring states-5", "Memory access-1"})
  static void framesFlowBothWays(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup)) {
      for (int i = 0; i < 10; i++) {
        ends.alive();
      }
    }
  }

  @Clause({"Ring states-1", "Ring states-6", "GET_VRING_BASE-3"})
  static void aStoppedRingIsNotTouchedAndGoesOnAfterwards(Subject subject, Setup setup) {
    stopped(subject, setup);
  }

  @Clause(
      packed = {"GET_VRING_BASE-2", "SET_VRING_BASE-1"},
      split = {"GET_VRING_BASE-1"})
  static void aRingGoesOnWhereItStopped(Subject subject, Setup setup) {
    stopped(subject, setup);
  }

  @Clause("GET_VRING_BASE-4")
  static void aStoppedRingStillKnowsItsPosition(Subject subject, Setup setup) {
    try (NetDriver driver = NetDriver.attach(subject, setup)) {
      driver.send(Packet.of(new byte[60]));
      driver.sent();
      long first = driver.stop(driver.tx(0));
      long second = driver.stop(driver.tx(0));
      Broken.unless(second == first, Long.toHexString(first), Long.toHexString(second));
    }
  }

  /// After an odd number of laps a packed ring stands at entry 0 with both wrap counters 0.
  @Clause(
      packed = {"GET_VRING_BASE-2", "SET_VRING_BASE-1"},
      split = {"GET_VRING_BASE-1"})
  static void aRingGoesOnAfterWholeLaps(Subject subject, Setup setup) {
    try (NetDriver driver = NetDriver.attach(subject, setup.may(Bits.IN_ORDER))) {
      Ring tx = driver.tx(0);
      for (int i = 1; i <= LAPS * setup.size(); i++) {
        tx.queue().offer(RingTests.cut(driver, Packet.of(new byte[100]).bytes()));
        boolean oddLapEnds = i % (2 * setup.size()) == setup.size();
        if (oddLapEnds || i % BATCH == 0) {
          tx.queue().publish();
          tx.signal();
          driver.sent();
        }
        if (oddLapEnds) {
          long base = driver.stop(tx);
          Broken.unless(base == tx.queue().base(), "the position after a lap", base);
          driver.tell(tx, base);
          driver.enable(tx, true);
        }
      }
    }
  }

  /// Without a notification, which might start the ring.
  private static void offer(NetDriver driver, byte[] frame) {
    driver.tx(0).queue().offer(RingTests.cut(driver, Packet.of(frame).bytes()));
    driver.tx(0).queue().publish();
  }

  private static void stopped(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup)) {
      NetDriver near = ends.near();
      Ring tx = near.tx(0);
      for (int i = 0; i < 5; i++) {
        near.sent();
        long wanted = tx.queue().base();
        long base = near.stop(tx);
        Broken.unless(base == wanted, Long.toHexString(wanted), Long.toHexString(base));
        byte[] frame = ends.outward(100 + i);
        offer(near, frame);
        late();
        Broken.unless(tx.queue().take() == null, "a stopped ring left alone", "a used buffer");
        near.tell(tx, base);
        near.enable(tx, true);
        tx.signal();
        ends.passes(frame);
      }
    }
  }

  @Clause({"Ring states-2", "SET_VRING_ENABLE-1"})
  static void aDisabledTransmitRingIsEmptiedForNobody(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup)) {
      NetDriver near = ends.near();
      near.enable(near.tx(0), false);
      near.send(Packet.of(ends.outward(100)));
      near.sent();
      near.enable(near.tx(0), true);
      byte[] next = ends.outward(200);
      near.send(Packet.of(next));
      ends.passes(next);
    }
  }

  @Clause({"Ring states-3", "SET_VRING_ENABLE-1"})
  static void aDisabledReceiveRingGetsNothing(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup)) {
      NetDriver near = ends.near();
      near.enable(near.rx(0), false);
      ends.far().send(Packet.of(ends.inward(100)));
      late();
      Arrival arrival = near.receive();
      Broken.unless(arrival == null, "nothing for a disabled ring", arrival);
      near.enable(near.rx(0), true);
      ends.open();
    }
  }

  @Clause("Ring states-7")
  static void withoutProtocolFeaturesRingsNeedNoEnabling(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup.without(Bits.PROTOCOL))) {
      ends.alive();
    }
  }

  @Clause("Ring states-8")
  static void whatAStoppedRingIsToldAboutEnablingCountsLater(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup)) {
      NetDriver near = ends.near();
      Ring rx = near.rx(0);
      long base = near.stop(rx);
      near.enable(rx, false);
      near.tell(rx, base);
      rx.signal();
      ends.far().send(Packet.of(ends.inward(100)));
      late();
      Broken.unless(near.receive() == null, "a ring that is still disabled", "a frame");
      near.enable(rx, true);
      ends.open();
    }
  }

  @Clause({"Ring states-9", "SET_VRING_KICK-1", "SET_VRING_CALL-1"})
  static void eventfdsMayBeReplacedWhileTheRingRuns(Subject subject, Setup setup) {
    try (NetDriver driver = NetDriver.attach(subject, setup);
        EventFd kick = EventFd.create();
        EventFd call = EventFd.create()) {
      driver.send(Packet.of(new byte[60]));
      driver.sent();
      byte[] tx = new PayloadBytes().u64(1).done();
      driver.must(Request.SET_VRING_CALL, tx, call.fd());
      driver.must(Request.SET_VRING_KICK, tx, kick.fd());
      call.drain();
      Ring ring = driver.tx(0);
      ring.queue().offer(RingTests.cut(driver, Packet.of(new byte[60]).bytes()));
      ring.queue().publish();
      kick.signal();
      driver.until("a call by the new eventfd", () -> call.drain() > 0);
      driver.sent();
    }
  }

  @Clause("SET_VRING_KICK-2")
  static void withoutAKickTheRingIsLookedAt(Subject subject, Setup setup) {
    try (NetDriver driver = NetDriver.attach(subject, setup)) {
      driver.must(Request.SET_VRING_KICK, new PayloadBytes().u64(1 | Request.NO_FD).done());
      Ring ring = driver.tx(0);
      for (int i = 0; i < 3; i++) {
        ring.queue().offer(RingTests.cut(driver, Packet.of(new byte[60]).bytes()));
        ring.queue().publish();
        driver.sent();
      }
    }
  }

  @Clause("SET_VRING_CALL-2")
  static void withoutACallNobodyIsNotified(Subject subject, Setup setup) {
    try (NetDriver driver = NetDriver.attach(subject, setup)) {
      driver.must(Request.SET_VRING_CALL, new PayloadBytes().u64(1 | Request.NO_FD).done());
      Ring ring = driver.tx(0);
      ring.call().drain();
      driver.send(Packet.of(new byte[60]));
      driver.sent();
      late();
      long calls = ring.call().drain();
      Broken.unless(calls == 0, "no call by an eventfd that was taken away", calls);
    }
  }

  @Clause({
    "Suspended device state-1",
    "Suspended device state-2",
    "Suspended device state-3",
    "Suspended device state-4"
  })
  static void aDeviceWhoseRingsAreStoppedIsSilentButAnswers(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup)) {
      NetDriver near = ends.near();
      near.rings().forEach(near::stop);
      near.rings().forEach(ring -> ring.call().drain());
      byte[] before = near.memory().read(0, 8 << 20);
      if (ends.far() != near) {
        ends.far().send(Packet.of(ends.inward(100)));
      }
      late();
      byte[] after = near.memory().read(0, 8 << 20);
      Broken.unless(Arrays.equals(before, after), "memory as it was", "a change");
      for (Ring ring : near.rings()) {
        Broken.unless(ring.call().drain() == 0, "no call", "one for ring " + ring.index());
      }
      WireMessage message = near.link().next();
      Broken.unless(message == null, "no message", message);
      near.link().get(Request.GET_FEATURES);
    }
  }

  @Clause("SET_FEATURES-1")
  static void featuresMayBeToldAgainWhileRingsRun(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup)) {
      ends.near().accept(ends.near().accepted());
      ends.alive();
    }
  }

  @Clause("RESET_OWNER-1")
  static void resetOwnerDisablesRingsOrDoesNothing(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup)) {
      NetDriver near = ends.near();
      near.link().send(Request.RESET_OWNER, new byte[0]);
      near.rings().forEach(ring -> near.enable(ring, true));
      ends.alive();
    }
  }

  @Clause({"RESET_DEVICE-1", "RESET_DEVICE-2", "2.4.1-2"})
  static void aDeviceThatWasResetIsSilentAndCanBeSetUpAgain(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup.protocol(Bits.P_RESET_DEVICE))) {
      NetDriver near = ends.near();
      near.must(Request.RESET_DEVICE, new byte[0]);
      Ring tx = near.tx(0);
      near.send(Packet.of(ends.outward(100)));
      late();
      Broken.unless(tx.queue().take() == null, "a device that was reset", "a used buffer");
      near.again();
      ends.alive();
    }
  }

  @Clause({"SET_STATUS-1", "GET_STATUS-1", "2.4.1-1"})
  static void theStatusIsWhatWasToldAndZeroAfterAReset(Subject subject, Setup setup) {
    try (NetDriver driver = NetDriver.attach(subject, setup.protocol(Bits.P_STATUS))) {
      long running = driver.link().get(Request.GET_STATUS);
      Broken.unless((running & 0xf) == 0xf, "status 15", running);
      driver.status(0);
      long reset = driver.link().get(Request.GET_STATUS);
      Broken.unless(reset == 0, "status 0 after a reset", reset);
    }
  }

  @Clause({"2.6.1.2.1-1", "SET_VRING_ADDR-1", "SET_VRING_NUM-1"})
  static void aStoppedRingMayComeBackWithAnotherSizeAndPlace(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup)) {
      NetDriver near = ends.near();
      for (int size : new int[] {256, 16, 128}) {
        near.stop(near.tx(0));
        Ring tx = near.remake(1, size);
        near.tell(tx);
        near.enable(tx, true);
        ends.open();
        for (int i = 0; i < 2 * size; i++) {
          byte[] frame = ends.outward(60);
          near.send(Packet.of(frame));
          ends.passes(frame);
          near.sent();
        }
      }
    }
  }
}
