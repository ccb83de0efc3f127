package braid.relay;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.socket.UnixSocket;
import braid.virtio.SpecLimits;
import braid.virtio.vhostuser.VhostUserHeader;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;

/// One direction of a connection: passes messages on, each as a whole, with its descriptors.
///
/// What cannot be a message any more (a size beyond all messages) is passed on unread, as is all
/// that follows it.
final class Lane implements Runnable {
  private static final ValueLayout.OfInt U32 = ValueLayout.JAVA_INT_UNALIGNED;

  private final UnixSocket from;
  private final UnixSocket to;
  private final Way way;
  private final RelayedSession session;

  Lane(UnixSocket from, UnixSocket to, Way way, RelayedSession session) {
    this.from = from;
    this.to = to;
    this.way = way;
    this.session = session;
  }

  @Override
  public void run() {
    List<Fd> files = new ArrayList<>();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(VhostUserHeader.BYTES + SpecLimits.MESSAGE_BYTES_MAX);
      boolean open = true;
      while (open) {
        open = pass(buffer, files);
        files.forEach(Fd::close);
        files.clear();
      }
    } catch (LinuxException _) {
      // One of the two has gone: the other sees it.
    } finally {
      files.forEach(Fd::close);
      from.shutdown();
      to.shutdown();
    }
  }

  private boolean pass(MemorySegment buffer, List<Fd> files) {
    int got = from.receiveFully(buffer.asSlice(0, VhostUserHeader.BYTES), files);
    if (got < VhostUserHeader.BYTES) {
      if (got > 0) {
        to.send(buffer.asSlice(0, got), files);
      }
      return false;
    }
    int size = buffer.get(U32, 8);
    if (size < 0 || size > SpecLimits.MESSAGE_BYTES_MAX) {
      session.say(way.sign() + " " + Integer.toUnsignedString(size) + " bytes: not a message");
      to.send(buffer.asSlice(0, got), files);
      passUnread(buffer);
      return false;
    }
    if (size > 0) {
      got += from.receiveFully(buffer.asSlice(VhostUserHeader.BYTES, size), files);
    }
    byte[] payload =
        buffer
            .asSlice(VhostUserHeader.BYTES, got - VhostUserHeader.BYTES)
            .toArray(ValueLayout.JAVA_BYTE);
    Message message = session.message(way, buffer.get(U32, 0), buffer.get(U32, 4), files, payload);
    Faults faults = session.faults();
    session.pause(faults.delay(message));
    if (faults.mutate(message)) {
      MemorySegment.copy(
          payload, 0, buffer, ValueLayout.JAVA_BYTE, VhostUserHeader.BYTES, payload.length);
    }
    if (faults.drops(message)) {
      session.show(message, " (dropped)");
      return true;
    }
    session.show(message, "");
    session.prepare(message, files);
    to.send(buffer.asSlice(0, got), files);
    return !faults.endsWith(message);
  }

  private void passUnread(MemorySegment buffer) {
    List<Fd> files = new ArrayList<>();
    int got = from.receive(buffer, files);
    while (got > 0) {
      to.send(buffer.asSlice(0, got), files);
      files.forEach(Fd::close);
      files.clear();
      got = from.receive(buffer, files);
    }
  }
}
