package braid.guest.ssi;

import braid.host.NetDevice;
import braid.host.VhostNetDevice;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.Pump;
import braid.port.Worker;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.MepPort;
import braid.ssi.view.NicList;
import braid.ssi.view.ViewPort;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// A vhost-user back-end that answers each test frame. With a list it behaves as a node does.
final class EchoBackend implements Pump, AutoCloseable {
  static final int TYPE = 0x88b5;
  static final long PEER = 0x0200_0000_0099L;

  final Path socket;
  final AtomicInteger echoed = new AtomicInteger();

  /// The source of each RARP frame that it has got.
  final List<Long> announced = new CopyOnWriteArrayList<>();

  /// It keeps its socket and its link, and moves nothing.
  volatile boolean hangs;

  private final Worker worker;
  private final VhostUserEndpoint endpoint;
  private final ViewPort view;
  private final Port guest;
  private final Frame[] batch = new Frame[1];
  private final FramePool lan = new FramePool(Arena.ofAuto().allocate(16 * 192, 64), 192, 0);
  private volatile byte[] list;

  /// @param node whether it answers continuity checks
  /// @param list what it sends as its list; null for none
  EchoBackend(Path socket, long mac, boolean node, byte[] list) {
    this(socket, NetDevice.of(mac, 1500).withOffloads(), node, list);
  }

  EchoBackend(Path socket, NetDevice nic, boolean node, byte[] list) {
    this.socket = socket;
    this.list = list;
    IoUring ring = IoUring.withFallback(64);
    worker = new Worker("back-end", Clock.SYSTEM, ring, 0);
    VhostNetDevice device = new VhostNetDevice("echo", worker.clock(), ring);
    view = new ViewPort(device.port(), PEER, worker.clock());
    FramePool control = new FramePool(Arena.ofAuto().allocate(16 * 192, 64), 192, 0);
    MepPort checked = new MepPort(view, Continuity.NODE, PEER, control, worker.clock());
    checked.uplink(LinkState.UP);
    guest = node ? checked : device.port();
    worker.add(this);
    var settings = new VhostUserEndpoint.Settings("echo", socket, false, nic);
    endpoint = new VhostUserEndpoint(settings, device, worker, Clock.SYSTEM, () -> false);
    worker.start();
    endpoint.start();
  }

  /// The list of a device that the node alpha dedicates to a NIC.
  static byte[] dedicatedTo(String nic) {
    var only = new NicList.Nic(nic, NicList.State.ACTIVE, NicList.Cause.NONE, 1000, 1500);
    return new NicList("alpha", true, 0, List.of(only)).encode();
  }

  /// Sends the guest a broadcast of the LAN.
  void broadcastFrom(long source) {
    worker.run(() -> {
      Frame frame = lan.take();
      Ethernet.write(frame, 60, Ethernet.BROADCAST, source, TYPE);
      guest.send(new Frame[] {frame}, 1);
      guest.flush();
    });
  }

  void link(LinkState state) {
    endpoint.link(state);
  }

  void list(byte[] next) {
    list = next;
    worker.wake();
  }

  @Override
  public int pump() {
    if (hangs) {
      return 0;
    }
    int count = guest.receive(batch, 1);
    view.publish(list);
    if (count == 1 && Ethernet.type(batch[0]) == Ethernet.TYPE_RARP) {
      announced.add(batch[0].mac(Ethernet.SOURCE));
    }
    if (count == 1 && Ethernet.type(batch[0]) == TYPE && guest.room() > 0) {
      batch[0].putMac(Ethernet.DESTINATION, batch[0].mac(Ethernet.SOURCE));
      batch[0].putMac(Ethernet.SOURCE, PEER);
      echoed.incrementAndGet();
      guest.send(batch, 1);
    } else {
      Frame.release(batch, 0, count);
    }
    guest.flush();
    return count;
  }

  @Override
  public boolean arm() {
    return !hangs && guest.arm();
  }

  @Override
  public long deadline() {
    return hangs ? Long.MAX_VALUE : guest.deadline();
  }

  @Override
  public void close() {
    if (!worker.ended()) {
      endpoint.close();
      worker.close();
    }
  }
}
