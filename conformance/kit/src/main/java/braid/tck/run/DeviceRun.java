package braid.tck.run;

import braid.tck.choice.Effort;
import braid.tck.choice.SessionPlan;
import braid.tck.driver.Gateway;
import braid.tck.driver.TapEndpoint;
import braid.tck.program.EchoServer;
import braid.tck.program.Restartable;
import braid.tck.program.StartException;
import braid.tck.report.Case;
import braid.tck.report.Findings;
import braid.tck.report.NotApplicable;
import braid.tck.report.Subject;
import braid.tck.report.Verdict;
import braid.tck.run.BackEndConnector.Death;
import braid.tck.session.GeneratedSessions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One run of tests against a back-end. A test passes only if the back-end answers after it.
///
/// One thread calls [#run]; any other may ask for the results so far.
public final class DeviceRun {
  /// How long after its cause a death is still traced to it.
  private static final Duration LATE_DEATH = Duration.ofMillis(500);

  /// How many earlier tests are repeated in search of that cause.
  private static final int SUSPECTS_MAX = 10;

  private static final String USE_START = ". With --start, the kit starts it again and goes on";

  private final List<Case> tests;
  private final BackEndConnector connector;
  private Subject subject;
  private OptionalInt gatewayAddress = OptionalInt.empty();
  private EchoServer.Starter echoServer;
  private final boolean restarts;
  private final List<Verdict> verdicts = new CopyOnWriteArrayList<>();

  /// The failures of generated sessions, which are tests of their own.
  private final List<Verdict> generated = new CopyOnWriteArrayList<>();

  private final List<SessionPlan> suspects = new ArrayList<>();
  private Effort effort = Effort.DEFAULT;
  private volatile @Nullable String stopped;
  private final AtomicInteger deaths = new AtomicInteger();
  private final AtomicInteger sessionDeaths = new AtomicInteger();

  /// The index of the first test that the present process has served.
  private int firstOfProcess;

  /// Prepares a run.
  ///
  /// @param program    the back-end, which the run starts and the caller ends; null if it runs
  /// @param startLimit how long the program may take from a start to its first answer
  public DeviceRun(
      Subject subject, List<Case> tests, @Nullable Restartable program, Duration startLimit) {
    this.tests = List.copyOf(tests);
    this.connector = new BackEndConnector(subject, program, startLimit);
    this.subject = subject.by(connector);
    this.restarts = program != null;
    this.echoServer = program instanceof EchoServer.Starter starter ? starter : EchoServer.NONE;
  }

  /// Before [#run], has it judge the device as its guest's gateway. The caller must have isolated
  /// the device, which passes the kit's traffic on.
  ///
  /// @param address the gateway's IPv4 address, or 0 to ask by DHCP
  public void judgeAsGateway(int address) {
    gatewayAddress = OptionalInt.of(address);
  }

  /// Before [#run], names what provides the server behind a gateway, in place of the program.
  public void echoBy(EchoServer.Starter starter) {
    echoServer = starter;
  }

  /// Before [#run], sets how many sessions it generates. The searches share the extra time equally.
  public void generate(Effort whole) {
    long searches = tests.stream().filter(test -> GeneratedSessions.of(test).isPresent()).count();
    effort =
        new Effort(whole.strength(), whole.seed(), whole.extra().dividedBy(Math.max(1, searches)));
  }

  /// Runs the tests until all are done or the back-end is gone for good.
  ///
  /// @param progress gets each verdict at once; a later death may still turn it into a failure
  /// @throws braid.tck.program.StartException if the program does not answer after its first start
  public void run(Consumer<Verdict> progress) {
    try (connector) {
      Death atDisconnect = connector.begin();
      boolean answered = connector.probe() == null;
      checkTap();
      gatewayAddress.ifPresent(this::findGateway);
      Verdict goodGuest = SingleCase.goodGuest(subject);
      if (connector.probe() != null && answered && !restarts) {
        stopped = "the back-end served one connection, and no other" + USE_START;
      }
      while (verdicts.size() < tests.size() && stopped == null) {
        Verdict verdict = judge(tests.get(verdicts.size()), goodGuest);
        if (atDisconnect != null && !verdict.leftOut()) {
          verdict = blame(verdict, "whenever a front-end disconnected, " + atDisconnect.evidence());
          atDisconnect = null;
        }
        verdicts.add(verdict);
        progress.accept(verdict);
        if (!verdict.passed()) {
          recover(verdict.shape(), goodGuest.passed());
        }
      }
    }
  }

  /// Comes before the first frame, which must not reach a LAN.
  private void checkTap() {
    try {
      TapEndpoint.check(subject);
    } catch (IllegalArgumentException e) {
      throw new StartException("--far-tap: " + e.getMessage());
    }
  }

  private void findGateway(int address) {
    subject = subject.by(Gateway.find(subject, address, echoServer));
  }

