package braid.tck.driver;

import braid.kernel.Fd;
import braid.tck.report.NotApplicable;
import braid.tck.report.Outcome;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.ConstantNames;
import braid.tck.wire.FeatureCoverage;
import braid.tck.wire.FrontEnd;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import braid.tck.wire.WireMessage;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A vhost-user session: what both sides agreed on, the guest's memory, and requests with their
/// answers. One thread.
public abstract sealed class Session implements AutoCloseable permits NetDriver {
  static final int ACKNOWLEDGE = 1;
  static final int DRIVER = 2;
  static final int DRIVER_OK = 4;
  static final int FEATURES_OK = 8;
  private static final int MAC_BYTES = 6;
  private static final long PAUSE_NANOS = 20_000;
  private static final long MILLION = 1_000_000;
  private static final int SETTLE_ROUNDS = 10;
  private static final int SETTLE_FACTOR = 3;
  private static final long REPEAT_NANOS = 100 * MILLION;
  private static final long LINK_CHECK_NANOS = 100 * MILLION;

  final Setup setup;
  final DriverMemory memory;
  final Subject subject;
  private FrontEnd link;
  private Channel channel = new Channel(this);
  private long offered;
  private long features;
  private long protocolOffered;
  private long protocol;
  private long mac;

  /// The connection has got its regions one by one, and keeps them across a reset.
  private boolean regionsAdded;

  /// The longest wait for the device since [#forgetReactions].
  private long slowestNanos;

  private long waitStart;

  Session(Subject subject, Setup setup) {
    this.subject = subject;
    this.setup = setup;
    this.link = new FrontEnd(subject);
    this.memory = new DriverMemory(setup.style().memory(), setup.style().unaligned());
    this.mac = subject.mac();
  }

  /// Agrees on protocol features and features.
  public void agree() {
    agreeOnProtocol();
    offered = link.get(Request.GET_FEATURES);
    long missing = setup.must() & ~offered;
    if (missing != 0) {
      throw new NotApplicable("not offered: " + ConstantNames.features(missing));
    }
    // Like QEMU, the kit stands in for a control queue that the back-end lacks.
    features = Bits.reduce((setup.must() | setup.may()) & (offered | Bits.CTRL_VQ)) & offered;
    if ((features & setup.must()) != setup.must()) {
      throw new NotApplicable(
          "offered without what it needs: " + ConstantNames.features(setup.must() & ~features));
    }
    must(Request.SET_OWNER, new byte[0]);
    if (hasProtocol(Bits.P_BACKEND_REQ)) {
      channel.open(link);
    }
    status(ACKNOWLEDGE | DRIVER);
    accept(features);
    status(ACKNOWLEDGE | DRIVER | FEATURES_OK);
    if (hasProtocol(Bits.P_CONFIG) && (offered & Bits.MAC) != 0) {
      mac = readMac();
    }
  }

  /// The first part of [#agree].
  public void agreeOnProtocol() {
    boolean negotiable = (link.get(Request.GET_FEATURES) & Bits.PROTOCOL) != 0;
    protocolOffered = negotiable ? link.get(Request.GET_PROTOCOL_FEATURES) : 0;
    long missing = setup.protocol() & ~protocolOffered;
    if (missing != 0) {
      throw new NotApplicable(
          "not offered: protocol feature " + ConstantNames.protocolFeatures(missing));
    }
    long useful = Bits.P_REPLY_ACK | Bits.P_MQ | Bits.P_CONFIG | Bits.P_STATUS | Bits.P_BACKEND_REQ;
    protocol = protocolOffered & (setup.protocol() | useful) & ~setup.style().declined();
    if (negotiable) {
      link.acceptProtocol(protocol);
    }
  }

  /// Sends SET_FEATURES.
  public void accept(long accepted) {
    features = accepted;
    subject.observer().accept(FeatureCoverage.ofFeatures(accepted, protocol));
    must(Request.SET_FEATURES, new PayloadBytes().u64(accepted).done());
  }

  /// Tells the device status, when the protocol has that.
  public void status(int bits) {
    if (hasProtocol(Bits.P_STATUS)) {
      must(Request.SET_STATUS, new PayloadBytes().u64(bits).done());
    }
  }

  private long readMac() {
    long value = 0;
    for (byte octet : config(0, MAC_BYTES)) {
      value = value << 8 | (octet & 0xff);
    }
    return value;
  }

  /// Hands the memory over.
  public void share() {
    if (!setup.style().byRegion()) {
      must(Request.SET_MEM_TABLE, memory.table(), memory.files().toArray(new Fd[0]));
    } else if (!regionsAdded) {
      if (link.get(Request.GET_MAX_MEM_SLOTS) < memory.files().size()) {
        throw new NotApplicable(
            "the back-end has no room for " + memory.files().size() + " regions");
      }
      memory.regions().forEach(each -> must(Request.ADD_MEM_REG, each, memory.files().getFirst()));
      regionsAdded = true;
    }
  }

  /// Connects anew and agrees on the same.
  public void renew() {
    link.close();
    channel.close();
    link = new FrontEnd(subject);
    channel = new Channel(this);
    regionsAdded = false;
    agree();
    share();
  }

