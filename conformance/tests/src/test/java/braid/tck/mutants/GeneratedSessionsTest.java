package braid.tck.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.Conformance;
import braid.tck.report.Case;
import braid.tck.report.Subject;
import braid.tck.report.Verdict;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Generated sessions find faults that need two choices at once, and name each by those.
@Tag("extended")
class GeneratedSessionsTest {
  private static final String SEARCH = "generated sessions, packed ring, receive queue";

  @TempDir Path folder;

  private Subject subject(int patience) {
    return new Subject(folder.resolve("near"), patience, false).withFar(folder.resolve("far"));
  }

  private static AutoCloseable start(Mutant mutant, Subject at) throws Exception {
    return mutant.in(ReferenceTarget.class, "braid.tck.device").apply(at.socket(), at.far());
  }

  @Test
  void eachOfThreeFaultsGetsItsOwnNameWhichRepeatsIt() throws Exception {
    Mutant faulty =
        Mutant.ofReference(
            "RingPump",
            "    odd(bytes);",
            """
            Chain first = done.getFirst().chain();
            bytes[10] = merge ? bytes[10] : 0;
            if (first.parts().getFirst().address() % 2 == 1 && done.size() > 1) { bytes[120] ^= 1; }
            if ((session.features & Bits.IN_ORDER) != 0 && ring.size == 71 && bytes.length > 1000) {
              bytes[900] ^= 1;
            }
            """);
    Subject subject = subject(10_000);
    List<Case> search =
        Conformance.cases().stream().filter(test -> test.name().equals(SEARCH)).toList();
    try (AutoCloseable _ = start(faulty, subject)) {
      List<Verdict> failed =
          Conformance.run(subject, search, _ -> {}).verdicts().stream()
              .filter(verdict -> !verdict.passed())
              .toList();

      assertThat(failed)
          .map(verdict -> verdict.shape().name())
          .containsExactlyInAnyOrder(
              SEARCH + ": num buffers is 1 with the usual choices",
              SEARCH + ": traffic is intact with addresses=odd buffers=small",
              SEARCH + ": traffic is intact with in-order=on size=71");
      for (Verdict verdict : failed) {
        Case again = Conformance.session(verdict.shape().name()).orElseThrow();
        assertThat(again.clauses()).isEqualTo(verdict.shape().clauses());
        assertThat(Conformance.run(again, subject).passed()).isFalse();
      }
      Case other = Conformance.session(SEARCH + ": traffic is intact with size=71").orElseThrow();
      assertThat(Conformance.run(other, subject)).matches(each -> each.passed() && !each.leftOut());
    }
  }

  @Test
  void aReceivedFrameMayBeDroppedWhileItsBufferIsTranslated() throws Exception {
    Mutant dropping =
        Mutant.ofReference(
            "RingPump",
            "    fill(done, bytes);",
            """
            Chain first = done.getFirst().chain();
            long address = first.parts().getFirst().address();
            boolean missed = places.platform() && session.memory.missing(address, bytes.length) >= 0;
            fill(done, bytes);
            if (missed) { ring.rewind(first); return true; }
            """);
    Subject subject = subject(10_000);
    try (AutoCloseable _ = start(dropping, subject)) {
      for (String picks : List.of("iommu=on", "calls=awaited iommu=on")) {
        Case session =
            Conformance.session(SEARCH + ": traffic is intact with " + picks).orElseThrow();
        assertThat(Conformance.run(session, subject))
            .matches(each -> each.passed() && !each.leftOut());
      }
    }
  }

  @Test
  void sentFramesLieAcrossRegions() throws Exception {
    assertFailsAcrossRegions(
        Mutant.ofReference("RingPlaces", "writes), done);", "writes), 0);"),
        "",
        ", second transmit queue");
  }

  /// A probe may be lost, so such a buffer must get a frame that counts.
  @Test
  void aFrameThatIsLostInABufferAcrossRegionsIsMissed() throws Exception {
    assertFailsAcrossRegions(
        Mutant.ofReference(
            "RingPump",
            "    fill(done, bytes);",
            """
            long address = done.getFirst().chain().parts().getFirst().address();
            if (session.memory.restOfRegion(address) < bytes.length) { return true; }
            fill(done, bytes);
            """),
        ", receive queue",
        ", second receive queue");
  }

  private void assertFailsAcrossRegions(Mutant faulty, String... queues) throws Exception {
    Subject subject = subject(2_000);
    try (AutoCloseable _ = start(faulty, subject)) {
      for (String queue : queues) {
        String name = "generated sessions, split ring" + queue + ": traffic is intact with memory=";
        assertThat(Conformance.run(Conformance.session(name + "spread").orElseThrow(), subject))
            .matches(each -> each.passed() && !each.leftOut());
        assertThat(Conformance.run(Conformance.session(name + "across").orElseThrow(), subject))
            .matches(each -> !each.passed());
      }
    }
  }

  @Test
  void aDeviceMayUseTheFirstQueueUntilAMovedOneIsReady() throws Exception {
    assertThat(judgeWithDetour("place != 0 && place != queue.descriptors"))
        .matches(each -> each.passed() && !each.leftOut());
  }

  @Test
  void aFlowThatMovesToAnotherQueueIsNoMissingNotification() throws Exception {
    assertThat(judgeWithDetour("queue.completed == 5"))
        .matches(each -> each.leftOut() && each.detail().contains("moved the flow"));
  }

  /// @param when makes the device give the second queue's next two frames to the first
  private Verdict judgeWithDetour(String when) throws Exception {
    String chosen = "QueueSide queue = session.queues.get(2 * session.card.pair(packet));";
    String detour =
        """
        if (queue == session.queues.get(2)) {
          left = %s ? 2 : left;
          place = queue.descriptors;
          if (left-- > 0) { queue = session.queues.getFirst(); }
        }
        """;
    Mutant detouring =
        Mutant.ofReference(
            "RingPump",
            chosen,
            chosen + detour.formatted(when),
            "  private void receive() {",
            "  private long place; private int left; private void receive() {");
    Subject subject = subject(10_000);
    try (AutoCloseable _ = start(detouring, subject)) {
      String name =
          "generated sessions, split ring, second receive queue: traffic is intact with"
              + " calls=awaited midway=move";
      return Conformance.run(Conformance.session(name).orElseThrow(), subject);
    }
  }

  @Test
  void aNameOfNoLegalSessionIsRefused() {
    assertThat(List.of("layout=chain-and-table", "ids=descending in-order=on", "size=63"))
        .allMatch(
            picks -> Conformance.session(SEARCH + ": traffic is intact with " + picks).isEmpty());
  }
}
