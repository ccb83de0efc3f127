package braid.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Cable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A worker that carries the bytes of its sockets, against every other transport and against the
/// JDK's TLS. Faults of the way are in [WayTest].
@Tag("boringssl")
class SocketWireTest {
  @TempDir Path directory;
  private Pki pki;
  private TestNode b;

  @BeforeEach
  void aNodeWhoseWorkerCarries() {
    pki = new Pki(directory, "braid");
    b = TestNode.patient("b", pki.issue("b"), TransportKind.WORKER, true).serve();
  }

  @AfterEach
  void close() {
    b.close();
  }

  private TestNode a(TransportKind transport) {
    return TestNode.patient("a", pki.issue("a"), transport, false);
  }

  @ParameterizedTest
  @EnumSource(names = "AUTO", mode = EnumSource.Mode.EXCLUDE)
  void thePeerMayHaveAnyTransport(TransportKind transport) {
    try (TestNode a = a(transport)) {
      TestNode.Plug plug = a.connect(b);
      a.awaitConnected(plug);
      TestNode.exchange(a, b, plug, 5000);
      assertThat(b.carried()).isOne();
      assertThat(a.carried()).isEqualTo(transport == TransportKind.WORKER ? 1 : 0);
    }
    TestNode.eventually(() -> b.closed.contains("node a shuts down"));
  }

  @Test
  void theGoodbyeLeavesAlsoWhenTheWorkerHasEnded() {
    try (TestNode a = a(TransportKind.WORKER)) {
      a.awaitConnected(a.connect(b));
      TestNode.eventually(() -> a.carried() == 1);
      a.worker.close();
    }
    TestNode.eventually(() -> b.closed.contains("node a shuts down"));
  }

  @Test
  void connectionsThatEndLeaveNoDescriptor() throws IOException {
    try (TestNode a = a(TransportKind.WORKER)) {
      long before = sockets();
      for (int i = 0; i < 5; i++) {
        TestNode.Plug plug = a.connect(b);
        a.awaitConnected(plug);
        TestNode.eventually(() -> a.carried() == 1);
        a.worker.run(() -> plug.port().close("enough"));
        TestNode.eventually(() -> a.carried() + b.carried() == 0);
      }
      TestNode.eventually(() -> sockets() <= before);
    }
  }

