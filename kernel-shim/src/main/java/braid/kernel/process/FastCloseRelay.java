package braid.kernel.process;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.pollfd;
import braid.kernel.socket.UnixSocket;
import braid.kernel.sys.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Holds a connection so that the peer sees it end the moment this process is killed.
///
/// **Why.** A process that gets SIGKILL first frees its memory, page by page, and only then closes
/// its files: for a JVM that takes 5 ms on an idle machine and 10 to 20 on a busy one, and the peer
/// does not notice until then. But a thread's own file table is closed when that thread ends, and
/// all threads end at once; only the last one has to free the memory.
///
/// **How.** The connection's only descriptor is in a table that belongs to one thread. That thread
/// only passes data between it and a socket pair, whose other end is an ordinary descriptor of the
/// process:
/// ```
///   peer ═══ connection ─ [outpost thread, own table] ─ pair ─ the process
/// ```
/// Bytes and descriptors pass in order and whole; an end of stream on one side ends the other. A
/// message takes one more wake-up, so this is for control, not for data.
///
/// **Giving it back.** Another process may go on with the connection: after [#part] the stream ends
/// between two messages, and [#takeBack] gives the descriptor to whoever has answered the last one.
///
/// The thread keeps the descriptors of read-only files that were open when it began, because the
/// JVM reads classes from them; it closes all others in its table, so that it does not keep them
/// open.
public final class FastCloseRelay implements AutoCloseable {
  private static final ValueLayout.OfInt SIZE =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final int BYTES = 8192;

  /// How long a peer may leave data unread.
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /// How messages follow each other on the stream.
  ///
  /// @param headerBytes of each message, the same for all
  /// @param sizeOffset  where in the header the 32-bit number of the bytes after it is, 4-aligned
  public record Framing(int headerBytes, int sizeOffset) {}

  private final UnixSocket socket;

  /// Where the descriptor comes back; null when the process has it all the time.
  private final @Nullable UnixSocket door;

  private FastCloseRelay(UnixSocket socket, @Nullable UnixSocket door) {
    this.socket = socket;
    this.door = door;
  }

  /// Puts a relay before `connection`.
  ///
  /// @param connection not used any more afterwards
  /// @param framing    of the messages in both directions
  /// @param name       of the thread, which ends with the connection
  public static FastCloseRelay before(UnixSocket connection, Framing framing, String name) {
    List<UnixSocket> pair = UnixSocket.pair();
    List<UnixSocket> doors = UnixSocket.pair();
    List<Fd> copied = List.of(connection.fd(), pair.getLast().fd(), doors.getLast().fd());
    Fd.holdAll(copied);
    boolean separate;
    try {
      int[] numbers = copied.stream().mapToInt(Fd::held).toArray();
      separate = PrivateFdTable.start(name, () -> run(framing, numbers), numbers);
    } catch (OutOfMemoryError e) {
      // No thread could be started.
      pair.forEach(UnixSocket::close);
      doors.forEach(UnixSocket::close);
      throw e;
    } finally {
      Fd.releaseAll(copied);
    }
    pair.getLast().close();
    doors.getLast().close();
    if (!separate) {
      pair.getFirst().close();
      doors.getFirst().close();
      return new FastCloseRelay(connection, null);
    }
    connection.close();
    return new FastCloseRelay(pair.getFirst(), doors.getFirst());
  }

  /// The socket to use instead of the connection, which is the connection itself where the kernel
  /// refuses.
  public UnixSocket socket() {
    return socket;
  }

  /// Lets the stream of [#socket] end behind the present message; what the peer says later stays
  /// unread. Any thread.
  ///
  /// @return false where there is no relay: nothing ends
  public boolean part() {
    if (door == null) {
      return false;
    }
    try (Arena arena = Arena.ofConfined()) {
      door.send(arena.allocate(1), List.of());
    } catch (LinuxException _) {
      // The connection has ended, which shows at the socket.
    }
    return true;
  }

  /// The connection, after the stream has ended because of [#part] and everything was answered. The
  /// relay is over then.
  ///
  /// @return empty when the peer had ended it before
  public Optional<UnixSocket> takeBack() {
    List<Fd> fds = new ArrayList<>();
    if (door != null) {
      socket.endOutput();
      try (Arena arena = Arena.ofConfined()) {
        door.receive(arena.allocate(1), fds);
      }
    }
    return fds.stream().map(UnixSocket::of).findFirst();
  }

