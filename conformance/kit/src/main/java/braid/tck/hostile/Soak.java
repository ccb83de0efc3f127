package braid.tck.hostile;

import braid.tck.report.Case;
import braid.tck.report.Outcome;
import braid.tck.report.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Two hostile guests beside two innocent ones, for a given time: the hostile ones run all cases of
/// the kit in random order, with random messages in between; the innocent ones send frames to each
/// other all the time. In the first fifth of the time new processes take over again and again; the
/// last of them serves the rest, in which leaks would show.
///
/// It passes if the node lives, no frame between the innocent ones is lost, repeated or changed,
/// and the node has no leaks: no more descriptors and threads than at first, and its memory does
/// not grow ([MemoryTrend]).
///
/// Memory is judged after a garbage collection: between two of its own the node's heap may grow up
/// to its limit, and for half an hour that looks like a leak.
public final class Soak {
  private static final int WARM_UP_SESSIONS = 40;
  private static final long LOOK_MILLIS = 2_000;
  private static final long RETRY_MILLIS = 10;
  private static final long TELL_MILLIS = 30_000;
  private static final long FIRST_MILLIS = 4_000;
  private static final long SETTLE_MILLIS = 20_000;
  private static final long LEAST_FRAMES = 10_000;
  private static final long OVERTIME_MILLIS = 60_000;
  private static final int HOSTILE = 2;
  private static final int TAKEOVER_SHARE = 5;
  private static final int REFUSALS_MAX = 5;

  /// Files that a JVM opens late (a jar of the class path). Losing a descriptor with each session,
  /// or each tenth, gives far more.
  private static final int SPARE_DESCRIPTORS = 4;

  private static final String ABOUT =
      """
      Needs root: the node has a network namespace of its own. Ends with 0, with 1 when the node
      or an innocent guest suffered, with 2 when the arguments make no sense.\
      """;

  /// The result.
  ///
  /// @param faults what was wrong, empty when it passed
  public record Result(
      long sessions, long frames, long lost, long wrong, String summary, List<String> faults) {}

  private final SoakNode node;
  private final long seed;
  private final List<String> faults = new ArrayList<>();
  private final AtomicLong sessions = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();

  /// Rises before and after each attempt at a takeover, so it is odd during one.
  private final AtomicLong phase = new AtomicLong();

  private volatile boolean stop;
  private volatile boolean rest;

  /// Synchronises the hostile guests with the measurement.
  private final Phaser look = new Phaser(HOSTILE + 1);

  private Soak(SoakNode node, long seed) {
    this.node = node;
    this.seed = seed;
  }

  /// Runs it from the command line; the system property `braid.app` is the application directory.
  public static void main(String[] args) throws IOException {
    SoakOptions options =
        SoakOptions.parse(
            args, "usage: soak [--minutes N | --seconds N] [--seed N]", ABOUT, new Random());
    Path app = Path.of(System.getProperty("braid.app", "target/app"));
    Result result =
        run(
            List.of(app.resolve("bin/braid").toString()),
            options.seconds(),
            options.seed(),
            System.err::println);
    System.out.println(result.summary());
    result.faults().forEach(fault -> System.out.println("FAIL " + fault));
    System.exit(result.faults().isEmpty() ? 0 : 1);
  }

  /// Runs it against a node that it starts.
  ///
  /// @param braid   the command `braid`
  /// @param seconds how long the hostile guests have
  /// @param tell    gets the progress
  public static Result run(
      List<String> braid, long seconds, long seed, java.util.function.Consumer<String> tell)
      throws IOException {
    Path directory = Files.createTempDirectory("braid-soak");
    try (SoakNode node = SoakNode.start(braid, directory, "h0", "h1", "i0", "i1")) {
      tell.accept("seed " + seed);
      return new Soak(node, seed).run(seconds, tell);
    } finally {
      try (Stream<Path> left = Files.list(directory)) {
        for (Path each : left.toList()) {
          Files.delete(each);
        }
      }
      Files.delete(directory);
    }
  }