  private static long sockets() throws IOException {
    try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
      return open.filter(SocketWireTest::isSocket).count();
    }
  }

  private static boolean isSocket(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
    } catch (IOException _) {
      return false; // closed meanwhile
    }
  }

  /// @param before bytes of it that come with the greeting, up to its header's end and beyond
  @ParameterizedTest
  @ValueSource(ints = {1, 4, 5, 12})
  void aRecordMayBeginBeforeTheHandoverAndEndAfterIt(int before) throws Exception {
    try (Dammed plain = new Dammed();
        SSLSocket peer = over(plain)) {
      plain.dam = true;
      peer.getOutputStream().write(TlsSocket.hello("a", "bond0", "n0"));
      int greeting = plain.held.size();
      ping(peer, 4711);
      plain.let(greeting + before);
      TestNode.eventually(() -> b.carried() == 1);
      plain.let(plain.held.size());
      plain.dam = false;
      assertThat(pong(peer)).isEqualTo(4711);
    }
  }

  /// As the JDK does by itself after 128 GiB.
  @Test
  void thePeerMayChangeTheKeys() throws Exception {
    try (Socket plain = new Socket();
        SSLSocket peer = greeted(plain)) {
      for (long i = 0; i < 3; i++) {
        peer.startHandshake(); // in TLS 1.3 a KeyUpdate, which asks for one in return
        ping(peer, i);
        assertThat(pong(peer)).isEqualTo(i);
      }
    }
  }

  @Test
  void aPeerThatEndsTlsAndKeepsItsSocketIsGone() throws Exception {
    try (Socket plain =
            new Socket() {
              @Override
              public void shutdownOutput() {}
            };
        SSLSocket peer = greeted(plain)) {
      peer.shutdownOutput();
      assertThat(b.awaitEvent(FabricEvent.Kind.LOST).detail()).contains("without a goodbye");
      TestNode.eventually(() -> b.carried() == 0);
    }
  }

  @Test
  void aSocketThatWasFullGoesOnWhenThePeerReadsAgain() throws Exception {
    int total = 250; // a megabyte: more than the ring and both sockets hold
    try (Socket plain = new Socket();
        SSLSocket peer = greeted(plain)) {
      TestNode.Plug session = b.session();
      int[] next = {0};
      TestNode.eventually(() -> {
        next[0] = b.send(session, next[0], total, 3900);
        return b.worker.call(() -> session.port().inFlight()) == total;
      });
      for (int i = 0; i < total; i++) {
        assertThat(record(peer, Records.FRAME).getInt()).isEqualTo(i);
      }
    }
  }

  /// A read of the JDK's socket gives one record of TLS.
  ///
  /// @param before single frames ahead of the bursts, after which the worker counts the pumps as
  ///               busy and calls them in another order
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 20, 60})
  void burstsOfSeveralTurnsLeaveTogether(int before) throws Exception {
    int frames = 3 * Cable.BATCH;
    int length = 60;
    int each = Records.HEADER_BYTES + Records.FRAME_BYTES + length;
    try (Socket plain = new Socket();
        SSLSocket peer = greeted(plain)) {
      TestNode.Plug session = b.session();
      for (int i = 0; i < before; i++) {
        assertThat(b.send(session, i, i + 1, length)).isEqualTo(i + 1);
        assertThat(record(peer, Records.FRAME).getInt()).isEqualTo(i);
      }
      assertThat(b.send(session, 0, frames, length)).isEqualTo(frames);
      byte[] record = new byte[16 << 10];
      int longest = 0;
      for (int left = frames * each; left > 0; ) {
        int bytes = peer.getInputStream().read(record);
        assertThat(bytes).isPositive();
        longest = Math.max(longest, bytes);
        left -= bytes;
      }
      assertThat(longest / each).isEqualTo(frames);
    }
  }

  private SSLSocket over(Socket plain) throws Exception {
    plain.setReceiveBufferSize(32 << 10);
    plain.connect(b.fabric.address());
    plain.setSoTimeout(60_000);
    SSLSocket peer = TlsSocket.over(plain, pki.issue("a"));
    peer.startHandshake();
    return peer;
  }

  private SSLSocket greeted(Socket plain) throws Exception {
    SSLSocket peer = over(plain);
    peer.getOutputStream().write(TlsSocket.hello("a", "bond0", "n0"));
    b.awaitEvent(FabricEvent.Kind.CONNECTED);
    TestNode.eventually(() -> b.carried() == 1);
    return peer;
  }

  private static void ping(SSLSocket peer, long number) throws IOException {
    ByteBuffer ping = ByteBuffer.allocate(16).order(ByteOrder.LITTLE_ENDIAN);
    peer.getOutputStream().write(ping.putInt(Records.PING).putInt(8).putLong(number).array());
  }

  private static long pong(SSLSocket peer) throws IOException {
    return record(peer, Records.PONG).getLong();
  }

  /// The body of the next record of this type.
  private static ByteBuffer record(SSLSocket peer, int type) throws IOException {
    while (true) {
      ByteBuffer header = read(peer, Records.HEADER_BYTES);
      ByteBuffer body = read(peer, header.getInt(Records.LENGTH));
      if (header.getInt(0) == type) {
        return body;
      }
    }
  }

  private static ByteBuffer read(SSLSocket peer, int bytes) throws IOException {
    byte[] got = peer.getInputStream().readNBytes(bytes);
    assertThat(got).hasSize(bytes);
    return ByteBuffer.wrap(got).order(ByteOrder.LITTLE_ENDIAN);
  }

  /// A socket whose bytes can be held back, and let go in any parts.
  private static final class Dammed extends Socket {
    final ByteArrayOutputStream held = new ByteArrayOutputStream();
    boolean dam;

    void let(int bytes) throws IOException {
      byte[] all = held.toByteArray();
      super.getOutputStream().write(all, 0, bytes);
      held.reset();
      held.writeBytes(Arrays.copyOfRange(all, bytes, all.length));
    }

    @Override
    public OutputStream getOutputStream() {
      return new OutputStream() {
        @Override
        public void write(int one) throws IOException {
          write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
          held.write(bytes, from, length);
          if (!dam) {
            let(held.size());
          }
        }
      };
    }
  }
}
