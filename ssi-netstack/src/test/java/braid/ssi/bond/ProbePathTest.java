package braid.ssi.bond;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import braid.port.pipe.PipePort;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A probe each 10 ms. Times in ms, the probe is sent at 100.
class ProbePathTest {
  private static final long MS = 1_000_000;
  private static final long ASKED = 100 * MS;
  private static final boolean VIA_NODE = true;
  private static final boolean OWN_NIC = false;

  @RegisterExtension final Pools pools = new Pools();

  private final PipePort port = new PipePort("near", "far", 8);
  private final ProbePath path = new ProbePath(port, 10 * MS);

  @BeforeEach
  void firstProbe() {
    probe(100);
  }

  private void probe(long at) {
    port.send(new Frame[] {pools.frame(new byte[60])}, 1);
    path.probed(ASKED, at * MS);
  }

  @AfterEach
  void close() {
    port.drain();
  }

  private void taken(long at) {
    Frame[] one = new Frame[1];
    assertThat(port.far().receive(one, 1)).isEqualTo(1);
    one[0].release();
    path.look(at * MS);
  }

  private long counts(boolean viaNode) {
    return path.silenceCounts(ASKED, viaNode) / MS;
  }

  @Test
  void silenceCountsOnceTheNodePassedOnAProbeThatWasSentAWhileAfterItHadPassedOnAnother() {
    probe(101);
    taken(104);
    probe(104);
    taken(105);
    taken(105);
    assertThat(counts(VIA_NODE)).as("all three may have left together").isEqualTo(250);
    probe(105);
    path.look(106 * MS);
    assertThat(counts(VIA_NODE)).as("the answer may wait for the node").isEqualTo(250);
    taken(107);
    assertThat(counts(VIA_NODE)).isEqualTo(107);
  }

  @Test
  void aNodeThatPassesNothingOnIsNotWaitedForForEver() {
    path.look(130 * MS);
    assertThat(counts(VIA_NODE)).isEqualTo(250);
  }

  @Test
  void aNicOfOurOwnIsHardlyWaitedFor() {
    assertThat(counts(OWN_NIC)).isEqualTo(105);
  }

  @Test
  void theNextSilenceIsJudgedAnew() {
    taken(101);
    probe(102);
    taken(103);
    assertThat(counts(VIA_NODE)).isEqualTo(103);
    assertThat(path.silenceCounts(200 * MS, VIA_NODE)).isEqualTo(350 * MS);
    path.probed(200 * MS, 200 * MS);
    assertThat(path.silenceCounts(200 * MS, VIA_NODE)).isEqualTo(350 * MS);
  }
}
