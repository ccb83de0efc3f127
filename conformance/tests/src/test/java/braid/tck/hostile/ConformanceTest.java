package braid.tck.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.socket.UnixListener;
import braid.kernel.socket.UnixSocket;
import braid.tck.Conformance;
import braid.tck.Reception;
import braid.tck.report.Case;
import braid.tck.report.Findings;
import braid.tck.report.Subject;
import braid.tck.report.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What the kit says as a whole, of a good back-end and of ones that are not.
@Timeout(120)
class ConformanceTest {
  @TempDir Path folder;

  private final List<Verdict> told = new ArrayList<>();

  private static List<Case> cases(String clause) {
    return Conformance.cases().stream().filter(each -> each.clauses().contains(clause)).toList();
  }

  @Test
  void aGoodBackEndIsClean() {
    List<Case> wanted = cases("SET_VRING_BASE");
    try (Node _ = new Node(folder, "good")) {
      Findings found = Conformance.run(Node.subject(folder, "good"), wanted, told::add);
      assertThat(found.clean()).as("%s", found.verdicts()).isTrue();
      assertThat(found.byClause())
          .containsExactly(
              Map.entry("SET_VRING_BASE", new Findings.Count(wanted.size(), wanted.size())));
    }
    assertThat(told).hasSameSizeAs(wanted).allMatch(Verdict::passed);
  }

  @Test
  void aBackEndThatConnectsIsJudged() {
    List<Case> wanted = cases("SET_VRING_BASE");
    try (Reception reception = new Reception(List.of(folder.resolve("client")));
        Node _ = new Node(folder, /* client= */ true, "client")) {
      Subject subject = Node.subject(folder, "client").by(reception);
      Findings found = Conformance.run(subject, wanted, told::add);
      assertThat(found.clean()).as("%s", found.verdicts()).isTrue();
    }
    assertThat(told).hasSameSizeAs(wanted);
  }

  /// It hangs up on everybody.
  @Test
  void aBackEndThatServesNobodyIsOneFinding() throws IOException {
    Path socket = folder.resolve("bad");
    try (UnixListener listener = UnixListener.listen(socket)) {
      Thread rude =
          Thread.ofVirtual()
              .start(() -> {
                UnixSocket next = listener.accept();
                while (next != null) {
                  next.close();
                  next = listener.accept();
                }
              });
      Subject subject = new Subject(socket, 1000, false);
      Findings found = Conformance.run(subject, cases("SET_VRING_BASE"), told::add);
      assertThat(rude.isAlive()).isTrue();
      assertThat(found.gone()).isTrue();
      assertThat(found.failed()).isOne();
      assertThat(found.verdicts().stream().skip(1)).isNotEmpty().allMatch(Verdict::leftOut);
      Path report = folder.resolve("report.xml");
      found.writeJunit(report);
      assertThat(Files.readString(report))
          .contains(
              "failures=\"" + found.failed() + "\"", "classname=\"SET_VRING_BASE", "<failure ");
    }
  }

  @Test
  void aBackEndThatDiesEndsTheRun() {
    Subject nobody = new Subject(folder.resolve("none"), 1000, false);
    Findings found = Conformance.run(nobody, Conformance.cases(), told::add);
    assertThat(found.gone()).isTrue();
    assertThat(found.clean()).isFalse();
    assertThat(told).hasSize(1);
  }
}
