package braid.tck.rules;

import braid.kernel.EventFd;
import braid.tck.clause.Clause;
import braid.tck.driver.Ends;
import braid.tck.driver.NetDriver;
import braid.tck.driver.NetDriver.Ring;
import braid.tck.driver.Setup;
import braid.tck.report.NotApplicable;
import braid.tck.report.Outcome;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.ConstantNames;
import braid.tck.wire.Packet;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import braid.tck.wire.TestFrames;
import braid.tck.wire.WireMessage;
import java.util.List;

/// Sessions and the states of the whole device: vhost-user's own rules.
final class StateTests {
  private static final int QUEUES_MAX = 65_535;

  private StateTests() {}

  @Clause({"Header-1", "Header-2", "Header-3", "GET_QUEUE_NUM-1"})
  static void repliesHaveTheirRequestsNumberTheFlagAndTheSize(Subject subject) {
    try (NetDriver driver = NetDriver.connect(subject, Setup.SPLIT)) {
      driver.agree();
      int[] requests = {Request.GET_FEATURES, Request.GET_PROTOCOL_FEATURES, Request.GET_QUEUE_NUM};
      for (int request : requests) {
        if (request == Request.GET_QUEUE_NUM && !driver.hasProtocol(Bits.P_MQ)) {
          continue;
        }
        driver.link().send(request, new byte[0]);
        WireMessage reply =
            RuleViolation.missing(driver.link().receive(), "a reply to request " + request);
        RuleViolation.unless(
            reply.request() == request
                && (reply.flags() & 7) == (Request.VERSION | Request.REPLY)
                && reply.size() == 8,
            "a reply to " + request + " with flags 5 and 8 bytes",
            reply);
        RuleViolation.unless(
            request != Request.GET_QUEUE_NUM || reply.u64() >= 1, "a queue", reply.u64());
      }
    }
  }

  @Clause("REPLY_ACK-4")
  static void aRequestWithAReplyGetsNoSecondOne(Subject subject, Setup setup) {
    try (NetDriver driver = NetDriver.connect(subject, setup.protocol(Bits.P_REPLY_ACK))) {
      driver.agree();
      for (int request :
          new int[] {
            Request.GET_PROTOCOL_FEATURES, Request.GET_FEATURES, Request.GET_PROTOCOL_FEATURES
          }) {
        driver.link().send(request, Request.VERSION | Request.NEED_REPLY, new byte[0], List.of());
        WireMessage reply =
            RuleViolation.missing(
                driver.link().receive(), "a reply to " + ConstantNames.request(request));
        RuleViolation.unless(reply.request() == request, "one reply for each request", reply);
      }
    }
  }

  @Clause({"REPLY_ACK-1", "REPLY_ACK-2", "SET_OWNER-1", "SET_VRING_ERR-1", "SET_VRING_NUM-1"})
  static void everyRequestThatAsksIsAcknowledged(Subject subject, Setup setup) {
    try (NetDriver driver = NetDriver.attach(subject, setup.protocol(Bits.P_REPLY_ACK));
        EventFd error = EventFd.create()) {
      driver.must(Request.SET_VRING_ERR, new PayloadBytes().u64(0).done(), error.fd());
      driver.must(Request.SET_VRING_ENABLE, new PayloadBytes().u32(0).u32(1).done());
    }
  }

  /// A back-end that accepts an impossible size has not failed the request, and the hostile cases
  /// report it. One that ends the session when it cannot answer shows that the request does fail.
  @Clause("REPLY_ACK-3")
  static void aRequestThatFailsIsNotAcknowledgedAsDone(Subject subject, Setup setup) {
    byte[] payload = new PayloadBytes().u32(0).u32(0x10_0000).done();
    try (NetDriver driver = NetDriver.attach(subject, setup.protocol(Bits.P_REPLY_ACK))) {
      Outcome outcome = driver.ask(Request.SET_VRING_NUM, payload);
      RuleViolation.unless(
          outcome != Outcome.WRONG, "an answer to a queue of 2^20 entries", "none");
      if (outcome != Outcome.BORNE) {
        return;
      }
      driver.link().send(Request.SET_VRING_NUM, payload);
      RuleViolation.unless(
          driver.link().roundTrip() == Outcome.BORNE,
          "an error for a queue of 2^20 entries, which ends the session without NEED_REPLY",
          "the answer 0");
      throw new NotApplicable(
          "the back-end accepts a queue of 2^20 entries, so no request has failed");
    }
  }

