package braid.fabric;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.kernel.uring.IoUring;
import braid.pki.TlsFiles;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Memory;
import braid.port.Waiter;
import braid.port.Worker;
import braid.port.pipe.PipePort;
import java.lang.foreign.Arena;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntPredicate;
import java.util.random.RandomGeneratorFactory;
import org.jspecify.annotations.Nullable;

/// A node with a worker of its own, a fabric on loopback, and a NIC `n0` that keeps what it gets.
final class TestNode implements AutoCloseable {
  private static final long MS = 1_000_000;
  static final Timing QUICK =
      new Timing(2 * MS, 50 * MS, 2000 * MS, 1000 * MS, 250 * MS, 1000 * MS, 1000 * MS, 5000 * MS);

  /// For tests that time limits are not about, on however busy a machine.
  private static final Timing PATIENT =
      new Timing(
          2 * MS,
          50 * MS,
          60_000 * MS,
          60_000 * MS,
          250 * MS,
          60_000 * MS,
          60_000 * MS,
          60_000 * MS);

  final Arena arena = Arena.ofShared();
  final List<FabricEvent> events = new CopyOnWriteArrayList<>();
  final List<String> closed = new CopyOnWriteArrayList<>();
  final Worker worker;
  final Fabric fabric;
  final FramePool pool = new FramePool(arena.allocate(FramePool.bytesFor(256, 4096), 64), 4096, 0);
  final List<Plug> plugs = new ArrayList<>();

  /// A fabric port with the far end of the pipe that it is cabled to.
  record Plug(FabricPort port, PipePort far, Cable cable) {}

  TestNode(String name, TlsFiles tls, TransportKind transport, boolean listens) {
    this(name, tls, transport, listens, _ -> false);
  }

  /// @param keeper as in [FabricSettings#keeper]
  TestNode(
      String name, TlsFiles tls, TransportKind transport, boolean listens, IntPredicate keeper) {
    this(name, tls, transport, listens, keeper, QUICK, null, new IoUring(64));
  }

  /// One with shared memory, or without (null).
  TestNode(String name, TlsFiles tls, boolean listens, @Nullable ShmSettings shm, Waiter waiter) {
    this(name, tls, TransportKind.AUTO, listens, _ -> false, PATIENT, shm, waiter);
  }

  /// One whose time limits are far away.
  static TestNode patient(String name, TlsFiles tls, TransportKind transport, boolean listens) {
    return new TestNode(name, tls, transport, listens, _ -> false, PATIENT, null, new IoUring(64));
  }

  private TestNode(
      String name,
      TlsFiles tls,
      TransportKind transport,
      boolean listens,
      IntPredicate keeper,
      Timing timing,
      @Nullable ShmSettings shm,
      Waiter waiter) {
    worker = new Worker("node-" + name, Clock.SYSTEM, waiter, 0);
    FabricSettings settings =
        new FabricSettings(
            name,
            tls,
            listens ? new InetSocketAddress(InetAddress.getLoopbackAddress(), 0) : null,
            transport,
            1,
            8,
            new Window(256, 1 << 20, 256 << 10),
            timing,
            () -> {},
            keeper,
            shm);
    fabric =
        Fabric.open(
            settings,
            worker,
            waiter,
            RandomGeneratorFactory.of("L64X128MixRandom").create(1),
            this::note);
    worker.start();
  }

  /// Whether a real socket blocks depends on the machine's load. [Lab] tests that in virtual time.
  private void note(FabricEvent event) {
    if (event.kind() != FabricEvent.Kind.BLOCKED && event.kind() != FabricEvent.Kind.UNBLOCKED) {
      events.add(event);
    }
  }

  /// The events from the first connection on. A busy machine may have to repeat a handshake.
  List<FabricEvent> eventsOnceConnected() {
    return events.stream().dropWhile(event -> event.kind() != FabricEvent.Kind.CONNECTED).toList();
  }

