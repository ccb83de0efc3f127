package braid.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.time.GraceSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The planned end of a session, in virtual time.
class LeavingTest {
  private final Lab lab = new Lab().up();

  @AfterEach
  void close() {
    lab.close();
  }

  private void takeover() {
    lab.unreachable = true;
    lab.b().close(new Goodbye(Goodbye.TAKEOVER, "upgraded"));
    lab.pass(500 * Lab.MS);
  }

  @Test
  void aLeavingNicWorksUntilItsGoodbye() {
    lab.b().announceLeaving();
    var known = lab.b().ping().thenApply(_ -> lab.a.peerLeaving());
    lab.settle();
    lab.send(lab.a, 0, 3, 60);
    lab.settle();

    assertThat(known).isCompletedWithValue(true);
    assertThat(lab.a.link().up()).isTrue();
    assertThat(lab.got).containsExactly(0, 1, 2);

    lab.sessions.withdraw("n0", "stopped");
    lab.settle();
    assertThat(lab.a.link().up()).isFalse();
    assertThat(lab.a.peerLeaving()).isFalse();
  }

  @Test
  void theAnnouncementOutlastsACut() {
    lab.b().announceLeaving();
    lab.wire.cut();
    lab.pass(100 * Lab.MS);

    assertThat(lab.a.peerLeaving()).isTrue();
  }

  @Test
  void theLinkStaysUpInATakeoverAndFramesWaitForTheNewProcess() {
    lab.send(lab.a, 0, 3, 60);
    takeover();
    assertThat(lab.a.link().up()).isTrue();
    assertThat(lab.a.peerLeaving()).isTrue();
    assertThat(lab.got).isEmpty();

    lab.unreachable = false;
    lab.pass(2 * FabricSession.SUCCESSOR_NANOS);

    assertThat(lab.a.link().up()).isTrue();
    assertThat(lab.a.peerLeaving()).isFalse();
    assertThat(lab.got).containsExactly(0, 1, 2);
  }

  @Test
  void theNewProcessMayBeLateBeforeItHasALifeline() {
    takeover();
    lab.unreachable = false;
    for (int millis = 0; millis < 2_000 && lab.a.peerLeaving(); millis++) {
      lab.pass(Lab.MS);
    }
    assertThat(lab.a.connected()).isTrue();

    assertThat(excusesASilence()).isTrue();
    lab.pass(FabricSession.GRACE_NANOS);
    assertThat(excusesASilence()).isFalse();
  }

  private boolean excusesASilence() {
    for (int millis = 0; millis < 100; millis++) {
      if (lab.a.graceUntil(5 * Lab.MS) == GraceSource.NO_GRACE) {
        return false;
      }
      lab.pass(Lab.MS);
    }
    return true;
  }

  @Test
  void theLinkGoesDownWhenNoNewProcessComes() {
    takeover();
    lab.pass(FabricSession.SUCCESSOR_NANOS);

    assertThat(lab.a.link().up()).isFalse();
    assertThat(lab.a.connected()).isFalse();
    assertThat(lab.a.peerLeaving()).isFalse();
  }
}
