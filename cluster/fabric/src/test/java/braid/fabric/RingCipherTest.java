package braid.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Memory;
import io.netty.buffer.ByteBufAllocator;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What [RingCipher] expects of Netty's engine, which no document promises: two of them, without a
/// socket.
@Tag("boringssl")
class RingCipherTest {
  private static final int BUFFER = 64 << 10;

  @TempDir Path directory;
  private final Arena arena = Arena.ofAuto();
  private SSLEngine client;
  private SSLEngine server;

  @BeforeEach
  void shakeHands() throws SSLException {
    Pki pki = new Pki(directory, "braid");
    client = Tls.of(pki.issue("a"), "a").client().newHandler(ByteBufAllocator.DEFAULT).engine();
    server = Tls.of(pki.issue("b"), "b").server().newHandler(ByteBufAllocator.DEFAULT).engine();
    ByteBuffer there = ByteBuffer.allocateDirect(BUFFER);
    ByteBuffer back = ByteBuffer.allocateDirect(BUFFER);
    for (int i = 0; i < 20; i++) {
      step(client, back, there);
      step(server, there, back);
    }
    assertThat(server.getSession().getPeerCertificates()).isNotEmpty();
  }

  private static void step(SSLEngine engine, ByteBuffer from, ByteBuffer to) throws SSLException {
    engine.unwrap(from.flip(), ByteBuffer.allocate(BUFFER));
    from.compact();
    for (Runnable task = engine.getDelegatedTask();
        task != null;
        task = engine.getDelegatedTask()) {
      task.run();
    }
    engine.wrap(ByteBuffer.allocate(0), to);
  }

  private ByteRing ring(int bytes) {
    return new ByteRing(arena.allocate(bytes));
  }

  private RingCipher cipher(SSLEngine engine, ByteRing outgoing, ByteRing incoming) {
    return new RingCipher(
        engine, outgoing, incoming, arena.allocate(BUFFER), arena.allocate(BUFFER));
  }

  private void put(ByteRing ring, byte[] bytes) {
    assertThat(ring.free()).isGreaterThanOrEqualTo(bytes.length);
    ring.put(arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes).address(), bytes.length);
    ring.publish();
  }

  /// A byte that waited in the engine for the next record would be a frame that comes late.
  @ParameterizedTest
  @ValueSource(ints = {1 << 10, 32 << 10, 256 << 10})
  void allThatWasSentArrivesWithoutMoreBehindIt(int ringBytes) throws SSLException {
    long seed = ringBytes;
    System.out.println("RingCipherTest seed " + seed);
    Random random = new Random(seed);
    ByteRing from = ring(256 << 10);
    ByteRing to = ring(ringBytes);
    RingCipher sender = cipher(client, from, ring(ringBytes));
    RingCipher receiver = cipher(server, ring(ringBytes), to);
    for (int burst = 0; burst < 200; burst++) {
      byte[] sent = new byte[1 + random.nextInt(1 << random.nextInt(18))];
      random.nextBytes(sent);
      put(from, sent);
      ByteBuffer got = ByteBuffer.allocate(sent.length);
      while (sender.unsent() || !receiver.hungry()) {
        sender.encrypt(1 + random.nextInt(BUFFER));
        if (receiver.hungry()) {
          pass(sender.toSend(), receiver, 1 + random.nextInt(1 << random.nextInt(17)));
        }
        receiver.decrypt();
        to.publish();
        for (; to.readable() > 0; to.consume(1)) {
          got.put(Memory.getByte(to.takeAddress()));
        }
      }
      assertThat(got.flip()).isEqualTo(ByteBuffer.wrap(sent));
    }
  }

  private static void pass(ByteBuffer from, RingCipher to, int most) {
    ByteBuffer room = to.toFill();
    int bytes = Math.min(most, Math.min(from.remaining(), room.remaining()));
    room.put(from.slice(from.position(), bytes));
    from.position(from.position() + bytes);
    to.filled();
  }

  @Test
  void aSlowSocketGetsOneRecordAtATime() throws SSLException {
    ByteRing from = ring(256 << 10);
    RingCipher sender = cipher(client, from, ring(1 << 10));
    put(from, new byte[100 << 10]);
    sender.encrypt(1);
    sender.encrypt(BUFFER); // the last has not left
    assertThat(from.readable()).isEqualTo(84 << 10);
  }
}
