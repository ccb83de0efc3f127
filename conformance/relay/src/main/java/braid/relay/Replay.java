package braid.relay;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.socket.UnixSocket;
import braid.virtio.ProtocolException;
import braid.virtio.vhostuser.VhostUserHeader;
import braid.virtio.vhostuser.VhostUserRequest;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Says to a back-end what a front-end has said to another, from a trace, and compares the answers.
///
/// The guest's memory is full of zeros, so no frames move. Where a ring stood when it was stopped
/// is not compared, nor what the back-end chooses freely.
public final class Replay {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final Set<Integer> FREE =
      Set.of(
          VhostUserRequest.GET_VRING_BASE.id(),
          VhostUserRequest.GET_INFLIGHT_FD.id(),
          VhostUserRequest.GET_CONFIG.id());

  /// How it went.
  ///
  /// @param requests    that were sent
  /// @param answers     that came
  /// @param differences answers that differ from those in the trace, in words
  public record Result(int requests, int answers, List<String> differences) {}

  private final UnixSocket socket;
  private final List<String> differences = new ArrayList<>();
  private int requests;
  private int answers;

  private Replay(UnixSocket socket) {
    this.socket = socket.timeouts(PATIENCE, PATIENCE);
  }

  /// Replays a connection.
  ///
  /// @param trace      written by a [Relay]
  /// @param connection its number there
  /// @param backEnd    where the back-end listens
  /// @throws IOException              when the trace cannot be read
  /// @throws IllegalArgumentException when it is none, or has no such connection
  /// @throws LinuxException           when no back-end answers
  public static Result run(Path trace, int connection, Path backEnd) throws IOException {
    List<Message> messages;
    try (Stream<String> lines = Files.lines(trace)) {
      messages = Message.of(connection, lines);
    }
    if (messages.isEmpty()) {
      throw new IllegalArgumentException("there is no connection " + connection + " in " + trace);
    }
    try (UnixSocket socket = UnixSocket.connect(backEnd)) {
      Replay replay = new Replay(socket);
      replay.say(messages);
      return new Result(replay.requests, replay.answers, List.copyOf(replay.differences));
    }
  }

  private void say(List<Message> messages) {
    try {
      for (Message message : messages) {
        if (message.way() == Way.REQUEST) {
          send(message);
          requests++;
        } else if (message.way() == Way.ANSWER) {
          compare(message, receive(message));
          answers++;
        }
      }
    } catch (LinuxException e) {
      differences.add("after " + requests + " requests the back-end hung up: " + e.getMessage());
    } catch (ProtocolException e) {
      differences.add("after " + requests + " requests no answer came but " + e.getMessage());
    }
  }

  private void send(Message message) {
    List<Fd> files = message.files().stream().map(FileKind::make).toList();
    int size = message.payload().length;
    ByteBuffer bytes = ByteBuffer.allocate(VhostUserHeader.BYTES + size);
    new VhostUserHeader(message.id(), message.flags(), size).write(bytes);
    bytes.put(message.payload());
    try (Arena arena = Arena.ofConfined()) {
      socket.send(arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes.array()), files);
    } finally {
      files.forEach(Fd::close);
    }
  }

  private Message receive(Message like) throws ProtocolException {
    List<Fd> files = new ArrayList<>();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment head = arena.allocate(VhostUserHeader.BYTES);
      int got = socket.receiveFully(head, files);
      if (got < VhostUserHeader.BYTES) {
        throw new LinuxException("recvmsg", 0, "wait for the answer to " + MessageText.of(like));
      }
      VhostUserHeader header = VhostUserHeader.parse(head.asByteBuffer());
      MemorySegment payload = arena.allocate(Math.max(1, header.size())).asSlice(0, header.size());
      if (header.size() > 0) {
        socket.receiveFully(payload, files);
      }
      return new Message(
          0,
          like.connection(),
          Way.ANSWER,
          header.id(),
          header.flags(),
          List.of(),
          payload.toArray(ValueLayout.JAVA_BYTE));
    } finally {
      files.forEach(Fd::close);
    }
  }

  private void compare(Message before, Message now) {
    boolean free = before.id() == now.id() && FREE.contains(before.id());
    if (!free && !before.same(now)) {
      differences.add(MessageText.of(now) + "; in the trace: " + MessageText.of(before));
    }
  }
}