  @Clause({"Communication-1", "Communication-2"})
  static void frontEndsMayComeAndGoWithRingsInUse(Subject subject, Setup setup) {
    for (int i = 0; i < 5; i++) {
      try (NetDriver driver = NetDriver.attach(subject, setup)) {
        driver.send(Packet.of(TestFrames.plain(subject.peer(), driver.mac(), 60, i)));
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
      if (!driver.hasProtocol(Bits.P_MQ) && (driver.offered() & Bits.MQ) == 0) {
        throw new NotApplicable(
            "not offered: protocol feature MQ, which one queue pair can do without");
      }
      RuleViolation.unless(
          driver.hasProtocol(Bits.P_MQ),
          "protocol feature MQ",
          Long.toHexString(driver.protocolOffered()));
      long queues = driver.link().get(Request.GET_QUEUE_NUM);
      RuleViolation.unless(queues >= 1 && queues <= QUEUES_MAX, "a number of queues", queues);
    }
  }

  /// The specification speaks of queues, but QEMU and DPDK count pairs, so both readings stand.
  @Clause("GET_QUEUE_NUM-1")
  static void theNumberOfQueuesCountsBothOfEachPair(Subject subject) {
    try (NetDriver driver = NetDriver.connect(subject, Setup.SPLIT.protocol(Bits.P_MQ))) {
      driver.agree();
      boolean several = (driver.offered() & Bits.MQ) != 0 && driver.hasProtocol(Bits.P_CONFIG);
      int pairs = several ? driver.maxPairs() : 1;
      long queues = driver.link().get(Request.GET_QUEUE_NUM);
      RuleViolation.unless(queues >= pairs, "at least the number of pairs, " + pairs, queues);
      if (queues < 2L * pairs) {
        throw new NotApplicable(
            "remark: GET_QUEUE_NUM counts pairs. QEMU accepts that, but cloud-hypervisor needs the number of queues, "
                + 2 * pairs);
      }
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

  @Clause("Ring states-7")
  static void withoutProtocolFeaturesRingsNeedNoEnabling(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup.without(Bits.PROTOCOL))) {
      ends.alive();
    }
  }

  @Clause({
    "Suspended device state-1",
    "Suspended device state-2",
    "Suspended device state-3",
    "Suspended device state-4"
  })
  @AlsoPacked
  static void aDeviceWhoseRingsAreStoppedIsSilentButAnswers(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup)) {
      NetDriver near = ends.near();
      ends.alive();
      near.rings().forEach(near::stop);
      near.answers();
      near.rings().forEach(ring -> ring.call().drain());
      long before = near.memory().checksum();
      int requests = near.channel().requests();
      if (!Ends.echoes(subject)) {
        ends.far().send(Packet.of(ends.inward(100)));
      }
      WireMessage message = near.link().next();
      RuleViolation.unless(message == null, "no message", message);
      near.settle();
      RuleViolation.unless(
          near.channel().requests() == requests, "no message", "one on the back-end's channel");
      RuleViolation.unless(near.memory().checksum() == before, "memory as it was", "a change");
      for (Ring ring : near.rings()) {
        RuleViolation.unless(ring.call().drain() == 0, "no call", "one for ring " + ring.index());
      }
      near.takeUsed();
      near.rings().forEach(near::resume);
      ends.open();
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
    try (Ends ends = Ends.join(subject, setup.must(Bits.PROTOCOL))) {
      NetDriver near = ends.near();
      near.link().send(Request.RESET_OWNER, new byte[0]);
      near.rings().forEach(ring -> near.enable(ring, true));
      ends.alive();
    }
  }

  @Clause({"RESET_DEVICE-1", "RESET_DEVICE-2", "2.4.1-2"})
  @AlsoPacked
  static void aDeviceThatWasResetIsSilentAndCanBeSetUpAgain(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup.protocol(Bits.P_RESET_DEVICE))) {
      NetDriver near = ends.near();
      ends.alive();
      near.must(Request.RESET_DEVICE, new byte[0]);
      Ring tx = near.tx(0);
      near.send(Packet.of(ends.outward(100)));
      near.settle();
      RuleViolation.unless(tx.queue().take() == null, "a device that was reset", "a used buffer");
      near.again();
      ends.open();
      ends.alive();
    }
  }

  @Clause({"SET_STATUS-1", "GET_STATUS-1", "2.4.1-1"})
  static void theStatusIsWhatWasToldAndZeroAfterAReset(Subject subject, Setup setup) {
    try (NetDriver driver = NetDriver.attach(subject, setup.protocol(Bits.P_STATUS))) {
      long running = driver.link().get(Request.GET_STATUS);
      RuleViolation.unless((running & 0xf) == 0xf, "status 15", running);
      driver.status(0);
      long reset = driver.link().get(Request.GET_STATUS);
      RuleViolation.unless(reset == 0, "status 0 after a reset", reset);
    }
  }

  /// The network does not wait for a guest to load its driver.
  @Clause("Ring states-5")
  static void framesBeforeTheStartDoNoHarm(Subject subject, Setup setup) {
    if (Ends.echoes(subject)) {
      throw new NotApplicable("an echo has no frames before its rings run");
    }
    try (Ends ends = Ends.join(subject, setup)) {
      NetDriver near = ends.near();
      ends.alive();
      near.rings().forEach(near::stop);
      near.status(0);
      for (int i = 0; i < 8; i++) {
        ends.far().send(Packet.of(ends.inward(100)));
      }
      near.settle();
      near.again();
      ends.open();
      ends.alive();
    }
  }
}