  /// Closes our side; the peer sees an end, unless it was taken back.
  @Override
  public void close() {
    socket.close();
    if (door != null) {
      door.close();
    }
  }

  private static void run(Framing framing, int[] numbers) {
    try (UnixSocket outside = new UnixSocket(new Fd(numbers[0]));
        UnixSocket inside = new UnixSocket(new Fd(numbers[1]));
        UnixSocket door = new UnixSocket(new Fd(numbers[2]))) {
      outside.timeouts(Duration.ZERO, PATIENCE);
      handOn(framing, outside, inside, door);
    } catch (LinuxException _) {
      // One side was gone, or did not read, before everything was passed on: that ends the relay
      // too.
    }
  }

  private static void handOn(
      Framing framing, UnixSocket outside, UnixSocket inside, UnixSocket door) {
    try (Arena arena = Arena.ofConfined()) {
      Way in = new Way(framing, outside, inside, arena.allocate(BYTES));
      Way out = new Way(framing, inside, outside, arena.allocate(BYTES));
      MemorySegment waits = pollfd.allocateArray(3, arena);
      watch(pollfd.asSlice(waits, 0), outside);
      watch(pollfd.asSlice(waits, 1), inside);
      watch(pollfd.asSlice(waits, 2), door);
      boolean asked = false;
      boolean parting = false;
      boolean open = true;
      while (open) {
        int ready = Linux.poll(waits.address(), 3, -1);
        open = ready > 0 || ready == -Sys.EINTR();
        if (ready(waits, 2, ready)) {
          asked = true;
          ignore(waits, 2);
        }
        if (open && ready(waits, 0, ready)) {
          open = in.pass();
        }
        if (asked && !parting && in.between()) {
          parting = true;
          ignore(waits, 0);
          inside.endOutput();
        }
        if (open && ready(waits, 1, ready) && !out.pass()) {
          open = false;
          if (parting) {
            door.send(arena.allocate(1), List.of(outside.fd()));
          }
        }
      }
    }
  }

  private static boolean ready(MemorySegment waits, int index, int ready) {
    return ready > 0 && pollfd.revents(pollfd.asSlice(waits, index)) != 0;
  }

  private static void ignore(MemorySegment waits, int index) {
    MemorySegment wait = pollfd.asSlice(waits, index);
    pollfd.fd(wait, -1);
    pollfd.revents(wait, (short) 0);
  }

  private static void watch(MemorySegment wait, UnixSocket socket) {
    pollfd.fd(wait, socket.fd().number());
    pollfd.events(wait, (short) Sys.POLLIN());
  }

  /// One direction. It passes a message on as a whole if it can, so that its reader wakes up once.
  /// It never reads beyond the present one: otherwise it would get the first bytes of the next, and
  /// pass that one's descriptors with the wrong message.
  private static final class Way {
    private final Framing framing;
    private final UnixSocket from;
    private final UnixSocket to;
    private final MemorySegment buffer;
    private final MemorySegment header;
    private final List<Fd> fds = new ArrayList<>();

    /// Of the present message, once its header is known.
    private long left;

    /// Bytes of the next header that came alone.
    private int headerBytes;

    Way(Framing framing, UnixSocket from, UnixSocket to, MemorySegment buffer) {
      this.framing = framing;
      this.from = from;
      this.to = to;
      this.buffer = buffer;
      this.header = buffer.asSlice(0, framing.headerBytes());
    }

    /// No message is under way.
    boolean between() {
      return left == 0 && headerBytes == 0;
    }

    /// Passes on the bytes that have arrived.
    ///
    /// @return false at the end of the stream
    boolean pass() {
      if (between() && from.peek(header) == framing.headerBytes()) {
        left = framing.headerBytes() + payloadBytes();
      }
      boolean inHeader = left == 0;
      MemorySegment into =
          inHeader
              ? header.asSlice(headerBytes)
              : buffer.asSlice(0, Math.min(left, buffer.byteSize()));
      int bytes = from.receive(into, fds);
      if (bytes == UnixSocket.END) {
        return false;
      }
      try {
        to.send(into.asSlice(0, bytes), fds);
      } finally {
        fds.forEach(Fd::close);
        fds.clear();
      }
      if (inHeader) {
        headerBytes += bytes;
        if (headerBytes == framing.headerBytes()) {
          headerBytes = 0;
          left = payloadBytes();
        }
      } else {
        left -= bytes;
      }
      return true;
    }

    private long payloadBytes() {
      return Integer.toUnsignedLong(header.get(SIZE, framing.sizeOffset()));
    }
  }
}