  /// Sends a request that the device has to accept.
  ///
  /// @throws RuleViolation when it does not
  public void must(int request, byte[] payload, Fd... fds) {
    // The device may need a translation before it can answer.
    Outcome outcome = link.ask(request, payload, List.of(fds), channel::serve);
    if (outcome != Outcome.BORNE) {
      String name = ConstantNames.request(request);
      throw new RuleViolation(
          outcome == Outcome.REFUSED ? name + " was refused" : "no answer to " + name + ending());
    }
  }

  private String ending() {
    return link.hungUp() ? ": the session ended" : "";
  }

  /// Checks that the session lives.
  ///
  /// @throws RuleViolation when the device does not answer
  public void answers() {
    if (link.roundTrip(channel::serve) != Outcome.BORNE) {
      throw new RuleViolation("the device no longer answers" + ending());
    }
  }

  /// Gives the device the chance to do what it should not. The wait has ten round trips, which take
  /// longer when the whole machine is slow. Another thread may serve the rings, so it also lasts
  /// three times as long as their slowest reaction so far; a test must have caused some reactions
  /// before.
  ///
  /// @throws RuleViolation when the device does not answer
  public void settle() {
    long start = System.nanoTime();
    answers();
    for (int i = 0;
        i < SETTLE_ROUNDS || System.nanoTime() - start < SETTLE_FACTOR * slowestNanos;
        i++) {
      LockSupport.parkNanos(MILLION);
      answers();
    }
  }

  /// Keeps the time that a device needs to start out of [#settle].
  ///
  /// @return that time, in nanoseconds
  long forgetReactions() {
    long start = slowestNanos;
    slowestNanos = 0;
    return start;
  }

  /// Has [#settle] allow for a reaction that another session has seen.
  void expectReaction(long nanos) {
    slowestNanos = nanos;
  }

  /// Sends a request that it may refuse.
  public Outcome ask(int request, byte[] payload, Fd... fds) {
    return link.ask(request, payload, fds);
  }

  /// Reads configuration space.
  ///
  /// @throws NotApplicable when the protocol does not have that
  public byte[] config(int offset, int bytes) {
    if (!hasProtocol(Bits.P_CONFIG)) {
      throw new NotApplicable("not offered: protocol feature CONFIG");
    }
    byte[] asked = new PayloadBytes().u32(offset).u32(bytes).u32(0).zeros(bytes).done();
    WireMessage answer = link.get(Request.GET_CONFIG, asked);
    RuleViolation.unless(
        answer.size() == asked.length, asked.length + " bytes of GET_CONFIG", answer.size());
    return java.util.Arrays.copyOfRange(answer.payload(), 12, answer.size());
  }

  /// Waits, and serves the device's own requests meanwhile.
  ///
  /// @throws RuleViolation when it does not come to pass within the subject's patience
  public void until(String what, BooleanSupplier condition) {
    if (!happens(condition)) {
      throw new RuleViolation("waited in vain for " + what + ending());
    }
  }

  /// As [#until], but returns false when the subject's patience or the session is over.
  public boolean happens(BooleanSupplier condition) {
    long start = System.nanoTime();
    long checked = start;
    waitStart = start;
    while (!condition.getAsBoolean()) {
      channel.serve();
      long now = System.nanoTime();
      if (now - checked > LINK_CHECK_NANOS) {
        checked = now;
        if (link.endedNow() || now - start > subject.patienceMillis() * MILLION) {
          return condition.getAsBoolean();
        }
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    slowestNanos = Math.max(slowestNanos, System.nanoTime() - start);
    return true;
  }

  /// Tells a condition how long it has been waited for.
  long waitedNanos() {
    return System.nanoTime() - waitStart;
  }

  /// As [#happens], and makes a request at once and then at growing intervals.
  boolean happensAfter(Runnable request, BooleanSupplier condition) {
    long start = System.nanoTime();
    AtomicInteger made = new AtomicInteger();
    return happens(() -> {
      if (System.nanoTime() - start >= ((1L << made.get()) - 1) * REPEAT_NANOS) {
        made.incrementAndGet();
        request.run();
      }
      return condition.getAsBoolean();
    });
  }

  /// Waits for something, and serves the device's own requests meanwhile.
  ///
  /// @throws RuleViolation when it does not come within the subject's patience
  public <T> T await(String what, Supplier<@Nullable T> next) {
    AtomicReference<@Nullable T> found = new AtomicReference<>();
    until(
        what,
        () -> {
          found.set(next.get());
          return found.get() != null;
        });
    return RuleViolation.missing(found.get(), what);
  }

  /// Both sides have these features.
  public boolean has(long bits) {
    return (features & bits) == bits;
  }

  /// Both sides have these protocol features.
  public boolean hasProtocol(long bits) {
    return (protocol & bits) == bits;
  }

  /// What was accepted.
  public long accepted() {
    return features;
  }

  /// What the device offers.
  public long offered() {
    return offered;
  }

  /// What its protocol offers.
  public long protocolOffered() {
    return protocolOffered;
  }

  /// The driver's address.
  public long mac() {
    return mac;
  }

  /// The connection.
  public FrontEnd link() {
    return link;
  }

  /// The guest's memory.
  public DriverMemory memory() {
    return memory;
  }

  /// The device's own requests.
  public Channel channel() {
    return channel;
  }

  @Override
  public void close() {
    link.close();
    channel.close();
    memory.close();
  }
}
