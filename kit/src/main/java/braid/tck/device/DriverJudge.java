package braid.tck.device;

import braid.kernel.UnixListener;
import braid.kernel.UnixSocket;
import braid.tck.report.Case;
import braid.tck.report.Findings;
import braid.tck.report.Outcome;
import braid.tck.report.Verdict;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Judges a driver and its front-end: is their device, talks to the guest through it, and looks at
/// everything that they do.
///
/// **Theory of operation.** The device is the reference device with a [Watch]. Behind it is a host
/// that pings the guest. In one phase after the other the device does something unusual that a
/// driver has to bear; afterwards the guest must still answer. What never comes up, because the
/// driver did not accept the feature for instance, is left out.
public final class DriverJudge implements AutoCloseable {
  private static final int PINGS = 20;
  private static final int AT_ONCE = 8;
  private static final int WAITING_MAX = 1024;
  private static final long POLL_MILLIS = 5;
  private static final int[] SIZES = {18, 56, 500, 1000, 1472};

  /// Nobody knows it, so nobody may accept it.
  private static final long UNDEFINED = 1L << 45;

  /// How to judge.
  ///
  /// @param socket         where the device listens or, if it is told to connect, the driver does
  /// @param connect        the driver listens
  /// @param guest          the guest's IPv4 address, which answers pings
  /// @param packed         offer packed rings
  /// @param offloads       offer checksum and segmentation offloads
  /// @param translated     offer ACCESS_PLATFORM: a driver behind an IOMMU needs it
  /// @param patienceMillis how long to wait for an answer
  public record Options(
      Path socket,
      boolean connect,
      int guest,
      boolean packed,
      boolean offloads,
      boolean translated,
      int patienceMillis) {}

  private static final long OFFLOADS =
      Bits.CSUM
          | Bits.GUEST_CSUM
          | Bits.GUEST_TSO4
          | Bits.GUEST_TSO6
          | Bits.GUEST_ECN
          | Bits.GUEST_UFO
          | Bits.GUEST_USO4
          | Bits.GUEST_USO6
          | Bits.HOST_TSO4
          | Bits.HOST_TSO6
          | Bits.HOST_ECN
          | Bits.HOST_UFO
          | Bits.HOST_USO
          | Bits.MRG_RXBUF
          | Bits.GUEST_HDRLEN
          | Bits.RSS
          | Bits.CTRL_GUEST_OFFLOADS;

  private static final long MAC = 0x0200_0000_0b01L;

  /// How long a driver may take until it uses the device again.
  private static final int BACK_MILLIS = 5_000;

  private static final Set<Outcome> SURVIVED = Set.of(Outcome.BORNE, Outcome.STOPPED);

  private final List<Verdict> misdeeds = new ArrayList<>();
  private final Options options;
  private final Watch watch = new Watch();
  private final Conduct conduct = new Conduct();
  private final Queue<Packet> toGuest = new ConcurrentLinkedQueue<>();
  private final WireHost host;
  private final NetCard card = new NetCard(MAC);
  private final Thread thread;
  private final @Nullable UnixListener listener;
  private volatile @Nullable BackEnd session;
  private volatile boolean stop;

  /// Waits for the driver from now on.
  public DriverJudge(Options options) {
    this.options = options;
    this.host = new WireHost(options.guest, this::toGuest);
    conduct.without =
        (options.translated ? 0 : Bits.ACCESS_PLATFORM)
            | (options.packed ? 0 : Bits.PACKED)
            | (options.offloads ? 0 : OFFLOADS);
    conduct.undefined = UNDEFINED;
    listener = options.connect ? null : UnixListener.listen(options.socket);
    thread = Thread.ofPlatform().name("judge").start(this::serve);
  }

  private void toGuest(Packet packet) {
    if (toGuest.size() < WAITING_MAX) {
      toGuest.add(packet);
    }
  }

  private @Nullable UnixSocket next() {
    UnixListener from = listener;
    if (from != null) {
      return from.accept();
    }
    while (!stop) {
      try {
        return UnixSocket.connect(options.socket);
      } catch (braid.kernel.LinuxException e) {
        pause();
      }
    }
    return null;
  }

