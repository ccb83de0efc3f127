package braid.tck.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.Conformance;
import braid.tck.report.Case;
import braid.tck.report.Outcome;
import braid.tck.report.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Every hostile shape against one real node on real sockets, one named test for each: the session
/// ends or the chain is dropped, it is counted, the node lives, and another guest on the same
/// worker, which exchanges frames all the time, loses none.
@Tag("extended")
class HostileGuestTest {
  /// Frames of the other guest that must pass after each shape.
  private static final int FRAMES = 64;

  /// Shapes that the specification allows, or has the device ignore: the chain comes back, and
  /// there is nothing to count.
  private static final Set<String> NOT_COUNTED =
      Set.of(
          "num_buffers of 65535 in a sent header",
          "unknown header flags",
          "hdr_len beyond the frame",
          "chain as long as the queue with pieces of one byte",
          "zero length in the middle of a chain");

  private static @TempDir Path directory;
  private static Node node;
  private static Witness witness;

  /// How many huge pages may be made when they are wanted: some shapes are of them.
  private static final Path HUGE = Path.of("/proc/sys/vm/nr_overcommit_hugepages");

  private static String hugeBefore = "";

  @BeforeAll
  static void start() throws IOException {
    hugeBefore = Files.readString(HUGE);
    if (Files.isWritable(HUGE)) {
      Files.writeString(HUGE, "16");
    }
    node = new Node(directory, "hostile", "witness");
    witness = new Witness(Node.subject(directory, "witness"));
  }

  @AfterAll
  static void stop() throws IOException {
    if (Files.isWritable(HUGE)) {
      Files.writeString(HUGE, hugeBefore);
    }
    try {
      assertThat(witness.close()).isNull();
      assertThat(node.wrongs(1)).isEmpty();
      assertThat(node.worker().failure()).isNull();
    } finally {
      node.close();
    }
  }

  @TestFactory
  Stream<DynamicTest> shapes() {
    return HostileCases.all().stream()
        .map(shape -> DynamicTest.dynamicTest(shape.toString(), () -> survives(shape)));
  }

  private static void survives(Case shape) {
    Map<String, Long> before = node.wrongs(0);
    Verdict verdict = Conformance.run(shape, Node.subject(directory, "hostile"));
    System.out.println(verdict);
    assertThat(verdict.passed()).as(verdict.toString()).isTrue();
    assertThat(node.worker().failure()).isNull();
    if (NOT_COUNTED.contains(shape.name())) {
      assertThat(verdict.outcome()).as("given back").isEqualTo(Outcome.DROPPED);
    } else if (verdict.outcome() != Outcome.BORNE) {
      assertThat(node.wrongs(0)).as("counted").isNotEqualTo(before);
    }
    witness.passes(FRAMES);
  }
}
