package braid.bench;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The end of a loop that is not under test: `generator.c`, on DPDK's virtio-user or net_vhost. It
/// makes the [FrameLoad] and counts what comes back. Both sides of a pair have one, so they get
/// the same frames, and the end under test only has to return or forward them.
final class Generator implements AutoCloseable {
  /// Frames under way from each sender. Rings of 256 take them all, also while a driver is late
  /// with a burst of buffers, so no end has a reason to drop one.
  static final int FRAMES = 192;

  private static final Pattern STARTED = Pattern.compile("started\n");
  private static final Pattern COUNT = Pattern.compile("frames (\\d+) at (\\d+)\n");
  private static final Pattern LOST = Pattern.compile("lost (-?\\d+)\n");
  private static final int SECONDS = 30;

  /// What it stands for.
  enum Role {
    /// A guest of a device, or two guests that send to each other.
    GUESTS,
    /// The device of a driver.
    DEVICE,
    /// The devices of a bond, and the LAN behind them. It sends through the first.
    LAN
  }

  private final Role role;
  private final List<Integer> senders;
  private final Path file;
  private final PeerProcess child;
  private final long poller;
  private long frames;
  private long at;

  /// Starts it. Guests connect to their sockets, and devices listen.
  ///
  /// @param program of [CProgram#generator]
  Generator(Path program, Role role, List<Path> sockets, RingKind ring) {
    boolean guests = role == Role.GUESTS;
    int cpu = guests ? Contest.FRONT_CPU : Contest.DEVICE_CPU;
    this.role = role;
    senders = !guests ? List.of(1) : sockets.size() == 1 ? List.of(0) : List.of(0, 1);
    file = Path.of(sockets.getFirst() + ".load");
    List<String> line = new ArrayList<>(List.of(program.toString(), "--lcores", "0@" + cpu));
    line.addAll(Testpmd.eal(guests ? Testpmd.users(sockets, ring) : Testpmd.vhosts(sockets)));
    line.addAll(List.of(Testpmd.WIDE_VECTORS, "--", Integer.toString(senders.size())));
    if (!guests && ring == RingKind.SPLIT) {
      // Our driver takes packed rings wherever they are offered.
      sockets.forEach(socket -> line.add(socket.toString()));
    }
    child = PeerProcess.start("generator", line);
    child.await(Pattern.compile("(?m)^ready\n"), SECONDS);
    poller = child.pin("bench-poller", cpu);
  }

  /// Lets frames circle.
  void start(FrameLoad load) {
    ByteArrayOutputStream patterns = new ByteArrayOutputStream();
    for (int sender : senders) {
      for (FrameLoad.Pattern pattern : load.patterns(sender)) {
        patterns.write(pattern.length());
        patterns.write(pattern.length() >> 8);
        patterns.writeBytes(pattern.head());
      }
    }
    try {
      Files.write(file, patterns.toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // A bond's frames come back with their addresses swapped.
    boolean rewrite = load.rewritten() || role == Role.LAN;
    ask("start %d %d %s".formatted(FRAMES, rewrite ? 1 : 0, file), STARTED);
  }

  /// Waits for the frames under way, and sleeps.
  ///
  /// @return how many were lost since the start; negative if too many came back
  int stop() {
    return Integer.parseInt(ask("stop", LOST).group(1));
  }

  /// Frames that came back per second since the last call.
  double rxPps() {
    Matcher now = ask("frames", COUNT);
    long count = Long.parseLong(now.group(1));
    long nanos = Long.parseLong(now.group(2));
    double pps = (count - frames) * 1e9 / (nanos - at);
    frames = count;
    at = nanos;
    return pps;
  }

  private Matcher ask(String command, Pattern answer) {
    child.say(command);
    return child.await(answer, SECONDS);
  }

  /// Nanoseconds that the polling thread has run.
  long pollerNanos() {
    return child.runNanos(poller);
  }

  @Override
  public void close() {
    child.close();
  }
}
