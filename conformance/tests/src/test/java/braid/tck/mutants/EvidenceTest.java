package braid.tck.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.Conformance;
import braid.tck.clause.Catalogue;
import braid.tck.report.Column;
import braid.tck.report.Findings;
import braid.tck.report.Matrix;
import braid.tck.report.Matrix.State;
import braid.tck.report.Subject;
import braid.tck.report.Verdict;
import braid.tck.wire.Packet;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A verdict on a device claims what the kit saw, and a failure says what that was.
@Tag("extended")
class EvidenceTest {
  @TempDir Path folder;

  private Verdict judge(Mutant device, String test) throws Exception {
    Path near = folder.resolve("near");
    Path far = folder.resolve("far");
    try (AutoCloseable _ = device.in(ReferenceTarget.class, "braid.tck.device").apply(near, far)) {
      return Conformance.run(
          Conformance.cases().stream().filter(each -> each.name().equals(test)).findAny().get(),
          new Subject(near, 10_000, false).withFar(far));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Bits.EVENT_IDX | after each kind of restart the device asks for kicks, split ring | 2.7.10-2 | SET_VRING_KICK-1",
        "Bits.P_MQ | replies have their requests number the flag and the size | GET_QUEUE_NUM-1 | Header-1"
      })
  void aRuleAboutAMissingFeatureIsNotKept(String feature, String test, String unseen, String seen)
      throws Exception {
    Verdict verdict = judge(Mutant.ofReference("BackEnd", feature, "0L"), test);
    Column column = new Column("", true, new Findings(List.of(verdict), 0, false), List.of());

    assertThat(List.of(unseen, seen))
        .map(id -> Matrix.cell(column, Catalogue.all().rule(id)).state())
        .containsExactly(State.LEFT_OUT, State.KEPT);
  }

  @Test
  void aNumBuffersThatWasNotWrittenIsNamedAsSuch() throws Exception {
    Mutant device =
        Mutant.ofReference(
            "RingPump", "    odd(bytes);", "    bytes[10] = (byte) 0xee; bytes[11] = (byte) 0xee;");

    assertThat(judge(device, "with merging each frame of a burst counts its one buffer").detail())
        .contains("num_buffers was not written")
        .doesNotContain("61166");
  }

  @Test
  void aHeadersUnwrittenFieldsAreNotShownAsNumbers() {
    byte[] header = new byte[Packet.HEADER];
    Arrays.fill(header, 10, 12, (byte) 0xee);

    assertThat(new Packet(header, new byte[60]).toString())
        .contains("csum_offset 0 and num_buffers 0xeeee (the kit's filler, so not written)");
  }

  @Test
  void aFrameFromADisabledRingIsNamedAsSuch() throws Exception {
    Mutant device = Mutant.ofReference("RingPump", "queue.enabled && bytes.length", "bytes.length");

    assertThat(judge(device, "a disabled transmit ring is emptied for nobody").detail())
        .startsWith("the device passed on a frame from the disabled ring")
        .doesNotContain("changed");
  }
}