  private Verdict judge(Case test, Verdict goodGuest) {
    String covered = Prerequisites.reasonToSkip(test, verdicts);
    if (covered != null) {
      return Verdict.skipped(test, covered);
    }
    if (test.needsEcho() && !subject.echo()) {
      return Verdict.skipped(test, "it needs a back-end that echoes (--echo)");
    }
    if (test.hostile() && !goodGuest.passed()) {
      // Every hostile case ends with that guest, so all would fail for the same fault.
      String why = "not even a well-behaved guest is served: " + goodGuest.detail();
      return verdicts.stream()
          .filter(each -> !each.passed() && Prerequisites.explainsUnservedGuest(each.shape()))
          .findFirst()
          .map(cause -> Verdict.skipped(test, why + "; " + Prerequisites.after(cause)))
          .orElse(Verdict.failed(test, why));
    }
    Verdict verdict =
        GeneratedSessions.of(test)
            .map(sessions -> search(test, sessions, goodGuest.passed()))
            .orElseGet(() -> Prerequisites.withHint(SingleCase.run(test, subject)));
    boolean last = verdicts.size() == tests.size() - 1;
    Death death = connector.probeAfter(last && restarts ? LATE_DEATH : Duration.ZERO);
    if (death == null || (death.endsSession() && test.hostile())) {
      return verdict;
    }
    deaths.incrementAndGet();
    verdict = blame(verdict, death.evidence());
    if (connector.sharesProcess() && firstOfProcess < verdicts.size()) {
      verdict = findCause(verdict);
    }
    firstOfProcess = verdicts.size() + 1;
    return verdict;
  }

  private Verdict search(Case test, GeneratedSessions sessions, boolean servedAtFirst) {
    GeneratedSessions.Supervisor supervisor =
        new GeneratedSessions.Supervisor() {
          @Override
          public @Nullable String afterSession(boolean failed) {
            Death death = connector.probe();
            if (death != null) {
              sessionDeaths.incrementAndGet();
              firstOfProcess = verdicts.size();
            }
            if (failed || death != null) {
              recover(test, servedAtFirst);
            }
            return death == null ? null : death.evidence();
          }

          @Override
          public boolean goesOn() {
            return stopped == null;
          }
        };
    try {
      List<Verdict> found = sessions.search(subject, effort, suspects, supervisor);
      generated.addAll(found.subList(0, found.size() - 1));
      return found.getLast();
    } catch (NotApplicable e) {
      return Verdict.skipped(test, String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      return Verdict.failed(test, e.toString());
    }
  }

  /// Repeats the test that saw a death on a new process, and if that survives, the earlier ones.
  private Verdict findCause(Verdict sawDeath) {
    Verdict alone = SingleCase.run(sawDeath.shape(), subject);
    if (diesSoon() != null) {
      return sawDeath;
    }
    int repeated = 0;
    for (int i = verdicts.size() - 1; i >= firstOfProcess && repeated < SUSPECTS_MAX; i--) {
      if (!verdicts.get(i).leftOut()) {
        repeated++;
        Verdict earlier = SingleCase.run(tests.get(i), subject);
        Death death = diesSoon();
        if (death != null) {
          verdicts.set(i, blame(earlier, death.evidence()));
          return alone;
        }
      }
    }
    return Verdict.failed(
            sawDeath.shape(), sawDeath.detail() + "; this test alone did not repeat that")
        .in(sawDeath.coverage());
  }

  private @Nullable Death diesSoon() {
    Death death = connector.probe();
    return death != null ? death : connector.probeAfter(LATE_DEATH);
  }

  private static Verdict blame(Verdict verdict, String evidence) {
    boolean more = !verdict.passed() && !verdict.detail().contains(evidence);
    return Verdict.failed(verdict.shape(), evidence + (more ? "; " + verdict.detail() : ""))
        .in(verdict.coverage());
  }

  /// Keeps the fault that one test has found from failing the later ones.
  private void recover(Case failed, boolean servedAtFirst) {
    String after = "after the test '" + failed.name() + "', ";
    if (connector.lost() != null) {
      stopped = after + connector.lost() + (restarts ? "" : USE_START);
    } else if (servedAtFirst && !SingleCase.goodGuest(subject).passed()) {
      if (restarts) {
        connector.restart();
        connector.probe();
        firstOfProcess = verdicts.size();
      } else {
        stopped = after + "the back-end no longer serves a well-behaved guest" + USE_START;
      }
    }
  }

  /// Returns a verdict for every test. Those that have not run are left out, with the reason.
  public Findings findings() {
    List<Verdict> done = List.copyOf(verdicts);
    String why = stopped;
    String reason = "not run: " + (why == null ? "the run ended early" : why);
    Stream<Verdict> rest =
        tests.stream().skip(done.size()).map(test -> Verdict.skipped(test, reason));
    // A failure that the user has named is among the tests, and may not have failed there.
    Map<String, Verdict> byName = new LinkedHashMap<>();
    Stream.concat(Stream.concat(done.stream(), rest), generated.stream())
        .forEach(verdict -> byName.put(verdict.shape().name(), verdict));
    return new Findings(List.copyOf(byName.values()), 0, why != null);
  }

  /// Returns what a reader should know about the run as a whole, a sentence each.
  public List<String> notes() {
    String why = stopped;
    if (why != null) {
      return List.of(why);
    }
    Stream<String> remarks =
        verdicts.stream()
            .filter(Verdict::leftOut)
            .map(Verdict::detail)
            .filter(detail -> detail.startsWith("remark: "));
    List<String> notes = new ArrayList<>(remarks.toList());
    if (deaths.get() > 0) {
      notes.add("the back-end ended or hung in " + deaths + " of the tests");
    }
    if (sessionDeaths.get() > 0) {
      notes.add("the back-end ended or hung in " + sessionDeaths + " generated sessions");
    }
    return List.copyOf(notes);
  }

  /// Returns one line that says how far the run is.
  public String progress() {
    int done = verdicts.size();
    return done
        + " of "
        + tests.size()
        + (done < tests.size() ? ": " + tests.get(done).name() : "");
  }
}
