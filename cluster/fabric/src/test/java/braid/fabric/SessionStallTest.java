package braid.fabric;

import static braid.fabric.Lab.MS;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A session whose peer acknowledges nothing gives its senders' buffers back, and loses no frame.
class SessionStallTest {
  @AutoClose private final Lab lab = new Lab(1, Window.DEFAULT).up();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStalledBorrowerKeepsNoBufferOfTheLendersNic(boolean cut) {
    lab.send(lab.b(), 0, 128, 3_000);
    assertThat(lab.b().deadline()).isLessThanOrEqualTo(lab.clock.nanos() + 20 * MS);
    lab.pass(20 * MS);
    assertThat(lab.pool.balanced()).isTrue();

    lab.send(lab.b(), 128, 400, 3_000);
    assertThat(lab.pool.balanced()).as("further frames are copied at once").isTrue();
    assertThat(lab.b().deadline()).isGreaterThan(lab.clock.nanos());
    if (cut) {
      lab.wire.cut();
    }
    lab.pass(100 * MS);

    List<Integer> got = new ArrayList<>();
    lab.take(lab.a, got);
    assertThat(got).isEqualTo(Lab.numbers(0, 400));
    lab.pass(5 * MS);
    lab.send(lab.b(), 400, 401, 60);
    assertThat(lab.pool.balanced()).as("frames are held by reference again").isFalse();
  }

  @Test
  void aStalledLenderKeepsNoBufferOfAGuestAndTheFramesCanBeRecalled() {
    Frame frame = lab.frame(7, 3_000);
    byte[] bytes = frame.toBytes();
    lab.send(lab.a, frame);

    lab.clock.advance(199 * MS);
    lab.a.flush();
    assertThat(lab.pool.balanced()).isFalse();
    lab.clock.advance(MS);
    lab.a.flush();
    assertThat(lab.pool.balanced()).isTrue();

    assertThat(lab.a.recall(lab.batch, lab.batch.length)).isEqualTo(1);
    assertThat(lab.batch[0].toBytes()).isEqualTo(bytes);
    lab.batch[0].release();
  }
}
