package braid.host.session;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.socket.UnixSocket;
import braid.port.thread.Threads;
import braid.virtio.SpecLimits;
import braid.virtio.vhostuser.BackendMessage;
import braid.virtio.vhostuser.VhostUserCodec;
import braid.virtio.vhostuser.VhostUserHeader;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/// Our requests to the front-end (vhost-user "Back-end communication"): IOTLB misses, configuration
/// changes.
///
/// They have a thread of their own, because a front-end that does not read makes the sender wait,
/// and neither the worker nor the session's control thread may wait. No acknowledgement is asked
/// for, so nothing is ever read here. Requests that do not fit into the queue are dropped; a miss
/// is repeated later.
final class BackendChannel implements AutoCloseable {
  /// More than [braid.host.memory.IotlbMisses#ASKED_MAX]: a dropped request is repeated only late.
  private static final int WAITING_MAX = 1024;

  /// More than any message.
  private static final int BYTES = VhostUserHeader.BYTES + SpecLimits.MESSAGE_BYTES_MAX;

  private final UnixSocket socket;
  private final BlockingQueue<BackendMessage> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
  private final Thread sender;
  private volatile boolean open = true;

  /// Takes over the socket.
  BackendChannel(String name, UnixSocket socket) {
    this.socket = socket;
    sender = Threads.daemon(name + " back-end channel", this::run);
    sender.start();
  }

  /// Queues a request. Any thread; does not wait.
  void send(BackendMessage message) {
    waiting.offer(message);
  }

  private void run() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(BYTES);
      boolean wanted = true;
      while (open) {
        BackendMessage message = waiting.take();
        wanted = wanted && write(message, buffer);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      socket.close();
    }
  }

  /// @return false when the front-end has closed its end: it wants no requests. The descriptor
  ///     stays open all the same, because a takeover may pass it on at any time
  private boolean write(BackendMessage message, MemorySegment buffer) {
    byte[] bytes = VhostUserCodec.encode(message, false);
    MemorySegment out = buffer.asSlice(0, bytes.length);
    MemorySegment.copy(bytes, 0, out, ValueLayout.JAVA_BYTE, 0, bytes.length);
    try {
      socket.send(out, List.of());
      return true;
    } catch (LinuxException _) {
      socket.shutdown();
      return false;
    }
  }

  /// The front-end's socket, for another back-end; stays owned by this.
  Fd fd() {
    return socket.fd();
  }

  /// Ends the thread, and leaves the connection to whoever else has it. Any thread.
  void leave() {
    open = false;
    sender.interrupt();
  }

  /// Ends the thread; it closes the socket. Any thread.
  @Override
  public void close() {
    open = false;
    socket.shutdown();
    sender.interrupt();
  }
}
