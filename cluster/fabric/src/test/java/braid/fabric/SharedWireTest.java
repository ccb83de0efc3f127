package braid.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a peer can do to a session through the memory that both map.
class SharedWireTest {
  private static final int PARTS = 16;
  private static final int HEADS = 4096;
  private static final int HEAD = 128;
  private static final int LANE = 256 << 10;

  @TempDir Path folder;

  private Path file() {
    return folder.resolve("shm");
  }

  private Lab lab(long seed) {
    return new Lab(seed, Lab.WINDOW).through(file());
  }

  /// Writes as if b did: into its part, the second.
  private void write(long at, byte[] bytes) throws IOException {
    try (FileChannel file = FileChannel.open(file(), StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(bytes), file.size() / PARTS + at);
    }
  }

  /// Random numbers in the head and random bytes in the lane, again and again, while both nodes
  /// send: the session ends or goes on, and begins anew when the peer behaves again.
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16})
  void aHostileWriterEndsItsOwnSessionAtMost(long seed) throws IOException {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    try (Lab lab = lab(seed)) {
      lab.up();
      int next = 0;
      for (int i = 0; i < 200; i++) {
        if (lab.a.room() > 0) {
          lab.send(lab.a, next, ++next, 18 + random.nextInt(1500));
        }
        int lane = lab.wires.size() - 1;
        byte[] junk = new byte[1 + random.nextInt(random.nextBoolean() ? 28 : 4000)];
        random.nextBytes(junk);
        if (random.nextInt(3) == 0) {
          write(HEADS + 8 + random.nextInt(20), java.util.Arrays.copyOf(junk, 4));
        } else {
          write((1L + lane % 2) * LANE + random.nextInt(LANE - junk.length), junk);
        }
        lab.turn();
        lab.take(lab.a, new java.util.ArrayList<>());
        lab.wire.move(1, 1);
        lab.clock.advance(Lab.MS);
      }
      lab.events.clear();
      lab.wire.cut();
      lab.pass(3000 * Lab.MS);
      assertThat(lab.a.connected()).as("with a peer that behaves").isTrue();
      assertThat(lab.b().connected()).isTrue();
    }
  }

  @Test
  void aNumberThatJumpsIsToldAndEndsTheSession() throws IOException {
    try (Lab lab = lab(1)) {
      lab.up();
      write(HEADS + 8, new byte[] {0, 0, 0, 0x10});
      lab.wire.move(1, 1);
      lab.a.receive(lab.batch, 0);
      assertThat(lab.kinds()).containsExactly(FabricEvent.Kind.MISBEHAVED);
      assertThat(lab.events.getFirst().detail())
          .contains("rules of the shared memory", "it has put");
    }
  }

  @Test
  void aFileThatIsMadeShorterEndsTheSessionAndNothingElse() throws IOException {
    try (Lab lab = lab(1)) {
      lab.up();
      lab.send(lab.a, 0, 3, 1000);
      try (RandomAccessFile file = new RandomAccessFile(file().toFile(), "rw")) {
        file.setLength(0);
      }
      lab.wire.move(1, 1);
      lab.a.receive(lab.batch, 0);
      assertThat(lab.kinds()).containsExactly(FabricEvent.Kind.LOST);
      assertThat(lab.events.getFirst().detail()).contains("somebody made", "shorter");
      assertThat(lab.a.recall(lab.batch, 64)).as("nothing is lost").isEqualTo(3);
      braid.port.Frame.release(lab.batch, 0, 3);
    }
  }

  @Test
  void nobodyIsWokenWhoDoesNotSleep() {
    try (Lab lab = lab(1)) {
      lab.up();
      lab.send(lab.a, 0, 30, 100);
      lab.settle();
      assertThat(lab.wakes).isZero();
      assertThat(lab.wire.farWire.arm()).as("something to do").isFalse();
      lab.send(lab.a, 30, 31, 100);
      lab.send(lab.a, 31, 32, 100);
      assertThat(lab.wakes).as("once for each sleep").isEqualTo(1);
      lab.settle();
      lab.send(lab.a, 32, 33, 100);
      assertThat(lab.wakes).isEqualTo(1);
      lab.settle();
      assertThat(lab.got).isEqualTo(Lab.numbers(0, 33));
    }
  }
}