  private Result run(long seconds, java.util.function.Consumer<String> tell) throws IOException {
    MemoryTrend memory = new MemoryTrend("resident");
    Vitals first;
    Vitals last;
    long sent;
    long peak = 0;
    CanaryPair courier =
        new CanaryPair(node.innocent("i0"), SoakNode.mac(2), node.innocent("i1"), SoakNode.mac(3));
    List<Thread> hostile = hostileGuests();
    long started = System.currentTimeMillis();
    int takeovers = takeOvers(started + seconds * 1000 / TAKEOVER_SHARE);
    warmUp();
    first = settled(null);
    tell.accept("after %d takeovers, %d lost: %s".formatted(takeovers, courier.lost(), first));
    long told = System.currentTimeMillis();
    while (goesOn(System.currentTimeMillis() - started - seconds * 1000, courier)) {
      SoakNode.pause(LOOK_MILLIS);
      if (!node.alive() || courier.failure() != null) {
        break;
      }
      if (System.currentTimeMillis() - told >= TELL_MILLIS) {
        told += TELL_MILLIS;
        peak = Math.max(peak, node.vitals().rssKib());
        Vitals now = node.settledVitals();
        memory.add(now.rssKib());
        tell.accept(
            "%d of %d s: %d hostile sessions, %d frames, %d lost; %s"
                .formatted(
                    (told - started) / 1000,
                    seconds,
                    sessions.get(),
                    courier.sent(),
                    courier.lost(),
                    now));
      }
    }
    last = settled(first);
    stop = true;
    hostile.forEach(Soak::join);
    courier.close();
    sent = courier.sent();
    judge(courier, memory, first, last);
    String summary =
        "%d takeovers, %d hostile sessions (%d ended early); innocent: %d frames, %d lost, %d wrong%nat first: %s%nat last:  %s%n%s; before a collection at most %d KiB"
            .formatted(
                takeovers,
                sessions.get(),
                refused.get(),
                sent,
                courier.lost(),
                courier.wrong(),
                first,
                last,
                memory.text(),
                peak);
    return new Result(sessions.get(), sent, courier.lost(), courier.wrong(), summary, faults);
  }

  /// At least one, however short the soak.
  ///
  /// @param until by the system's time in ms
  /// @return how many there were
  private int takeOvers(long until) {
    int done = 0;
    int refusals = 0;
    while (node.alive() && (done == 0 || System.currentTimeMillis() < until)) {
      phase.incrementAndGet();
      try {
        if (node.takeOver()) {
          done++;
          refusals = 0;
        } else if (++refusals == REFUSALS_MAX) {
          fault(refusals + " takeovers in a row failed; the node said last:\n" + said());
          break;
        }
      } catch (IOException e) {
        fault(String.valueOf(e.getMessage()));
        break;
      } finally {
        SoakNode.pause(LOOK_MILLIS);
        phase.incrementAndGet();
      }
    }
    return done;
  }

  private void warmUp() throws IOException {
    long warm = sessions.get() + WARM_UP_SESSIONS;
    while (sessions.get() < warm && node.alive()) {
      SoakNode.pause(100);
    }
    node.settledVitals();
  }

  /// A short soak on a slow machine runs longer, until it has tried enough to show something.
  ///
  /// @param overtime ms since the time that was asked for ran out, negative before
  private boolean goesOn(long overtime, CanaryPair courier) {
    boolean enough = courier.sent() > LEAST_FRAMES && sessions.get() > WARM_UP_SESSIONS;
    return node.alive() && overtime < (enough ? 0 : OVERTIME_MILLIS);
  }

