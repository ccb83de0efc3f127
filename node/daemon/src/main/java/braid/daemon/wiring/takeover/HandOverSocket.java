package braid.daemon.wiring.takeover;

import braid.control.RefusedException;
import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.socket.UnixSocket;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// What two processes say to each other while one takes over from the other: lines of words, some
/// with file descriptors.
///
/// | from | line | descriptors |
/// |---|---|---|
/// | old | `nic NAME=KIND:INTERFACE`, for each NIC | what its frames go through |
/// | old | `nic tap:NAME`, `nic standby:BRIDGE`, `nic lease:BRIDGE` | a TAP, or a bridge's lease |
/// | old | `guest NAME`, for each connected guest | its *story*; the front-end's connection |
/// | old | `ready` | |
/// | new | `go`: everything is prepared | |
/// | old | `member * HEX`, for each remote member: its NIC's record | |
/// | old | `stations HEX NAME`, for each of those guests ([InheritedStations]) | |
/// | old | `guard * NAME DEBT BONDED MAC...`, for each of those guests ([InheritedGuards]) | |
/// | old | `orders NAME HEX...`, for each of those guests: its driver's orders | |
/// | old | `yours`: the guests' queues stand still, and start by the conversations | |
/// | new | `running` | |
///
/// A *story* is one end of a vhost-user conversation, in which the old process says what the
/// front-end had said. Until `go` the old process can go on as if nothing had been. It closes the
/// socket when it has ended.
///
/// **Layout**: a line is a 32-bit length in bytes, then the words with spaces between them.
/// **Thread**: one.
public final class HandOverSocket implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int BYTES_MAX = 1 << 20;

  private final UnixSocket socket;

  /// A line.
  ///
  /// @param fds the receiver's
  public record Line(List<String> words, List<Fd> fds) {
    /// What kind of line it is.
    public String kind() {
      return words.getFirst();
    }

    /// What it is about.
    String name() {
      return words.get(1);
    }
  }

  public HandOverSocket(UnixSocket socket) {
    this.socket = socket.timeouts(PATIENCE, PATIENCE);
  }

  /// Says a line.
  ///
  /// @param fds stay the caller's
  public void send(List<Fd> fds, List<String> words) {
    byte[] text = String.join(" ", words).getBytes(StandardCharsets.UTF_8);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment line = arena.allocate(Integer.BYTES + (long) text.length, Integer.BYTES);
      line.set(ValueLayout.JAVA_INT, 0, text.length);
      MemorySegment.copy(text, 0, line, ValueLayout.JAVA_BYTE, Integer.BYTES, text.length);
      socket.send(line, fds);
    }
  }

  /// Waits for a line.
  ///
  /// @throws RefusedException when the other process is gone
  /// @throws LinuxException  when it is silent for 60 s
  public Line receive() {
    List<Fd> fds = new ArrayList<>();
    try (Arena arena = Arena.ofConfined()) {
      int length = fill(arena.allocate(ValueLayout.JAVA_INT), fds).get(ValueLayout.JAVA_INT, 0);
      if (length <= 0 || length > BYTES_MAX) {
        throw gone("it said something else than a node says");
      }
      byte[] text = fill(arena.allocate(length), fds).toArray(ValueLayout.JAVA_BYTE);
      return new Line(List.of(new String(text, StandardCharsets.UTF_8).split(" ")), fds);
    }
  }

  private MemorySegment fill(MemorySegment into, List<Fd> fds) {
    if (socket.receiveFully(into, fds) < into.byteSize()) {
      fds.forEach(Fd::close);
      throw gone("it hung up");
    }
    return into;
  }

  private static RefusedException gone(String why) {
    return new RefusedException(
        RefusedException.Kind.FAILED,
        "the other process did not go through with the takeover: " + why,
        "See its log.");
  }

  /// Waits until the other process has ended.
  void awaitEnd() {
    socket.timeouts(Duration.ZERO, PATIENCE);
    try (Arena arena = Arena.ofConfined()) {
      socket.receive(arena.allocate(1), new ArrayList<>());
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
