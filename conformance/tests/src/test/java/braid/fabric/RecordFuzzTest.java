package braid.fabric;

import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Memory;
import braid.port.PortCounters;
import braid.port.time.SimClock;
import com.code_intelligence.jazzer.junit.FuzzTest;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import java.util.Set;

/// A session with another node that may send any bytes.
///
/// ```
/// input   0 u8 1: a correct greeting comes first
///         then steps: 0 u8 what: 1 to 8 a record of this type, 9 raw bytes, 10 a frame is sent,
///                                11 frames are released, 12 taken back, others: time passes
///                     1 u8 how much: bytes of the record, frames, milliseconds
/// ```
/// **What must hold**: no exception; received frames lie in the session's memory; what we send is
/// made of whole records; every frame comes back to its maker.
class RecordFuzzTest {
  private static final long MS = 1_000_000;
  private static final Window WINDOW = new Window(64, 256 << 10, 256 << 10);
  private static final MemorySegment MEMORY =
      Arena.global().allocate(WINDOW.memoryBytes() + 64, 64);
  private static final MemorySegment OUT = Arena.global().allocate(WINDOW.ringBytes(), 64);
  private static final MemorySegment IN = Arena.global().allocate(WINDOW.ringBytes(), 64);
  private static final MemorySegment SCRATCH = Arena.global().allocate(1024, 64);
  private static final FramePool POOL =
      new FramePool(Arena.global().allocate(FramePool.bytesFor(64, 320), 64), 320, 0);

  @FuzzTest
  void aPeerMaySayAnything(byte[] bytes) {
    if (bytes.length > 1) {
      new Run().run(ByteBuffer.wrap(bytes));
      if (!POOL.balanced()) {
        throw new AssertionError(POOL.available() + " of " + POOL.size() + " frames came back");
      }
    }
  }

  private static final class Run {
    private final SimClock clock = new SimClock(1_000_000_000);
    private final ByteRing outgoing = new ByteRing(OUT);
    private final ByteRing incoming = new ByteRing(IN);
    private final Connection connection =
        new Connection(
            outgoing,
            incoming,
            () -> {},
            new Connection.Peer(Set.of("far"), new InetSocketAddress(0)),
            () -> {});
    private final SessionNames names = new SessionNames("far", "bond0", "n0", () -> {});
    private final FabricSession session =
        new FabricSession(
            names,
            new SessionContext("near", WINDOW, Timing.DEFAULT, clock, new Random(1), _ -> {}),
            MEMORY,
            new PortCounters());
    private final Deque<Frame> received = new ArrayDeque<>();
    private final Frame[] batch = new Frame[64];

    void run(ByteBuffer input) {
      session.turn();
      session.dialed(connection);
      if ((input.get() & 1) != 0) {
        greet();
      }
      while (input.remaining() >= 2 && session.state() != SessionState.IDLE) {
        step(input.get() & 15, input.get() & 0xff, input);
        connection.arrived();
        receive();
        session.flush();
        check();
      }
      session.close(new Goodbye(Goodbye.CLOSED, "over"));
      release(received.size());
      if (session.out() != 0 || session.pending() != 0) {
        throw new AssertionError(
            session.out() + " frames out, " + session.pending() + " in flight");
      }
    }

    private void greet() {
      Hello hello =
          new Hello(
              Records.VERSION,
              Records.VERSION,
              session.id(),
              0,
              0,
              64,
              256 << 10,
              false,
              new LinkState(true, 1000),
              "far",
              "bond0",
              "n0",
              0);
      incoming.put(SCRATCH.address(), hello.write(SCRATCH.address()));
      connection.arrived();
      receive();
    }

    private void step(int what, int much, ByteBuffer input) {
      switch (what) {
        case 1, 2, 3, 4, 5, 6, 7, 8, 9 -> {
          byte[] body = new byte[Math.min(much, input.remaining())];
          input.get(body);
          Memory.putInt(SCRATCH.address(), what);
          Memory.putInt(SCRATCH.address() + Records.LENGTH, body.length);
          int header = what == 9 ? 0 : Records.HEADER_BYTES;
          Memory.write(body, 0, SCRATCH.address() + header, body.length);
          incoming.put(SCRATCH.address(), header + body.length);
        }
        case 10 -> send(much);
        case 11 -> release(Math.min(much, received.size()));
        case 12 -> Frame.release(batch, 0, session.recall(batch, Math.min(much, batch.length)));
        default -> clock.advance(much * MS);
      }
    }

    private void send(int length) {
      Frame frame = POOL.take();
      if (frame != null) {
        frame.write(new byte[length]);
        batch[0] = frame;
        session.send(batch, 1);
      }
    }

    private void receive() {
      int count = session.receive(batch, batch.length);
      for (int i = 0; i < count; i++) {
        Frame frame = batch[i];
        inside(frame.base(), Frame.HEADER_BYTES + frame.headLength());
        for (int k = 0; k < frame.pieces(); k++) {
          inside(frame.pieceAddress(k), frame.pieceLength(k));
        }
        received.add(frame);
      }
    }

    private static void inside(long address, int bytes) {
      long at = address - MEMORY.address();
      if (bytes < 1 || at < 0 || at > MEMORY.byteSize() - bytes) {
        throw new AssertionError(bytes + " bytes at " + at);
      }
    }

    private void release(int count) {
      for (int i = 0; i < count; i++) {
        received.remove().release();
      }
    }

    /// Takes what we say, as the I/O thread does.
    private void check() {
      while (outgoing.readable() > 0) {
        int type = outgoing.getInt(0);
        int length = outgoing.getInt(Records.LENGTH);
        if (!Records.validLength(type, length)
            || outgoing.readable() < Records.HEADER_BYTES + length) {
          throw new AssertionError("we say type " + type + " of " + length + " bytes");
        }
        outgoing.consume(Records.HEADER_BYTES + length);
      }
    }
  }
}