  TestNode serve() {
    worker.run(() -> {
      fabric.serve(
          "n0",
          new SessionHandler() {
            @Override
            public void opened(FabricPort session, PeerInfo peer) {
              session.announce(new LinkState(true, 10_000));
              plug(session);
            }

            @Override
            public void closed(FabricPort session, PeerInfo peer, String reason) {
              closed.add(reason);
              plugs.stream()
                  .filter(p -> p.port() == session)
                  .forEach(p -> worker.remove(p.cable()));
            }
          });
    });
    return this;
  }

  private Plug plug(FabricPort port) {
    PipePort pipe = new PipePort("near", "far", 256);
    Plug plug = new Plug(port, pipe.far(), new Cable(port, pipe));
    plugs.add(plug);
    worker.add(plug.cable());
    return plug;
  }

  Plug connect(String user, String node, String nic, InetSocketAddress to) {
    return worker.call(() ->
        plug(
            fabric.connect(
                user, new RemoteNic(node, nic, to), arena.allocate(fabric.memoryBytes(), 64))));
  }

  Plug connect(TestNode to) {
    InetSocketAddress address = to.fabric.address();
    return connect("bond0", to.name(), "n0", address);
  }

  private String name() {
    return "b";
  }

  boolean connected(Plug plug) {
    return worker.call(() -> plug.port().connected());
  }

  /// Connections whose bytes its worker carries.
  int carried() {
    return worker.call(fabric::carried);
  }

  void awaitConnected(Plug plug) {
    eventually(() -> connected(plug));
  }

  /// Frames cross both ways, all of them and in order, and are acknowledged.
  ///
  /// @param plug  of `a`, connected to `b`
  /// @param count each way
  static void exchange(TestNode a, TestNode b, Plug plug, int count) {
    Plug session = b.session();
    List<Integer> there = new ArrayList<>();
    List<Integer> back = new ArrayList<>();
    int[] next = {0, 0};
    eventually(() -> {
      next[0] = a.send(plug, next[0], count, 1500);
      next[1] = b.send(session, next[1], count, 60);
      there.addAll(b.take(session));
      back.addAll(a.take(plug));
      return there.size() == count && back.size() == count;
    });
    assertThat(there).isEqualTo(Lab.numbers(0, count));
    assertThat(back).isEqualTo(Lab.numbers(0, count));
    eventually(() -> a.worker.call(() -> plug.port().inFlight()) == 0);
  }

  static void eventually(java.util.concurrent.Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(5)).until(condition);
  }

  FabricEvent awaitEvent(FabricEvent.Kind kind) {
    eventually(() -> events.stream().anyMatch(e -> e.kind() == kind));
    return events.stream().filter(e -> e.kind() == kind).findFirst().orElseThrow();
  }

  /// Sends numbered frames into the far end of a pipe, as far as there is room.
  int send(Plug plug, int from, int to, int length) {
    return worker.call(() -> {
      int next = from;
      Frame[] one = new Frame[1];
      while (next < to && plug.far().room() > 0) {
        Frame frame = pool.take();
        if (frame == null) {
          break;
        }
        frame.plainHeader();
        frame.headLength(length);
        Memory.putShort(frame.head() + 12, (short) 0x0008);
        Memory.putInt(frame.head() + 14, next++);
        one[0] = frame;
        plug.far().send(one, 1);
      }
      return next;
    });
  }

  /// Takes and releases what came out of a pipe.
  List<Integer> take(Plug plug) {
    return worker.call(() -> {
      List<Integer> numbers = new ArrayList<>();
      Frame[] batch = new Frame[64];
      for (int n = plug.far().receive(batch, 64); n > 0; n = plug.far().receive(batch, 64)) {
        for (int i = 0; i < n; i++) {
          numbers.add(Memory.getInt(batch[i].head() + 14));
          batch[i].release();
        }
      }
      return numbers;
    });
  }

  @Nullable Plug session() {
    return worker.call(() -> plugs.isEmpty() ? null : plugs.getLast());
  }

  @Override
  public void close() {
    fabric.close();
    worker.close();
    for (Plug plug : plugs) {
      plug.far().drain();
    }
    arena.close();
  }
}
