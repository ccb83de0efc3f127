package braid.tck.rules;

import braid.tck.clause.Clause;
import braid.tck.driver.BufferLayout;
import braid.tck.driver.Gateway;
import braid.tck.driver.LargeFrame;
import braid.tck.driver.NetDriver;
import braid.tck.driver.Setup;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.GatewayFrames;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// A gateway's own answers. It often writes those of each protocol with code of their own, and the
/// other tests see only its replies to pings.
final class GatewayTests {
  /// Numbers the requests of all sessions, because a gateway may remember earlier connections.
  private static final AtomicInteger REQUESTS = new AtomicInteger();

  /// A kind of request.
  private record Question(String protocol, Supplier<byte[]> request, Predicate<byte[]> isReply) {}

  /// Judges a gateway by one kind of request, which it has just answered with `reply`.
  private interface Check {
    void run(NetDriver driver, Question question, Packet reply);
  }

  private GatewayTests() {}

  static Gateway gateway(Subject subject) {
    Gateway gateway = Gateway.of(subject);
    if (gateway == null) {
      throw new NotApplicable("it needs a device that is a gateway (--gateway)");
    }
    return gateway;
  }

  private static List<Question> questions(Subject subject) {
    GatewayFrames frames = gateway(subject).frames();
    return List.of(
        new Question("ARP", frames::arpRequest, frames::isArpReply),
        new Question(
            "ping", () -> frames.ping(301, REQUESTS.incrementAndGet()), frames::isPingReply),
        new Question("TCP", () -> frames.syn(REQUESTS.incrementAndGet()), frames::isSynReply));
  }

  /// A failure with any protocol fails the test, and only answers to all of them pass it.
  private static void each(Subject subject, Setup setup, Check check) {
    NotApplicable unanswered = null;
    for (Question question : questions(subject)) {
      try (NetDriver driver = NetDriver.connect(subject, setup)) {
        driver.receiveLayout(BufferLayout.WHOLE.poisoned());
        driver.agree();
        driver.share();
        driver.start();
        driver.send(Packet.of(questions(subject).getFirst().request.get()));
        Packet reply = Gateway.ask(driver, question.request, question.isReply, question.protocol);
        gateway(subject).frames().checkHeaders(reply);
        check.run(driver, question, reply);
      } catch (NotApplicable e) {
        unanswered = e;
      } catch (RuleViolation e) {
        throw new RuleViolation("with " + question.protocol + ": " + e.getMessage());
      }
    }
    if (unanswered != null) {
      throw unanswered;
    }
  }

  private static void hasOneBuffer(NetDriver unused, Question ignored, Packet reply) {
    RuleViolation.unless(reply.buffers() == 1, "num_buffers of 1", reply);
  }

  @Clause("5.1.6.4.1-1")
  static void withoutMergingAGatewaysAnswersHaveOneBuffer(Subject subject, Setup setup) {
    each(subject, setup, GatewayTests::hasOneBuffer);
  }

  @Clause("5.1.6.4.1-2")
  static void withMergingAGatewaysAnswersCountTheirBuffers(Subject subject, Setup setup) {
    each(subject, setup.must(Bits.MRG_RXBUF), GatewayTests::hasOneBuffer);
  }

  @Clause({"5.1.6.4.1-5", "5.1.6.4.1-14"})
  static void withoutOffloadsAGatewaysHeadersHaveNoFlags(Subject subject, Setup setup) {
    each(
        subject,
        setup,
        (_, _, reply) ->
            RuleViolation.unless(
                reply.flags() == 0 && reply.gsoType() == 0, "flags and gso_type of 0", reply));
  }

  @Clause("5.1.6.4.1-6")
  static void withoutGuestCsumAGatewaysChecksumsAreComplete(Subject subject, Setup setup) {
    each(
        subject,
        setup,
        (_, _, reply) ->
            RuleViolation.unless(
                GatewayFrames.hasRightChecksums(reply.frame()), "right checksums", reply));
  }

  @Clause({"5.1.6.4.1-12", "5.1.6.4.1-13"})
  static void withGuestCsumAGatewaysChecksumsAreCompleteOrMarked(Subject subject, Setup setup) {
    AtomicBoolean unfinished = new AtomicBoolean();
    each(
        subject,
        setup.must(Bits.GUEST_CSUM),
        (_, _, reply) -> {
          byte[] whole = reply.frame().clone();
          if ((reply.flags() & Packet.NEEDS_CSUM) != 0 && TestFrames.known(whole)) {
            TestFrames.complete(whole);
            LargeFrame.sameOrPrepared(whole, reply, true);
            unfinished.set(true);
          } else if ((reply.flags() & (Packet.NEEDS_CSUM | Packet.DATA_VALID)) == 0) {
            RuleViolation.unless(GatewayFrames.hasRightChecksums(whole), "right checksums", reply);
          }
        });
    if (!unfinished.get()) {
      throw new NotApplicable("the gateway's TCP answer does not have NEEDS_CSUM");
    }
  }

  @Clause("Ring states-1")
  static void aGatewayPutsNoAnswerIntoAStoppedRing(Subject subject, Setup setup) {
    each(
        subject,
        setup,
        (driver, question, _) -> staysUnused(driver, question, () -> driver.stop(driver.rx(0))));
  }

  @Clause("Ring states-3")
  static void aGatewayPutsNoAnswerIntoADisabledRing(Subject subject, Setup setup) {
    each(
        subject,
        setup.must(Bits.PROTOCOL),
        (driver, question, _) ->
            staysUnused(driver, question, () -> driver.enable(driver.rx(0), false)));
  }

  private static void staysUnused(NetDriver driver, Question question, Runnable halt) {
    halt.run();
    driver.takeUsed();
    driver.send(Packet.of(question.request.get()));
    driver.sent();
    driver.settle();
    RuleViolation.unless(
        driver.rx(0).queue().take() == null, "a receive ring left alone", "a used buffer");
  }
}
