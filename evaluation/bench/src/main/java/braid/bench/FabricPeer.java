package braid.bench;

import braid.fabric.Fabric;
import braid.fabric.FabricPort;
import braid.fabric.FabricSettings;
import braid.fabric.PeerTransport;
import braid.fabric.RemoteNic;
import braid.fabric.ShmSettings;
import braid.fabric.Timing;
import braid.fabric.TransportKind;
import braid.fabric.Window;
import braid.kernel.process.FastCloseConnection;
import braid.kernel.uring.IoUring;
import braid.pki.TlsFiles;
import braid.port.Clock;
import braid.port.Worker;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.foreign.Arena;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.random.RandomGenerator;

/// One end of the fabric for `bench fabric`, in a process of its own: a NIC that takes all frames
/// at once ([FabricSink]), or a user that sends as many as it may ([FabricSource]).
///
/// ```
///   sink   CERTIFICATES ADDRESS PORT TRANSPORT MEMORY SPIN
///   source CERTIFICATES ADDRESS PORT TRANSPORT MEMORY SPIN    then lines on standard input:
///          run BYTES MILLIS          as many frames as there is room for
///          ping MILLIS POLL LOAD     one frame there and back, again and again; POLL 1: neither
///                                    worker sleeps; LOAD: other frames per second meanwhile
///          down                      the answer comes when the connection has ended
///          up                        the answer comes when there is one again
/// ```
/// MEMORY is a file that both map, or `-` for TCP. SPIN: µs that the worker looks for more before
/// it sleeps.
final class FabricPeer {
  private static final int URING_OPERATIONS = 64;

  private FabricPeer() {}

  /// See the class.
  public static void main(String[] args) throws IOException {
    boolean sink = args[0].equals("sink");
    InetSocketAddress address = new InetSocketAddress(args[2], Integer.parseInt(args[3]));
    String node = sink ? "b" : "a";
    FabricSettings settings =
        new FabricSettings(
            node,
            TlsFiles.in(Path.of(args[1]), node),
            sink ? address : null,
            TransportKind.of(args[4]),
            1,
            4,
            Window.DEFAULT,
            Timing.DEFAULT,
            () -> {},
            descriptor -> FastCloseConnection.keep(descriptor, "bench-lifeline"),
            args[5].equals("-")
                ? null
                : new ShmSettings(Path.of(args[5]), false, PeerTransport.SHM, Map.of()));
    long spinNanos = Long.parseLong(args[6]) * 1000;
    IoUring ring = new IoUring(URING_OPERATIONS);
    try (Worker worker = new Worker("fabric-" + node, Clock.SYSTEM, ring, spinNanos);
        Fabric fabric =
            Fabric.open(settings, worker, ring, RandomGenerator.getDefault(), event -> {})) {
      if (sink) {
        fabric.serve("n0", new FabricSink.Sinks(worker));
        worker.start();
        System.out.println("ready");
        wait(System.in::read);
      } else {
        source(worker, fabric, address);
      }
    }
  }

  /// Something that returns when the bench is over.
  private interface End {
    int read() throws IOException;
  }

  private static void wait(End end) throws IOException {
    while (end.read() >= 0) {
      // until the bench closes our input
    }
  }

  private static void source(Worker worker, Fabric fabric, InetSocketAddress address)
      throws IOException {
    Arena arena = Arena.global();
    FabricPort port =
        fabric.connect(
            "bench", new RemoteNic("b", "n0", address), arena.allocate(fabric.memoryBytes(), 64));
    FabricSource source = new FabricSource(port, arena);
    worker.add(source);
    worker.start();
    until(worker, source, true);
    System.out.println("ready");
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] words = line.split(" ", -1);
      System.out.println(
          switch (words[0]) {
            case "run" -> run(worker, source, Integer.parseInt(words[1]), words[2]);
            case "ping" -> ping(worker, source, words);
            case "down" -> "down " + until(worker, source, false);
            case "up" -> "up " + until(worker, source, true);
            default -> throw new IllegalArgumentException(line);
          });
    }
  }

  /// Waits for the connection, or for its end.
  ///
  /// @return since when it is so
  private static long until(Worker worker, FabricSource source, boolean connected) {
    long[] now = worker.call(source::state);
    while (now[0] != (connected ? 1 : 0)) {
      Side.sleep(5);
      now = worker.call(source::state);
    }
    return now[1];
  }

  private static String ping(Worker worker, FabricSource source, String[] words) {
    boolean polls = words[2].equals("1");
    worker.submit(() -> source.ping(polls, Integer.parseInt(words[3])));
    Side.sleep(Integer.parseInt(words[1]));
    String times = worker.call(source::pinged);
    Side.sleep(50); // the last frame lets the far worker sleep again
    return times;
  }

  private static String run(Worker worker, FabricSource source, int bytes, String millis) {
    worker.submit(() -> source.size(bytes));
    Side.sleep(300);
    long[] begin = worker.call(source::mark);
    Side.sleep(Integer.parseInt(millis));
    long[] end = worker.call(source::mark);
    worker.submit(() -> source.size(0));
    long frames = end[0] - begin[0];
    return String.format(
        Locale.ROOT,
        "done frames=%d seconds=%.6f rtt_us=%d",
        frames,
        (end[1] - begin[1]) / 1e9,
        end[2] / 1000);
  }
}
