package braid.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which memory received frames get.
class ReceiverTest {
  private record Held(Frame frame, byte[] sent) {}

  @Test
  void framesThatComeOneByOneUseTheSameMemory() {
    try (Lab lab = new Lab().up()) {
      Set<List<Long>> places = new HashSet<>();
      for (int i = 0; i < 200; i++) {
        Frame frame = pass(lab, i, 1514).frame;
        places.add(List.of(frame.head(), frame.pieceAddress(0)));
        frame.release();
      }
      assertThat(places).hasSize(1);
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3})
  void heldFramesKeepTheirBytesWhileOthersComeAndGo(long seed) {
    try (Lab lab = new Lab(seed, Lab.WINDOW).up()) {
      List<Held> held = new ArrayList<>();
      int aroundTheEnd = 0;
      for (int i = 0; i < 5_000; i++) {
        if (lab.a.room() > 0 && lab.random.nextBoolean()) {
          held.add(pass(lab, i, 18 + lab.random.nextInt(4000)));
          aroundTheEnd += held.getLast().frame.pieces() == 2 ? 1 : 0;
        } else if (!held.isEmpty()) {
          Held one = held.remove(lab.random.nextInt(Math.min(3, held.size())));
          assertThat(one.frame.toBytes()).isEqualTo(one.sent);
          one.frame.release();
          lab.settle();
        }
      }
      assertThat(aroundTheEnd).as("frames around the end of the store").isPositive();
      held.forEach(one -> one.frame.release());
    }
  }

  private static Held pass(Lab lab, int number, int length) {
    lab.settle();
    Frame frame = lab.frame(number, length);
    byte[] sent = frame.toBytes();
    lab.send(lab.a, frame);
    lab.wire.move(1 << 20, 1 << 20);
    assertThat(lab.b().receive(lab.batch, 1)).isOne();
    return new Held(lab.batch[0], sent);
  }
}