  private void serve() {
    UnixSocket socket = next();
    while (socket != null) {
      toGuest.clear();
      card.reset();
      BackEnd.Around around = new BackEnd.Around(host::gets, toGuest, watch, conduct);
      try (BackEnd open = new BackEnd(socket, card, around)) {
        session = open;
        open.run();
      }
      session = null;
      socket = stop ? null : next();
    }
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private boolean await(BooleanSupplier condition, long millis) {
    long deadline = System.nanoTime() + millis * 1_000_000;
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > deadline) {
        return false;
      }
      pause();
    }
    return true;
  }

  /// Waits until the guest answers.
  ///
  /// @param millis how long: a virtual machine may have to start
  /// @return false when it does not
  public boolean reaches(long millis) {
    long[] asked = {0};
    return await(
        () -> {
          if (System.nanoTime() - asked[0] > 200_000_000L) {
            asked[0] = System.nanoTime();
            if (host.known()) {
              host.ping(56);
            } else {
              host.ask();
            }
          }
          return host.answered() > 0;
        },
        millis);
  }

  /// The guest answers pings of all sizes. A frame may be lost, so each has a second and a third
  /// try.
  private boolean answers() {
    for (int i = 0; i < PINGS; i++) {
      boolean back = false;
      for (int tries = 0; tries < 3 && !back; tries++) {
        int before = host.answered();
        host.ping(SIZES[i % SIZES.length]);
        back = await(() -> host.answered() > before, options.patienceMillis);
      }
      if (!back) {
        return false;
      }
    }
    return true;
  }

  /// Several pings at a time, so that the driver works while the device has buffers.
  private void together() {
    for (int round = 0; round < PINGS; round++) {
      int all = host.answered() + AT_ONCE;
      for (int i = 0; i < AT_ONCE; i++) {
        host.ping(SIZES[i % SIZES.length]);
      }
      await(() -> host.answered() >= all, options.patienceMillis);
    }
  }

  /// @return false when the guest does not answer afterwards either: then nothing more can be seen
  private boolean bears(DriverRule rule, Consumer<Boolean> behave) {
    behave.accept(true);
    boolean answered = answers();
    behave.accept(false);
    watch.see(rule, answered, () -> "the guest does not answer any more");
    return answered || answers();
  }

  private boolean bearsAll() {
    return bears(
            DriverRule.A_NOTIFICATION_WITHOUT_REASON_IS_BORNE, on -> conduct.callsForNothing = on)
        && bears(
            DriverRule.WHAT_LIES_BEHIND_THE_USED_LENGTH_IS_IGNORED,
            on -> conduct.writesBehindLength = on)
        && bears(DriverRule.UNKNOWN_FLAGS_ARE_IGNORED, on -> conduct.unknownFlags = on)
        && bears(
            DriverRule.THE_CHECKSUMS_PLACE_MEANS_NOTHING_WITHOUT_ITS_FLAG,
            on -> conduct.checksumPlace = on)
        && bears(
            DriverRule.A_WRONG_LENGTH_OF_HEADERS_IS_BORNE, on -> conduct.wrongHeaderLength = on);
  }

  /// Goes through all phases. The guest has to be reached before.
  ///
  /// @param told gets a line for each
  public void judge(Consumer<String> told) {
    told.accept("ordinary traffic");
    boolean answers = answers();
    told.accept("buffers that are kept for some time");
    conduct.holdNanos = 2_000_000;
    answers = answers && answers();
    if (answers) {
      together();
    }
    conduct.holdNanos = 0;
    told.accept("a device that wants no notifications");
    conduct.quiet = true;
    answers = answers && answers();
    conduct.quiet = false;
    told.accept("a device that does unusual things");
    if (!answers || !answers() || !bearsAll()) {
      told.accept("the guest does not answer any more, so the rest is left out");
      return;
    }
    eachPair(told);
    announce(told);
    slowDown(told);
    BackEnd open = session;
    if (open != null) {
      watch.see(DriverRule.CONFIGURATION_SPACE_IS_NOT_WRITTEN, true, () -> "");
    }
  }

  /// Is a broken device, after all that is to be judged. The driver may give it up; then the
  /// machine has to be started again for the rest.
  ///
  /// @param told gets a line for each
  public void misbehave(Consumer<String> told) {
    watch.close();
    for (Misdeed misdeed : Misdeed.values()) {
      conduct.misdeed.set(misdeed);
      int before = host.answered();
      host.ping(SIZES[0]);
      await(() -> conduct.misdeed.get() == null, options.patienceMillis);
      boolean answers =
          await(
              () -> {
                host.ping(SIZES[0]);
                return host.answered() > before + 1;
              },
              BACK_MILLIS);
      Outcome outcome = answers ? Outcome.BORNE : session == null ? Outcome.ENDED : Outcome.STOPPED;
      Case shape = Case.of(misdeed.toString(), misdeed.section, SURVIVED, Case.NOT_RUN);
      misdeeds.add(new Verdict(shape, outcome, SURVIVED.contains(outcome), ""));
      told.accept("a broken device: " + misdeed + ": " + outcome);
      if (!answers) {
        return;
      }
    }
  }

  /// Gives the pings to each pair in turn on which the driver has asked to receive.
  private void eachPair(Consumer<String> told) {
    BackEnd open = session;
    if (open == null) {
      return;
    }
    int[] pairs;
    synchronized (open) {
      pairs = card.receivingPairs();
    }
    if (pairs.length == 1) {
      return;
    }
    told.accept("frames on each pair of queues");
    for (int pair : pairs) {
      card.forcePair(pair);
      watch.see(
          DriverRule.EACH_QUEUE_IN_USE_HAS_BUFFERS,
          answers(),
          () -> "the guest does not answer pings on pair " + pair);
    }
    card.forcePair(-1);
  }

  /// Changes the speed where the front-end lets the device do that.
  private void slowDown(Consumer<String> told) {
    BackEnd open = session;
    if (open == null || !open.canChange(Bits.SPEED_DUPLEX)) {
      return;
    }
    told.accept("a link that changes its speed");
    open.change(card::slowDown);
    watch.see(
        DriverRule.SPEED_AND_DUPLEX_ARE_READ_AFTER_A_CHANGE,
        await(card::speedWasRead, options.patienceMillis),
        () -> "bytes 12 to 16 of the configuration were not read again");
  }

  /// Asks for an announcement where the front-end lets the device do that.
  private void announce(Consumer<String> told) {
    BackEnd open = session;
    if (open == null || !open.canChange(Bits.GUEST_ANNOUNCE | Bits.STATUS)) {
      return;
    }
    told.accept("a device that asks for an announcement");
    int before = host.announced();
    long reads = watch.of(DriverRule.A_CHANGED_CONFIGURATION_IS_READ).kept();
    open.change(card::announce);
    await(() -> host.announced() > before, options.patienceMillis);
    watch.see(
        DriverRule.AN_ANNOUNCEMENT_IS_MADE,
        host.announced() > before,
        () -> "no ARP about the guest's own address");
    watch.see(
        DriverRule.AN_ANNOUNCEMENT_IS_ACKNOWLEDGED,
        await(() -> !card.announcing(), options.patienceMillis),
        () -> "no ANNOUNCE_ACK");
    boolean read = watch.of(DriverRule.A_CHANGED_CONFIGURATION_IS_READ).kept() > reads;
    if (!read) {
      told.accept("  (its front-end does not read the configuration again)");
    }
  }

  /// Why the device refused requests or ended sessions; empty when all went well.
  public List<String> refusals() {
    return watch.refusals();
  }

  /// What was seen, a verdict for each rule.
  public Findings findings() {
    List<Verdict> verdicts = new ArrayList<>();
    for (DriverRule rule : DriverRule.values()) {
      Watch.Seen seen = watch.of(rule);
      Case shape = Case.keeps(rule.sentence(), rule.clauses(), Case.NOT_RUN);
      if (seen.broken() > 0) {
        String detail = "%d times, the first: %s".formatted(seen.broken(), seen.evidence());
        verdicts.add(new Verdict(shape, Outcome.WRONG, false, detail));
      } else if (seen.kept() > 0) {
        verdicts.add(new Verdict(shape, Outcome.KEPT, true, ""));
      } else {
        verdicts.add(new Verdict(shape, Outcome.LEFT_OUT, true, "did not come up"));
      }
    }
    verdicts.addAll(misdeeds);
    return new Findings(verdicts, 0, false);
  }

  @Override
  public void close() {
    stop = true;
    if (listener != null) {
      listener.close();
    }
    BackEnd open = session;
    if (open != null) {
      open.stop();
    }
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
