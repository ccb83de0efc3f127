package braid.tck.device;

import braid.kernel.socket.UnixListener;
import braid.kernel.socket.UnixSocket;
import braid.tck.wire.Packet;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// A vhost-user-net device that listens at a socket, for one front-end after the other.
public final class ReferenceDevice implements AutoCloseable {
  private static final int WAITING_MAX = 1024;

  private final UnixListener listener;
  private final long mac;
  private final Queue<Packet> arrived = new ConcurrentLinkedQueue<>();
  private final Thread thread;
  private volatile @Nullable BackEnd session;
  private volatile @Nullable ReferenceDevice other;

  private ReferenceDevice(Path socket, long mac) {
    this.mac = mac;
    listener = UnixListener.listen(socket);
    thread = Thread.ofPlatform().name("reference device").start(this::serve);
  }

  /// A device that gives each frame back to its own driver.
  public static ReferenceDevice echo(Path socket, long mac) {
    ReferenceDevice device = new ReferenceDevice(socket, mac);
    device.other = device;
    return device;
  }

  /// Two devices on one cable.
  ///
  /// @return the first; closing it closes both
  public static ReferenceDevice pair(Path socket, Path far, long mac) {
    ReferenceDevice near = new ReferenceDevice(socket, mac);
    ReferenceDevice end = new ReferenceDevice(far, mac + 1);
    near.other = end;
    end.other = near;
    return near;
  }

  private void serve() {
    BackEnd.Around around = new BackEnd.Around(this::leaves, arrived, new Watch(), new Conduct());
    UnixSocket next = listener.accept();
    while (next != null) {
      arrived.clear();
      try (BackEnd open = new BackEnd(next, new NetCard(mac), around)) {
        session = open;
        open.run();
      }
      session = null;
      next = listener.accept();
    }
  }

  /// A frame from the driver.
  private void leaves(Packet packet) {
    ReferenceDevice to = other;
    if (to != null && to.arrived.size() < WAITING_MAX) {
      to.arrived.add(packet);
    }
  }

  @Override
  public void close() {
    listener.close();
    BackEnd open = session;
    if (open != null) {
      open.stop();
    }
    join();
    ReferenceDevice end = other;
    if (end != null && end != this) {
      other = null;
      end.other = null;
      end.close();
    }
  }

  private void join() {
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