  private List<Thread> hostileGuests() {
    List<Thread> hostile = new ArrayList<>();
    for (int i = 0; i < HOSTILE; i++) {
      Subject subject = node.hostile("h" + i, SoakNode.mac(i), SoakNode.mac(HOSTILE - 1 - i));
      Random random = new Random(seed + i);
      hostile.add(Thread.ofPlatform().name("hostile " + i).start(() -> misbehave(subject, random)));
    }
    return hostile;
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Runs until it is stopped. A hostile guest that ends by itself proves nothing any more, so that
  /// is a fault of the kit or of the node.
  private void misbehave(Subject subject, Random random) {
    try {
      sessions(subject, random);
    } catch (Throwable ended) {
      fault("%s ended early: %s".formatted(Thread.currentThread().getName(), ended));
      throw ended;
    } finally {
      look.arriveAndDeregister();
    }
  }

  private void sessions(Subject subject, Random random) {
    List<Case> cases = HostileCases.all().stream().filter(each -> !each.needsEcho()).toList();
    while (!stop) {
      if (rest) {
        look.arriveAndAwaitAdvance();
        look.arriveAndAwaitAdvance();
        continue;
      }
      try {
        if (random.nextInt(3) == 0) {
          Case shape = cases.get(random.nextInt(cases.size()));
          long before = phase.get();
          Outcome outcome = shape.body().run(subject);
          // A takeover delays answers, and ends a session that is in the middle of a message.
          boolean undisturbed = before % 2 == 0 && phase.get() == before;
          if (undisturbed && !shape.allowed().contains(outcome)) {
            fault(shape + " came to " + outcome + "; the node said last:\n" + said());
          }
        } else {
          RandomSession.run(subject, Script.random(random), false);
        }
      } catch (RuntimeException | InternalError _) {
        // The node hung up, or the guest's own memory is gone (InternalError): both are expected.
        refused.incrementAndGet();
        SoakNode.pause(phase.get() % 2 * RETRY_MILLIS); // there may be no socket
      }
      sessions.incrementAndGet();
    }
  }

  private String said() {
    try {
      return node.lastLines(5);
    } catch (IOException e) {
      return e.toString();
    }
  }

  private synchronized void fault(String what) {
    faults.add(what);
  }

  /// Between two sessions: the node's resources after it has released those of the last ones.
  ///
  /// @param before those of the first time, null for the first time
  private Vitals settled(@Nullable Vitals before) {
    rest = true;
    look.arriveAndAwaitAdvance();
    rest = false;
    Vitals now = node.alive() ? node.vitals() : new Vitals(0, 0, 0);
    long deadline = System.currentTimeMillis() + (before == null ? FIRST_MILLIS : SETTLE_MILLIS);
    while (node.alive() && System.currentTimeMillis() < deadline && !same(now, before)) {
      SoakNode.pause(200);
      now = node.vitals();
    }
    look.arriveAndAwaitAdvance();
    return now;
  }

  private static boolean same(Vitals now, @Nullable Vitals before) {
    return before != null
        && now.descriptors() <= before.descriptors() + SPARE_DESCRIPTORS
        && now.threads() <= before.threads();
  }

  private void judge(CanaryPair courier, MemoryTrend memory, Vitals first, Vitals last)
      throws IOException {
    if (!node.alive()) {
      fault("the node died; it said last:\n" + node.lastLines(30));
    }
    Throwable failure = courier.failure();
    if (failure != null) {
      fault("the innocent guests: " + failure);
    }
    if (courier.lost() + courier.wrong() > 0) {
      fault(courier.lost() + " innocent frames lost, " + courier.wrong() + " wrong");
    }
    if (!same(last, first)) {
      fault("the node held at first " + first + ", and at last " + last);
    }
    if (memory.grows()) {
      fault(memory.text());
    }
    // A hostile guest may offer frames without a kick.
    node.log().stream()
        .filter(line -> line.matches(".*\\bi[01]: lost wake-up:.*"))
        .forEach(this::fault);
    List<String> traces =
        node.log().stream().filter(line -> line.matches("\\s+at [\\w.$/]+\\(.*")).toList();
    if (!traces.isEmpty()) {
      fault("the node's log has " + traces.size() + " lines of stack traces: " + traces.getFirst());
    }
  }
}
